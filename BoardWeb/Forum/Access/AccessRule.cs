using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>What a reader gets of a topic or a post. Each value gives more than the previous one.</summary>
public enum Visibility
{
    /// <summary>Nothing: every answer is the same as if it did not exist.</summary>
    Absent,

    /// <summary>That it existed, and what became of it: a deleted post, or a hidden or empty topic.</summary>
    Placeholder,
    Shown,
}

/// <summary>The only rule for who sees what (docs/use/private-places.md). It has no I/O. <see cref="TopicSql"/> and <see cref="PostSql"/>
/// are its SQL form. A post needs both parts: its topic must be shown.</summary>
public static class AccessRule
{
    /// <param name="channel">The readers of the topic's channel.</param>
    public static Visibility OfTopic(Viewer viewer, TopicEntry topic, ChannelAudience channel)
    {
        var isInAudience = topic.People is { } people
            ? (viewer.Participant is { } account && people.Contains(account))
                || (viewer.IsModerator && people.Contains(Conversations.Moderators))
            : topic.Audience.Includes(viewer) && channel.Includes(viewer);
        return isInAudience
            ? OfTopic(viewer, topic.Channel, topic.IsHiddenFrom(viewer), topic.IsRemoved, topic.HeldFor, topic.ChannelOfHeld(topic.Id))
            : Visibility.Absent;
    }

    /// <summary>For a reader in the audience of the topic.</summary>
    /// <param name="heldFor">As in <see cref="TopicEntry"/>.</param>
    /// <param name="channelOfHeld">As in <see cref="TopicEntry"/>.</param>
    public static Visibility OfTopic(Viewer viewer, Guid channel, bool isHidden, bool isRemoved, Guid? heldFor, Guid channelOfHeld)
    {
        if ((isRemoved && !SeesRemoved(viewer)) || (heldFor is { } author && !SeesHeld(viewer, author, channelOfHeld)))
            return Visibility.Absent;
        return isHidden && !viewer.Moderates(channel) ? Visibility.Placeholder : Visibility.Shown;
    }

    /// <summary>For a reader to whom the topic is shown.</summary>
    /// <param name="author">The account in the row of the post.</param>
    /// <param name="approval">An <see cref="Approval.Value"/>. Any that no review gives is for moderators.</param>
    /// <param name="channel">That of its topic. Without it, moderators of the channel count as members.</param>
    public static Visibility OfPost(Viewer viewer, Guid author, string approval, bool isDeleted, Guid channel = default)
    {
        var isPresent = approval switch
        {
            Approval.Approved => true,
            Approval.Removed => SeesRemoved(viewer),
            _ when Approval.IsOfReview(approval) => SeesHeld(viewer, author, channel),
            _ => viewer.IsModerator,
        };
        if (!isPresent)
            return Visibility.Absent;
        return isDeleted ? Visibility.Placeholder : Visibility.Shown;
    }

    internal static bool SeesRemoved(Viewer viewer) => viewer is { IsModerator: true, OnlyPublished: false };

    private static bool SeesHeld(Viewer viewer, Guid author, Guid channel) =>
        !viewer.OnlyPublished && (viewer.Moderates(channel) || viewer.Account == author);
}
