using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Documents;
using Connect.Node.Database;
using Dapper;
using static Connect.BoardWeb.Features.Documents.DocumentRows;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The queries on the documents of galleries that <see cref="DocumentStore"/> does not have. All throw
/// <see cref="DatabaseUnavailableException"/> if the server does not answer in time.</summary>
public sealed class GalleryTable(BoardDatabase database)
{
    /// <summary>The number of keys in one query, so that a large gallery stays within the deadline.</summary>
    private const int KeysAtOnce = 10_000;

    private static readonly string Body = $"LEFT(d.body, {DocumentRules.MaxBytes})";

    /// <summary>The current revisions of all keys that are not deleted, in no order.</summary>
    public async Task<List<(string Key, Guid Revision)>> KeysAsync(Guid gallery, CancellationToken cancel)
    {
        var sql = $"""
            SELECT k.doc_key, k.id, d.body IS NOT NULL
            FROM ({LatestOfKeys($"doc_key > @after AND id > {Cleared}", KeysAtOnce)}) k
              STRAIGHT_JOIN document d ON d.id = k.id ORDER BY k.doc_key
            """;
        var keys = new List<(string, Guid)>();
        for (var after = ""; after is not null; )
        {
            var rows = await ReadAsync<(string Key, byte[] Id, bool Exists)>(sql, Parameters(gallery, new { after }), cancel);
            keys.AddRange(rows.Where(row => row.Exists).Select(row => (row.Key, Ids.Of(row.Id))));
            after = rows.Count == KeysAtOnce ? rows[^1].Key : null;
        }
        return keys;
    }

    /// <summary>The entries of these revisions, unless they are invalid or a <see cref="Removal"/> covers them.</summary>
    public async Task<Dictionary<Guid, PictureEntry>> EntriesAsync(IReadOnlyList<Guid> revisions, CancellationToken cancel)
    {
        var sql = $"SELECT d.id, {Body} FROM document d WHERE d.id IN @ids AND {Removal.Spares("d")}";
        var found = new Dictionary<Guid, PictureEntry>();
        if (revisions.Count > 0)
            foreach (var row in await ReadAsync<(byte[] Id, string? Body)>(sql, new { ids = revisions.Select(Ids.Bytes) }, cancel))
                if (EntryOf(row.Body) is { } entry)
                    found[Ids.Of(row.Id)] = entry;
        return found;
    }

    /// <summary>The keys that have a file now; null if the gallery never had it. It reads the whole gallery.</summary>
    public async Task<List<string>?> KeysWithAsync(Guid gallery, Guid file, CancellationToken cancel)
    {
        var sql = $"""
            SELECT d.doc_key, d.id > {Cleared} AND d.id = {LatestOf("d.doc_key")} AS is_current
            FROM document d WHERE {OfCollection} AND d.body LIKE @file
            """;
        var rows = await ReadAsync<(string Key, bool IsCurrent)>(sql, Parameters(gallery, new { file = $"%\"file\":\"{file}\"%" }), cancel);
        return rows.Count == 0 ? null : [.. rows.Where(row => row.IsCurrent).Select(row => row.Key)];
    }

    /// <summary>True if a file was put into a gallery only once. It needs no search.</summary>
    public async Task<bool> WasAddedOnceAsync(Guid gallery, Guid file, CancellationToken cancel) =>
        await ReadAsync<long>(
            "SELECT COUNT(*) FROM file_use WHERE file_id = @file AND topic_id = @gallery",
            new { file = Ids.Bytes(file), gallery = Ids.Bytes(gallery) },
            cancel
        )
            is [1];

    /// <summary>All entries from before a gallery was last cleared, also replaced and deleted ones.</summary>
    public async Task<List<PictureEntry>> ClearedAsync(Guid gallery, CancellationToken cancel)
    {
        var sql = $"""
            SELECT d.doc_key, d.id, {Body} FROM document d
            WHERE collection = @collection AND (doc_key > @key OR doc_key = @key AND id > @id) AND id < {Cleared}
            ORDER BY doc_key, id LIMIT {KeysAtOnce}
            """;
        var (entries, key, id) = (new List<PictureEntry>(), "", Array.Empty<byte>());
        while (true)
        {
            var rows = await ReadAsync<(string Key, byte[] Id, string? Body)>(sql, Parameters(gallery, new { key, id }), cancel);
            entries.AddRange(rows.Select(row => EntryOf(row.Body)).OfType<PictureEntry>());
            if (rows.Count < KeysAtOnce)
                return entries;
            (key, id, _) = rows[^1];
        }
    }

    /// <summary>The keys of all galleries under which a picture can have displaced another one.</summary>
    public Task<List<(string Collection, string Key)>> SharedKeysAsync(CancellationToken cancel) =>
        ReadAsync<(string, string)>(
            $"""
            SELECT collection, doc_key FROM document WHERE collection LIKE '{PictureEntry.Collections}%'
            GROUP BY collection, doc_key HAVING COUNT(body) > 1 AND MAX(body LIKE '%"fromForm":true%')
            """,
            null,
            cancel
        );

    private static PictureEntry? EntryOf(string? body)
    {
        try
        {
            return body is null ? null : JsonSerializer.Deserialize<PictureEntry>(body, DocumentRules.Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static DynamicParameters Parameters(Guid gallery, object others) =>
        DocumentRows.Parameters(PictureEntry.CollectionOf(gallery), others);

    private Task<List<TRow>> ReadAsync<TRow>(string sql, object? parameters, CancellationToken cancel) =>
        database.ReadAsync(c => c.Query<TRow>(sql, parameters).AsList(), cancel);
}
