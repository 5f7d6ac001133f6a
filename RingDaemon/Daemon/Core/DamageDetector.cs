using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>
/// Finds out whether the own server needs a resync, and decides when it starts and with which donor. The reasons are listed in
/// docs/internals/resync.md. Pure: <see cref="AgentCore"/> reports what was found and carries out the decisions.
/// </summary>
public sealed class DamageDetector(string me)
{
    /// <summary>If all serving members have purged the logs that this node needs, it waits this long for another member that still has
    /// them.</summary>
    private static readonly TimeSpan PurgedTimeout = TimeSpan.FromSeconds(5);

    /// <summary>If sources refuse a serving node for this long because of purged logs, it needs a resync.</summary>
    private static readonly TimeSpan RefusedTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The pause after a failed resync.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    /// <summary>Longer than any transaction of a board takes, even on a slow disk.</summary>
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(60);

    /// <summary>If no donor is available, a node waits this long before it continues alone.</summary>
    private static readonly TimeSpan AloneTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The other nodes wait this long for the first one by name. That is enough for two attempts to renew, start and check its
    /// server.</summary>
    private static readonly TimeSpan FirstNodeTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Enough for gossip to reach a member and to bring its reaction back.</summary>
    private static readonly TimeSpan GossipTakes = TimeSpan.FromSeconds(5);

    private readonly SortedSet<string> _purgedBy = new(StringComparer.Ordinal);
    private bool _joined;
    private TimeSpan? _servedAt;
    private TimeSpan? _refusedSince;
    private TimeSpan? _purgedSince;
    private bool _isResyncing;
    private TimeSpan _retryAt;
    private TimeSpan _damagedAt;
    private long _missing;
    private TimeSpan _missingSince;

    /// <summary>What is stored about the server; null if it never served.</summary>
    public ServerHistory? History { get; private set; }

    /// <summary><see cref="History"/> has changed and must be saved.</summary>
    public bool HasUnsavedHistory { get; private set; }

    public void Joined(ServerHistory? history) => (_joined, History) = (true, history);

    /// <summary>The board has written a transaction with this origin and number.</summary>
    public void Written(string origin, long number)
    {
        if (History is not { } known || known.Identity.Origin != origin || known.Written >= number)
            return;
        (History, HasUnsavedHistory) = (known with { Written = number }, true);
    }

    /// <summary>The record is being saved.</summary>
    public void HistorySaved(ServerHistory history) => (History, HasUnsavedHistory) = (history, false);

    /// <summary>The other members are told that this node serves.</summary>
    public void Serves(TimeSpan now) => _servedAt = now;

    /// <summary>Damage was found. The waiting times start now.</summary>
    public void DamageFound(TimeSpan now) => _damagedAt = now;

    /// <summary>Finds an old backup: the server has fewer of its own transactions than this daemon has recorded. This needs no other
    /// member.</summary>
    public Damage? LostTransactions(ServerIdentity? identity, long written) =>
        History is { } known && known.Identity.Origin == identity?.Origin && written < known.Written
            ? new(
                DamageKind.LostTail,
                $"this server has its own transactions up to {written}, but it had already written up to {known.Written}"
            )
            : null;

    /// <summary>
    /// Finds a reset of the binary log: it ends before the place where it ended at the last check. Nothing else shows this. On MariaDB, the
    /// position still contains the server's old transactions, because they came back around the ring.
    /// </summary>
    public Damage? LogReset(ServerIdentity? identity, LogEnd end)
    {
        if (History is not { } known || identity?.IsSameAs(known.Identity) != true || end == known.Log)
            return null;
        if (known.Log is { } before && end.IsBefore(before))
            return new(
                DamageKind.LogReset,
                $"the binary log of this server was reset: it ended at {before} and now ends at {end}. "
                    + "New posts would get numbers that other servers have seen, and skip"
            );
        (History, HasUnsavedHistory) = (known with { Log = end }, true);
        return null;
    }

