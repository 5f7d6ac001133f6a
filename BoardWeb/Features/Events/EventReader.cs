using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Features.Events;

/// <summary>An event that a reader can see.</summary>
/// <param name="Answer">That of the reader; null for none.</param>
public sealed record ListedEvent(TopicView Topic, PostView Post, PostEvent Event, string? Answer);

/// <param name="Since">Events that were over at this time are left out.</param>
/// <param name="OnlyOwn">Only those to which the reader goes or may go.</param>
public sealed record EventFilter(DateTimeOffset Since, bool OnlyOwn, int Limit, Guid? After = null);

/// <summary>Reads events for one reader.</summary>
public sealed class EventReader(ChangeFeed feed, EventDirectory events, Attendance attendance, PostReader posts, TopicReader topics)
{
    public async Task<ListedEvent?> FindAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel) =>
        await posts.FindAsync(id, user, cancel) is { } post
        && PostEvent.Of(post) is { } found
        && await topics.FindAsync(post.Topic, user, cancel) is { } topic
            ? new(topic, post, found, (await attendance.OwnAsync(user, cancel)).GetValueOrDefault(post.Id))
            : null;

    /// <summary>A page of events, the earliest first, and the cursor of the next page.</summary>
    public async Task<(List<ListedEvent> Items, Guid? Next)> PageAsync(ClaimsPrincipal user, EventFilter filter, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        var own = await attendance.OwnAsync(user, cancel);
        var found = events
            .SeenBy(user, filter.Since)
            .Where(each => !(each.Position <= filter.After) && (!filter.OnlyOwn || own.ContainsKey(each.Post)))
            .OrderBy(each => each.Position)
            .Take(filter.Limit + 1)
            .ToList();
        var read = await posts.FindAsync(found.ConvertAll(each => each.Post), user, cancel);
        var places = await topics.FindAsync([.. found.Select(each => each.Topic).Distinct()], user, cancel);
        var items =
            from each in found.Take(filter.Limit)
            join post in read.Values on each.Post equals post.Id
            join topic in places on post.Topic equals topic.Id
            let shown = PostEvent.Of(post)
            where shown is not null
            select new ListedEvent(topic, post, shown, own.GetValueOrDefault(post.Id));
        return ([.. items], found.Count > filter.Limit ? found[filter.Limit - 1].Position : null);
    }
}
