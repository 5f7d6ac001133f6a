using Connect.Node.Database;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon;

/// <summary>The result of a comparison with the other members while a node joins.</summary>
/// <param name="Done">The node has reached its last goal: it is level with the others, or as near as it can get.</param>
/// <param name="Damage">Why it cannot catch up without a resync, or null. <see cref="DamageKind.LogsPurged"/> may be temporary: a member
/// that did not answer may still have the logs.</param>
/// <param name="Missing">How many transactions of its goal it still lacks.</param>
/// <param name="Written">The number of its server's own last transaction; 0 if there is none.</param>
/// <param name="Sent">Its source has some of the missing transactions.</param>
public sealed record CatchUpResult(bool Done, Damage? Damage, long Missing, long Written, bool Sent = false);

/// <summary>
/// Compares a joining node with the members that answer. Its goal is the position that the serving members had at the first comparison.
/// If that moved with every new post, a busy board would keep the node out. So it moves only when it is reached, and only a few times
/// (<see cref="CatchUpRounds"/>). Data that only another joining node has does not count while any member serves: no node replicates from
/// a joining node, so two returning nodes would wait for each other forever. A member that stops serving, or loses its disk, no longer
/// counts.
/// </summary>
public class CatchUp(IReplicationServer server, Peers peers)
{
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The position of each member that is to be reached, by name and origin, because a rebuilt member has a new origin.</summary>
    private readonly Dictionary<(string Name, string Origin), GtidSet> _goals = [];

    private CatchUpRounds _rounds = new();
    private int _life;

    /// <summary>Discards the positions, because the node joins again. The result of a running comparison is ignored.</summary>
    public void Restart()
    {
        _goals.Clear();
        _rounds = new();
        _life++;
    }

    /// <param name="others">The other members whose servers are up.</param>
    /// <param name="source">The member from which this node replicates, or null.</param>
    /// <param name="origin">The origin in the GTIDs of this server's own transactions.</param>
    /// <param name="gaps">As <see cref="ServerHistory.Gaps"/>. They are a part of the goal.</param>
    /// <param name="apart">Members whose data cannot arrive over broken links. They count only if no other one answers.</param>
    /// <param name="cancel">Ends the comparison.</param>
    /// <returns>Null if <see cref="Restart"/> was called meanwhile.</returns>
    public virtual async Task<CatchUpResult?> LookAsync(
        IReadOnlyCollection<Member> others,
        string? source,
        string origin,
        GtidSet? gaps,
        IReadOnlyCollection<string> apart,
        CancellationToken cancel
    )
    {
        var life = _life;
        var asked = await Task.WhenAll(others.Select(async m => (Member: m, Position: await AskAsync(m, cancel))));
        var answered = asked.Where(a => a.Position is not null).Select(a => (a.Member, Position: a.Position!)).ToArray();
        var answers = answered.Select(a => a.Position).ToArray();
        var own = await server.PositionAsync(cancel);
        if (life != _life)
            return null;
        var written = own.LastOf(origin);

        // If a member has more of this server's own transactions than the server itself, the server would use their GTIDs again.
        var lost = answers.Select(a => a.Executed.Only(origin).Except(own)).MaxBy(l => l.Count);
        if (lost is { IsEmpty: false })
        {
            return new(
                false,
                new(DamageKind.LostTail, $"this server lost {lost.Count} transactions that it had already sent to other nodes ({lost})"),
                lost.Count,
                written
            );
        }
        gaps ??= GtidSet.Empty(own.Engine);
        bool Serves(Member member) => IsServing(member) && !apart.Contains(member.Name);
        var serves = answered.Where(a => Serves(a.Member)).ToArray();
        var latest = Union(serves.Select(a => a.Position.Executed));
        // The ring brings what a silent member has to those that answer. If none does, the silent one may have all gaps.
        var held = serves.Length > 0 ? latest : Union(asked.Where(a => IsServing(a.Member)).Select(a => a.Position?.Executed ?? gaps));
        // Without these transactions, the copied rows would stay on this server only. Another resync passes them on.
        if (gaps.Except(own).Except(held) is { IsEmpty: false } gone)
        {
            var why = $"this server received the rows of {gone.Count} transactions ({gone}), but no serving member has these transactions";
            return new(false, new(DamageKind.LogsPurged, why), gone.Count, written);
        }
        if (answers.Length == 0)
            return new(others.Count == 0, null, 0, written);
        foreach (var (member, position) in answered)
            _goals.TryAdd((member.Name, position.Identity.Origin), position.Executed);
        if (answered.Any(a => !apart.Contains(a.Member.Name)))
            answered = [.. answered.Where(a => !apart.Contains(a.Member.Name))];
        // A member that answered before but does not answer now still counts. Otherwise a lost answer would make its posts unimportant.
        var silent = asked
            .Where(a => a.Position is null && Serves(a.Member))
            .Select(a => _goals.GetValueOrDefault((a.Member.Name, a.Member.Facts.Origin)))
            .OfType<GtidSet>();
        GtidSet[] goals = [.. serves.Select(GoalOf), .. silent];
        var goal = Union(goals.Length > 0 ? goals : answered.Select(GoalOf)).Union(gaps);
        if (own.Contains(goal) && _rounds.NeedsAnother(latest.Except(own).Count))
        {
            foreach (var (member, position) in serves)
                _goals[(member.Name, position.Identity.Origin)] = position.Executed;
            goal = latest;
        }
        var missing = goal.Except(own).Count;
        if (missing == 0)
            return new(true, null, 0, written);
        GtidSet Union(IEnumerable<GtidSet> sets) => sets.Aggregate(GtidSet.Empty(own.Engine), (all, set) => all.Union(set));
        GtidSet GoalOf((Member Member, PeerPosition Position) a) => _goals[(a.Member.Name, a.Position.Identity.Origin)];
        bool HoldsSome(PeerPosition member) => !goal.Except(own).Except(goal.Except(member.Executed)).IsEmpty;
        var sent = answered.Any(a => a.Member.Name == source && HoldsSome(a.Position));
        // If all serving members that have missing transactions have purged other logs that this node needs, no source can send them.
        var purged = serves.Select(a => a.Position).Where(HoldsSome).Select(a => a.Purged.Except(own)).ToArray();
        return purged.Length > 0 && purged.All(p => !p.IsEmpty)
            ? new(
                false,
                new(
                    DamageKind.LogsPurged,
                    $"this server lacks {missing} transactions, and all serving members have purged the logs that it needs ({purged[0]})"
                ),
                missing,
                written,
                sent
            )
            : new(false, null, missing, written, sent);
    }

    private static bool IsServing(Member member) => member.Facts.Phase is Phase.Serving or Phase.Leaving;

    private async Task<PeerPosition?> AskAsync(Member member, CancellationToken cancel)
    {
        try
        {
            return await peers[member].PositionAsync(MemberTimeout, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException)
        {
            return null;
        }
    }
}
