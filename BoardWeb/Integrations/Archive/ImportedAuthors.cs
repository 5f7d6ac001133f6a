using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Finds the people of this board in whose name an import writes: as an author, or with a second account of that name.</summary>
internal static class ImportedAuthors
{
    /// <summary>An import has many batches, but people are told once in this time. 10 minutes.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(10);

    public static List<Guid> ToTell(ChangeFeed feed, DbConnection connection, List<ImportedRow> rows, Guid by, DateTimeOffset now)
    {
        var authors = rows.Where(r => r.Table.Owner is not null).Select(r => (byte[])r[r.Table.Owner!]!).ToList();
        var names = rows.Where(r => r.Table == CoreTables.Account).Select(r => (string)r["name_key"]!).ToList();
        if (names.Count > 0)
            authors.AddRange(connection.Query<byte[]>("SELECT id FROM account WHERE name_key IN @names", new { names }));
        if (authors.Count == 0)
            return [];
        var found = connection.Query<byte[]>(
            $"""
            SELECT a.id FROM account a WHERE a.id IN @authors AND a.id <> @by AND {Delegation.IsPerson(feed)}
              AND NOT EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = a.id AND d.property = '{DecisionProperty.Imported}'
                AND d.author_id = @by AND d.id > @since AND d.node <> {ImportedRow.Origin})
            """,
            new
            {
                authors,
                by = Ids.Bytes(by),
                since = Ids.Bytes(Uuid7.LowestAt(now - Pause)),
                before = Ids.Bytes(Guid.AllBitsSet),
            }
        );
        return [.. found.Select(Ids.Of)];
    }
}
