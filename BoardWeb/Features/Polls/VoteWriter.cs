using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>Casts, changes and withdraws votes. Pages and the API share these rules.</summary>
internal sealed class VoteWriter(
    WriteBatcher writes,
    PollReader polls,
    TopicReader topics,
    ChannelReader channels,
    MergedAccounts merged,
    TimeProvider time
)
{
    /// <summary>Why the user cannot vote now; null if they can. The right to reply is not needed, so that people can vote on
    /// announcements.</summary>
    public async Task<Refusal?> WhyNotAsync(ClaimsPrincipal user, PostView post, Poll poll, CancellationToken cancel)
    {
        if (poll.IsClosedAt(time.GetUtcNow()))
            return Refusal.Conflict(T["Polls.IsClosed"]);
        if (await topics.FindToWriteAsync(post.Topic, user, cancel) is not { } topic)
            return PollWriter.NoPoll;
        var channel = await channels.FindToWriteAsync(topic.Channel, user, cancel);
        var why = post switch
        {
            { IsHeld: true } => PostPermissions.WhyNotRespond(post),
            _ when topic.IsLocked || channel is { IsArchived: true } or { IsDeleted: true } => T["Polls.PlaceClosed"],
            // The change of the result would tell the administrator what the person had voted for.
            _ when poll.IsSecret && Identity.IsDelegated(user) => T["Polls.NeedsOwnToken"],
            _ => user.WhyBarred(Right.Vote),
        };
        return why is null ? null : Refusal.Closed(why);
    }

    /// <summary>Replaces the user's vote.</summary>
    /// <param name="post">A post that the user can see.</param>
    /// <param name="choose">Gets the poll and the ids of the present vote, and returns the new ones. None withdraws the vote.</param>
    public async Task<Outcome> VoteAsync(
        ClaimsPrincipal user,
        PostView post,
        Func<Poll, IReadOnlyList<string>, IEnumerable<string?>> choose,
        CancellationToken cancel
    )
    {
        if (Poll.Of(post) is not { } poll)
            return PollWriter.NoPoll;
        if (await WhyNotAsync(user, post, poll, cancel) is { } refusal)
            return refusal;
        var before = await polls.OwnAsync(poll, user, cancel) ?? [];
        var wanted = choose(poll, before).ToHashSet();
        List<string> chosen = [.. poll.Choices.Select(choice => choice.Id).Where(wanted.Contains)];
        if (chosen.Count < wanted.Count)
            return new Refusal(StatusCodes.Status409Conflict, [("choices", T["Polls.NoSuchChoice"])]);
        if (chosen.Count > poll.MaxChoices)
            return Refusal.Invalid("choices", T.Count("Polls.AtMost", poll.MaxChoices));
        // A withdrawal is always written. It must also replace a vote that has not arrived yet, or that is for an earlier wording.
        if (chosen.Count > 0 && chosen.SequenceEqual(before))
            return await writes.WriteAsync(Write.Nothing);
        // Secret votes are counted by account. So those of the person's merged accounts are withdrawn.
        var me = Identity.AccountOf(user)!.Value;
        var (accounts, vote) = (poll.IsSecret ? merged.WithParts(me, isPrivate: true) : [me], string.Join(' ', chosen));
        var result = await writes.WriteAsync(
            new(next => [.. accounts.Select(account => new NewRow(next(), poll.Votes, [post.Id, account, account == me ? vote : ""]))])
            {
                After = poll.Begin,
                Below = poll.End,
            }
        );
        // The poll can close while the vote waits for its id.
        return result.Ids[0] < poll.End ? result : Refusal.Conflict(T["Polls.IsClosed"]);
    }
}
