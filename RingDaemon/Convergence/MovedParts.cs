using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.RingDaemon.Convergence;

/// <summary>Drops the parts of contents that have moved to the bucket or have expired. As with erased texts, the rows stay and lose their
/// content outside the binary log, so all nodes end with equal rows and no repair misses one.</summary>
internal static class MovedParts
{
    /// <summary>The number of parts in one statement: 16 MiB.</summary>
    private const int AtATime = 256;

    /// <returns>The number of dropped parts; 0 if none was left.</returns>
    public static int DropSome(DbConnection connection)
    {
        // An UPDATE alone would lock every row that it reads and delay replication.
        var parts = connection.Query<byte[]>($"SELECT x.id FROM {ContentPlaces.PartsToDrop} LIMIT {AtATime}").AsList();
        if (parts.Count == 0)
            return 0;
        using var unlogged = new UnloggedWrites(connection);
        connection.Execute($"UPDATE file_part SET content_id = {ContentPlaces.NoContent}, bytes = '' WHERE id IN @parts", new { parts });
        return parts.Count;
    }
}
