using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;
using Dapper;
using static Connect.BoardWeb.Features.Documents.DocumentRows;

namespace Connect.BoardWeb.Features.Documents.Indexes;

/// <summary>Reads the current documents for an <see cref="IndexFile"/>. Those that a <see cref="Removal"/> covers are included: queries
/// leave them out, and undoing the removal changes no entry.</summary>
/// <param name="stamp">As <see cref="Stamp"/>.</param>
/// <param name="erased">Daemons erase their rows later, and tell nobody when.</param>
internal sealed class IndexSource(BoardDatabase database, string stamp, HashSet<(string Collection, string Key)> erased)
{
    /// <summary>The number of documents in one statement: at most 16 MB.</summary>
    public const int AtOnce = 500;

    /// <summary>The number of imported rows that one statement counts, well within its deadline.</summary>
    private const int CountedAtOnce = 100_000;

    /// <summary>Changes when documents change without a new row in the change feed: by a repair, an import or an erasure.</summary>
    public string Stamp => stamp;

    public static async Task<IndexSource> OpenAsync(BoardDatabase database, string rowsVersion, CancellationToken cancel)
    {
        // Only the board's own collections have a colon, and they have no indexes.
        var decided = Folding.Subjects(Erasure.Property, $"d.value = '{Erasure.Document}'");
        var sql = $"""
            SELECT e.collection, e.doc_key FROM ({decided}) x STRAIGHT_JOIN document e ON e.id = x.subject_id
            WHERE e.collection NOT LIKE '%:%'
            """;
        var (ring, erased) = await database.ReadAsync(
            c => (c.ExecuteScalar<string>("SELECT HEX(MIN(id)) FROM ring"), c.Query<(string, string)>(sql).ToHashSet()),
            cancel
        );
        return new(database, $"{ring} {rowsVersion} {await ImportedAsync(database, cancel)} {erased.Count}", erased);
    }

    /// <summary>The next <see cref="AtOnce"/> keys, in their order. The body of a deleted document is null.</summary>
    public async Task<List<(string Key, JsonElement? Body)>> AfterAsync(string collection, string after, CancellationToken cancel)
    {
        var found = await ReadAsync(collection, "doc_key > @after", new { after }, cancel);
        var order = Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));
        return [.. found.OrderBy(document => Encoding.UTF8.GetBytes(document.Key), order)];
    }

    /// <param name="keys">At most <see cref="AtOnce"/>.</param>
    public Task<List<(string Key, JsonElement? Body)>> OfAsync(string collection, string[] keys, CancellationToken cancel) =>
        ReadAsync(collection, "doc_key IN @keys", new { keys }, cancel);

    private static async Task<long> ImportedAsync(BoardDatabase database, CancellationToken cancel)
    {
        var sql = $"""
            SELECT COUNT(*), MAX(id) FROM (
              SELECT id FROM document WHERE node = {ImportedRow.Origin} AND id > @after ORDER BY id LIMIT {CountedAtOnce}
            ) imported
            """;
        var (total, after) = (0L, Ids.Bytes(Guid.Empty));
        while (true)
        {
            var (count, last) = await database.ReadAsync(c => c.QuerySingle<(long, byte[]?)>(sql, new { after }), cancel);
            total += count;
            if (count < CountedAtOnce)
                return total;
            after = last!;
        }
    }

    private async Task<List<(string Key, JsonElement? Body)>> ReadAsync(
        string collection,
        string keys,
        object parameters,
        CancellationToken cancel
    )
    {
        // Cleared keys count for the limit, or one statement would pass all of them.
        var sql = $"""
            SELECT d.doc_key, IF(d.id > {Cleared}, LEFT(d.body, @longest), NULL) AS body
            FROM ({LatestOfKeys(keys, AtOnce)}) latest STRAIGHT_JOIN document d ON d.id = latest.id
            """;
        var rows = await database.ReadAsync(c => c.Query<(string Key, string? Body)>(sql, Parameters(collection, parameters)), cancel);
        return
        [
            .. rows.Select(row =>
                (row.Key, row.Body is null || erased.Contains((collection, row.Key)) ? null : DocumentRules.Parse(row.Body)?.Body)
            ),
        ];
    }
}
