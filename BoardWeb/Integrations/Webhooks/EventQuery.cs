using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>Finds the rows <c>e</c> that are events of one type. All parts are SQL.</summary>
/// <param name="Post">See <see cref="WebhookTask"/>.</param>
/// <param name="Rows">Tables and conditions.</param>
internal sealed record EventQuery(string Event, string Post, string Rows, string Id = "e.id")
{
    private const string Reviews = $"SELECT 1 FROM decision d FORCE INDEX (by_subject) WHERE d.property = '{DecisionProperty.Review}'";

    /// <summary>Posts and topics that were held for review become events with their first approval.</summary>
    private const string IsApproval = $"""
        e.node = @origin AND e.property = '{DecisionProperty.Review}' AND e.value = '{Approval.Approved}'
          AND NOT EXISTS ({Reviews} AND d.subject_id = e.subject_id AND d.value = e.value AND d.id < e.id)
        """;

    private static readonly string IsPublished = $"""
        e.node = @origin AND NOT {Folding.HasEarlier("post", "e", "request_key")} AND NOT EXISTS ({Reviews} AND d.subject_id = e.id)
          AND NOT (EXISTS ({Reviews} AND d.subject_id = e.topic_id) AND {FirstPost.Is("e")})
        """;

    public static readonly EventQuery[] OfOrigin =
    [
        new(WebhookEvent.PostCreated, "e.id", $"post e WHERE {IsPublished}"),
        new(WebhookEvent.PostCreated, "p.id", $"decision e STRAIGHT_JOIN post p ON p.id = e.subject_id WHERE {IsApproval}"),
        // A topic is written directly before its first post, by the same node.
        new(
            WebhookEvent.TopicCreated,
            "e.id",
            "post e STRAIGHT_JOIN topic t ON t.id = e.topic_id AND t.node = e.node "
                + $"WHERE e.topic_id > @after AND {FirstPost.Is("e")} AND {IsPublished}",
            Id: "t.id"
        ),
        new(WebhookEvent.TopicCreated, FirstPost.In("t.id"), $"decision e STRAIGHT_JOIN topic t ON t.id = e.subject_id WHERE {IsApproval}"),
        // Changes before the approval are part of the approved post.
        new(
            WebhookEvent.PostChanged,
            "e.post_id",
            $"post_revision e WHERE e.node = @origin AND NOT EXISTS ({Reviews} AND d.subject_id = e.post_id AND d.id > e.id)"
        ),
    ];

    public static readonly EventQuery[] OfReports = [new(WebhookEvent.ReportCreated, "e.id", "report e WHERE TRUE")];

    /// <summary>The first events between <c>@after</c> and <c>@last</c> that were never tried for <c>@hook</c>.</summary>
    public string Sql(int limit) =>
        $"""
            (SELECT {Id}, {Post}, '{Event}' FROM {Rows} AND e.id > @after AND e.id <= @last
              AND (SELECT 1 FROM hook_delivery h WHERE h.hook_id = @hook AND h.origin = @origin AND h.event_id = {Id} LIMIT 1) IS NULL
            ORDER BY e.id LIMIT {limit})
            """;
}
