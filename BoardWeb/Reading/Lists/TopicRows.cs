using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>A topic in a list.</summary>
/// <param name="Channel">Null if it has not arrived on this node yet.</param>
/// <param name="Unread">Null for guests, and if there are no unread posts.</param>
public sealed record TopicRow(TopicView Topic, ChannelView? Channel, TopicActivity Activity, UnreadPosts? Unread);

/// <summary>Adds to topics what lists show about them.</summary>
public sealed class TopicRows(ChannelReader channels, TopicActivityReader activity, Unread unread)
{
    /// <returns>One row for each topic, in the same order.</returns>
    public async Task<IReadOnlyList<TopicRow>> OfAsync(IReadOnlyList<TopicView> topics, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (topics.Count == 0)
            return [];
        var known = (await channels.AllAsync(user, cancel)).ToDictionary(c => c.Id);
        var active = await activity.OfAsync([.. topics.Select(t => t.Id)], cancel);
        var posts = Identity.AccountOf(user) is { } account ? await unread.OfAsync(account, topics, cancel) : [];
        return
        [
            .. topics.Select(t => new TopicRow(
                t,
                known.GetValueOrDefault(t.Channel),
                active.GetValueOrDefault(t.Id, TopicActivity.None),
                posts.TryGetValue(t.Id, out var some) ? some : null
            )),
        ];
    }
}
