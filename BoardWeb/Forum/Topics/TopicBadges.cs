using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The badges of a topic, such as "pinned" or "locked".</summary>
public static class TopicBadges
{
    /// <param name="channel">The audience of its channel.</param>
    public static IEnumerable<string> Of(TopicView topic, Audience channel)
    {
        if (topic.IsConversation)
            yield return T["Badge.Private"];
        if (Audiences.BadgeOf(topic.Audience > channel ? topic.Audience : channel) is { } audience)
            yield return audience;
        if (topic.Kind?.BadgeOf(topic) is { } kind)
            yield return kind;
        if (topic.IsPinned)
            yield return T["BadgePinned"];
        if (topic.IsLocked)
            yield return T["BadgeLocked"];
        if (topic.IsHidden)
            yield return T["BadgeHidden"];
        if (topic.Removal is not null)
            yield return T["BadgeRemoved"];
        else if (topic.IsHeld)
            yield return topic.Approval!.IsRejected ? T["BadgeRejected"] : T["BadgeHeld"];
    }
}
