using System.Data.Common;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>Whether everything on a board belongs to its owner: it has only the first administrator and the owner's own account. Any other
/// account can have private things, whatever its role, standing or origin is.</summary>
public static class OnePerson
{
    /// <summary>The ids of one transaction are closer than this.</summary>
    private static readonly TimeSpan SameWrite = TimeSpan.FromSeconds(1);

    /// <param name="demo">Its people are nobody, and do not count.</param>
    public static bool HasBoard(DbConnection connection, Demonstration demo)
    {
        var accounts = connection
            .Query<byte[]>($"SELECT id FROM account LIMIT {demo.People.Count + 3}")
            .Select(Ids.Of)
            .Except(demo.People.Keys)
            .ToList();
        if (accounts.Count != 2)
            return accounts.Count < 2;
        // Administrators can import such a decision, so only the one that was written with the account counts.
        var owner = connection.QueryFirstOrDefault<byte[]>(
            $"""
            SELECT id FROM decision
            WHERE subject_id = @board AND property = '{BoardSettings.OwnerProperty}' AND node <> {ImportedRow.Origin}
            ORDER BY id LIMIT 1
            """,
            new { board = Ids.Bytes(BoardSettings.Subject) }
        );
        return owner is not null && accounts.Exists(id => (Uuid7.TimeOf(Ids.Of(owner)) - Uuid7.TimeOf(id)).Duration() < SameWrite);
    }
}
