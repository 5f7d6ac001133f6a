using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <summary>Shares a post, and ends that. The page and the API share these rules.</summary>
public sealed class SharingWriter(SharingDirectory sharing, TopicLocks locks, WriteBatcher writes)
{
    /// <summary>Null if the user can. Authors can end the sharing also in a locked topic.</summary>
    public async Task<string?> WhyNotAsync(ClaimsPrincipal user, PostView post, bool shares, CancellationToken cancel)
    {
        if (!user.May(SharedPostKinds.Share, post))
            return T["OnlyAuthorAndModerators"];
        if (post.Channel == Conversations.Channel)
            return T["Sharing.NotInConversations"];
        var wasEnded = await sharing.DecisionOnAsync(post, cancel) is { Value: "" } end && end.ById != post.AuthorId;
        if (shares && wasEnded && !user.May(SharedPostKinds.Overrule, post))
            return T["Sharing.EndedByModerator"];
        return user.WhyBarred(SharedPostKinds.Share)
            ?? PostPermissions.WhyNotRespond(post)
            ?? (shares ? await locks.WhyLockedAsync(post.Topic, user, cancel) : null);
    }

    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<Outcome> SetAsync(ClaimsPrincipal user, PostView post, bool shares, CancellationToken cancel)
    {
        if (await WhyNotAsync(user, post, shares, cancel) is { } why)
            return Refusal.Forbidden(why);
        if (shares == await sharing.IsSharedNowAsync(post, cancel))
            return await writes.WriteAsync(Write.Nothing);

        var (me, value) = (Identity.AccountOf(user)!.Value, shares ? Values.Yes : "");
        var write = new Write(next => [.. PostPermissions.Decided(next, post, SharedPostKinds.Shared, value, me, "")])
        {
            After = (await sharing.DecisionOnAsync(post, cancel))?.Id ?? Guid.Empty, // it can be about a copy
        };
        return new(await writes.WriteAsync(write), null) { Decided = [(SharedPostKinds.Shared, value)] };
    }
}
