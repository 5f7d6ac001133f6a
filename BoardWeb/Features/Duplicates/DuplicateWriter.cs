using System.Security.Claims;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Duplicates;

/// <summary>Closes a topic as a duplicate, and opens it again. The page and the API share these rules.</summary>
public sealed class DuplicateWriter(TopicReader topics, MovedPlaces places, DecisionWriter decisions)
{
    public static bool MayChange(TopicView topic, ClaimsPrincipal user) =>
        user.May(TopicKinds.MarkDuplicate, topic) && !topic.IsConversation;

    /// <summary>Locks the topic, and tells its author.</summary>
    public async Task<Outcome> CloseAsync(ClaimsPrincipal user, Guid id, Guid? wanted, CancellationToken cancel)
    {
        if (await topics.FindAsync(id, user, cancel) is not { } topic)
            return Refusal.NotFound(T["TopicNotFound"]);
        if (!MayChange(topic, user))
            return Refusal.Forbidden(T["OnlyModeratorsChangeTopics"]);
        var original = wanted is { } named
            ? await places.FollowMergeAsync(named, user, cancel) ?? await topics.FindAsync(named, user, cancel)
            : null;
        if (original is not { IsConversation: false, IsHeld: false })
            return Refusal.Invalid("original", T["Duplicates.NoOriginal"]);
        if (original.Id == topic.Id)
            return Refusal.Invalid("original", T["Duplicates.Itself"]);
        // This also prevents circles: their last step would lead to a duplicate.
        if (DuplicateLinks.IsDuplicate(original))
            return Refusal.Invalid("original", T["Duplicates.Chain"]);
        return await SaveAsync(user, topic, DecisionProperty.IdText(original.Id));
    }

    /// <summary>Unlocks a duplicate, and tells its author. Another topic stays as it is.</summary>
    public async Task<Outcome> ReopenAsync(ClaimsPrincipal user, Guid id, CancellationToken cancel)
    {
        if (await topics.FindAsync(id, user, cancel) is not { } topic)
            return Refusal.NotFound(T["TopicNotFound"]);
        if (!MayChange(topic, user))
            return Refusal.Forbidden(T["OnlyModeratorsChangeTopics"]);
        return DuplicateLinks.IsDuplicate(topic) ? await SaveAsync(user, topic, "") : await decisions.SaveAsync(user, null, []);
    }

    /// <param name="original">Empty for none.</param>
    private Task<Outcome> SaveAsync(ClaimsPrincipal user, TopicView topic, string original)
    {
        var marks = DecisionWriter.Text(topic.Id, TopicKinds.DuplicateOf, topic.State.Text(TopicKinds.DuplicateOf) ?? "", original);
        var locks = DecisionWriter.Flag(topic.Id, topic.State, DecisionProperty.Locked, original.Length > 0);
        return decisions.SaveAsync(user, null, [.. locks, .. marks.Select(mark => mark with { Tells = topic.AuthorId })]);
    }
}
