using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>An event that has not been delivered to a webhook yet.</summary>
/// <param name="Id">The id of the row that caused the event. For posts that were held for review it is the approval.</param>
/// <param name="Post">The post.</param>
/// <param name="Origin">See <see cref="NewWebhookDelivery"/>.</param>
/// <param name="Attempts">The number of failed attempts.</param>
/// <param name="First">The time of the first attempt; null if there was none.</param>
/// <param name="Due">The time of the next attempt.</param>
public sealed record WebhookTask(Guid Id, Guid Post, long Origin, string Event, int Attempts, DateTimeOffset? First, DateTimeOffset Due);

/// <summary>
/// The events that still have to be delivered to a webhook. The database is the queue, and only <see cref="MaxWaiting"/> events are in
/// memory. For each origin, delivery continues after the highest row that was tried; failed events are retried separately. If another node
/// takes over, it can repeat a few events.
/// </summary>
public sealed class PendingDeliveries
{
    /// <summary>The maximum number of events in memory.</summary>
    public const int MaxWaiting = 200;

    /// <summary>The number of rows of one origin in a query.</summary>
    private const int AtOnce = 50;

    /// <summary>Older reports are not delivered. 7 days.</summary>
    private static readonly TimeSpan LatestReport = TimeSpan.FromDays(7);

    private const int MaxReports = 1000;

    /// <summary>Events that have no row. Their attempts are recorded, but not repeated from here.</summary>
    private const string NotQueued = $"'{WebhookEvent.Test}', '{WebhookEvent.RingHealth}'";

    private readonly Dictionary<long, Guid> _marks = [];
    private readonly HashSet<Guid> _reports = [];

    private PendingDeliveries(Webhook hook) => Webhook = hook;

    public Webhook Webhook { get; set; }

    /// <summary>The waiting events, oldest first.</summary>
    public SortedDictionary<Guid, WebhookTask> Waiting { get; } = [];

    /// <summary>The number of consecutive failures.</summary>
    public int Failures { get; set; }

    /// <summary>No delivery is tried before this time.</summary>
    public DateTimeOffset PausedUntil { get; set; } = DateTimeOffset.MinValue;

    /// <summary>Loads the state from the database, where the previous node stopped.</summary>
    public static PendingDeliveries Load(
        DbConnection connection,
        Webhook hook,
        DateTimeOffset now,
        Func<int, TimeSpan> pauseAfter,
        int maxFailures
    )
    {
        var queue = new PendingDeliveries(hook);
        var of = new
        {
            hook = Ids.Bytes(hook.Id),
            last = ValidId.LastArrived,
            since = Ids.Bytes(hook.Since),
            lately = Ids.Bytes(Later(hook.Since, Uuid7.LowestAt(now - WebhookRules.GiveUpAfter - TimeSpan.FromHours(1)))),
            reported = Ids.Bytes(Later(hook.Since, Uuid7.LowestAt(now - LatestReport))),
        };
        foreach (
            var (origin, id) in connection.Query<(long, byte[])>(
                """
                SELECT origin, MAX(event_id)
                FROM hook_delivery
                WHERE hook_id = @hook AND origin <> 0 AND event_id <= @last
                GROUP BY origin
                """,
                of
            )
        )
            queue._marks[origin] = Later(hook.Since, Ids.Of(id));
        foreach (
            var row in connection.Query(
                $"""
                SELECT d.event_id, d.origin, d.event, MAX(d.attempt) AS attempts, MIN(d.id) AS first, MAX(d.id) AS latest,
                  MAX(r.post_id) AS post, MAX(w.subject_id) AS approved
                FROM hook_delivery d LEFT JOIN post_revision r ON r.id = d.event_id LEFT JOIN decision w ON w.id = d.event_id
                WHERE d.hook_id = @hook AND d.id > @lately AND d.event_id > @since AND {ValidId.Is("d.id")}
                  AND {ValidId.Is("d.event_id")} AND d.event NOT IN ({NotQueued})
                GROUP BY d.event_id, d.origin, d.event HAVING SUM(d.outcome <> '{WebhookOutcome.Failed}') = 0
                ORDER BY d.event_id LIMIT {MaxWaiting}
                """,
                of
            )
        )
        {
            Guid id = Ids.Of((byte[])row.event_id);
            int attempts = Convert.ToInt32(row.attempts);
            string kind = (string)row.@event;
            var subject = Ids.OrNull((byte[]?)row.approved) ?? id;
            var post =
                kind == WebhookEvent.TopicCreated ? FirstPost.Of(connection, subject) ?? subject : Ids.OrNull((byte[]?)row.post) ?? subject;
            queue.Waiting[id] = new(
                id,
                post,
                (long)row.origin,
                kind,
                attempts,
                Uuid7.TimeOf(Ids.Of((byte[])row.first)),
                Uuid7.TimeOf(Ids.Of((byte[])row.latest)) + pauseAfter(attempts)
            );
        }
        foreach (
            var outcome in connection.Query<string>(
                $"""
                SELECT outcome
                FROM hook_delivery
                WHERE hook_id = @hook AND id > @since AND {ValidId.Is("id")} AND event NOT IN ({NotQueued})
                ORDER BY id DESC LIMIT {maxFailures}
                """,
                of
            )
        )
        {
            if (outcome != WebhookOutcome.Failed)
                break;
            queue.Failures++;
        }
        if (hook.Events.Contains(WebhookEvent.ReportCreated))
        {
            foreach (
                var id in connection.Query<byte[]>(
                    $"""
                    SELECT DISTINCT event_id
                    FROM hook_delivery
                    WHERE hook_id = @hook AND id > @reported AND event = '{WebhookEvent.ReportCreated}'
                    """,
                    of
                )
            )
                queue._reports.Add(Ids.Of(id));
        }
        return queue;
    }

