using System.Security.Claims;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Names the topic in <see cref="AssignmentNotices"/>, or the one into which it was merged. A reader who can open neither gets no
/// title, and is led to their assigned topics.</summary>
internal sealed class AssignmentTitles(TopicReader topics, MovedPlaces places) : INoticeDetails
{
    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (items.Select(TopicOf).OfType<Guid>().ToHashSet() is not { Count: > 0 } ids)
            return items;
        var found = (await topics.FindAsync(ids, user, cancel)).ToDictionary(topic => topic.Id);
        foreach (var id in ids)
            if (found.GetValueOrDefault(id) is not { IsMerged: false } && await places.FollowMergeAsync(id, user, cancel) is { } into)
                found[id] = into;
        return items.ConvertAll(Described);

        Notification Described(Notification item)
        {
            if (TopicOf(item) is not { } id)
                return item;
            return found.TryGetValue(id, out var topic)
                ? item with
                {
                    Title = topic.Title,
                    OtherAddress = $"/t/{topic.Id}",
                }
                : item with
                {
                    OtherAddress = AssignedModel.Address,
                };
        }
    }

    private static Guid? TopicOf(Notification item) =>
        (item.Notice == AssignmentNotices.Ended || item.Notice == AssignmentNotices.Resumed) && Guid.TryParse(item.Item, out var topic)
            ? topic
            : null;
}
