using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// The rows that a replica has skipped because it read a log just after somebody had reset it. Its GTIDs say that it has them, so only
/// a comparison of rows finds them (docs/operate/changes-by-hand.md).
/// </summary>
internal sealed class SkippedRows
{
    private readonly List<Transaction> _written = [];
    private readonly RowSet _rows = new();

    public int Count => _rows.Count;

    public bool Contains(int row) => _rows.Contains(row);

    /// <summary>Must be called after each commit on any server.</summary>
    public void Committed(SimulatedServer server, Transaction transaction)
    {
        if (transaction.ServerId == server.Identity.ServerId)
        {
            _written.Add(transaction);
            return;
        }
        if (!server.Replica.HasReadResetLog && !server.Second.HasReadResetLog)
            return;
        foreach (var skipped in _written.Where(t => !t.Deletes && server.Disk.Knows(t) && !server.Disk.Rows.Contains(t.Row)))
        {
            _rows.Add(skipped.Row);
            // The servers that have the earlier transaction with this GTID skip the new one.
            if (skipped.Origin == transaction.Origin && skipped.Number == transaction.Number)
                _rows.Add(transaction.Row);
        }
    }
}
