using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Decides where users can post.</summary>
public static class TopicRules
{
    /// <summary>
    /// Why the user cannot reply, as a message; null if they can. Nobody can reply to a topic that is held for review. Posts that were
    /// written on another side of a partition before the topic was locked are kept, because they were acknowledged.
    /// </summary>
    /// <param name="channel">The channel of the topic; null if it has not arrived on this node.</param>
    public static string? ClosedReason(TopicView topic, ChannelView? channel, ClaimsPrincipal user) =>
        topic.Approval is { IsHeld: true } held ? ClosedReason(held)
        : topic.State[DecisionProperty.Locked] is { Value: DecisionProperty.Yes } locked && !Identity.MayModerate(user)
            ? locked.Reason.Length > 0 ? T["TopicLockedBecause", locked.Reason]
                : T["TopicLocked"]
        : channel is null ? null
        : ClosedReason(channel, user);

    public static string? ClosedReason(ChannelView channel, ClaimsPrincipal user) =>
        channel.IsDeleted ? T["ChannelDeleted"]
        : channel.IsArchived && !Identity.MayModerate(user) ? T["ChannelArchived"]
        : null;

    private static string ClosedReason(Approval held) =>
        held switch
        {
            { IsRemoved: true } => T["TopicRemoved"],
            { IsRejected: true } => T["TopicRejected"],
            _ => T["TopicHeld"],
        };
}
