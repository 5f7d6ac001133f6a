using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>The detail of a post whose poll is closed now.</summary>
internal sealed record PollIsClosed;

/// <summary>The detail of a post in whose poll the reader has voted.</summary>
/// <param name="Choices">As in <see cref="Ballot"/>.</param>
internal sealed record OwnVote(string Choices);

/// <summary>Reads polls with their posts, so a poll has the audience of its post. Pages without a poll need no statement.</summary>
internal sealed class PollReader(BoardDatabase database, ChangeFeed feed, MergedAccounts merged, IgnoredPeople ignoring, TimeProvider time)
    : IPostPart
{
    /// <summary>8 MiB: the votes of 20,000 readers in one poll each.</summary>
    private const int MaxBytes = 8 << 20;

    private readonly Cache<OwnKey, string> _own = new(MaxBytes, feed.Versions, (key, _) =>
        merged.WithParts(key.Account).Max(account => feed.Versions.Of(account, key.Votes))
    )
    {
        SizeOf = choices => 350 + (sizeof(char) * choices.Length),
    };

    public Type? BelowOf(PostView post) => Poll.Of(post) is null ? null : typeof(PollCard);

    public Table Source => CoreTables.Poll;

    public IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts, bool counts)
    {
        var polls = counts ? PollTable.Read(connection, merged, posts) : PollTable.Uncounted(connection, posts);
        return polls.ConvertAll(found => (found.Poll.Post, (object)found.Poll));
    }

    public async ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadShownAsync(
        ClaimsPrincipal? reader,
        IReadOnlyList<PostView> posts,
        CancellationToken cancel
    )
    {
        var polls = new List<Poll>();
        for (var i = 0; i < posts.Count; i++)
            if (Poll.Of(posts[i]) is { } found)
                polls.Add(found);
        if (polls.Count == 0)
            return [];
        var now = time.GetUtcNow();
        var closed = polls.Where(poll => poll.IsClosedAt(now)).Select(poll => (poll.Post, (object)new PollIsClosed()));
        if (reader is null || Identity.AccountOf(reader) is not { } me)
            return closed;
        var keys = polls
            .Where(poll => ShowsOwnVote(poll, reader))
            .ToDictionary(poll => new OwnKey(me, poll.Post, poll.Votes, poll.Begin, poll.End));
        var votes = await _own.GetAllAsync(keys.Keys, LoadAsync, cancel);
        return closed.Concat(votes.Where(vote => vote.Value.Length > 0).Select(vote => (vote.Key.Post, (object)new OwnVote(vote.Value))));

        async Task<Dictionary<OwnKey, string>> LoadAsync(List<OwnKey> missing)
        {
            var found = await database.ReadAsync(
                c => VoteTable.Of(c, merged, me, missing.ConvertAll(key => keys[key])),
                CancellationToken.None
            );
            return missing.ToDictionary(key => key, key => found.TryGetValue(key.Post, out var vote) ? vote.Choices : "");
        }
    }

    /// <summary>The ids of the choices that the user has voted for; null if the user must not know them.</summary>
    public async Task<List<string>?> OwnAsync(Poll poll, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (Identity.AccountOf(user) is not { } me || !ShowsOwnVote(poll, user))
            return null;
        var vote = (await database.ReadAsync(c => VoteTable.Of(c, merged, me, [poll]), cancel)).GetValueOrDefault(poll.Post);
        return poll.ChosenIn(vote.Choices);
    }

    /// <inheritdoc cref="VoteTable.List"/>
    public async Task<(List<VoteItem> Items, Guid? Next)> VotesAsync(
        Poll poll,
        ClaimsPrincipal user,
        Guid? before,
        int limit,
        CancellationToken cancel
    )
    {
        // Blocks are private, so an administrator's token for the person must not show their effect.
        var ignored = await ignoring.OfAsync(Identity.IsDelegated(user) ? null : Identity.AccountOf(user), cancel);
        return await database.ReadAsync(c => VoteTable.List(c, merged, poll, ignored, before, limit), cancel);
    }

    private static bool ShowsOwnVote(Poll poll, ClaimsPrincipal user) => !(poll.IsSecret && Identity.IsDelegated(user));

    private sealed record OwnKey(Guid Account, Guid Post, Table Votes, Guid Begin, Guid End);
}
