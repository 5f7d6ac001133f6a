using System.Collections.Concurrent;
using System.Data.Common;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>A new revision of a document.</summary>
/// <param name="Body">It is written as JSON; null deletes the document.</param>
public sealed record DocumentChange(string Collection, string Key, Guid Author, object? Body)
{
    /// <summary>Gets the current document on this node, and says whether to write.</summary>
    public Func<Document?, bool> If { get; init; } = _ => true;

    /// <summary>Further rows of the same transaction. It gets the source of ids and the replaced document.</summary>
    public Func<Func<Guid>, Document?, IEnumerable<NewRow>> With { get; init; } = (_, _) => [];
}

/// <summary>Stores JSON documents on the ring (docs/data-service.md). Each change is a row, and the latest row of a key counts. A change
/// returns when all nodes that are alive have it. Callers check permissions and keys. All methods throw
/// <see cref="DatabaseUnavailableException"/> if the server does not answer in time.</summary>
public sealed class DocumentStore(BoardDatabase database, ChangeFeed feed, WriteBatcher writes, Uuid7 ids, SkippedRows skipped)
{
    /// <summary>The maximum number of documents in a page: 6.4 MB.</summary>
    public const int MaxPage = 200;

    /// <summary>The number of keys that one call searches.</summary>
    public const int MaxSearched = 2000;

    /// <summary>The least number of bodies in one query, so that deleted documents do not cause many queries.</summary>
    private const int MinChunk = 50;

    /// <summary>A revision that a <see cref="Removal"/> covers reads as a deletion.</summary>
    private static readonly string Columns =
        $"SELECT d.doc_key, d.id, d.author_id, IF({Removal.Spares("d")}, LEFT(d.body, @longest), NULL) FROM document d";
    private const string OfCollection = "collection = @collection AND id <= @last";

    /// <summary>The empty string is lower than all binary ids.</summary>
    private const string Cleared = $"COALESCE((SELECT MAX(id) FROM document WHERE {OfCollection} AND doc_key = ''), '')";

    private readonly KeyLocks _locks = new();
    private readonly ConcurrentDictionary<Guid, SkippedRow> _invalid = new();

    /// <summary>The current revision; null if there is none.</summary>
    public async Task<Document?> FindAsync(string collection, string key, CancellationToken cancel) =>
        IfExists(await LatestAsync(collection, key, cancel));

    public Task<DocumentPage> ListAsync(string collection, DocumentQuery query, CancellationToken cancel) =>
        ReadAsync(c => List(c, collection, query), new([], null), cancel);

    /// <summary>The revisions of a key since the collection was last cleared, latest first.</summary>
    /// <param name="before">Only earlier revisions; null for the latest ones.</param>
    public Task<List<Document>> RevisionsAsync(string collection, string key, Guid? before, int limit, CancellationToken cancel) =>
        ReadAsync(
            c =>
                Query(
                    c,
                    $"{Columns} WHERE {OfCollection} AND doc_key = @key AND id > {Cleared} AND id < @before ORDER BY id DESC LIMIT {limit}",
                    collection,
                    new { key, before = Ids.Bytes(before ?? Guid.AllBitsSet) }
                ),
            [],
            cancel
        );

    /// <returns>The result, whose first id is the new revision; null if <see cref="DocumentChange.If"/> refused. And the document as it was
    /// before.</returns>
    public Task<(WriteResult? Result, Document? Before)> WriteAsync(DocumentChange change, CancellationToken cancel) =>
        _locks.RunAsync<(WriteResult?, Document?)>(
            change.Collection,
            change.Key,
            async () =>
            {
                var latest = await LatestAsync(change.Collection, change.Key, cancel);
                var before = IfExists(latest);
                return (change.If(before) ? await SaveAsync(change, before, latest?.Revision) : null, before);
            },
            cancel
        );

    /// <summary>Deletes all documents of a collection with one row.</summary>
    /// <param name="with">Further rows of the same transaction.</param>
    public async Task<WriteResult> ClearAsync(
        string collection,
        Guid author,
        Func<Func<Guid>, IEnumerable<NewRow>>? with,
        CancellationToken cancel
    )
    {
        // The further rows can be for other collections, so they must follow all documents that this node has.
        const string Sql = $"SELECT (SELECT MAX(id) FROM document WHERE id < @soon), MAX(id) FROM document WHERE {OfCollection}";
        var parameters = Parameters(collection, new { soon = Ids.Bytes(Uuid7.LowestAt(DateTimeOffset.UtcNow + Uuid7.MaxDrift)) });
        var (ofAll, latest) = await ReadAsync(c => c.QuerySingle<(byte[]?, byte[]?)>(Sql, parameters), default, cancel);
        ids.Observe(Ids.OrNull(ofAll) ?? Guid.Empty);
        return await SaveAsync(
            new(collection, "", author, null) { With = (next, _) => with?.Invoke(next) ?? [] },
            null,
            Ids.OrNull(latest)
        );
    }

