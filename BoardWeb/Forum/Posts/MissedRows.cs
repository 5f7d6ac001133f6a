using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds the rows about the visible posts of a topic that are later than a reader's watermarks.</summary>
/// <param name="followed">The followed tables that the server has.</param>
public sealed class MissedRows(IEnumerable<Table> followed, Guid topic, Watermarks marks, Viewer viewer)
{
    /// <summary>If the whole board has so many new rows, the topic is read instead. A page that was just loaded has missed few.</summary>
    private const int MaxOfBoard = 1000;

    private readonly List<Table> _tables =
    [
        .. followed.Where(table => ChangedPosts.ColumnOf(table) is not null && ChangedPosts.IsLive(table)),
    ];

    private readonly PostSql _posts = new(viewer, PostFacts.Absence);

    /// <summary>Higher rows are left out. No watermark passes rows that are far ahead, so a stream would miss them at each start.</summary>
    public Guid Last { get; init; } = ValidId.Last;

    private string HasArrived => $"COALESCE(x.id) BETWEEN {ValidId.FirstSql} AND 0x{Last:N}";

    /// <summary>The first ones by origin and id.</summary>
    public List<(long Origin, Guid Id, Guid Post)> Read(DbConnection connection, int limit)
    {
        var rows = Query(string.Join(" UNION ALL ", _tables.Select(OfBoard)) + $" LIMIT {MaxOfBoard}");
        // Few rows need no filter here, because their posts are read through the rule.
        if (rows.Count == MaxOfBoard || rows.Count(r => r.Post is not null) >= limit)
            rows = Query(string.Join(" UNION ALL ", _tables.Select(table => OfTopic(table, limit))));
        return [.. rows.Where(r => r.Post is not null).Select(r => (r.Origin, Ids.Of(r.Id), Ids.Of(r.Post!))).Order().Take(limit)];

        List<(long Origin, byte[] Id, byte[]? Post)> Query(string sql) =>
            connection.QueryOnce<(long, byte[], byte[]?)>(sql, viewer.Account);
    }

    private static string IsAboutPost(Table table) =>
        $"x.{ChangedPosts.ColumnOf(table)} = p.id" + (table == CoreTables.Decision ? $" AND x.property = '{DecisionProperty.Review}'" : "");

    /// <summary>All new rows, from the index by origin. Those about other topics have no post.</summary>
    private string OfBoard(Table table)
    {
        var known = string.Join(',', marks.Origins.Select(mark => mark.Key).Append(ImportedRow.Origin));
        var later = marks.Origins.Where(m => m.Key != ImportedRow.Origin).Select(m => $" OR x.node = {m.Key} AND x.id > 0x{m.Value:N}");
        return $"""
            (SELECT x.node, x.id, (SELECT p.id FROM post p WHERE {IsAboutPost(table)} AND p.topic_id = 0x{topic:N}) FROM {table} x
            WHERE (x.node NOT IN ({known}){string.Concat(later)}) AND {HasArrived} ORDER BY x.node, x.id LIMIT {MaxOfBoard})
            """;
    }

    /// <summary>Reads all posts of the topic.</summary>
    private string OfTopic(Table table, int limit)
    {
        var unseen = string.Concat(marks.Origins.Select(mark => $" AND NOT (x.node = {mark.Key} AND x.id <= 0x{mark.Value:N})"));
        return $"""
            (SELECT x.node, x.id, p.id AS post_id FROM post p JOIN {table} x ON {IsAboutPost(table)} {_posts.Joins}
            WHERE p.topic_id = 0x{topic:N} AND x.node <> {ImportedRow.Origin} AND {HasArrived} {unseen} AND {_posts.Condition}
            ORDER BY x.node, x.id LIMIT {limit})
            """;
    }
}
