using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds the rows <c>e</c> that are events of one type, for programs outside the board. All parts are SQL.</summary>
/// <param name="Post">The post that an event is about.</param>
/// <param name="Rows">Tables and conditions.</param>
internal sealed record EventQuery(string Event, string Post, string Rows, string Id = "e.id")
{
    public const string PostCreated = "post.created",
        TopicCreated = "topic.created",
        PostChanged = "post.changed",
        ReportCreated = "report.created";

    /// <summary>The number of posts that one query checks. All of them can be private.</summary>
    private const int MaxChecked = 2000;

    private const string Reviews = $"SELECT 1 FROM decision d FORCE INDEX (by_subject) WHERE d.property = '{DecisionProperty.Review}'";

    /// <summary>Posts and topics that were held for review become events with their first approval.</summary>
    private static readonly string IsApproval = $"e.node = @origin AND {Approval.IsFirst("e")}";

    private static readonly string IsPublished = $"""
        e.node = @origin AND NOT EXISTS ({Reviews} AND d.subject_id = e.id AND {Approval.IsFirst("d")})
          AND NOT (EXISTS ({Reviews} AND d.subject_id = e.topic_id AND {Approval.IsFirst("d")}) AND {FirstPost.Is("e")})
        """;

    private static readonly PostSql Told = new(Viewer.Guest, PostFacts.Absence, "told");

    public static readonly EventQuery[] OfOrigin =
    [
        new(PostCreated, "e.id", $"post e WHERE {IsPublished}"),
        new(PostCreated, "e.subject_id", $"decision e WHERE {IsApproval}"),
        // A topic is written directly before its first post, by the same node.
        new(
            TopicCreated,
            "e.id",
            "post e STRAIGHT_JOIN topic t ON t.id = e.topic_id AND t.node = e.node "
                + $"WHERE e.topic_id > @after AND {FirstPost.Is("e")} AND {IsPublished}",
            Id: "t.id"
        ),
        new(TopicCreated, FirstPost.In("t.id"), $"decision e STRAIGHT_JOIN topic t ON t.id = e.subject_id WHERE {IsApproval}"),
        // Changes before the approval are part of the approved post.
        new(
            PostChanged,
            "e.post_id",
            "post_revision e WHERE e.node = @origin "
                + $"AND NOT EXISTS ({Reviews} AND d.subject_id = e.post_id AND d.id > e.id AND {Approval.IsFirst("d")})"
        ),
    ];

    public static readonly EventQuery[] OfReports = [new(ReportCreated, "e.post_id", "report e WHERE TRUE")];

    /// <summary>SQL for the post or topic that the event in this column is about.</summary>
    public static string SubjectOf(string id) =>
        $"COALESCE((SELECT r.post_id FROM post_revision r WHERE r.id = {id}), "
        + $"(SELECT w.subject_id FROM decision w WHERE w.id = {id}), {id})";

    /// <summary>The id at which a query must end so that it checks few posts; null if <c>@last</c> is near enough.</summary>
    /// <param name="range">Has <c>@origin</c>, <c>@after</c> and <c>@last</c>.</param>
    public static byte[]? EndOf(DbConnection connection, object range) =>
        connection.ExecuteScalar<byte[]?>(
            "SELECT id FROM post FORCE INDEX (by_origin) WHERE node = @origin AND id > @after AND id <= @last "
                + $"ORDER BY id LIMIT 1 OFFSET {MaxChecked}",
            range
        );

    /// <summary>The rows that can announce a post whose dispute has ended since then, or its topic.</summary>
    /// <returns>Each with the id of that end.</returns>
    public static List<(Guid End, long Origin, Guid Row)> AfterDisputes(DbConnection connection, Guid since)
    {
        var sql = $"""
            SELECT d.id, COALESCE(a.node, p.node), COALESCE(a.id, p.id)
            FROM decision d FORCE INDEX (by_value) STRAIGHT_JOIN post p ON p.id = d.subject_id
              LEFT JOIN decision a ON a.subject_id IN (p.id, p.topic_id) AND (a.subject_id = p.id OR {FirstPost.Is("p")})
                AND NOT {IdMarks.Has("a.id", ReviewHistory.EndMark)} AND {Approval.IsFirst("a")}
            WHERE d.property = '{DecisionProperty.Review}' AND d.value = '{Approval.Approved}' AND d.id > 0x{since:N}
              AND {IdMarks.Has("d.id", ReviewHistory.EndMark)}
            """;
        return connection.QueryOnce<(byte[] End, long Origin, byte[] Row)>(sql).ConvertAll(r => (Ids.Of(r.End), r.Origin, Ids.Of(r.Row)));
    }

    /// <summary>The post that one row is about; null if either is missing.</summary>
    public Guid? PostOf(DbConnection connection, Table table, Guid row) =>
        Ids.OrNull(connection.ExecuteScalar<byte[]?>($"SELECT {Post} FROM {table} e WHERE e.id = @id", new { id = Ids.Bytes(row) }));

    /// <summary>The first events between <c>@after</c> and <c>@last</c> whose posts guests get, or would get if their topics were not
    /// hidden.</summary>
    /// <param name="topics">The rule for guests.</param>
    /// <param name="condition">A further one.</param>
    public string Sql(TopicSql topics, string condition, int limit) =>
        $"""
            (SELECT {Id}, {Post}, '{Event}' FROM {Rows} AND e.id > @after AND e.id <= @last AND {condition}
              AND (SELECT 1 FROM {Told.From}
                WHERE told.id = {Post} AND {Told.Condition} AND {topics.Is(Visibility.Placeholder, "told.topic_id")} LIMIT 1) IS NOT NULL
            ORDER BY e.id LIMIT {limit})
            """;
}
