using System.Data.Common;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;
using static Connect.BoardWeb.Features.Documents.DocumentRows;
using static Connect.BoardWeb.Features.Documents.DocumentStore;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Answers a query by reading the documents in the order of their keys.</summary>
internal static class DocumentScan
{
    /// <summary>The least number of bodies in one query, so that deleted documents do not cause many queries.</summary>
    private const int MinChunk = 50;

    public static Task<DocumentPage> ListAsync(DocumentRows rows, string collection, DocumentQuery query, CancellationToken cancel) =>
        rows.ReadAsync(c => List(rows, c, collection, query), new([], null), cancel);

    private static DocumentPage List(DocumentRows rows, DbConnection connection, string collection, DocumentQuery query)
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
            var bodies = rows.Query(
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
}
