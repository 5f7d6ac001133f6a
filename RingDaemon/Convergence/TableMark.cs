using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Convergence;

/// <summary>The state of a table at one moment: InnoDB's counters and the number of visible rows. Two marks show how many rows were
/// modified between them, unless the counters were reset.</summary>
/// <param name="Counters">The table's counters.</param>
/// <param name="ServerNow">The server's clock.</param>
/// <param name="Uptime">The time since the server's start.</param>
/// <param name="Flushes">The number of FLUSH commands so far.</param>
/// <param name="InFlight">Open transactions with modified rows that are not visible yet.</param>
/// <param name="At">The daemon's monotonic clock.</param>
/// <param name="Rows">The number of visible rows.</param>
public sealed record TableMark(
    TableCounters Counters,
    DateTime ServerNow,
    TimeSpan Uptime,
    long Flushes,
    long InFlight,
    TimeSpan At,
    long Rows
)
{
    /// <summary>The server's times are in whole seconds, so two events within this time cannot be put in order.</summary>
    private static readonly TimeSpan TimeResolution = TimeSpan.FromSeconds(2);

    /// <summary>The accepted difference between the server's uptime (whole seconds) and this machine's clock.</summary>
    private static readonly TimeSpan ClockSlack = TimeSpan.FromSeconds(3);

    /// <summary>The number of rows modified between this mark and a later one; null if the counters were reset or are missing.</summary>
    public long? ModificationsUntil(TableMark later)
    {
        var (before, after) = (Counters, later.Counters);
        if (!before.Initialised || !after.Initialised || before.TableId != after.TableId || Flushes != later.Flushes)
            return null;
        // The server was restarted. If it had just started at the time of this mark, another restart could not be seen.
        if (Uptime <= ClockSlack || later.Uptime + ClockSlack < Uptime + (later.At - At))
            return null;
        // New statistics reset the counter. If they were new at the time of this mark, a second update in the same second could not be
        // seen.
        if (before.StatisticsAt is not { } made || after.StatisticsAt != made || ServerNow - made < TimeResolution)
            return null;
        var modified = after.Modified - before.Modified;
        if (modified < 0)
            return null;
        // Rows were written but not counted, so the counter is not reliable. (This does not see changes in the second of this mark, but the
        // counter includes them.)
        return modified == 0 && after.UpdatedAt is { } updated && updated != before.UpdatedAt && updated >= ServerNow ? null : modified;
    }

    /// <summary>Whether the table was not changed between the two marks.</summary>
    public bool SameAs(TableMark later) => ModificationsUntil(later) == 0;
}
