using System.Data.Common;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>The digest of a table on one node.</summary>
/// <param name="Digest">The XOR of the SHA-256 of all rows, in two halves. It does not depend on their order.</param>
public sealed record TableCopy(string Node, string Table, long Rows, string Digest);

/// <summary>Compares all rows and columns of all servers, but not heartbeats and drafts, which change all the time. It uses its own SQL, so
/// that it does not depend on the daemons' checksum.</summary>
public static class CopyCheck
{
    private static readonly TimeSpan QueryDeadline = TimeSpan.FromSeconds(30);

    /// <summary>Every table of every node.</summary>
    /// <param name="deadline">For all tables of one server; half a minute by default.</param>
    /// <exception cref="DatabaseUnavailableException">A server does not answer.</exception>
    public static async Task<IReadOnlyList<TableCopy>> ReadAsync(RingUnderTest ring, CancellationToken cancel, TimeSpan? deadline = null)
    {
        var nodes = await Task.WhenAll(ring.Nodes.Select(node => ReadAsync(node, deadline ?? QueryDeadline, cancel)));
        return [.. nodes.SelectMany(copies => copies)];
    }

    /// <summary>Differences as text; empty if all copies are equal.</summary>
    public static IReadOnlyList<string> Differences(IReadOnlyList<TableCopy> copies, IReadOnlyCollection<string> nodes) =>
        [
            .. from table in copies.GroupBy(c => c.Table)
            where table.Count() != nodes.Count || table.Select(c => (c.Rows, c.Digest)).Distinct().Count() != 1
            select $"{table.Key}: {string.Join(", ", table.OrderBy(c => c.Node).Select(c => $"{c.Node} {c.Rows} rows {c.Digest[..8]}"))}",
        ];

    private static async Task<IReadOnlyList<TableCopy>> ReadAsync(RingMember node, TimeSpan deadline, CancellationToken cancel)
    {
        using var database = node.OpenDatabase((int)deadline.TotalSeconds);
        return await database.RunAsync(connection => Read(connection, node.Name), deadline, cancel);
    }

    private static List<TableCopy> Read(DbConnection connection, string node)
    {
        var columns = connection
            .Query<(string Table, string Column)>(
                "SELECT c.table_name, c.column_name FROM information_schema.columns c "
                    + "JOIN information_schema.tables t USING (table_schema, table_name) "
                    + "WHERE c.table_schema = DATABASE() AND t.table_type = 'BASE TABLE' AND c.table_name NOT IN @changing "
                    + "ORDER BY c.table_name, c.ordinal_position",
                new { changing = BoardSchema.Changing }
            )
            .AsList();
        var copies = new List<TableCopy>();
        foreach (var table in columns.GroupBy(c => c.Table))
        {
            var row = $"SHA2(CONCAT_WS('|', {string.Join(", ", table.Select(c => $"IFNULL(HEX(`{c.Column}`), '-')"))}), 256)";
            var half = (int from) => $"HEX(BIT_XOR(CAST(CONV(SUBSTRING(h, {from}, 16), 16, 10) AS UNSIGNED)))";
            var (rows, first, second) = connection.QuerySingle<(long, string, string)>(
                $"SELECT COUNT(*), {half(1)}, {half(17)} FROM (SELECT {row} AS h FROM `{table.Key}`) AS r"
            );
            copies.Add(new(node, table.Key, rows, first.PadLeft(16, '0') + second.PadLeft(16, '0')));
        }
        return copies;
    }
}
