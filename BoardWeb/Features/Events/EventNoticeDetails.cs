using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Adds the <see cref="NoticeWords"/> to notifications. A reader who gets only the placeholder of the post or its topic learns the
/// time, but no words.</summary>
/// <remarks>The topic of a notice about an event is its account, and the post is its cause.</remarks>
internal sealed class EventNoticeDetails(
    PostReader posts,
    TopicReader topics,
    TopicDirectory directory,
    MovedPlaces moved,
    BoardDatabase database
) : INoticeDetails
{
    /// <summary>Null unless it is about an event.</summary>
    public static Guid? PostOf(Notification item) =>
        item.Kind.StartsWith("event-", StringComparison.Ordinal) && Guid.TryParse(item.Item, out var post) ? post : null;

    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (items.Find(item => PostOf(item) is not null) is not { } first)
            return items;
        var found = await FindAsync([.. items.Select(PostOf).OfType<Guid>()], user, cancel);
        var places = await topics.FindAsync([.. found.Values.Select(post => post.Topic).Distinct()], user, cancel);
        var all = found.Count == 0 ? null : await database.ReadAsync(c => EventHistory.Read(c, [.. found.Keys], first.Topic), cancel);
        return (await WithDaysAsync(items, cancel)).ConvertAll(Described);

        Notification Described(Notification item)
        {
            if (PostOf(item) is not { } id)
                return item;
            var post = found.GetValueOrDefault(id);
            var title = places.Find(topic => topic.Id == post?.Topic)?.Title;
            var words = post is null ? NoticeWords.WithoutEvent(item) : NoticeWords.Of(item, post, isShown: title is not null, all!.Of(id));
            return item with
            {
                Title = title ?? item.Title,
                OtherAddress = title is null ? "/events" : null,
                Subject = words.SubjectOf(item, title),
                Details = words.Text,
                TimesInText = words.TimesInText,
            };
        }
    }

    /// <summary>The posts at their present places, if the reader gets at least a placeholder.</summary>
    private async Task<Dictionary<Guid, PostView>> FindAsync(HashSet<Guid> ids, ClaimsPrincipal user, CancellationToken cancel)
    {
        var found = await posts.UncheckedAsync(ids, cancel);
        var table = await directory.CurrentAsync(cancel);
        foreach (var (id, post) in found.ToList())
            if (post.State.Deleted is { IsMoveAway: true } && await moved.FindShownAsync(id, user, cancel) is { } copy)
                found[id] = copy;
            else if (!post.IsSeenBy(user) || !table.IsOpenTo(user, post.Topic))
                found.Remove(id);
        return found;
    }

    private async Task<List<Notification>> WithDaysAsync(List<Notification> items, CancellationToken cancel)
    {
        if (items.FindAll(LacksDay) is not [var first, ..] dated)
            return items;
        var days = await database.ReadAsync(c => SeriesTables.DaysOfNotices(c, first.Topic, dated.Select(n => n.Post)), cancel);
        return items.ConvertAll(item => LacksDay(item) ? item with { Day = days[item.Post].FirstOrDefault() } : item);

        static bool LacksDay(Notification item) => item is { Day: null, Notice: { } kind } && EventNotices.OfDates.Contains(kind);
    }
}
