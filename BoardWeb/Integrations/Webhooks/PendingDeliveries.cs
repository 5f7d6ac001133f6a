using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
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
/// memory. New events are rows that have no row in <c>hook_delivery</c>; failed events are retried separately. If another node takes
/// over, it can repeat a few events.
/// </summary>
public sealed class PendingDeliveries
{
    /// <summary>The maximum number of events in memory.</summary>
    public const int MaxWaiting = 200;

    /// <summary>The number of rows of one origin in a query.</summary>
    private const int AtOnce = 50;

    /// <summary>Older reports and ends of disputes are not delivered. 7 days.</summary>
    private static readonly TimeSpan LatestReport = TimeSpan.FromDays(7);

    /// <summary>The highest event that was tried can have been two minutes ahead of the clock. A new sender begins before that.</summary>
    private static readonly TimeSpan Overlap = 3 * Uuid7.MaxDrift;

    /// <summary>Events that have no row. Their attempts are recorded, but not repeated from here.</summary>
    private const string NotQueued = $"'{WebhookEvent.Test}', '{WebhookEvent.RingHealth}', '{WebhookEvent.RingWarning}'";

    /// <summary>For each origin, the id up to which all events were read. It never passes <see cref="ChangeFeed.Settled"/>.</summary>
    private readonly Dictionary<long, Guid> _marks = [];

    /// <summary>Those of <see cref="EventQuery.AfterDisputes"/> that were read again.</summary>
    private readonly HashSet<(Guid End, long Origin, Guid Row)> _reread = [];

    /// <summary>When the events were chosen that the webhook did not always want. It does not get their past.</summary>
    private readonly Dictionary<string, Guid> _chosen = [];

    /// <summary>When decisions had last changed, if all of those were read.</summary>
    private long? _reviews;

    /// <summary>The state of the feed for which all events were read.</summary>
    private (long, int)? _filled;

    /// <summary>How many of <see cref="ChangeFeed.Rewinds"/> the marks have followed.</summary>
    private int? _rewinds;

    private readonly RowDates _dates;
    private readonly FeatureEvents _events;

    private PendingDeliveries(Webhook hook, RowDates dates, FeatureEvents events) => (Webhook, _dates, _events) = (hook, dates, events);

    public Webhook Webhook { get; set; }

    /// <summary>The waiting events, oldest first.</summary>
    public SortedDictionary<Guid, WebhookTask> Waiting { get; } = [];

    /// <summary>The number of consecutive failures.</summary>
    public int Failures { get; set; }

    /// <summary>No delivery is tried before this time.</summary>
    public DateTimeOffset PausedUntil { get; set; } = DateTimeOffset.MinValue;

    /// <summary>The unexpected error of the last attempt; null if it had none.</summary>
    public Exception? Defect { get; set; }

    private bool HasRoom => Waiting.Count + AtOnce <= MaxWaiting;

