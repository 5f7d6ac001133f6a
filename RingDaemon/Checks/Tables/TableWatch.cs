using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication.Tables;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>Compares the definitions of the board's tables on this node's server with the expected ones.</summary>
/// <param name="database">This node's server, with the board's schema as default schema.</param>
/// <param name="forIds">Another connection like it. MySQL lists no ids while an ALTER TABLE waits for a lock, and the query keeps its
/// connection busy after the deadline.</param>
/// <param name="schema">The name of that schema.</param>
public sealed class TableWatch(Database database, Database forIds, string schema, OwnServerWatch own, TimeProvider time)
{
    /// <summary>Definitions are read again after this time, even if the server's counters have not changed. 30 s.</summary>
    private static readonly TimeSpan ReadAnyway = TimeSpan.FromSeconds(30);

    /// <summary>Reading takes milliseconds.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>One reading serves all nodes that ask within 50 ms. Shorter than the pause between two looks of <see
    /// cref="TableCheck"/>.</summary>
    private static readonly TimeSpan ShareFor = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private Task<TableDifferences>? _reading;
    private long _readingSince;
    private volatile TableScan? _last;
    private volatile IdScan? _ids;

    /// <summary>The differences at the last look.</summary>
    public IReadOnlyList<TableDifference> Found => _last?.Found ?? [];

    /// <summary><see cref="TableReader.Ids"/> at the last <see cref="LookAsync(CancellationToken)"/>; null before.</summary>
    public IReadOnlyDictionary<string, long>? Ids => _ids?.Ids;

    /// <returns>Empty if all tables are as expected.</returns>
    /// <exception cref="DatabaseUnavailableException">The server does not answer.</exception>
    /// <exception cref="DbException">The server refused.</exception>
    public Task<IReadOnlyList<TableDifference>> LookAsync(CancellationToken cancel) => LookAsync(again: false, cancel);

    /// <summary>Reads the definitions now, because another node has different ones. The server's counters show a replicated statement when
    /// it begins, and not when it ends. It reads no ids, because it must answer while that statement waits.</summary>
    /// <inheritdoc cref="LookAsync(CancellationToken)" path="/exception"/>
    public Task<TableDifferences> ReadAsync(CancellationToken cancel)
    {
        lock (_gate)
        {
            if (_reading is null || (_reading.IsCompleted && time.GetElapsedTime(_readingSince) > ShareFor))
                (_readingSince, _reading) = (time.GetTimestamp(), ReadNowAsync(CancellationToken.None));
            return _reading.WaitAsync(cancel);
        }
    }

    private async Task<TableDifferences> ReadNowAsync(CancellationToken cancel)
    {
        var position = await own.Server.PositionAsync(cancel);
        return Summary(await LookAsync(again: true, cancel)) with { Position = position.ToString() };
    }

    /// <summary>The differences as text.</summary>
    public static TableDifferences Summary(IReadOnlyList<TableDifference> found)
    {
        return new(Text(found), Text(found.Where(d => d.Effect.HasFlag(DifferenceEffect.Replication))));
        static string Text(IEnumerable<TableDifference> differences) => string.Join("; ", differences.Select(d => d.What));
    }

    /// <summary>A server that was not restarted since an upgrade has not run the newest steps yet.</summary>
    private int SchemaStep(DbConnection connection) => own.Identity?.SchemaStep ?? TableReader.SchemaStep(connection, schema);

    private async Task<IReadOnlyList<TableDifference>> LookAsync(bool again, CancellationToken cancel)
    {
        var last = _last;
        var (steps, changes, tables) = await database.RunAsync(
            connection =>
            {
                var steps = SchemaStep(connection);
                var changes = $"{steps} {TableReader.Changes(connection)}";
                own.Activity.Counted(changes);
                var isKnown = !again && changes == last?.Changes && time.GetElapsedTime(last.At) < ReadAnyway;
                return (steps, changes, isKnown ? null : TableReader.Read(connection));
            },
            Deadline,
            cancel
        );
        if (!again && (_ids is not { } ids || ids.Changes != changes || time.GetElapsedTime(ids.At) > ReadAnyway))
            await ReadIdsAsync(changes, cancel);
        if (tables is null)
            return last!.Found;
        return (_last = new(TableDifference.Find(ExpectedTables.After(steps), tables), changes, time.GetTimestamp())).Found;
    }

    private async Task ReadIdsAsync(string changes, CancellationToken cancel)
    {
        try
        {
            await forIds.RunAsync(connection => _ids = new(TableReader.Ids(connection), changes, time.GetTimestamp()), Deadline, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // The next look tries again. A wrong definition must not wait for that.
        }
    }

    private sealed record IdScan(IReadOnlyDictionary<string, long> Ids, string Changes, long At);

    /// <param name="Found">The differences.</param>
    /// <param name="Changes">The server's counters just before.</param>
    /// <param name="At">When the definitions were read.</param>
    private sealed record TableScan(IReadOnlyList<TableDifference> Found, string Changes, long At);
}
