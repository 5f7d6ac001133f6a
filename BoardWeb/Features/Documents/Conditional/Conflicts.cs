using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Dapper;
using static Connect.BoardWeb.Features.Documents.DocumentRows;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>A revision that a conditional change has replaced without having seen it.</summary>
/// <param name="ReplacedBy">That change.</param>
/// <param name="Parent">The revision that the lost one replaced; null if it was not conditional, or created the document.</param>
public sealed record Conflict(string Key, Guid Revision, Guid ReplacedBy, Guid? Parent);

/// <summary>Finds conflicts from rows alone, so all nodes show the same. A revision is in conflict if the next one of its key is
/// conditional, and no row of <see cref="ParentTable"/> names it. Of a series of lost changes, that is only the last one.</summary>
public sealed class Conflicts(BoardDatabase database, DocumentStore store, WriteBatcher writes)
{
    /// <summary>The number of revisions that are checked whenever a document is read.</summary>
    public const int MaxRecent = 100;

    /// <summary>The number of revisions that one call of the list checks. It reads only indexes.</summary>
    public const int MaxChecked = 5000;

    private static readonly string Revisions = $"""
        SELECT doc_key, id, (SELECT COALESCE(p.parent_id, p.id) FROM document_parent p WHERE p.id = d.id)
        FROM document d FORCE INDEX (by_key) WHERE {OfCollection} AND id > {Cleared}
        """;

    /// <summary>The conflicts among the latest <see cref="MaxRecent"/> revisions of a document, earliest first.</summary>
    public Task<List<Conflict>> RecentAsync(string collection, string key, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
            {
                var rows = Read(c, $"AND doc_key = @key ORDER BY id DESC LIMIT {MaxRecent}", collection, new { key });
                rows.Reverse();
                return Find(c, rows);
            },
            cancel
        );

    /// <summary>The conflicts among <see cref="MaxChecked"/> revisions, by key and id.</summary>
    /// <param name="key">Null for all documents.</param>
    /// <param name="start">The first revision to check; null for the first page. It is no key, which the reader might not know.</param>
    /// <returns>Also the start of the next page; null at the end.</returns>
    public Task<(List<Conflict> Items, Guid? Next)> ListAsync(
        string collection,
        string? key,
        Guid? start,
        int limit,
        CancellationToken cancel
    ) =>
        database.ReadAsync<(List<Conflict>, Guid?)>(
            c =>
            {
                const string KeyOfStart = "SELECT doc_key FROM document WHERE id = @first AND collection = @collection";
                var first = Ids.Bytes(start ?? Guid.Empty);
                var firstKey = key ?? (start is null ? "" : c.ExecuteScalar<string?>(KeyOfStart, new { first, collection }));
                var range = key is null
                    ? "(doc_key = @firstKey AND id >= @first OR doc_key > @firstKey) ORDER BY doc_key, id"
                    : "doc_key = @firstKey AND id >= @first ORDER BY id";
                var rows = Read(c, $"AND {range} LIMIT {MaxChecked}", collection, new { firstKey, first });
                var found = Find(c, rows);
                if (found.Count > limit)
                    return (found[..limit], found[limit].Revision);
                return (found, rows.Count == MaxChecked ? rows[^1].Id : null);
            },
            cancel
        );

    /// <summary>The lost revisions with their bodies, by id.</summary>
    public async Task<Dictionary<Guid, Document>> RevisionsAsync(string collection, List<Conflict> conflicts, CancellationToken cancel)
    {
        var parameters = new { ids = conflicts.ConvertAll(conflict => Ids.Bytes(conflict.Revision)) };
        return conflicts.Count == 0
            ? []
            : (
                await database.ReadAsync(c => store.Rows.Query(c, $"{Columns} WHERE d.id IN @ids", collection, parameters), cancel)
            ).ToDictionary(document => document.Revision);
    }

    /// <summary>Ends a conflict on all nodes. The document does not change.</summary>
    /// <returns>Null if this revision of the key is in no conflict.</returns>
    public async Task<WriteResult?> ResolveAsync(string collection, string key, Guid revision, CancellationToken cancel)
    {
        var parameters = new { key, first = Ids.Bytes(revision) };
        var found = await database.ReadAsync(
            c => Find(c, Read(c, "AND doc_key = @key AND id >= @first ORDER BY id LIMIT 2", collection, parameters)),
            cancel
        );
        return found.Exists(conflict => conflict.Revision == revision)
            ? await writes.WriteAsync(new(next => [ParentTable.Row(next(), revision)]) { Everywhere = true })
            : null;
    }

    private static List<Revision> Read(DbConnection connection, string rest, string collection, object parameters) =>
        [
            .. connection
                .Query<(string Key, byte[] Id, byte[]? Parent)>($"{Revisions} {rest}", Parameters(collection, parameters))
                .Select(row => new Revision(row.Key, Ids.Of(row.Id), Ids.OrNull(row.Parent))),
        ];

    /// <param name="rows">Sorted by key and id, without gaps.</param>
    private static List<Conflict> Find(DbConnection connection, List<Revision> rows)
    {
        var skipped = rows.Zip(rows.Skip(1))
            .Where(pair => pair.First.Key == pair.Second.Key && pair.Second.Parent is { } parent && parent != pair.First.Id)
            .Select(pair => new Conflict(pair.First.Key, pair.First.Id, pair.Second.Id, pair.First.RealParent))
            .ToList();
        if (skipped.Count == 0)
            return skipped;
        var named = connection
            .Query<byte[]>(
                "SELECT parent_id FROM document_parent WHERE parent_id IN @ids",
                new { ids = skipped.ConvertAll(conflict => Ids.Bytes(conflict.Revision)) }
            )
            .Select(Ids.Of)
            .ToHashSet();
        return skipped.FindAll(conflict => !named.Contains(conflict.Revision));
    }

    /// <param name="Parent">Null if it is not conditional; its own id if it is, and the key had no row.</param>
    private sealed record Revision(string Key, Guid Id, Guid? Parent)
    {
        public Guid? RealParent => Parent == Id ? null : Parent;
    }
}