    /// <summary>Loads the state from the database, where the previous node stopped.</summary>
    public static PendingDeliveries Load(
        DbConnection connection,
        Webhook hook,
        RowDates dates,
        FeatureEvents events,
        DateTimeOffset now,
        HookSettings settings
    )
    {
        var queue = new PendingDeliveries(hook, dates, events);
        var of = new
        {
            hook = Ids.Bytes(hook.Id),
            last = Ids.Bytes(dates.Horizon),
            since = Ids.Bytes(hook.Since),
            lately = Ids.Bytes(Later(hook.Since, Uuid7.LowestAt(now - WebhookRules.GiveUpAfter - TimeSpan.FromHours(1)))),
        };
        queue.ReadChoices(connection);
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
        {
            // Before its last change, the webhook may not have wanted the same events.
            var before = Later(hook.Version, Uuid7.LowestAt(Uuid7.TimeOf(Ids.Of(id)) - Overlap));
            queue._marks[origin] = Earlier(Ids.Of(id), before);
        }
        foreach (
            var row in connection.Query(
                $"""
                SELECT d.event_id, d.origin, d.event, MAX(d.attempt) AS attempts, MIN(d.id) AS first, MAX(d.id) AS latest,
                  MAX(d.status = {StatusCodes.Status429TooManyRequests}) AS limited, {EventQuery.SubjectOf("d.event_id")} AS subject
                FROM hook_delivery d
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
            var subject = Ids.Of((byte[])row.subject);
            var post = kind == WebhookEvent.TopicCreated ? FirstPost.Of(connection, subject) ?? subject : subject;
            // How long a chat has asked to wait is not recorded, but the event must stay the first.
            var keepsPlace = hook.Options.IsForChat && Convert.ToInt32((object)row.limited) != 0;
            var pause = keepsPlace ? WebhookRules.WebhookPauseAfter(attempts, settings) : WebhookRules.PauseAfter(attempts, settings);
            var due = TimeOf((byte[])row.latest) + pause;
            queue.Waiting[id] = new(id, post, (long)row.origin, kind, attempts, TimeOf((byte[])row.first), due);
            if (keepsPlace && due > queue.PausedUntil)
                queue.PausedUntil = due;
        }
        foreach (
            var outcome in connection.Query<string>(
                $"""
                SELECT outcome
                FROM hook_delivery
                WHERE hook_id = @hook AND id > @since AND id <= @last AND event NOT IN ({NotQueued}) AND {WebhookOutcome.WasTried}
                ORDER BY id DESC LIMIT {Math.Max(AtOnce, settings.MaxFailures)}
                """,
                of
            )
        )
        {
            if (outcome != WebhookOutcome.Failed)
                break;
            queue.Failures++;
        }
        return queue;

        // An attempt with a time in the future would not be repeated until then.
        DateTimeOffset TimeOf(byte[] attempt) => Uuid7.TimeOf(Earlier(Ids.Of(attempt), Uuid7.LowestAt(now)));
    }

    /// <summary>Pauses the webhook after a failed attempt. The event waits longer than the others, unless the receiver was busy.</summary>
    /// <param name="wait">See <see cref="WebhookResponse.Wait"/>.</param>
    /// <returns>The <see cref="WebhookOutcome"/> of the attempt.</returns>
    public string Postpone(WebhookTask task, TimeSpan? wait, DateTimeOffset now, HookSettings settings)
    {
        Failures++;
        var pause = WebhookRules.WebhookPauseAfter(Failures, settings);
        PausedUntil = now + (wait > pause ? wait.Value : pause);
        var due = wait is null ? now + WebhookRules.PauseAfter(task.Attempts + 1, settings) : PausedUntil;
        if (due - (task.First ?? now) >= WebhookRules.GiveUpAfter)
            return WebhookOutcome.GivenUp;
        Waiting[task.Id] = task with { Attempts = task.Attempts + 1, First = task.First ?? now, Due = due };
        return WebhookOutcome.Failed;
    }

    /// <summary>True if there can be new events, and there is room for them.</summary>
    public bool CanFill(ChangeFeed feed) => HasRoom && _filled != StateOf(feed);

    /// <summary>Adds new events while there is room. All attempts must have been recorded. Returns true if none is left.</summary>
    public bool Fill(DbConnection connection, ChangeFeed feed, TopicSql topics, DateTimeOffset now)
    {
        var (state, settled, isAll) = (StateOf(feed), feed.Settled, true);
        var reviews = feed.Versions.Of(CoreTables.Decision);
        var rewinds = feed.Rewinds;
        foreach (var to in rewinds.Skip(_rewinds ?? rewinds.Count))
        foreach (var (origin, mark) in _marks.ToList())
            _marks[origin] = Earlier(mark, to);
        _rewinds = rewinds.Count;
        foreach (var (origin, _) in feed.Seen.Origins)
        {
            var read = Add(connection, topics, origin, Earlier(_marks.GetValueOrDefault(origin), settled[origin]), now);
            _marks[origin] = Earlier(read, settled[origin]);
            isAll &= read == Guid.AllBitsSet;
        }
        // Deliveries of reports have no origin. There are few, so all of the last days are checked.
        isAll &= Add(connection, topics, 0, Uuid7.LowestAt(now - LatestReport), now) == Guid.AllBitsSet;
        if (_reviews != reviews && AddAfterDisputes(connection, topics, now))
            _reviews = reviews;
        isAll &= _reviews == reviews;
        _filled = isAll ? state : null;
        return isAll;
    }

    private void ReadChoices(DbConnection connection)
    {
        var sql = $"SELECT id, url, events FROM hook WHERE hook_id = @me AND id <= 0x{Webhook.Version:N} ORDER BY id DESC LIMIT {AtOnce}";
        var rows = connection.QueryOnce<(byte[] Id, string Url, string Events)>(sql, Webhook.Id);
        foreach (var (change, before) in rows.Zip(rows.Skip(1)))
        foreach (var added in Webhook.Events.Except(WebhookOptions.Read(connection, before.Url, before.Events).Options.Events))
            _chosen.TryAdd(added, _dates.Of(Ids.Of(change.Id)));
    }

    private string SinceOf(string type) => $"0x{Later(Webhook.Since, _chosen.GetValueOrDefault(type)):N}";

    /// <returns>The id up to which the events were read; the highest possible one if none is left.</returns>
    private Guid Add(DbConnection connection, TopicSql topics, long origin, Guid after, DateTimeOffset now)
    {
        var sql = string.Join(
            " UNION ALL ",
            (origin == 0 ? EventQuery.OfReports : _events.Queries)
                .Where(query => Webhook.Events.Contains(query.Event))
                .Select(query => query.Sql(topics, $"{IsUntried(query.Id)} AND {_dates.Sql("e.id")} > {SinceOf(query.Event)}", AtOnce))
        );
        if (sql.Length == 0)
            return Guid.AllBitsSet;
        if (!HasRoom)
            return after;
        var of = new
        {
            hook = Ids.Bytes(Webhook.Id),
            origin,
            after = Ids.Bytes(Later(after, Webhook.Since)),
            horizon = Ids.Bytes(_dates.Horizon),
            last = Ids.Bytes(_dates.Horizon),
        };
        // No mark passes rows that are far ahead, so they are all checked with the last part.
        var end = origin == 0 ? null : EventQuery.EndOf(connection, of);
        var found = connection
            .QueryOnce<(byte[] Id, byte[] Post, string Event)>(sql, of with { last = end ?? Ids.Bytes(ValidId.Last) })
            .Select(row => new WebhookTask(Ids.Of(row.Id), Ids.Of(row.Post), origin, row.Event, 0, null, now))
            .OrderBy(task => task.Id)
            .Take(AtOnce)
            .ToList();
        found.ForEach(task => Waiting.TryAdd(task.Id, task));
        return found.Count == AtOnce ? found[^1].Id : Ids.OrNull(end) ?? Guid.AllBitsSet;
    }

    /// <summary>Adds the events that were passed or skipped while their posts were disputed. They keep their ids.</summary>
    /// <returns>True if none is left.</returns>
    private bool AddAfterDisputes(DbConnection connection, TopicSql topics, DateTimeOffset now)
    {
        var queries = EventQuery.OfOrigin.Where(query => query.Event != EventQuery.PostChanged && Webhook.Events.Contains(query.Event));
        var sql = string.Join(" UNION ALL ", queries.Select(query => query.Sql(topics, IsOwed(query.Id), 1)));
        var ended = sql.Length == 0 ? [] : EventQuery.AfterDisputes(connection, Uuid7.LowestAt(now - LatestReport));
        _reread.IntersectWith(ended);
        foreach (var each in ended.FindAll(each => !_reread.Contains(each) && _marks.ContainsKey(each.Origin)))
        {
            if (!HasRoom)
                return false;
            var of = new
            {
                hook = Ids.Bytes(Webhook.Id),
                origin = each.Origin,
                after = Ids.Bytes(Webhook.Since),
                last = Ids.Bytes(each.Row),
                mark = Ids.Bytes(_marks[each.Origin]),
            };
            foreach (var row in connection.QueryOnce<(byte[] Id, byte[] Post, string Event)>(sql, of))
                Waiting.TryAdd(Ids.Of(row.Id), new(Ids.Of(row.Id), Ids.Of(row.Post), each.Origin, row.Event, 0, null, now));
            _reread.Add(each);
        }
        return true;

        // An event after the mark waits for its turn, because the next sender begins at the highest one that was tried.
        static string IsOwed(string id) =>
            $"e.id = @last AND (e.id <= @mark OR NOT ({IsUntried(id)})) AND "
            + IsUntried(id, $"h.outcome IN ('{WebhookOutcome.Delivered}', '{WebhookOutcome.GivenUp}')");
    }

    /// <param name="counts">An SQL condition for the attempts <c>h</c>.</param>
    private static string IsUntried(string id, string counts = "TRUE") =>
        $"(SELECT 1 FROM hook_delivery h WHERE h.hook_id = @hook AND h.origin = @origin AND h.event_id = {id} "
        + $"AND {counts} LIMIT 1) IS NULL";

    private (long, int) StateOf(ChangeFeed feed) => (feed.Versions.Of(_events.Tables), feed.Seen.Origins.Count());

    private static Guid Earlier(Guid one, Guid other) => one < other ? one : other;

    private static Guid Later(Guid one, Guid other) => one.CompareTo(other) > 0 ? one : other;
}
