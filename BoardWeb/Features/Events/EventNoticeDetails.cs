using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Adds the title, the time and the place to notifications, as far as the reader can see them now.</summary>
internal sealed class EventNoticeDetails(
    PostReader posts,
    TopicReader topics,
    MovedPlaces moved,
    BoardDatabase database,
    ChangeFeed feed,
    TimeProvider time
) : INoticeDetails
{
    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (items.Select(PostOf).OfType<Guid>().ToHashSet() is not { Count: > 0 } ids)
            return items;
        var found = await posts.FindAsync(ids, user, cancel);
        foreach (var id in ids.Where(id => found.GetValueOrDefault(id)?.IsDeleted != false))
            if (await moved.FindShownAsync(id, user, cancel) is { } copy)
                found[id] = copy;
        var places = await topics.FindAsync([.. found.Values.Select(post => post.Topic).Distinct()], user, cancel);
        return (await WithDaysAsync(items, cancel)).ConvertAll(Described);

        Notification Described(Notification item)
        {
            if (!found.TryGetValue(PostOf(item) ?? Guid.Empty, out var post) || places.Find(t => t.Id == post.Topic) is not { } topic)
                return item;
            var words = PostEvent.Of(post) is { } shown ? WordsOf(item, shown.Plan) : null;
            return item with { Title = topic.Title, Details = words is null ? null : $"{item.Notice!.Text()}: {words}" };
        }
    }

    private static Guid? PostOf(Notification item) =>
        item.Kind.StartsWith("event-", StringComparison.Ordinal) && Guid.TryParse(item.Item, out var post) ? post : null;

    /// <summary>The topic of a notice about an event is its account, and the post is its cause.</summary>
    private async Task<List<Notification>> WithDaysAsync(List<Notification> items, CancellationToken cancel)
    {
        if (items.FindAll(LacksDay) is not [var first, ..] dated)
            return items;
        var days = await database.ReadAsync(c => SeriesTables.DaysOfNotices(c, feed, first.Topic, dated.Select(n => n.Post)), cancel);
        return items.ConvertAll(item => LacksDay(item) ? item with { Day = days[item.Post].FirstOrDefault() } : item);

        static bool LacksDay(Notification item) => item is { Day: null, Notice: { } kind } && EventNotices.OfDates.Contains(kind);
    }

    /// <summary>Null if another event has followed the cancelled one.</summary>
    private string? WordsOf(Notification item, EventPlan plan)
    {
        if (item.Day is { } day)
            return item.Notice == EventNotices.Changed
                ? T["Events.AnswerAgain", plan.InWords(time.GetUtcNow())]
                : plan.On(day).WhenAndWhere();
        return plan.IsCancelled || item.Notice != EventNotices.Cancelled ? plan.InWords(time.GetUtcNow()) : null;
    }
}
