using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Views;

/// <summary>Takes back views that somebody has driven up. The decision names the id after which rows count, so it can be undone.</summary>
public sealed class ViewReset(TopicReader topics, DecisionWriter decisions, Uuid7 ids)
{
    public static bool IsAllowed(TopicView topic, ClaimsPrincipal user) => user.May(TopicKinds.ResetViews, topic) && !topic.IsConversation;

    public async Task<Outcome> SaveAsync(ClaimsPrincipal user, Guid id, CancellationToken cancel)
    {
        if (await topics.FindAsync(id, user, cancel) is not { } topic)
            return Refusal.NotFound(T["TopicNotFound"]);
        if (!IsAllowed(topic, user))
            return Refusal.Forbidden(T["OnlyModeratorsChangeTopics"]);
        return await decisions.SaveAsync(user, null, [new Change(topic.Id, TopicKinds.ViewsReset, $"{ids.Next():N}")]);
    }
}
