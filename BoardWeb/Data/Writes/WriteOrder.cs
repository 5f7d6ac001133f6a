using System.Data.Common;
using System.Text;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>Stored rows that a write must follow.</summary>
/// <param name="Which">An SQL condition.</param>
internal sealed record PriorRows(Table Table, string Which);

/// <summary>Finds the id that a write must follow, so that it outranks what its author has seen (docs/internals/ids.md).</summary>
internal static class WriteOrder
{
    /// <summary>Of the rows of one origin and table that are far ahead, the change feed watches only so many of the highest.</summary>
    public const int MaxStrays = 100;

    /// <summary>Properties whose decisions on one subject are compared with each other.</summary>
    private static readonly ILookup<string, string> Rivals = new (string One, string Other)[]
    {
        (DecisionProperty.Role, DecisionProperty.Refused),
        (DecisionProperty.Banned, Removal.Property),
        (DecisionProperty.Reset, AccountProperty.Claimed),
        (AccountProperty.Claimed, AccountProperty.Merged),
        (DecisionProperty.SignedOut, DecisionProperty.Token),
        (DecisionProperty.SignedOut, DecisionProperty.ProgramToken),
    }
        .SelectMany(pair => new[] { pair, (One: pair.Other, Other: pair.One) })
        .ToLookup(pair => pair.One, pair => pair.Other);

    /// <summary>A new post replaces nothing, so it needs no query.</summary>
    public static bool IsPost(IEnumerable<NewRow> rows) => rows.Any(row => row.Table == CoreTables.Post && !row.IsImported);

    /// <summary>The rows with the same <see cref="Table.Key"/>, and those of other keys with which readers compare the new ones.</summary>
    public static List<PriorRows> EarlierThan(IReadOnlyList<NewRow> rows, Guid below)
    {
        if (IsPost(rows))
            return [];
        var created = rows.Select(row => row.Id).ToHashSet();
        return
        [
            .. rows.Where(row => row is { IsImported: false, Table.Key.Count: > 0 })
                .Where(row => row[row.Table.Key[0]] is not byte[] { Length: 16 } subject || !created.Contains(Ids.Of(subject)))
                .SelectMany(row => OfOtherKeys(row).Append(new(row.Table, Same(row, row.Table.Key))))
                .Distinct()
                .Select(earlier => earlier with { Which = $"{earlier.Which} AND id < 0x{below:N}" }),
        ];
    }

    /// <summary>For each write, the highest id of its earlier rows if that is above its first id, else the empty id. Mostly no table has
    /// such an id, and one look at their ends is enough.</summary>
    public static Guid[] Floors(DbConnection connection, IReadOnlyList<(Guid First, List<PriorRows> Earlier)> writes)
    {
        List<Table> tables = [.. writes.SelectMany(write => write.Earlier).Select(earlier => earlier.Table).Distinct()];
        var ends = Highest(connection, tables.Count, tables.Select((table, i) => (i, table, $"id <= {ValidId.LastSql}")));
        return Highest(
            connection,
            writes.Count,
            from write in writes.Index()
            from earlier in write.Item.Earlier
            where ends[tables.IndexOf(earlier.Table)] > write.Item.First
            select (write.Index, earlier.Table, $"{earlier.Which} AND id > 0x{write.Item.First:N}")
        );
    }

    /// <summary>The highest id of an origin that has <see cref="MaxStrays"/> higher ones; the empty id if there is none. A row that is far
    /// ahead must follow it, or the change feed can overlook the row.</summary>
    /// <param name="origin">Null for the server id.</param>
    public static Guid BelowStrays(DbConnection connection, Table table, long? origin)
    {
        var sql = $"""
            SELECT id FROM {table} WHERE node = {(origin is null ? "@@server_id" : $"{origin}")} AND id <= {ValidId.LastSql}
            ORDER BY node DESC, id DESC LIMIT 1 OFFSET {MaxStrays}
            """;
        return connection.QueryOnce<byte[]>(sql) is [var id] ? Ids.Of(id) : Guid.Empty;
    }

    private static IEnumerable<PriorRows> OfOtherKeys(NewRow row)
    {
        if (row.Table == CoreTables.Decision)
        {
            var (subject, property) = (Literal(row["subject_id"]), (string)row["property"]!);
            foreach (var rival in Rivals[property])
                yield return new(row.Table, $"subject_id = {subject} AND property = '{rival}'");
            if (property == DecisionProperty.SignedOut)
                yield return new(CoreTables.BegunSession, $"account_id = {subject}");
            // The erasure of a title also erases the earlier tags.
            if (property == DecisionProperty.Title && row["value"] is Erasure.NoTitle)
                yield return new(CoreTables.TopicTag, $"topic_id = {subject}");
        }
        else if (row.Table == CoreTables.TopicTag)
            yield return new(
                CoreTables.Decision,
                $"subject_id = {Literal(row["topic_id"])} AND property = '{DecisionProperty.Title}' AND value = {Literal(Erasure.NoTitle)}"
            );
        else if (
            (row.Table == CoreTables.Poll && row["kind"] is "closing") || (row.Table == CoreTables.AnswerRound && row["part"] is "poll")
        )
        {
            yield return new(CoreTables.Vote, $"post_id = {Literal(row["post_id"])}");
            yield return new(CoreTables.SecretVote, $"post_id = {Literal(row["post_id"])}");
        }
        // The empty key clears a collection.
        else if (row.Table == CoreTables.Document)
            yield return new(row.Table, $"collection = {Literal(row["collection"])}{(row["doc_key"] is "" ? "" : " AND doc_key = ''")}");
    }

    private static Guid[] Highest(DbConnection connection, int count, IEnumerable<(int Index, Table Table, string Which)> parts)
    {
        var (highest, each) = (new Guid[count], parts.Select(p => $"SELECT {p.Index}, MAX(id) FROM {p.Table} WHERE {p.Which}"));
        foreach (var some in each.Chunk(WriteBatcher.MaxBatch))
        foreach (var (index, found) in connection.QueryOnce<(int, byte[]?)>(string.Join(" UNION ALL ", some)))
            if (Ids.OrNull(found) is { } id && id > highest[index])
                highest[index] = id;
        return highest;
    }

    /// <summary>An SQL condition: a stored row has the values of this one in these columns.</summary>
    public static string Same(NewRow row, IEnumerable<string> columns) =>
        string.Join(" AND ", columns.Select(column => $"{column} = {Literal(row[column])}"));

    /// <summary>Hexadecimal, so that a text stays a text.</summary>
    private static string Literal(object? value) =>
        value is string text
            ? $"_utf8mb4 X'{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}'"
            : $"X'{Convert.ToHexString((byte[])value!)}'";
}
