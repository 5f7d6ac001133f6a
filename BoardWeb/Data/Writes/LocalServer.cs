using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>The identity of this node's database server, and how to read its replication positions.</summary>
/// <param name="Engine">MySQL or MariaDB.</param>
/// <param name="ServerId">The server id, which is the origin in every row.</param>
/// <param name="Origin">The name of its transactions in GTIDs: a server UUID (MySQL) or a domain id (MariaDB).</param>
public sealed record LocalServer(Engine Engine, long ServerId, string Origin)
{
    /// <summary>
    /// The query that returns a position with the last transaction, if it runs on the same connection directly after the commit.
    /// </summary>
    public static string PositionAfterCommit(Engine engine) =>
        engine == Engine.MariaDB ? "SELECT @@last_gtid" : "SELECT @@global.gtid_executed";

    public static LocalServer Ask(DbConnection connection, Engine engine)
    {
        var (id, origin) = connection.QuerySingle<(long, string)>(
            engine == Engine.MariaDB ? "SELECT @@server_id, CAST(@@gtid_domain_id AS CHAR)" : "SELECT @@server_id, @@server_uuid"
        );
        return new(engine, id, origin);
    }

    /// <summary>All transactions whose rows can be read on this server, from all nodes.</summary>
    /// <remarks>
    /// MariaDB adds a transaction to <c>gtid_binlog_pos</c> shortly before its rows are visible. So this value is used only for the
    /// server's own transactions; <c>gtid_slave_pos</c> is used for all others.
    /// </remarks>
    public static GtidSet Executed(DbConnection connection, Engine engine)
    {
        if (engine == Engine.MySQL)
            return GtidSet.Parse(engine, connection.ExecuteScalar<string>("SELECT @@global.gtid_executed"));
        var (applied, logged, domain) = connection.QuerySingle<(string, string, string)>(
            "SELECT @@gtid_slave_pos, @@gtid_binlog_pos, CAST(@@gtid_domain_id AS CHAR)"
        );
        return GtidSet.Parse(engine, applied).Union(GtidSet.Parse(engine, logged).Only(domain));
    }

    /// <summary>Of each table, the highest ids of an origin up to <see cref="Uuid7.MaxDrift"/> after <paramref name="now"/>, and beyond
    /// that.</summary>
    /// <param name="origin">Null for the server id.</param>
    public static List<Guid> IdsAhead(DbConnection connection, long? origin, Guid now)
    {
        var near = Uuid7.LowestAt(Uuid7.TimeOf(now) + Uuid7.MaxDrift);
        string[] ranges = [$"id BETWEEN 0x{now:N} AND 0x{near:N}", $"id BETWEEN 0x{near:N} AND {ValidId.LastSql}"];
        var parts = connection
            .Query<string>("SHOW TABLES")
            .Intersect(BoardSchema.Tables)
            .SelectMany(
                _ => ranges,
                (table, range) => $"SELECT MAX(id) FROM {table} WHERE node = COALESCE(@origin, @@server_id) AND {range}"
            );
        return [.. connection.QueryOnce<byte[]?>(string.Join(" UNION ALL ", parts), new { origin }).OfType<byte[]>().Select(Ids.Of)];
    }

    /// <summary>The own transactions in a result of <see cref="PositionAfterCommit"/>. Other nodes must receive these.</summary>
    public string OwnPart(string position) => Engine == Engine.MariaDB ? position : GtidSet.Parse(Engine, position).Only(Origin).ToString();
}
