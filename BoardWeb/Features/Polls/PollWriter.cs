using System.Diagnostics;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>Adds, changes, closes and removes polls. Everybody who can edit a post can do that. Pages and the API share these
/// rules.</summary>
/// <remarks>Each method gets a post that the user can see. Repeating a call changes nothing.</remarks>
internal sealed class PollWriter(
    WriteBatcher writes,
    ReviewPolicy review,
    TopicLocks locks,
    MoreReaders readers,
    BoardDatabase database,
    TimeProvider time
)
{
    /// <summary>The reasons in the moderation log. They are English, like all that the board writes there itself.</summary>
    public const string Changed = "poll changed",
        Closed = "poll closed",
        Reopened = "poll reopened",
        Removed = "poll removed";

    public static Refusal NoPoll => Refusal.NotFound(T["Polls.NotFound"]);

    private static Refusal Imported => Refusal.Conflict(T["Polls.OnlyTotals"]);

    private static Refusal Final => Refusal.Conflict(T["Polls.StaysClosed"]);

    public async Task<Outcome> SaveAsync(ClaimsPrincipal user, PostView post, PollBody body, CancellationToken cancel)
    {
        var (last, counted, now) = (Poll.LastOf(post), Poll.Of(post), time.GetUtcNow());
        Debug.Assert(counted is not { Voters: null }, "The post must be read with its votes.");
        var poll = counted?.AsShown(counted.IsClosedAt(now));
        if ((await WhyNotAsync(user, post) ?? PollWording.Check(body, last, now)) is { } refusal)
            return refusal;
        if (poll is { HasOnlyTotals: true })
            return Imported;
        var (wording, before) = (PollWording.Of(body, last?.IsSecret == true), poll is null ? null : PollWording.Of(poll));
        var isAnew = poll is null ? last is not null : await ShowsEarlierVotesAsync(post, poll, wording, cancel);
        if (poll is not null && body.DiscardVotes != true && (wording.DiscardsVotesOf(poll) || (isAnew && poll.Voters > 0)))
            return new Refusal(
                StatusCodes.Status409Conflict,
                [("discardVotes", poll.Voters is null ? T["Polls.MayDiscard"] : T["Polls.WouldDiscard"])]
            );
        var isReworded = before?.IsLike(wording) != true;
        var closesAt = body.ClosesAt ?? (poll?.IsClosedAt(now) == true ? poll.ClosesAt : null);
        var isRescheduled = closesAt?.ToUnixTimeMilliseconds() != last?.ClosesAt?.ToUnixTimeMilliseconds();
        if (isRescheduled && poll?.IsFinalAt(now) == true)
            return Final;
        if (!isReworded && !isRescheduled)
            return await writes.WriteAsync(Write.Nothing);
        if (isReworded && await review.ReviewEditAsync(user, before?.Text ?? "", wording.Text, cancel, new(post.Topic)) is { } refused)
            return refused with { Errors = [("choices", refused.Reason)] };
        return await WriteAsync(user, post, Changed, Rows);

        IEnumerable<NewRow> Rows(Func<Guid> next, Guid by)
        {
            foreach (var row in isAnew ? AnswerRounds.OfPolls.Rows(next, post.Id, by) : [])
                yield return row;
            if (isReworded)
                yield return PollTable.WordingRow(next(), post.Id, by, wording);
            if (isRescheduled)
                yield return PollTable.ClosingRow(next(), post.Id, by, closesAt);
        }
    }

    /// <param name="closed">False opens the poll again, without a closing time, unless it is secret.</param>
    public async Task<Outcome> CloseAsync(ClaimsPrincipal user, PostView post, bool closed)
    {
        if (await WhyNotAsync(user, post) is { } refusal)
            return refusal;
        if (Poll.Of(post) is not { } poll)
            return NoPoll;
        var now = time.GetUtcNow();
        if (poll.IsClosedAt(now) == closed)
            return await writes.WriteAsync(Write.Nothing);
        if (poll.HasOnlyTotals)
            return Imported;
        return poll.IsFinalAt(now) ? Final : await WriteAsync(user, post, closed ? Closed : Reopened, Rows);

        // The time of the id is later than all votes that this node knows. Its clock need not be.
        IEnumerable<NewRow> Rows(Func<Guid> next, Guid by)
        {
            var id = next();
            yield return PollTable.ClosingRow(id, post.Id, by, closed ? Uuid7.TimeOf(id) : null);
        }
    }

    /// <summary>Only a rewind brings the votes back. A later poll begins without them, whatever its wording.</summary>
    public async Task<Outcome> RemoveAsync(ClaimsPrincipal user, PostView post)
    {
        if (await WhyNotAsync(user, post) is { } refusal)
            return refusal;
        return Poll.Of(post) is { } poll
            ? await WriteAsync(user, post, Removed, (next, by) =>
                [PollTable.WordingRow(next(), post.Id, by, new("", [], false, 0, poll.IsSecret))]
            )
            : await writes.WriteAsync(Write.Nothing);
    }

    /// <summary>True if the wording brings back a choice whose voters would be shown to further readers.</summary>
    private async Task<bool> ShowsEarlierVotesAsync(PostView post, Poll poll, PollWording wording, CancellationToken cancel)
    {
        var added = wording.ChoiceIds.Except(poll.Choices.Select(choice => choice.Id)).ToList();
        if (wording.IsSecret || added.Count == 0)
            return false;
        var votes = await database.ReadAsync(c => VoteTable.EndsFor(c, poll, added), cancel);
        // The votes of a moved post can have been cast in another topic.
        return votes.Count > 0 && (post.State.Move is not null || await readers.OfReturningAsync(post.Topic, votes, cancel) is not null);
    }

    private async Task<Refusal?> WhyNotAsync(ClaimsPrincipal user, PostView post)
    {
        if (writes.Closed is { } busy)
            throw new NodeBusyException(busy);
        var why = PostPermissions.WhyNotEdit(post, user) ?? await locks.WhyLockedAsync(post.Topic, user, CancellationToken.None);
        return why is null ? null : Refusal.Forbidden(why);
    }

    /// <summary>A change by a moderator is also logged, and the author of the post is told.</summary>
    private async Task<Outcome> WriteAsync(
        ClaimsPrincipal user,
        PostView post,
        string what,
        Func<Func<Guid>, Guid, IEnumerable<NewRow>> rows
    )
    {
        var by = Identity.AccountOf(user)!.Value;
        return await writes.WriteAsync(
            new(next => [.. rows(next, by), .. PostPermissions.Logged(next, post, by, RevisionKind.Edit, what)])
        );
    }
}
