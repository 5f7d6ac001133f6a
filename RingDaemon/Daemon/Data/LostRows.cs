using Connect.Node.Database;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>Tables were dropped, emptied or replaced, and no comparison can show it, because all nodes did the same.</summary>
/// <param name="At">When the first one was noticed.</param>
/// <param name="KeptSeconds">How long the server kept its binary logs before. Only earlier releases write it.</param>
/// <param name="IsRecovered">The rows in the binary logs were inserted again.</param>
public sealed record RowLoss(DateTimeOffset At, IReadOnlyList<string> Tables, uint? KeptSeconds = null, bool IsRecovered = false)
{
    /// <summary>The name of the file in the state folder.</summary>
    public const string File = "lost-rows.json";

    /// <summary>Binary logs that had the rows are gone: after a resync or a new copy of the data, or because they were deleted.</summary>
    public bool LacksLogs { get; init; }

    /// <summary>With <see cref="IsRecovered"/>: the binary logs had no row that the ring lacked.</summary>
    public bool FoundNone { get; init; }

    /// <summary>The binary logs that the server had when the loss was noticed; null until they were read.</summary>
    public IReadOnlyList<string>? Logs { get; init; }

    /// <summary>Rows that the tables had. While one is missing, a recovery is incomplete.</summary>
    public IReadOnlyList<RowSample> Samples { get; init; } = [];
}

/// <summary>Remembers a <see cref="RowLoss"/> until an operator has dealt with it. Binary logs do not expire meanwhile.</summary>
/// <param name="database">This node's server, with one connection.</param>
public sealed class LostRows(Database database, StoredNote<RowLoss> note, IAudit audit, TimeProvider time)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    public RowLoss? Current => note.Current;

    public void Add(IEnumerable<string> tables, IEnumerable<RowSample> samples) =>
        note.Change(known =>
            new(known?.At ?? time.GetUtcNow(), [.. (known?.Tables ?? []).Union(tables)], known?.KeptSeconds)
            {
                LacksLogs = known is { LacksLogs: true, IsRecovered: false },
                Logs = known is { IsRecovered: false } ? known.Logs : null,
                Samples = [.. (known?.Samples ?? []).Union(samples)],
            }
        );

    /// <summary>Must be called when the server's binary logs have started again, or turn out to lack the rows.</summary>
    public void LogsDiscarded() => note.Change(known => known is null ? null : known with { LacksLogs = true });

    /// <summary>Notices binary logs that were deleted since the loss.</summary>
    public async Task CheckLogsAsync(CancellationToken cancel)
    {
        if (Current is not { LacksLogs: false, IsRecovered: false } loss)
            return;
        var ends = await database.RunAsync(BinaryLogFiles.Ends, Deadline, cancel);
        string[] logs = [.. ends.Where(end => end.Bytes > 0).Select(end => end.File)];
        if (loss.Logs is null)
            note.Change(known => known is null ? null : known with { Logs = logs });
        else if (loss.Logs.Except(logs).Any())
            LogsDiscarded();
    }

    /// <param name="accepted">True ends the finding, and logs expire again. False notes that the rows in the logs are back.</param>
    /// <param name="foundNone">The logs had no such rows.</param>
    public void Settle(bool accepted, bool foundNone)
    {
        if (Current is not { } loss)
            return;
        var neverFound = foundNone && (loss.FoundNone || !loss.IsRecovered);
        note.Write(accepted ? null : loss with { IsRecovered = true, FoundNone = neverFound });
        var outcome = foundNone ? "the logs had none" : "done";
        audit.Add(accepted ? "accept the loss of rows" : "note that rows were recovered", "requested by an operator", outcome);
    }
}
