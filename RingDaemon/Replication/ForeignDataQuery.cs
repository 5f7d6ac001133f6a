using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Finds what a database server holds besides the board.</summary>
internal static class ForeignDataQuery
{
    /// <summary>What MySQL and MariaDB call a folder in the data folder that is no schema, like <c>lost+found</c>.</summary>
    private const string NoSchema = "#mysql50#";

    /// <param name="connection">The server.</param>
    /// <param name="schema">The board's schema.</param>
    /// <param name="cluster">This ring's name in the node's settings.</param>
    /// <remarks>The daemon's account has SHOW DATABASES for this: without it foreign schemas would be invisible.</remarks>
    public static ForeignData Read(DbConnection connection, string schema, string cluster) =>
        ForeignData.Of([
            .. Schemas(connection, schema).Select(SqlName.Shown),
            .. Tables(connection, schema).Select(table => $"{schema}.{SqlName.Shown(table)}"),
            .. OtherRings(connection, schema, cluster).Select(ring => $"{schema}.ring (a row of the ring {SqlName.Shown(ring)})"),
        ]);

    public static IEnumerable<string> Schemas(DbConnection connection, string schema)
    {
        string[] known = [schema, "information_schema", "performance_schema", "mysql", "sys"];
        return connection
            .Query<string>("SHOW DATABASES")
            .Where(name => !known.Contains(name, StringComparer.OrdinalIgnoreCase) && !name.StartsWith(NoSchema, StringComparison.Ordinal));
    }

    /// <summary>Tables and views in the board's schema that do not belong to the board.</summary>
    private static IEnumerable<string> Tables(DbConnection connection, string schema) =>
        connection
            .Query<string>("SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = @schema", new { schema })
            .Except(BoardSchema.Objects, StringComparer.Ordinal);

    private static IEnumerable<string> OtherRings(DbConnection connection, string schema, string cluster)
    {
        var rings = DataOwnerQuery.Rings(connection, schema);
        return rings.Count < 2 ? [] : rings.Select(ring => ring.Name).Where(name => name != cluster);
    }
}
