using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Publishing;

/// <summary>The lock of a topic, and the archiving of its channel, end the changes of authors. They can still take their things away. All
/// that changes a post, or brings something of it back, asks here.</summary>
public sealed class TopicLocks(TopicReader topics, ChannelReader channels)
{
    /// <summary>Why the user cannot change what they wrote in this topic; null if they can.</summary>
    public async Task<string?> WhyLockedAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (user.May(Right.WriteWhenArchived) || await topics.FindAsync(id, user, cancel) is not { } topic)
            return null;
        var channel = await channels.FindAsync(topic.Channel, user, cancel);
        var isLocked = topic.IsLocked && !user.May(Right.WriteWhenLocked, topic);
        return isLocked || channel is { IsArchived: true } ? TopicRules.ClosedReason(topic, channel, user) : null;
    }

    /// <summary>In an archived channel, only moderators, also those of the channel, change a title, tags or an answer.</summary>
    public async Task<string?> WhyTopicIsFixedAsync(TopicView topic, ClaimsPrincipal user, CancellationToken cancel) =>
        !user.May(Right.ArrangeTopic, topic) && await channels.FindToWriteAsync(topic.Channel, user, cancel) is { IsArchived: true } channel
            ? TopicRules.WhyFrozen(channel, user)
            : null;
}
