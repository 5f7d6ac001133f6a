using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>A line in the list of members.</summary>
/// <param name="Visit">The last one; null if none is known.</param>
/// <param name="Posts">Those in channels that the reader can see; null if they cannot be counted now.</param>
public sealed record ListedMember(AccountView Account, Standing Standing, DateTimeOffset? Visit, int? Posts);

/// <summary>Reads what the list and its export show of some members.</summary>
public sealed class MemberListing(AccountReader accounts, NewMembers newcomers, Contributions contributions)
{
    /// <returns>In the same order.</returns>
    public async Task<List<ListedMember>> OfAsync(IReadOnlyList<MemberEntry> entries, Viewer viewer, CancellationToken cancel) =>
        await WithPostsAsync(entries, await PostsOfAsync(entries, viewer, cancel), cancel);

    /// <inheritdoc cref="Contributions.PostsOfAsync"/>
    public Task<Dictionary<Guid, PostCounts>?> PostsOfAsync(IEnumerable<MemberEntry> entries, Viewer viewer, CancellationToken cancel) =>
        contributions.PostsOfAsync([.. entries.Select(entry => entry.Id)], viewer, cancel);

    /// <summary>As <see cref="OfAsync"/>, for a part of the members whose posts were counted together.</summary>
    public async Task<List<ListedMember>> WithPostsAsync(
        IReadOnlyList<MemberEntry> entries,
        Dictionary<Guid, PostCounts>? posts,
        CancellationToken cancel
    )
    {
        var visits = entries.ToDictionary(entry => entry.Id, entry => entry.Visit);
        List<Guid> ids = [.. entries.Select(entry => entry.Id)];
        var listed = new List<ListedMember>();
        foreach (var account in (await accounts.FindAsync(ids, cancel)).Where(account => !account.IsClosed))
        {
            DateTimeOffset? visit = visits[account.Id] is > 0 and var at ? DateTimeOffset.FromUnixTimeMilliseconds(at) : null;
            var counts = posts?[account.Id];
            listed.Add(new(account, await newcomers.StandingOfAsync(account, cancel, counts?.Published), visit, counts?.Shown));
        }
        return listed;
    }
}
