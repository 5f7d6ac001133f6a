using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Events;

/// <summary>One version of an event.</summary>
/// <param name="Topic">The empty id if its post has not arrived.</param>
/// <param name="IsPublic">All readers of the topic can read its post.</param>
public sealed record StoredEvent(Guid Id, Guid Post, Guid By, EventPlan Plan, Guid Topic = default, bool IsPublic = false)
{
    /// <summary>The id of this row, or of a later change of one of its dates.</summary>
    public Guid LastChange { get; init; } = Id;

    /// <summary>When it leaves the lists. A series that was cancelled or removed does not stay forever.</summary>
    public DateTimeOffset OverAt => Plan is { Repeats: not null, State: not EventPlan.Planned } && End < Plan.OverAt ? End : Plan.OverAt;

    private DateTimeOffset End => From(Uuid7.TimeOf(Id)) + EventFilter.ListedAhead;

    /// <summary>The dates that a list has. It always has the next one, unless the series was cancelled.</summary>
    public IEnumerable<EventPlan> Listed(DateTimeOffset since, DateTimeOffset now, TimeSpan ahead)
    {
        var until = Plan.IsCancelled ? End : new[] { From(now) + ahead, Plan.Next(now).StartsAt }.Max();
        return Plan.DatesSince(since).TakeWhile(date => date.StartsAt <= until);
    }

    private DateTimeOffset From(DateTimeOffset time) => time > Plan.StartsAt ? time : Plan.StartsAt;
}

/// <summary>Reads the rows of events. The latest one of a post counts as a whole, also after a partition.</summary>
internal static class EventTable
{
    private static readonly string IsLatest = new RowOrder(CoreTables.TopicEvent).IsLatest("e");

    /// <param name="posts">At least one; null for all.</param>
    public static List<StoredEvent> Latest(DbConnection connection, IEnumerable<Guid>? posts)
    {
        var which = posts is null ? IsLatest : $"e.post_id IN ({ListOf(posts)}) AND {IsLatest}";
        var events = SeriesTables.WithRepetition(connection, Read(connection, which));
        return VariantTable.WithVariants(connection, SeriesTables.WithDates(connection, events));
    }

    /// <summary>As <see cref="Latest"/>, with what their posts say.</summary>
    public static List<StoredEvent> WithPosts(DbConnection connection, IEnumerable<Guid>? posts)
    {
        if (Latest(connection, posts) is not [_, ..] events)
            return [];
        var (ids, live) = (events.ConvertAll(each => each.Post), new PostSql(Viewer.Guest, PostFacts.All));
        var topics = StoredRows.OfPosts(connection, ids).ToDictionary(post => post.Id, post => post.Place);
        var sql = $"SELECT p.id FROM {live.From} WHERE p.id IN ({ListOf(ids)}) AND {live.Condition}";
        var shown = connection.QueryOnce<byte[]>(sql).Select(Ids.Of).ToHashSet();
        return events.ConvertAll(each => each with { Topic = topics.GetValueOrDefault(each.Post), IsPublic = shown.Contains(each.Post) });
    }

    /// <summary>Oldest first, without cancelled dates and variants.</summary>
    public static List<StoredEvent> History(DbConnection connection, params Guid[] posts)
    {
        var versions = Read(connection, $"e.post_id IN ({ListOf(posts)}) AND {ValidId.Is("e.id")} ORDER BY e.id");
        return SeriesTables.WithRepetition(connection, versions);
    }

    /// <summary>The highest id of the answers and changed dates of all events of a post; the empty id if there is none.</summary>
    public static Guid LastAnswer(DbConnection connection, Guid post)
    {
        var queries =
            from table in new[] { CoreTables.EventAnswer, CoreTables.EventDateAnswer, CoreTables.EventDate, CoreTables.EventVariant }
            select $"SELECT {RowOrder.Latest("r.id")} FROM {table} r WHERE r.post_id = 0x{post:N} AND {ValidId.Is("r.id")}";
        return queries.Max(sql => Ids.OrNull(connection.ExecuteScalar<byte[]?>(sql))) ?? Guid.Empty;
    }

    /// <summary>It is equal for equal plans in all languages, and empty for a removed event.</summary>
    public static string TextOf(EventPlan plan) =>
        plan.IsShown
            ? $"{TextOf(plan.Repeats)}{plan.State} {plan.StartsAt:O} {plan.EndsAt:O} {plan.IsAllDay} {plan.Zone} {plan.Place}"
            : "";

    public static string ListOf(IEnumerable<Guid> ids) => string.Join(',', ids.Select(id => $"0x{id:N}"));

    private static string TextOf(Repetition? repeats) => repeats is null ? "" : $"{repeats.Kind} {repeats.Weeks} {repeats.LastDate:O} ";

    private static List<StoredEvent> Read(DbConnection connection, string which) =>
        connection
            .QueryOnce<(byte[] Id, byte[] Post, byte[] By, string State, ulong Start, ulong End, bool AllDay, string Zone, string Place)>(
                $"SELECT id, post_id, author_id, state, starts_at, ends_at, all_day, time_zone, place FROM topic_event e WHERE {which}"
            )
            .ConvertAll(row => new StoredEvent(
                Ids.Of(row.Id),
                Ids.Of(row.Post),
                Ids.Of(row.By),
                new(row.State, TimeOf(row.Start), row.End > row.Start ? TimeOf(row.End) : null, row.AllDay, row.Zone, row.Place)
            ));

    /// <summary>An imported row can have any number.</summary>
    public static DateTimeOffset TimeOf(ulong milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(milliseconds, (ulong)Uuid7.LatestTime.ToUnixTimeMilliseconds()));
}
