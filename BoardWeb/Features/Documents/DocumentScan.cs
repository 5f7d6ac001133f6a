using System.Data.Common;
using System.Runtime.InteropServices;
using Connect.BoardWeb.Data;
using Dapper;
using static Connect.BoardWeb.Features.Documents.DocumentRows;
using static Connect.BoardWeb.Features.Documents.DocumentStore;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Answers a query by reading the documents in the order of their keys.</summary>
internal static class DocumentScan
{
    /// <summary>The least number of bodies in one query, so that deleted documents do not cause many queries.</summary>
    private const int MinChunk = 50;

    /// <summary>A page ends early after so many bytes were checked, once for each condition. At worst about a second.</summary>
    private const int MaxCheckedBytes = 32 << 20;

    /// <param name="among">Only these keys are searched; null for all.</param>
    public static DocumentPage List(
        DocumentRows rows,
        DbConnection connection,
        string collection,
        DocumentQuery query,
        IReadOnlyList<string>? among
    )
    {
        var (limit, conditions) = (Math.Min(query.Limit, MaxPage), query.AllConditions());
        var prefix = query.Prefix.Replace("!", "!!").Replace("%", "!%").Replace("_", "!_") + "%";
        var which = among is null ? "doc_key > @after AND doc_key LIKE @prefix ESCAPE '!'" : "doc_key IN @among";
        var values = Parameters(collection, among is null ? new { after = query.After, prefix } : new { among });
        var keys = connection.Query<(string Key, byte[] Id)>(LatestOfKeys($"{which} AND id > {Cleared}", MaxSearched), values).ToList();
        // The server leaves out most documents that cannot match. One with a backslash can spell the text in another way.
        var needle = conditions.Select(c => c.Needle).Where(text => UserText.ForXml(text) == text).MaxBy(text => text.Length) ?? "";
        var sql = $"{Columns} WHERE d.id IN @ids AND (INSTR(d.body, @needle) > 0 OR INSTR(d.body, @escape) > 0)";
        var (found, checkedBytes) = (new List<Document>(), 0L);
        // The first query reads only the index. Bodies are read until the page is full.
        foreach (var some in keys.Chunk(conditions.Count == 0 ? Math.Max(limit + 1, MinChunk) : MaxPage))
        {
            var parameters = new
            {
                ids = some.Select(key => key.Id),
                needle,
                escape = "\\",
            };
            var bodies = rows.Query(connection, sql, collection, parameters).ToDictionary(d => d.Revision);
            foreach (var key in some)
            {
                if (bodies.GetValueOrDefault(Ids.Of(key.Id)) is not { Body: { } body } document)
                    continue;
                if (conditions.All(condition => condition.Matches(body)))
                    found.Add(document);
                if (found.Count > limit)
                    return new(found[..limit], found[limit - 1].Key);
                if ((checkedBytes += conditions.Count * JsonMarshal.GetRawUtf8Value(body).Length) > MaxCheckedBytes)
                    return new(found, key.Key);
            }
        }
        return new(found, keys.Count == MaxSearched ? keys[^1].Key : null);
    }
}
