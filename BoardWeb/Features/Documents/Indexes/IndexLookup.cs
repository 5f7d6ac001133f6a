using System.Text;
using Microsoft.Data.Sqlite;

namespace Connect.BoardWeb.Features.Documents.Indexes;

/// <summary>The keys that can match a query, in their order.</summary>
/// <param name="Next">The last key that was searched; null if none follows.</param>
internal sealed record Candidates(List<string> Keys, string? Next);

/// <summary>
/// Finds the first keys that meet the indexed conditions of a query. Walking along the keys is fast if many match. Sorting the entries of
/// one condition is fast if it has few. So both are tried in turn with a growing budget, which needs no statistics.
/// </summary>
internal static class IndexLookup
{
    /// <summary>Further conditions are checked only in the documents. Each costs a look-up for each entry that is read.</summary>
    private const int MaxConditions = 4;

    /// <summary>The entries that the first and the last round walk. Then the page ends early, after at most about a second.</summary>
    private const int FirstWalk = 128,
        LastWalk = 32_768;

    /// <summary>So many entries can be counted and sorted in the time of one step of a walk.</summary>
    private const int SortedPerStep = 8;

    /// <param name="built">The complete indexes of the collection.</param>
    /// <returns>At most <paramref name="count"/> keys; null if no condition has an index.</returns>
    public static Candidates? Find(SqliteConnection connection, IEnumerable<IndexTable> built, DocumentQuery query, int count)
    {
        var parts = query
            .AllConditions()
            .Where(condition => !condition.IsNegated)
            .Join(built, condition => condition.Field, index => index.Name.Field, (condition, index) => new Part(condition, index))
            .Take(MaxConditions)
            .ToList();
        if (parts.Count == 0)
            return null;
        var (keys, last) = (new List<string>(), query.After);
        using var walk = connection.CreateCommand();
        walk.CommandText = WalkOf(parts, KeysAfter(last, query.Prefix));
        using var entries = walk.ExecuteReader();
        for (var budget = FirstWalk; budget <= LastWalk; budget *= 4)
        {
            for (var step = 0; step < budget; step++)
            {
                if (!entries.Read())
                    return new(keys, null);
                // The text of a BLOB is its bytes as UTF-8. A key comes once for each of its terms.
                var (key, before) = (entries.GetString(0), last);
                last = key;
                if (key != before && entries.GetBoolean(1))
                    keys.Add(key);
                if (keys.Count == count)
                    return new(keys, last);
            }
            if (parts.Find(part => HasAtMost(connection, part, budget * SortedPerStep)) is { } small)
            {
                using var sort = connection.CreateCommand();
                sort.CommandText = $"""
                    SELECT DISTINCT doc_key FROM {small.ByTerm} WHERE {small.Test} AND {KeysAfter(last, query.Prefix)}
                    AND {AllOf(parts.Where(part => part != small))} ORDER BY doc_key LIMIT {count - keys.Count}
                    """;
                using var sorted = sort.ExecuteReader();
                while (sorted.Read())
                    keys.Add(sorted.GetString(0));
                return new(keys, keys.Count == count ? keys[^1] : null);
            }
        }
        return new(keys, last);
    }

    /// <summary>Entries in the order of their keys, and whether each key matches. The entries of one term are in that order too.</summary>
    private static string WalkOf(List<Part> parts, string keys)
    {
        var first = parts[0];
        if (first.Condition.Values is not { } values)
            return $"SELECT doc_key, {AllOf(parts)} FROM {first.Index.Table} d WHERE {keys} ORDER BY doc_key";
        var walks = values.Select(value =>
            $"SELECT doc_key, {AllOf(parts.Skip(1))} FROM {first.ByTerm} WHERE term = {Blob(IndexTable.Cut(value))} AND {keys}"
        );
        return $"{string.Join(" UNION ALL ", walks)} ORDER BY 1";
    }

    private static bool HasAtMost(SqliteConnection connection, Part part, int entries)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"SELECT 1 FROM {part.ByTerm} WHERE {part.Test} LIMIT 1 OFFSET {entries}";
        return command.ExecuteScalar() is null;
    }

    /// <summary>An SQL condition: the key of the entry <c>d</c> meets all these conditions.</summary>
    private static string AllOf(IEnumerable<Part> parts) =>
        string.Join(
            " AND ",
            parts.Select(part => $"EXISTS (SELECT 1 FROM {part.Index.Table} WHERE doc_key = d.doc_key AND {part.Test})").Append("1")
        );

    private static string KeysAfter(string after, string prefix)
    {
        // A query must not start at the lower of two bounds. No text in UTF-8 contains the byte 0xFF.
        byte[] next = [.. Encoding.UTF8.GetBytes(after), 0],
            start = Encoding.UTF8.GetBytes(prefix);
        return $"doc_key >= {Blob(next.AsSpan().SequenceCompareTo(start) > 0 ? next : start)} AND doc_key < {Blob([.. start, 0xFF])}";
    }

    /// <summary>Users' values get into statements only as hexadecimal digits.</summary>
    private static string Blob(byte[] bytes) => $"x'{Convert.ToHexString(bytes)}'";

    private sealed record Part(FieldCondition Condition, IndexTable Index)
    {
        public string ByTerm => $"{Index.Table} d INDEXED BY {Index.ByTerm}";

        /// <summary>An SQL condition on <c>term</c>. Cutting makes a term lower, so only the lower bound must be cut too.</summary>
        public string Test =>
            Condition.Values is { } values
                ? $"term IN ({string.Join(", ", values.Select(value => Blob(IndexTable.Cut(value))))})"
                : $"term >= {Blob(IndexTable.Cut(Condition.From))} AND term < {Blob(Condition.Below)}";
    }
}
