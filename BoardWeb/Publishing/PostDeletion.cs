using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Publishing;

/// <summary>Deletes and restores posts. Each is a row of its own, so the text is kept.</summary>
public sealed class PostDeletion(
    WriteBatcher writes,
    TopicLocks locks,
    Reports reports,
    Withdrawals withdrawals,
    ReviewPolicy review,
    MessagesToStaff messages
)
{
    public async Task<Outcome> DeleteAsync(ClaimsPrincipal user, PostView post, string? reason)
    {
        if (Refusal.OfFields(("reason", PostRules.Reason(reason))) is { } invalid)
            return invalid;
        if (PostPermissions.MayWithdraw(post, user))
            return await withdrawals.RecordAsync(user, post.Id, post.State.Deleted!.Id);
        if (post.IsDeleted)
            return await writes.WriteAsync(Write.Nothing);
        if (!PostPermissions.MayDelete(post, user))
            return Refusal.Forbidden(T["OnlyAuthorAndModerators"]);
        reason = await review.ReasonAsync(user, reason, new(post.Topic), CancellationToken.None);
        return await WriteAsync(post, user, RevisionKind.Delete, reason ?? "");
    }

    public async Task<Outcome> RestoreAsync(ClaimsPrincipal user, PostView post, bool allowMoreReaders, CancellationToken cancel)
    {
        if (!post.IsDeleted)
            return await writes.WriteAsync(Write.Nothing);
        if (!PostPermissions.MayRestore(post, user))
            return Refusal.Forbidden(PostPermissions.WhyNotRestore(post, user));
        if ((await locks.WhyLockedAsync(post.Topic, user, cancel) ?? await messages.WhyNotRestoreAsync(user, post, cancel)) is { } why)
            return Refusal.Forbidden(why);
        return await Outcome.OfAsync(allowMoreReaders, async () => await WriteAsync(post, user, RevisionKind.Restore, ""));
    }

    /// <summary>A deletion by a moderator closes the reports of the post. One by its author does not.</summary>
    private async Task<WriteResult> WriteAsync(PostView post, ClaimsPrincipal user, string kind, string reason)
    {
        var author = Identity.AccountOf(user)!.Value;
        var closing = kind == RevisionKind.Delete && author != post.AuthorId ? await reports.PlanClosingAsync(post.Id, user) : null;
        return await writes.WriteAsync(
            new(next =>
                [
                    new NewPostRevision(next(), post.Id, author, kind, reason),
                    .. closing?.Invoke(next) ?? [],
                    .. PostPermissions.Logged(next, post, author, kind, reason),
                ]
            )
            {
                After = post.State.Newest,
            }
        );
    }
}
