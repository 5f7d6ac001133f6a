using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.SlowMode;

/// <summary>Turns slow mode on and off. The page and the API share these rules.</summary>
public sealed class SlowModeWriter(TopicReader topics, DecisionWriter decisions)
{
    public static bool MayChange(TopicView topic, ClaimsPrincipal user) => user.May(TopicKinds.SlowDown, topic) && !topic.IsConversation;

    /// <param name="seconds">0 turns it off.</param>
    public async Task<Outcome> SetAsync(ClaimsPrincipal user, Guid id, int? seconds, string? reason, CancellationToken cancel)
    {
        if (await topics.FindAsync(id, user, cancel) is not { } topic)
            return Refusal.NotFound(T["TopicNotFound"]);
        if (!MayChange(topic, user))
            return Refusal.Forbidden(T["OnlyModeratorsChangeTopics"]);
        if (seconds is not (>= 0 and <= TopicKinds.MaxSlowSeconds))
            return Refusal.Invalid("seconds", T["SlowMode.Fault", TopicKinds.MaxSlowSeconds]);
        var change = new Change(topic.Id, TopicKinds.SlowMode, seconds == 0 ? "" : $"{seconds}");
        return await decisions.SaveAsync(user, reason, seconds == SlowPace.SecondsOf(topic) ? [] : [change]);
    }
}