    /// <summary>Adds new events from the database while there is room.</summary>
    /// <param name="newest">The current watermarks.</param>
    public void Fill(DbConnection connection, Watermarks newest, DateTimeOffset now)
    {
        foreach (var (origin, id) in newest.Origins)
        {
            if (Waiting.Count + 2 * AtOnce > MaxWaiting)
                break;
            var mark = _marks.GetValueOrDefault(origin, Webhook.Since);
            if (id.CompareTo(mark) > 0)
                _marks[origin] = AddNew(connection, origin, mark, id, now);
        }
        if (!Webhook.Events.Contains(WebhookEvent.ReportCreated))
            return;
        // Reports have no index by origin. There are few, so read all of the last days.
        foreach (
            var report in connection
                .Query<byte[]>(
                    $"SELECT id FROM report WHERE id > @after AND {ValidId.Is("id")} ORDER BY id DESC LIMIT {MaxReports}",
                    new { after = Ids.Bytes(Later(Webhook.Since, Uuid7.LowestAt(now - LatestReport))) }
                )
                .Select(Ids.Of)
                .Reverse()
        )
        {
            if (Waiting.Count >= MaxWaiting)
                return;
            if (_reports.Add(report))
                Waiting[report] = new(report, report, 0, WebhookEvent.ReportCreated, 0, null, now);
        }
    }

