using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Events;

/// <summary>One date of an event that a reader can see.</summary>
/// <param name="Answers">Those of the reader for all dates.</param>
public sealed record ListedEvent(
    TopicView Topic,
    PostView Post,
    PostEvent Event,
    EventPlan Date,
    IReadOnlyDictionary<DateOnly, string> Answers
)
{
    /// <summary>That of the reader for this date; null for none.</summary>
    public string? Answer => Answers.GetValueOrDefault(Date.Day);

    /// <summary>Of the page of this date.</summary>
    public string Address => $"/p/{Post.Id}/event{EventCard.QueryOf(Event.Plan, Date)}";

    /// <summary>Another date of the event; null if it has none on that day. Without a day, this date.</summary>
    public ListedEvent? On(DateOnly? day) =>
        day switch
        {
            null => this,
            { } other when Event.Plan.HasDate(other) => this with { Date = Event.Plan.On(other) },
            _ => null,
        };
}

/// <param name="Since">Dates that were over at this time are left out.</param>
/// <param name="OnlyOwn">Only those to which the reader goes or may go.</param>
/// <param name="Limit">The number of dates.</param>
public sealed record EventFilter(DateTimeOffset Since, bool OnlyOwn, int Limit, Guid? After = null)
{
    /// <summary>A series can be endless, so a list has its dates for three months.</summary>
    public static readonly TimeSpan ListedAhead = TimeSpan.FromDays(92);

    /// <summary>How far the dates of a series are listed, from now or from its start.</summary>
    public TimeSpan Ahead { get; init; } = ListedAhead;

    /// <summary>If false, the numbers of answers are left out.</summary>
    public bool Counts { get; init; } = true;
}

/// <summary>Reads events for one reader.</summary>
public sealed class EventReader(
    ChangeFeed feed,
    EventDirectory events,
    Attendance attendance,
    PostReader posts,
    TopicReader topics,
    TimeProvider time
)
{
    /// <summary>Each event needs its post, so a page has as many as the longest list of the API.</summary>
    private const int MaxPosts = 200;

    /// <summary>The event of a post, on its next date.</summary>
    /// <param name="counts">If false, the numbers of answers are left out.</param>
    public async Task<ListedEvent?> FindAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel, bool counts = true)
    {
        if (
            await (counts ? posts : posts.Uncounted).FindAsync(id, user, cancel) is not { } post
            || PostEvent.Of(post) is not { } found
            || await topics.FindAsync(post.Topic, user, cancel) is not { } topic
        )
            return null;
        var own = await attendance.OwnAsync(user, cancel);
        return new(topic, post, found, found.Plan.Next(time.GetUtcNow()), Attendance.ByDay(own[post.Id], found.Plan));
    }

    /// <summary>A page of dates, the earliest first, and the cursor of the next page.</summary>
    public async Task<(List<ListedEvent> Items, Guid? Next)> PageAsync(ClaimsPrincipal user, EventFilter filter, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        var (own, now) = (await attendance.OwnAsync(user, cancel), time.GetUtcNow());
        var all = (
            from each in events.SeenBy(user, filter.Since)
            let answers = Attendance.ByDay(own[each.Post], each.Plan)
            from date in filter.OnlyOwn ? Promised(each.Plan, answers, filter.Since) : each.Listed(filter.Since, now, filter.Ahead)
            let position = Uuid7.WithTimeOf(Uuid7.LowestAt(date.StartsAt), Ids.Bytes(each.Post).AsSpan(8))
            where !(position <= filter.After)
            orderby position
            select (each.Post, each.Topic, date.Day, Answers: answers, Position: position)
        )
            .Take(filter.Limit + 1)
            .ToList();
        var ids = all.Select(each => each.Post).Distinct().Take(MaxPosts).ToHashSet();
        var found = all.Take(filter.Limit).TakeWhile(each => ids.Contains(each.Post)).ToList();
        var read = await (filter.Counts ? posts : posts.Uncounted).FindAsync(ids, user, cancel);
        var places = await topics.FindAsync([.. found.Select(each => each.Topic).Distinct()], user, cancel);
        var items =
            from each in found
            join post in read.Values on each.Post equals post.Id
            join topic in places on post.Topic equals topic.Id
            let shown = PostEvent.Of(post)
            where shown is not null && shown.Plan.HasDate(each.Day)
            select new ListedEvent(topic, post, shown, shown.Plan.On(each.Day), each.Answers);
        return ([.. items], all.Count > found.Count ? found[^1].Position : null);
    }

    private static IEnumerable<EventPlan> Promised(EventPlan plan, Dictionary<DateOnly, string> answers, DateTimeOffset since) =>
        answers
            .Where(answer => answer.Value != Attendance.Cannot && plan.HasDate(answer.Key))
            .Select(answer => plan.On(answer.Key))
            .Where(date => date.OverAt > since);
}
