using Connect.Node.Database;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>The latest rows for which the board has waited for copies: one of each transaction, and a post if it has one. A replicated swap
/// of a table can take a row away from all nodes, which no comparison shows. Thread-safe.</summary>
public sealed class WrittenRows(TableRows rows, OwnServerWatch own, DataWatch data, LogWatch log, LostRows lost, TimeProvider time)
{
    /// <summary>They take 4 MB, and last for a day with a post every second.</summary>
    private const int MaxRows = 100_000;

    /// <summary>The rows that are looked up within one deadline.</summary>
    private const int RowsAtOnce = 5000;

    private readonly Lock _gate = new();
    private Queue<(string Table, Guid Id, long At)> _latest = [];

    /// <param name="written">Rows of the board's tables that this server has committed.</param>
    public void Add(IEnumerable<RowKey> written)
    {
        lock (_gate)
        {
            foreach (var row in written)
            {
                if (_latest.Count == MaxRows)
                    _latest.Dequeue();
                _latest.Enqueue((string.Intern(row.Table), row.Id, time.GetTimestamp()));
            }
        }
    }

    /// <summary>Those that this server lacks in these tables, unless somebody may have deleted rows there since.</summary>
    public async Task<HashSet<RowKey>> MissingAsync(IReadOnlyCollection<string> tables, CancellationToken cancel)
    {
        (string Table, Guid Id, long At)[] wanted;
        lock (_gate)
            wanted = [.. _latest.Where(row => tables.Contains(row.Table))];
        var missing = new List<(string Table, Guid Id, long At)>();
        foreach (var table in wanted.GroupBy(row => row.Table))
        {
            foreach (var part in table.DistinctBy(row => row.Id).Chunk(RowsAtOnce))
            {
                var found = await rows.WritersAsync(table.Key, [.. part.Select(row => $"{row.Id:N}")], cancel);
                missing.AddRange(part.Where(row => !found.ContainsKey($"{row.Id:N}")));
            }
        }
        // OPTIMIZE TABLE often follows a DELETE at once, before the regular look at the log.
        if (missing.Count > 0 && own.Identity is { } server)
            await data.LookAsync(server, returns: false, cancel);
        missing.RemoveAll(row => log.MayHaveHadDeletion(row.Table, time.GetElapsedTime(row.At)));
        return [.. missing.Select(row => new RowKey(row.Table, row.Id))];
    }

    /// <summary>Reports rows that no node has, once. The binary logs have them, and are kept.</summary>
    public void ReportLost(IReadOnlySet<RowKey> missing)
    {
        if (missing.Count == 0)
            return;
        var known = lost.Current is { IsRecovered: false } loss ? loss.Tables : [];
        if (missing.Select(row => row.Table).Except(known).ToArray() is [_, ..] tables)
            log.ReportLoss(tables);
        lock (_gate)
            _latest = new(_latest.Where(row => !missing.Contains(new(row.Table, row.Id))));
    }
}