    /// <summary>
    /// Finds skipped transactions: replication runs, and the source has sent what is missing, but the server does not have it. A server
    /// skips transactions with a server id that it once shared with another server.
    /// </summary>
    /// <param name="now">The time on a monotonic clock.</param>
    /// <param name="result">The last comparison.</param>
    /// <param name="isIdle">Replication runs, and no transaction is being applied for long.</param>
    public Damage? SkippedTransactions(TimeSpan now, CatchUpResult result, bool isIdle)
    {
        if (!result.Sent || result.Missing != _missing || !isIdle)
            (_missing, _missingSince) = (result.Missing, now);
        else if (now - _missingSince > ProgressTimeout)
            return new(
                DamageKind.Skipped,
                $"replication is running, but none of the {result.Missing} missing transactions has arrived for "
                    + $"{ProgressTimeout.TotalSeconds:0} s"
            );
        return null;
    }

    /// <summary>Confirms what a comparison found. Purged logs count only after a while, because a member that still has them may
    /// return.</summary>
    public Damage? Confirmed(TimeSpan now, Damage? found)
    {
        if (found is not { Kind: DamageKind.LogsPurged })
            _purgedSince = null;
        else if (now - (_purgedSince ??= now) < PurgedTimeout)
            return null;
        return found;
    }

    /// <summary>A change of the source has ended. Records which members refused this node because of purged logs.</summary>
    /// <param name="now">The time on a monotonic clock.</param>
    /// <param name="ended">Its result.</param>
    /// <param name="isServing">A node that is catching up needs only one member that sends what it lacks. A serving node also needs its
    /// place in the ring.</param>
    public void SourceChangeEnded(TimeSpan now, RingInput.Ended ended, bool isServing)
    {
        if (ended.Refusal is null && ended.Target is not null && (_purgedBy.Remove(ended.Target) || !isServing))
            _refusedSince = null;
        if (!ended.LogsPurged)
            return;
        _purgedBy.Add(ended.Target!);
        _refusedSince ??= now;
    }

    /// <summary>A source with purged logs is skipped, and another member may have what is missing. If none has it, the ring stays open at
    /// this node, or the node falls behind.</summary>
    public Damage? PurgedEverywhere(TimeSpan now) =>
        now - _refusedSince > RefusedTimeout
            ? new(
                DamageKind.LogsPurged,
                $"{string.Join(" and ", _purgedBy)} cannot send the transactions that this server lacks, "
                    + $"and no other member sent them within {RefusedTimeout.TotalSeconds:0} s"
            )
            : null;

    /// <summary>
    /// Finds a wrong identity. Two servers with the same identity skip each other's transactions. The server that used it first keeps it;
    /// if both did, the one that serves, or of two serving ones the first by name. An identity is never taken over from a dead or departed
    /// member, or from this server's own past. Only the daemon changes the identity, so if it changed in another way, it may belong to a
    /// server that cannot be reached now.
    /// </summary>
    public Damage? WrongIdentity(TimeSpan now, ServerIdentity? identity, View view)
    {
        if (identity is not { } mine || !_joined)
            return null;
        if (History?.Retired.Contains(mine.Origin) == true)
            return new(
                DamageKind.LostTail,
                $"the origin {mine.Origin} must not be used any more: this server runs on an old copy of its data"
            );
        if (History?.Identity is { } served && !served.IsSameAs(mine))
            return new(
                DamageKind.SharedIdentity,
                $"the server id or origin of this server changed from {served.ServerId}, {served.Origin} to {mine.ServerId}, "
                    + $"{mine.Origin} without its daemon: it may be the identity of another server"
            );
        var isMine = History is not null;
        // A later name that has just seen this node serve gives the identity up itself.
        var isKnownToJoin = view.Find(me)?.Facts.Phase == Phase.Joining && !(now - _servedAt <= GossipTakes);
        bool YieldsTo(Member m) => view.HasHeard(m.Name) && (isKnownToJoin || string.CompareOrdinal(me, m.Name) > 0);
        var other = view.Members.FirstOrDefault(m =>
            m.Name != me
            && (m.Facts.ServerId == mine.ServerId || m.Facts.Origin == mine.Origin)
            && (!isMine || (m is { IsTrustworthy: true, Facts.Phase: Phase.Serving } && YieldsTo(m)))
        );
        return other is null
            ? null
            : new(
                DamageKind.SharedIdentity,
                $"this server and the server of {other.Name} have the same identity (server id {mine.ServerId}, origin {mine.Origin})"
            );
    }

