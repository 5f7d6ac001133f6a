using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Publishing;

/// <summary>Hides earlier versions of a post, for its author and moderators.</summary>
public sealed class VersionHiding(PostHistory history, DecisionReader log, DecisionWriter decisions, TopicLocks locks)
{
    /// <summary>After this many choices about one post, hiding cannot be undone any more, because its history reads all of them.</summary>
    private const int MaxChoices = 500;

    /// <param name="version">The id of an edit, or that of the post for its original text.</param>
    /// <param name="hidden">False undoes it.</param>
    public async Task<Outcome> HideAsync(ClaimsPrincipal user, PostView post, Guid version, bool hidden, CancellationToken cancel)
    {
        if (!user.May(Right.HideVersion, post))
            return Refusal.Forbidden(T["OnlyAuthorAndModerators"]);
        if (post.IsErased)
            return Refusal.Forbidden(T["PostErasedForever"]);
        if (version == (post.State.Edit?.Id ?? post.Id))
            return Refusal.Conflict(T["VersionIsCurrent"]);
        if (
            (await history.ChangesAsync(post, user, cancel)).Find(c => c.Revision.Id == version)
            is not { Revision.Kind: RevisionKind.Edit } found
        )
            return Refusal.NotFound(T["VersionNotFound"]);
        if (found.HiddenByReader is null)
            return Refusal.Forbidden(T["OnlyAuthorAndModerators"]);
        if (found.HiddenByReader == hidden)
            return !hidden && found.IsTakenBack ? Refusal.Conflict(T["VersionStaysHidden"]) : await decisions.DecideAsync(user, null, []);
        if (!hidden && await locks.WhyLockedAsync(post.Topic, user, cancel) is { } locked)
            return Refusal.Forbidden(locked);
        // Also the version that has saved the words, because a tick can be erased.
        if (hidden)
            return await decisions.DecideAsync(user, null, [.. found.WithSameWords.Take(1).Union([version]).Select(ChangeOf)]);
        var choices = await log.HistoryAsync(post.Id, DecisionProperty.Version, cancel);
        if (choices.Count >= MaxChoices)
            return Refusal.Conflict(T["VersionChosenTooOften", MaxChoices]);
        var (chosen, isAuthor) = (new HiddenVersions(choices, post.AuthorId), Identity.AccountOf(user) == post.AuthorId);
        var shown = found.WithSameWords.Where(id => chosen.Contains(id, isAuthor));
        return await decisions.DecideAsync(user, null, [.. shown.Select(ChangeOf)]);

        Change ChangeOf(Guid id) => new(post.Id, DecisionProperty.Version, HiddenVersions.ValueOf(id, hidden));
    }
}
