using System.Data.Common;
using Dapper;

namespace Connect.BoardWeb.Data.Heartbeats;

/// <summary>A row of the table of heartbeats.</summary>
/// <param name="Node">Server id of the writer.</param>
public sealed record HeartbeatRow(uint Node, string Name, uint Counter);

/// <summary>Reads the rows of all nodes, and writes the row of this node.</summary>
public sealed class HeartbeatTable(string schema)
{
    /// <summary>
    /// Every 8th heartbeat deletes the row and inserts it again; the others update it. A server that lost the row ignores updates, so it
    /// has the row again after 8 s. After 10 s without heartbeats it would count as too far behind (<c>daemon:maxLagSeconds</c>).
    /// </summary>
    private const uint RenewEvery = 8;

    /// <summary>More than a ring has members.</summary>
    private const int MostRows = 300;

    private readonly string _table = $"`{schema}`.heartbeat";

    /// <summary>Reads the id of the server, and the rows of all nodes.</summary>
    /// <param name="probes">Further columns of the query. Only their errors matter.</param>
    public (uint Server, List<HeartbeatRow> Rows) Read(DbConnection connection, string probes = "0")
    {
        var rows = connection
            .Query<(uint Server, uint Node, string? Name, uint Counter)>(
                $"""
                SELECT @@server_id, h.node, h.name, h.counter, {probes}
                FROM (SELECT 1) one_row LEFT JOIN {_table} h ON TRUE ORDER BY h.node LIMIT {MostRows}
                """
            )
            .AsList();
        return (rows[0].Server, [.. rows.Where(r => r.Name is not null).Select(r => new HeartbeatRow(r.Node, r.Name!, r.Counter))]);
    }

    /// <returns>The row as it is now.</returns>
    /// <param name="connection">In autocommit mode.</param>
    /// <param name="node">Server id of the own server.</param>
    /// <param name="name">This node's name. Rows of its former server ids are deleted.</param>
    /// <param name="rows">What was read just now.</param>
    /// <param name="now">By this machine's clock.</param>
    public HeartbeatRow Write(DbConnection connection, uint node, string name, IReadOnlyCollection<HeartbeatRow> rows, DateTimeOffset now)
    {
        var before = rows.FirstOrDefault(row => row.Node == node);
        var next = new HeartbeatRow(node, name, before is null or { Counter: uint.MaxValue } ? 1 : before.Counter + 1);
        var values = new
        {
            node,
            name,
            next.Counter,
            at = now.ToUnixTimeMilliseconds(),
            old = rows.Where(row => row.Node == node || row.Name == name).Select(row => row.Node).Append(node),
        };
        if (before is not null && next.Counter % RenewEvery != 0)
        {
            connection.Execute($"UPDATE {_table} SET counter = @Counter, written_at = @at WHERE node = @node", values);
            return next;
        }
        try
        {
            connection.Execute(
                $"START TRANSACTION; DELETE FROM {_table} WHERE node IN @old; "
                    + $"INSERT INTO {_table} (node, name, counter, written_at) VALUES (@node, @name, @Counter, @at); COMMIT",
                values
            );
        }
        catch (DbException) when (connection.State == System.Data.ConnectionState.Open)
        {
            connection.Execute("ROLLBACK");
            throw;
        }
        return next;
    }
}
