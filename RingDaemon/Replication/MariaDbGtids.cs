using System.Data.Common;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>MariaDB positions as text that keeps each entry's server id. <see cref="Node.Database.GtidSet"/> drops the server id, which in
/// a ring equals the domain. But a server that joined with data, or changed its identity, has entries like <c>0-7-12</c>, and a source
/// compares all three numbers.</summary>
internal static class MariaDbGtids
{
    /// <summary>Keeps the entry with the higher sequence number for each domain.</summary>
    public static string Merge(string? a, string? b)
    {
        var domains = new SortedDictionary<uint, (ulong Sequence, string Text)>();
        foreach (var entry in $"{a},{b}".Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var fields = entry.Split('-');
            if (fields.Length != 3 || !uint.TryParse(fields[0], out var domain) || !ulong.TryParse(fields[2], out var sequence))
                throw new FormatException($"'{entry}' is not a MariaDB GTID (domain-server-sequence).");
            if (!domains.TryGetValue(domain, out var known) || known.Sequence < sequence)
                domains[domain] = (sequence, entry);
        }
        return string.Join(',', domains.Values.Select(d => d.Text));
    }

    /// <summary>Resets the binary log and sets both positions. <c>gtid_slave_pos</c> is where replication continues.
    /// <c>gtid_binlog_state</c> records that earlier transactions cannot be sent; without it a replica that lacks them could connect and
    /// would silently skip them. Replication must be stopped.</summary>
    public static void Stand(DbConnection connection, string schema, string position)
    {
        connection.Execute("RESET MASTER");
        connection.Execute("SET GLOBAL gtid_binlog_state = @position", new { position });
        // Another reset goes back to the first file. So it is noticed even if this log is still shorter than the next one (LogEnd).
        connection.Execute("FLUSH LOCAL BINARY LOGS");
        MariaDbPosition.Set(connection, schema, position);
    }
}
