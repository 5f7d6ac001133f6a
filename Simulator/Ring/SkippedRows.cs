using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// The rows that nodes disagree about because one of them read a log, or copied a server, just after somebody had reset it. GTIDs do not
/// show who has them, so only a comparison of rows finds them (docs/internals/resync.md).
/// </summary>
internal sealed class SkippedRows
{
    private readonly List<Transaction> _written = [];
    private readonly RowSet _rows = new();

    public int Count => _rows.Count;

    public bool Contains(int row) => _rows.Contains(row);

    /// <summary>Must be called when a new node copies all data of a donor.</summary>
    /// <param name="disks">The disks of the ring.</param>
    public void Copied(ServerDisk donor, IEnumerable<ServerDisk> disks)
    {
        if (!donor.IsReset)
            return;
        ServerDisk[] filled = [.. disks.Where(disk => !disk.IsFresh)];
        // Replication still brings the rows that another log has.
        var logged = filled.Where(disk => !disk.IsReset).SelectMany(disk => disk.Log).Select(t => t.Row);
        foreach (var row in filled.SelectMany(disk => donor.Rows.Except(disk.Rows)).Except(logged))
            _rows.Add(row);
    }

    /// <summary>Must be called after each commit on any server.</summary>
    public void Committed(SimulatedServer server, Transaction transaction)
    {
        if (transaction.ServerId == server.Identity.ServerId)
        {
            _written.Add(transaction);
            return;
        }
        if ((server.Replica.ResetDiskOf(transaction) ?? server.Second.ResetDiskOf(transaction)) is not { } reset)
            return;
        var lacking = _written.Where(t => !t.Deletes && reset.Rows.Contains(t.Row) && !server.Disk.Rows.Contains(t.Row));
        foreach (var skipped in lacking.Where(t => server.Disk.Knows(t)))
        {
            _rows.Add(skipped.Row);
            // The servers that have the earlier transaction with this GTID skip the new one.
            if (skipped.Origin == transaction.Origin && skipped.Number == transaction.Number)
                _rows.Add(transaction.Row);
        }
    }
}