    private static Document? IfExists(Document? latest) => latest is { Key.Length: > 0, Body: not null } ? latest : null;

    private async Task<Document?> LatestAsync(string collection, string key, CancellationToken cancel)
    {
        var sql = $"""
            ({Columns} WHERE {OfCollection} AND doc_key = @key ORDER BY id DESC LIMIT 1)
            UNION ALL ({Columns} WHERE {OfCollection} AND doc_key = '' ORDER BY id DESC LIMIT 1)
            """;
        return (await ReadAsync(c => Query(c, sql, collection, new { key }), [], cancel)).MaxBy(d => d.Revision);
    }

    /// <param name="latest">The revision that the new one must follow, even if its id is far ahead of the clock.</param>
    private Task<WriteResult> SaveAsync(DocumentChange change, Document? before, Guid? latest)
    {
        Guid Later(Guid id) => latest >= id ? Guid.CreateVersion7(Uuid7.TimeOf(latest.Value).AddMilliseconds(1)) : id;
        var body = change.Body is null ? null : JsonSerializer.Serialize(change.Body, DocumentRules.Json);
        return writes.WriteAsync(
            new(next => [new NewDocument(Later(next()), change.Collection, change.Key, change.Author, body), .. change.With(next, before)])
            {
                Everywhere = true,
            }
        );
    }

    /// <param name="empty">The result during an upgrade, while the server lacks the table.</param>
    private Task<TResult> ReadAsync<TResult>(Func<DbConnection, TResult> query, TResult empty, CancellationToken cancel) =>
        feed.Has(CoreTables.Document) ? database.ReadAsync(query, cancel) : Task.FromResult(empty);

    private DocumentPage List(DbConnection connection, string collection, DocumentQuery query)
    {
        var limit = Math.Min(query.Limit, MaxPage);
        var parameters = new
        {
            after = query.After,
            prefix = query.Prefix.Replace("!", "!!").Replace("%", "!%").Replace("_", "!_") + "%",
            // The server leaves out most documents that cannot match.
            text = JsonEncodedText.Encode(UserText.ForXml(query.Value) == query.Value ? query.Value : "", DocumentRules.Json.Encoder).Value,
        };
        var keys = connection
            .Query<(string Key, byte[] Id)>(
                $"""
                SELECT doc_key, MAX(id) FROM document WHERE {OfCollection} AND doc_key > @after AND doc_key LIKE @prefix ESCAPE '!'
                AND id > {Cleared} GROUP BY doc_key ORDER BY doc_key LIMIT {MaxSearched}
                """,
                Parameters(collection, parameters)
            )
            .ToList();
        var found = new List<Document>();
        // The first query reads only the index. Bodies are read until the page is full.
        foreach (var some in keys.Chunk(query.Field is null ? Math.Max(limit + 1, MinChunk) : MaxPage))
        {
            var bodies = Query(
                    connection,
                    $"{Columns} WHERE d.id IN @ids AND INSTR(d.body, @text) > 0",
                    collection,
                    new { ids = some.Select(key => key.Id), parameters.text }
                )
                .ToDictionary(d => d.Revision);
            foreach (var key in some)
            {
                if (bodies.GetValueOrDefault(Ids.Of(key.Id)) is { Body: { } body } document && query.Matches(body))
                    found.Add(document);
                if (found.Count > limit)
                    return new(found[..limit], found[limit - 1].Key);
            }
        }
        return new(found, keys.Count == MaxSearched ? keys[^1].Key : null);
    }

    private static DynamicParameters Parameters(string collection, object others)
    {
        var parameters = new DynamicParameters(others);
        parameters.AddDynamicParams(
            new
            {
                collection,
                last = ValidId.Last,
                longest = DocumentRules.MaxBytes,
            }
        );
        return parameters;
    }

    private List<Document> Query(DbConnection connection, string sql, string collection, object parameters)
    {
        var found = connection
            .Query<(string Key, byte[] Id, byte[] Author, string? Body)>(sql, Parameters(collection, parameters))
            .Select(row => new Document(row.Key, Ids.Of(row.Id), Ids.Of(row.Author), BodyOf(Ids.Of(row.Id), row.Body)))
            .ToList();
        // New ids must be higher than all ids that this node has read. Otherwise an older revision would win.
        found.ForEach(d => ids.Observe(d.Revision));
        return found;
    }

    /// <summary>A row that is not valid counts as a deletion.</summary>
    private JsonElement? BodyOf(Guid revision, string? text)
    {
        var body = text is null ? null : DocumentRules.Parse(text)?.Body;
        if (text is not null && body is null && _invalid.Count < SkippedRows.MaxNamed)
        {
            _invalid[revision] = SkippedRows.Name(CoreTables.Document.Name, revision, "it is not a valid JSON object");
            skipped.Found(nameof(DocumentStore), [.. _invalid.Values]);
        }
        return body;
    }
}
