using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Checks;

/// <summary>Compares this node's clock with the clocks of the other members. Members reject packets with a wrong time, so a node with a
/// wrong clock sees no other member, although all of them work.</summary>
/// <param name="staleMessages">The number of gossip messages that were rejected because of their time.</param>
public sealed class ClockCheck(
    NodeSettings settings,
    IMembership membership,
    MemberClient members,
    Func<long> staleMessages,
    TimeProvider time
) : INodeCheck
{
    /// <summary>A clock can drift, or be set wrong by hand.</summary>
    private static readonly TimeSpan CompareAgain = TimeSpan.FromSeconds(10);

    /// <summary>The comparison after a rejected message or a difference. A member is unreachable after 1.5 s without an answer, and the
    /// reason must be known by then. 0.9 s, because two runs of this check can take a little less than a second.</summary>
    private static readonly TimeSpan CompareSoon = TimeSpan.FromMilliseconds(900);

    /// <summary>A slower answer says too little about a clock.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(800);

    private long? _comparedAt;
    private long _stale;
    private volatile ClockDifference _difference = ClockDifference.None;

    /// <summary>Looking for rejected messages costs nothing.</summary>
    public TimeSpan Every => TimeSpan.FromMilliseconds(500);

    /// <summary>This node may be the reason why it does not see other members.</summary>
    public bool IsWrong => _difference.IsTooLarge;

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var stale = staleMessages();
        var wait = stale != _stale || _difference != ClockDifference.None ? CompareSoon : CompareAgain;
        if (_comparedAt is not { } at || time.GetElapsedTime(at) >= wait)
        {
            (_comparedAt, _stale) = (time.GetTimestamp(), stale);
            _difference = await CompareAsync(cancel);
        }
        return Findings(_difference);
    }

    private async Task<ClockDifference> CompareAsync(CancellationToken cancel)
    {
        var known = membership.Current.Members.Where(m => m.Liveness != Liveness.Left).Select(m => m.Facts.DaemonUrl);
        var asked = known.Concat(settings.Daemon.Join).Where(url => url != settings.Daemon.Url).Distinct(StringComparer.Ordinal);
        var answers = await Task.WhenAll(asked.Select(url => AheadAsync(url, cancel)));
        return ClockDifference.Between(
            answers.OfType<(string Name, TimeSpan Ahead)>().DistinctBy(a => a.Name).ToDictionary(a => a.Name, a => a.Ahead)
        );
    }

    /// <summary>Assumes that the member read its clock in the middle between question and answer.</summary>
    private async Task<(string Name, TimeSpan Ahead)?> AheadAsync(string daemonUrl, CancellationToken cancel)
    {
        var (asked, started) = (time.GetUtcNow(), time.GetTimestamp());
        return await members.GetAsync<ClockReport>(daemonUrl, "/v1/clock", AnswerTimeout, cancel) is { } answer
            ? (answer.Name, answer.Now - asked - (time.GetElapsedTime(started) / 2))
            : null;
    }

    private CheckResult Findings(ClockDifference difference)
    {
        if (difference == ClockDifference.None)
            return CheckResult.Passed;
        var side = difference.Ahead > TimeSpan.Zero ? "ahead of" : "behind";
        var amount = $"it is {difference.Ahead.Duration().TotalSeconds:0} s {side} {string.Join(" and ", difference.Of)}";
        var limit = $"{SealedPackets.Window.TotalSeconds:0} s";
        var fix =
            settings.ClockOffsetSeconds == 0
                ? RingCommands.On(settings.Name, "timedatectl set-ntp true")
                : $"remove clockOffsetSeconds from the settings file of {settings.Name} and restart its daemon and its board";
        return difference.IsTooLarge
            ? CheckResult.Problem(
                new(
                    settings.Name,
                    ProblemKind.WrongClock,
                    $"{amount}. Nodes reject each other's messages if their clocks differ by {limit}",
                    fix
                )
            )
            : CheckResult.Warning(
                new(settings.Name, ProblemKind.InaccurateClock, $"{amount}. From {limit} on, the node is excluded from the ring", fix)
            );
    }
}
