using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Finds out to which ring a server's data belongs. A server with this ring's row in its table <c>ring</c> is a member, whatever
/// else it contains.</summary>
internal static class DataOwnerQuery
{
    private const int MaxRings = 10;

    /// <param name="connection">A connection to the server.</param>
    /// <param name="schema">The board's schema.</param>
    /// <param name="cluster">This ring's name in the node's settings. It selects the row if the table contains several rings.</param>
    public static DataOwner Read(DbConnection connection, string schema, string cluster)
    {
        if (RingOf(connection, schema, cluster) is { } ring)
            return ring;
        var filled = BoardSchema.Tables.Where(table => HasRows(connection, schema, table)).ToList();
        if (filled.Count > 0)
        {
            // A ring's first rows are written in one transaction, so if one of them is visible now, the ring's own row is too.
            return RingOf(connection, schema, cluster)
                ?? Foreign(
                    $"its table {schema}.ring is empty, but {string.Join(", ", filled)} have rows: nothing says to which ring they belong. "
                        + $"If they are this ring's, insert the row that another node has in {schema}.ring. "
                        + "If not, give this node an empty database server."
                );
        }
        var foreign = ForeignDataQuery.Read(connection, schema, cluster);
        return foreign is { Names.Count: 0 }
            ? new(Ownership.Empty, null, null, "it is empty.")
            : Foreign(
                $"its database server belongs to no ring and holds other data: {foreign}. Joining would mix or delete that data. "
                    + "Save it and drop it, or give this node an empty database server."
            );
    }

    /// <summary>The rows of the table <c>ring</c>, at most ten. There is more than one only if somebody inserted rows by hand.</summary>
    public static List<(byte[] Id, string Name)> Rings(DbConnection connection, string schema) =>
        !Exists(connection, schema, "ring")
            ? []
            : connection.Query<(byte[] Id, string Name)>($"SELECT id, name FROM `{schema}`.ring ORDER BY id LIMIT {MaxRings}").ToList();

    /// <returns>Null if the table is missing or empty.</returns>
    private static DataOwner? RingOf(DbConnection connection, string schema, string cluster)
    {
        var all = Rings(connection, schema);
        if (all.Count == 0)
            return null;
        var ours = all.Count == 1 ? all : all.FindAll(ring => ring.Name == cluster);
        if (ours is [var (id, name)])
            return new(Ownership.Ring, name, Uuid7.FromBytes(id), $"it belongs to the ring {name}.");
        var names = all.Select(ring => $"{SqlName.Shown(ring.Name)} (id {Convert.ToHexString(ring.Id)})");
        return Foreign(
            $"its table {schema}.ring names {all.Count} rings: {string.Join(", ", names)}. "
                + $"This node's settings say {cluster}, which {(ours.Count == 0 ? "is none of them" : "several have")}. "
                + "Delete the wrong rows on this server, after SET SESSION sql_log_bin = 0."
        );
    }

    private static DataOwner Foreign(string what) => new(Ownership.Foreign, null, null, what);

    private static bool HasRows(DbConnection connection, string schema, string table) =>
        Exists(connection, schema, table) && connection.ExecuteScalar<long>($"SELECT EXISTS (SELECT 1 FROM `{schema}`.`{table}`)") == 1;

    private static bool Exists(DbConnection connection, string schema, string table) =>
        connection.ExecuteScalar<long>(
            "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = @schema AND TABLE_NAME = @table",
            new { schema, table }
        ) == 1;
}
