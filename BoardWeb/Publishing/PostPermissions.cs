using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Publishing;

/// <summary>Who can change a post: its author and moderators.</summary>
public static class PostPermissions
{
    /// <summary>Why this user cannot edit the post; null if they can. A post that is held for review stays as it is, so that moderators
    /// approve the text that they read.</summary>
    public static string? WhyNotEdit(PostView post, ClaimsPrincipal user)
    {
        if (post.IsErased)
            return T["PostErasedForever"];
        if (MayRestore(post, user))
            return T["RestorePostFirst"];
        if (post.IsDeleted)
            return MayWithdraw(post, user) ? T["PostDeletedByStaff"] : WhyNotRespond(post);
        if (post.IsHeld && !post.IsForModerators)
            return T["HeldPostFixed"];
        return user.May(Right.EditPost, post) ? null : T["OnlyAuthorAndModerators"];
    }

    /// <summary>Those who can otherwise edit the post get their form back.</summary>
    public static Refusal RefusalOfForm(PostView post, ClaimsPrincipal user, string why) =>
        !post.IsDeleted && user.May(Right.EditPost, post) ? Refusal.Closed(why) : Refusal.Forbidden(why);

    /// <summary>Why nobody can react to the post, vote in it or bookmark it; null if its readers can.</summary>
    public static string? WhyNotRespond(PostView post) =>
        post switch
        {
            { IsMovedAway: true } => T["PostIsElsewhere"],
            { IsDeleted: true } => T["PostDeleted"],
            { IsForModerators: true } => T["PostForModeratorsOnlyText"],
            { IsHeld: true } => T["PostHeld"],
            _ => null,
        };

    public static bool MayDelete(PostView post, ClaimsPrincipal user) => !post.IsDeleted && user.May(Right.DeletePost, post);

    /// <summary>It is the user's own post, and somebody else has deleted it.</summary>
    public static bool MayWithdraw(PostView post, ClaimsPrincipal user) =>
        Identity.AccountOf(user) == post.AuthorId
        && post is { IsErased: false, State.Deleted: { IsMoveAway: false } deletion }
        && deletion.ById != post.AuthorId;

    /// <summary>Authors can restore only what they deleted themselves. A moved post has to be moved back.</summary>
    public static bool MayRestore(PostView post, ClaimsPrincipal user) =>
        !post.IsErased
        && post.State.Deleted is { Other: null } deleted
        && (user.May(Right.OverruleDeletion, post) || (user.May(Right.DeletePost, post) && deleted.ById == Identity.AccountOf(user)));

    /// <summary>The reason if <see cref="MayRestore"/> is false for a deleted post.</summary>
    public static string WhyNotRestore(PostView post, ClaimsPrincipal user) =>
        post switch
        {
            { IsErased: true } => T["PostErasedForever"],
            { IsMovedAway: true } => T["PostIsElsewhere"],
            _ when MayWithdraw(post, user) => T["PostDeletedByStaff"],
            _ => T["OnlyAuthorAndModerators"],
        };

    /// <summary>Only the author and moderators can see the history of a deleted post. The history of an erased post is not shown.
    /// A moved post can have gone where moderators of its former channel do not read.</summary>
    public static bool MaySeeHistory(PostView post, ClaimsPrincipal user) =>
        !post.IsErased
        && post.State.Deleted switch
        {
            null => true,
            { Other: null } => user.May(Right.DeletePost, post),
            _ => Identity.AccountOf(user) == post.AuthorId || user.May(Right.ReadPast),
        };

    /// <summary>The entry in the moderation log for a change of another user's post, and the notification of its author.</summary>
    /// <param name="kind">One of <c>RevisionKind</c>.</param>
    internal static IEnumerable<NewRow> Logged(Func<Guid> next, PostView post, Guid by, string kind, string reason) =>
        by == post.AuthorId ? [] : Decided(next, post, DecisionProperty.Post, kind, by, reason);

    /// <summary>A decision on a post, and the notification of its author.</summary>
    internal static IEnumerable<NewRow> Decided(Func<Guid> next, PostView post, string property, string value, Guid by, string reason)
    {
        var decision = new NewDecision(next(), post.Id, property, value, by, reason);
        return [decision, .. NewMention.Of(next, decision, post.AuthorId, post.Id, post.Topic)];
    }
}
