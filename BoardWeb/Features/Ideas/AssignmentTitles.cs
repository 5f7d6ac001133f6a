using System.Security.Claims;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Names the topic in <see cref="AssignmentNotices"/>, if the reader can open it.</summary>
internal sealed class AssignmentTitles(TopicReader topics) : INoticeDetails
{
    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (items.Select(TopicOf).OfType<Guid>().ToHashSet() is not { Count: > 0 } ids)
            return items;
        var found = await topics.FindAsync(ids, user, cancel);
        return items.ConvertAll(item => item with { Title = found.Find(topic => topic.Id == TopicOf(item))?.Title ?? item.Title });
    }

    private static Guid? TopicOf(Notification item) =>
        (item.Notice == AssignmentNotices.Ended || item.Notice == AssignmentNotices.Resumed) && Guid.TryParse(item.Item, out var topic)
            ? topic
            : null;
}
