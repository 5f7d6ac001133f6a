using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Compares the ring of a server's data with the ring of this node. Nothing is copied or replicated without it.</summary>
/// <param name="schema">The board's schema.</param>
/// <param name="ours">The id that this daemon remembers; null before it has joined for the first time.</param>
public sealed class RingIdCheck(string schema, Func<Guid?> ours)
{
    /// <summary>ER_BAD_DB_ERROR and ER_NO_SUCH_TABLE; or the first release, which lets other nodes read no ids.</summary>
    private static readonly int[] NoIds = [1049, 1146, 1142, 1143];

    /// <summary>The ids in the table <c>ring</c>: one, or none on an empty server.</summary>
    public Guid[] Read(DbConnection connection)
    {
        try
        {
            return [.. connection.Query<byte[]>($"SELECT id FROM `{schema}`.ring").Select(Uuid7.FromBytes)];
        }
        catch (DbException e) when (NoIds.Contains(Database.ErrorNumber(e)))
        {
            return [];
        }
    }

    /// <returns>Null unless the server with these ids belongs to another ring.</returns>
    public string? WhyOther(IReadOnlyList<Guid> found) =>
        ours() is { } id && found.Count > 0 && !found.Contains(id)
            ? $"it holds the data of another ring ({found[0]}); this ring is {id}"
            : null;
}
