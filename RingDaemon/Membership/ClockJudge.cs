namespace Connect.RingDaemon.Membership;

/// <summary>The clocks of a member, as how far they are ahead of the time that this node uses.</summary>
/// <param name="Used">The time that the member uses.</param>
/// <param name="Machine">The clock of its machine.</param>
/// <param name="Steady">How long it has used that time.</param>
public sealed record ClockReading(string Name, TimeSpan Used, TimeSpan Machine, TimeSpan Steady);

/// <summary>A change of the node's time.</summary>
/// <param name="By">Negative if it went back.</param>
/// <param name="IsFirst">No member used the new time yet.</param>
public sealed record ClockMove(TimeSpan By, bool IsFirst);

/// <summary>Decides which time a node uses (docs/operate/clocks.md): that of most machines, once it has lasted. Without such a majority,
/// the time that most nodes use, and of these the oldest. It has no clock and no connections.</summary>
/// <param name="me">The name of this node.</param>
public sealed class ClockJudge(string me)
{
    /// <summary>Clocks that differ by less agree. A comparison has an error of up to 0.4 s, and conditional writes need 2 s.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    /// <summary>How long a time that no member uses must last. A wrong step that is corrected sooner has no effect.</summary>
    public static readonly TimeSpan Settle = TimeSpan.FromSeconds(10);

    /// <summary>Less than <see cref="Tolerance"/>, so that a node does not go back and forth at the limit.</summary>
    private static readonly TimeSpan Close = Tolerance / 2;

    private TimeSpan _movedAt;
    private (TimeSpan Ahead, TimeSpan Since)? _candidate;

    /// <summary>The machine's clock, if the members did not agree with it when they last answered.</summary>
    private TimeSpan? _refused;

    /// <summary>The last move went to this machine's clock. One that went away from it has corrected a wrong time.</summary>
    private bool _tookStep;

    /// <summary>Most machines show another time, which has not lasted long enough yet.</summary>
    public bool IsWaiting => _candidate is not null;

    /// <summary>Null if there was none, or if it was undone.</summary>
    public ClockMove? LastMove { get; private set; }

    /// <summary>How long the node has used its time.</summary>
    /// <param name="now">Monotonic time since the daemon's start.</param>
    public TimeSpan SteadyFor(TimeSpan now) => now - _movedAt;

    /// <param name="now">Monotonic time since the daemon's start.</param>
    /// <param name="machine">How far this machine's clock is ahead of the node's time.</param>
    /// <param name="members">The other members that have answered.</param>
    /// <param name="hasMembers">There are other members, also if none has answered.</param>
    /// <returns>How far the caller must move the node's time.</returns>
    public TimeSpan Judge(TimeSpan now, TimeSpan machine, IReadOnlyList<ClockReading> members, bool hasMembers)
    {
        ClockReading[] all = [new(me, TimeSpan.Zero, machine, SteadyFor(now)), .. members];
        // A clock that is known to be wrong does not become right in a partition.
        var staysRefused = hasMembers && members.Count == 0 && _refused is { } refused && IsNear(refused, machine, Tolerance);
        var shown = staysRefused ? null : ShownByMost(all);
        _refused = shown == machine ? null : machine;
        var waited = _candidate;
        _candidate = null;
        if (shown is not { } ahead)
            return UsedByMost(all) is var used && IsNear(used, TimeSpan.Zero, Tolerance)
                ? TimeSpan.Zero
                : Move(now, machine, new(used, false));
        if (ahead == TimeSpan.Zero || (ahead != machine && IsNear(ahead, TimeSpan.Zero, Tolerance)))
            return TimeSpan.Zero;
        var since = waited is { } known && IsNear(known.Ahead, ahead, Tolerance) ? known.Since : now;
        var isUsed = members.Any(m => IsNear(m.Used, ahead, Close));
        if (isUsed || (_tookStep && Undoes(ahead)) || now - since >= Settle)
            return Move(now, machine, new(ahead, !isUsed));
        _candidate = (ahead, since);
        return TimeSpan.Zero;
    }

    /// <summary>The time of more than half of the machines, if possible exactly that of the first one.</summary>
    private static TimeSpan? ShownByMost(ClockReading[] all)
    {
        var (own, median) = (all[0].Machine, all.Select(c => c.Machine).Order().ElementAt(all.Length / 2));
        if (HasMajority(own, Close))
            return own;
        return HasMajority(median, Tolerance) ? median : null;

        bool HasMajority(TimeSpan time, TimeSpan within) => 2 * all.Count(c => IsNear(c.Machine, time, within)) > all.Length;
    }

    /// <summary>All nodes must choose the same one, although they ask at different moments. So the name decides between similar
    /// ages.</summary>
    private static TimeSpan UsedByMost(ClockReading[] all)
    {
        var most = all.GroupBy(one => all.Count(other => IsNear(one.Used, other.Used, Tolerance))).MaxBy(group => group.Key)!;
        var oldest = most.Max(c => c.Steady);
        return most.Where(c => IsNear(c.Steady, oldest, Tolerance)).MinBy(c => c.Name, StringComparer.Ordinal)!.Used;
    }

    private static bool IsNear(TimeSpan one, TimeSpan other, TimeSpan within) => (one - other).Duration() < within;

    /// <summary>A step that was taken is corrected. That needs no wait.</summary>
    private bool Undoes(TimeSpan by) => LastMove is { } last && IsNear(-last.By, by, Tolerance);

    private TimeSpan Move(TimeSpan now, TimeSpan machine, ClockMove move)
    {
        LastMove = Undoes(move.By) && (_tookStep || !move.IsFirst) ? null : move;
        _tookStep = IsNear(machine, move.By, Tolerance);
        _movedAt = now;
        _refused -= move.By;
        return move.By;
    }
}