    /// <summary>Starts a resync if it is time. It counts as running until <see cref="ResyncEnded"/>.</summary>
    /// <param name="now">The time on a monotonic clock.</param>
    /// <param name="condition">What is known about this node.</param>
    /// <param name="identity">The identity of the server when it was last up; null if it is unknown.</param>
    /// <param name="view">The current members.</param>
    /// <param name="order">The names of the members in ring order.</param>
    public AgentEffect.Resync? StartResync(
        TimeSpan now,
        NodeCondition condition,
        ServerIdentity? identity,
        View view,
        IReadOnlyList<string> order
    )
    {
        if (condition.Damage is not { } damage || !_joined || _isResyncing || now < _retryAt || condition.DefersResync)
            return null;
        // The own server may be down for a moment, also because of an earlier attempt.
        if (condition.MysqlFault is not null && identity is null)
            return null;
        var donor = order
            .PredecessorsOf(me)
            .Select(view.Find)
            .FirstOrDefault(m => m is { IsTrustworthy: true, Facts.Phase: Phase.Serving });
        if (donor is null && !MayResyncAlone(now, damage, condition.Discovered, view))
            return null;
        _isResyncing = true;
        return new(damage, donor, History);
    }

    /// <summary>A resync has ended. After a failure there is a pause before the next attempt. After a success, all earlier findings are
    /// discarded.</summary>
    public void ResyncEnded(TimeSpan now, ResyncResult result)
    {
        _isResyncing = false;
        if (result.Identity is not { } identity)
        {
            _retryAt = now + RetryAfter;
            return;
        }
        var next = History?.Next(identity) ?? ServerHistory.First(identity);
        History = next with { Gaps = result.Gaps?.ToString() ?? next.Gaps, Log = result.Log };
        HasUnsavedHistory = true;
        (_purgedSince, _missing, _refusedSince) = (null, 0, null);
        _purgedBy.Clear();
    }

    /// <summary>Ends the pause after a failed resync.</summary>
    public void EndPause(TimeSpan now) => _retryAt = now;

    /// <summary>
    /// If no donor is available, the first node by name continues with its own data, with a new identity if necessary. The other nodes do a
    /// resync with it later. If two nodes continued alone, neither would learn what only the other one has. So the others also wait while
    /// the first node's server restarts with its new identity. If the first node does not succeed in time, they continue without it.
    /// </summary>
    private bool MayResyncAlone(TimeSpan now, Damage damage, bool discovered, View view) =>
        discovered
        && now - _damagedAt > AloneTimeout
        && !view.TrustworthyExcept(me).Any()
        // A member that is away has the rows that were removed here.
        && (damage.Kind != DamageKind.ChangedByHand || view.Members.All(m => m.Liveness == Liveness.Left || IsResyncing(m)))
        && (
            view.Members.Where(m => m.HasServer || (now - _damagedAt <= FirstNodeTimeout && IsResyncing(m)))
                .All(m => string.CompareOrdinal(me, m.Name) <= 0) || (damage.RetiresIdentity && now - _damagedAt > FirstNodeTimeout)
        );

    private static bool IsResyncing(Member member) =>
        member is { Liveness: Liveness.Alive or Liveness.Suspect, Facts.Phase: Phase.Resyncing };
}
