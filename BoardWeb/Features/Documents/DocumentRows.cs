using System.Collections.Concurrent;
using System.Data.Common;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Reads rows of the table <c>document</c> as revisions.</summary>
internal sealed class DocumentRows(SkippedRows skipped)
{
    /// <summary>A revision that a <see cref="Removal"/> covers reads as a deletion.</summary>
    public static readonly string Columns =
        $"SELECT d.doc_key, d.id, d.author_id, IF({Removal.Spares("d")}, LEFT(d.body, @longest), NULL) FROM document d";
    public const string OfCollection = "collection = @collection AND id <= @last";

    /// <summary>For a range of keys. Otherwise MariaDB reads a large collection from its first key for each page.</summary>
    private const string ByKey = "document FORCE INDEX (by_key)";

    /// <summary>The id of the row that last cleared the collection. The empty string is lower than all binary ids.</summary>
    public static readonly string Cleared = $"COALESCE({LatestOf("''")}, '')";

    private readonly ConcurrentDictionary<Guid, SkippedRow> _invalid = new();

    /// <summary>SQL for the id of the latest revision of a key, also from before <see cref="Cleared"/>.</summary>
    public static string LatestOf(string key) => $"(SELECT {RowOrder.Latest("id")} FROM document WHERE {OfCollection} AND doc_key = {key})";

    /// <summary>A query for <c>doc_key</c> and <c>id</c> of the latest revisions that meet a condition, in the order of the keys.</summary>
    public static string LatestOfKeys(string which, int limit) =>
        $"SELECT doc_key, {RowOrder.Latest("id")} AS id FROM {ByKey} WHERE {OfCollection} AND {which} "
        + $"GROUP BY doc_key ORDER BY doc_key LIMIT {limit}";

    public static DynamicParameters Parameters(string collection, object others)
    {
        var parameters = new DynamicParameters(others);
        parameters.AddDynamicParams(
            new
            {
                collection,
                last = Uuid7.ToBytes(ValidId.Last),
                longest = DocumentRules.MaxBytes,
            }
        );
        return parameters;
    }

    public List<Document> Query(DbConnection connection, string sql, string collection, object parameters) =>
        [
            .. connection
                .Query<(string Key, byte[] Id, byte[] Author, string? Body)>(sql, Parameters(collection, parameters))
                .Select(row => new Document(row.Key, Ids.Of(row.Id), Ids.Of(row.Author), BodyOf(Ids.Of(row.Id), row.Body))),
        ];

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
