using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>Decides when a node that an operator takes out of service may go: when another node has all of its data. Pure.</summary>
internal sealed class Draining(string me)
{
    /// <summary>The board learns within 0.5 s that it must not write, and a write takes at most 2 s. Until then, new data can still
    /// appear.</summary>
    private static readonly TimeSpan LastWriteTimeout = TimeSpan.FromSeconds(2.5);

    private View _view = new(0, []);
    private bool _knowsSeeds;
    private TimeSpan? _since;
    private bool _asking;
    private bool _answerIsOld;
    private bool _leaves;

    /// <summary>What the operator wants.</summary>
    public OperatorRequests Requests { get; private set; } = new(false, false);

    /// <summary>The node should go, for maintenance or permanently.</summary>
    public bool IsWanted => Requests.Maintenance || Requests.Leave;

    /// <summary>Another node has all data of this node.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Why a node that wants to leave cannot ask other members; null if it can.</summary>
    public string? Obstacle =>
        !Requests.Leave || MayAsk() ? null
        : KnowsMembers() ? "no other member that stays in the ring can be reached"
        : "this daemon has not found the members that its settings name (daemon:join)";

    /// <summary>The operator's request has changed.</summary>
    public void SetRequests(OperatorRequests requests)
    {
        // For maintenance, a node need not find the other members. To leave permanently, it must ask them again.
        if (requests.Leave && !Requests.Leave)
            (IsDone, _answerIsOld) = (false, _asking);
        Requests = requests;
        if (!IsWanted)
            (IsDone, _since) = (false, null);
    }

    /// <param name="view">The current members.</param>
    /// <param name="knowsSeeds">All members that the settings name are known. This needs to be true only once.</param>
    public void Viewed(View view, bool knowsSeeds) => (_view, _knowsSeeds) = (view, _knowsSeeds || knowsSeeds);

    /// <summary>The members to ask now whether one of them has all data; null if it is not time to ask.</summary>
    public Member[]? Ask(TimeSpan now)
    {
        if (!IsWanted || IsDone || now - (_since ??= now) <= LastWriteTimeout || _asking || !MayAsk())
            return null;
        _asking = true;
        return Holders();
    }

    /// <summary>The answer to <see cref="Ask"/>.</summary>
    public void Answered(bool elsewhere)
    {
        IsDone |= elsewhere && IsWanted && !_answerIsOld && MayAsk();
        (_asking, _answerIsOld) = (false, false);
    }

    /// <summary>True once, when the node should leave.</summary>
    public bool Leaves(bool mayGo) => mayGo && !_leaves && (_leaves = true);

    /// <summary>If a node leaves while it reaches no other member, data that only it has is gone. So it waits for a member, or until an
    /// operator removes the others with <c>forget</c>. A node in maintenance returns, so it does not wait.</summary>
    private bool MayAsk() =>
        !Requests.Leave || Holders().Length > 0 || (KnowsMembers() && _view.Members.All(m => m.Name == me || m.Liveness == Liveness.Left));

    /// <summary>A daemon that has just started has an empty view, and a daemon that lost its list of members knows only itself.</summary>
    private bool KnowsMembers() => _knowsSeeds && _view.Find(me) is not null;

    /// <summary>
    /// The members whose copies count. A member that is known only from before the restart does not count, because it may have left. If two
    /// nodes leave at the same time, the last one by name leaves first, and the first one waits for a node that stays.
    /// </summary>
    private Member[] Holders() =>
        [
            .. _view
                .TrustworthyExcept(me)
                .Where(m => m.Facts.Phase != Phase.Leaving || string.CompareOrdinal(m.Name, me) < 0)
                .Where(m => !Requests.Leave || _view.HasHeard(m.Name)),
        ];
}