    /// <returns>The last id of the origin that was read.</returns>
    private Guid AddNew(DbConnection connection, long origin, Guid after, Guid newest, DateTimeOffset now)
    {
        var of = new
        {
            origin,
            after = Ids.Bytes(after),
            newest = Ids.Bytes(newest),
        };
        if (Webhook.Events.Contains(WebhookEvent.PostCreated) || Webhook.Events.Contains(WebhookEvent.TopicCreated))
        {
            // A topic is written directly before its first post, by the same node. Posts that were held for review are delivered when they
            // are approved.
            var posts = connection
                .Query(
                    $"""
                    SELECT p.id, t.id AS topic FROM post p LEFT JOIN topic t ON t.id = p.topic_id AND t.node = p.node AND t.id > @after
                      AND {FirstPost.Is("p")}
                    WHERE p.node = @origin AND p.id > @after AND p.id <= @newest AND NOT {Folding.HasEarlier("post", "p", "request_key")}
                      AND NOT EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = p.id AND d.property = '{DecisionProperty.Review}')
                      AND NOT (EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = p.topic_id
                        AND d.property = '{DecisionProperty.Review}')
                        AND {FirstPost.Is("p")})
                    ORDER BY p.id LIMIT {AtOnce}
                    """,
                    of
                )
                .Select(r => (Id: Ids.Of((byte[])r.id), Topic: Ids.OrNull((byte[]?)r.topic)))
                .ToList();
            if (posts.Count == AtOnce)
                newest = posts[^1].Id;
            foreach (var (id, topic) in posts)
            {
                if (topic is { } opened && Webhook.Events.Contains(WebhookEvent.TopicCreated))
                    Waiting[opened] = new(opened, id, origin, WebhookEvent.TopicCreated, 0, null, now);
                if (Webhook.Events.Contains(WebhookEvent.PostCreated))
                    Waiting[id] = new(id, id, origin, WebhookEvent.PostCreated, 0, null, now);
            }
            newest = AddApproved(connection, origin, after, newest, now);
        }
        if (!Webhook.Events.Contains(WebhookEvent.PostChanged))
            return newest;
        // Changes before the approval are part of the approved post.
        var changes = connection
            .Query<(byte[] Id, byte[] Post)>(
                $"""
                SELECT r.id, r.post_id FROM post_revision r WHERE r.node = @origin AND r.id > @after AND r.id <= @newest
                  AND NOT EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = r.post_id AND d.property = '{DecisionProperty.Review}'
                    AND d.id > r.id) ORDER BY r.id LIMIT {AtOnce}
                """,
                new
                {
                    origin,
                    after = Ids.Bytes(after),
                    newest = Ids.Bytes(newest),
                }
            )
            .ToList();
        foreach (var (id, post) in changes)
            Waiting[Ids.Of(id)] = new(Ids.Of(id), Ids.Of(post), origin, WebhookEvent.PostChanged, 0, null, now);
        return changes.Count < AtOnce ? newest : LimitTo(origin, Ids.Of(changes[^1].Id));
    }

    /// <summary>Adds approved posts and topics. Only the first approval of each is an event.</summary>
    /// <returns>The last id of the origin that was read.</returns>
    private Guid AddApproved(DbConnection connection, long origin, Guid after, Guid newest, DateTimeOffset now)
    {
        var approved = connection
            .Query<(byte[] Id, byte[] Subject, byte[]? Post)>(
                $"""
                SELECT d.id, d.subject_id, p.id FROM decision d LEFT JOIN post p ON p.id = d.subject_id
                WHERE d.node = @origin AND d.id > @after AND d.id <= @newest AND d.property = '{DecisionProperty.Review}'
                  AND d.value = '{Approval.Approved}'
                  AND NOT EXISTS (SELECT 1 FROM decision e WHERE e.subject_id = d.subject_id AND e.property = d.property
                    AND e.value = d.value AND e.id < d.id) ORDER BY d.id LIMIT {AtOnce}
                """,
                new
                {
                    origin,
                    after = Ids.Bytes(after),
                    newest = Ids.Bytes(newest),
                }
            )
            .Select(a => (Id: Ids.Of(a.Id), Subject: Ids.Of(a.Subject), Post: Ids.OrNull(a.Post)))
            .ToList();
        foreach (var (id, subject, post) in approved)
        {
            var kind = post is null ? WebhookEvent.TopicCreated : WebhookEvent.PostCreated;
            if (Webhook.Events.Contains(kind) && (post ?? FirstPost.Of(connection, subject)) is { } about)
                Waiting[id] = new(id, about, origin, kind, 0, null, now);
        }
        return approved.Count < AtOnce ? newest : LimitTo(origin, approved[^1].Id);
    }

    /// <summary>Removes new events after this id, so that the events of an origin are delivered in the order of their ids.</summary>
    private Guid LimitTo(long origin, Guid last)
    {
        foreach (var later in Waiting.Values.Where(w => w.Origin == origin && w.Attempts == 0 && w.Id.CompareTo(last) > 0).ToList())
            Waiting.Remove(later.Id);
        return last;
    }

    private static Guid Later(Guid one, Guid other) => one.CompareTo(other) > 0 ? one : other;
}
