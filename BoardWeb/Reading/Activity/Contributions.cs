using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Reading.Activity;

/// <summary>A figure on a profile.</summary>
/// <param name="IsPartial">Older posts were not counted.</param>
public sealed record Contribution(string Title, int Count, bool IsPartial = false);

/// <summary>The number of a person's posts in channels.</summary>
/// <param name="Shown">Those that the reader can see, with those of merged accounts.</param>
/// <param name="Published">As <see cref="SearchIndex.CountOfAsync"/>, without a limit. It is not for the reader.</param>
public sealed record PostCounts(int Shown, int Published);

/// <summary>Counts something that the posts of a person have got, registered as a service.</summary>
public interface IContributionPart
{
    /// <summary>In the language of the request.</summary>
    string Title { get; }

    /// <param name="posts">Published posts that the reader can see; at least one.</param>
    Task<int> CountAsync(IReadOnlyList<(Guid Topic, Guid Post)> posts, CancellationToken cancel);
}

/// <summary>Counts what people have written in channels, as far as a reader can see it. Only the search index finds the posts of an author,
/// so a new post counts about a second later.</summary>
public sealed class Contributions(
    SearchIndexer indexer,
    TopicDirectory directory,
    MergedAccounts merged,
    IEnumerable<IContributionPart> parts,
    TimeProvider time
)
{
    /// <summary>The number of latest posts that an <see cref="IContributionPart"/> gets, because it may need a query for them.</summary>
    private const int MaxForParts = 2000;

    /// <summary>Figures of more posts than this are kept for <see cref="KeptFor"/>, because every guest can ask for them.</summary>
    private const int MaxReadAgain = 500;

    private const int MaxKept = 5000;

    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(5);

    private readonly Cache<(Guid Account, Viewer Viewer), Counts> _kept = new(MaxKept);

    /// <summary>Empty while the index is not available or is being built.</summary>
    public async Task<List<Contribution>> OfAsync(Guid account, Viewer viewer, CancellationToken cancel)
    {
        if (await CountAsync(account, viewer, cancel) is not { } counts)
            return [];
        return
        [
            new(T["Contributed.Topics"], counts.Topics),
            new(T["Contributed.Posts"], counts.Posts),
            .. parts.Zip(counts.OfParts, (part, count) => new Contribution(part.Title, count, counts.Posts > MaxForParts)),
        ];
    }

    /// <summary>By account, from one search; null while the index is not available or is being built.</summary>
    public Task<Dictionary<Guid, PostCounts>?> PostsOfAsync(IReadOnlyList<Guid> accounts, Viewer viewer, CancellationToken cancel)
    {
        return ReadAsync(accounts, viewer, Count, cancel);

        Dictionary<Guid, PostCounts> Count(IEnumerable<IndexEntry> entries, SearchScope scope)
        {
            var (shown, published) = (new Dictionary<Guid, int>(), new Dictionary<Guid, int>());
            foreach (var post in entries)
            {
                if (scope.Admits(post))
                    shown[post.Author] = shown.GetValueOrDefault(post.Author) + 1;
                if (directory.Known.ChannelOf(post.Topic) != Conversations.Channel)
                    published[post.Author] = published.GetValueOrDefault(post.Author) + 1;
            }
            return accounts.ToDictionary(
                id => id,
                id => new PostCounts(merged.WithParts(id).Sum(part => shown.GetValueOrDefault(part)), published.GetValueOrDefault(id))
            );
        }
    }

    private async Task<Counts?> CountAsync(Guid account, Viewer viewer, CancellationToken cancel)
    {
        if (_kept.Last((account, viewer)) is { } kept && time.GetElapsedTime(kept.At) < KeptFor)
            return kept;
        var (began, isComplete) = (time.GetTimestamp(), indexer.IsComplete);
        if (await ReadAsync([account], viewer, (entries, scope) => entries.Where(scope.Admits).ToList(), cancel) is not { } posts)
            return null;
        var counts = new Counts(posts.Count(post => post.IsFirst), posts.Count, [], began);
        List<(Guid Topic, Guid Post)> latest = [.. posts.Take(MaxForParts).Select(post => (post.Topic, post.Id))];
        foreach (var part in parts)
            counts.OfParts.Add(latest.Count == 0 ? 0 : await part.CountAsync(latest, cancel));
        if (isComplete && posts.Count > MaxReadAgain)
            _kept.Put((account, viewer), counts);
        return counts;
    }

    /// <param name="fold">Gets all posts of these accounts, and the scope that admits those for the reader.</param>
    private async Task<TResult?> ReadAsync<TResult>(
        IReadOnlyList<Guid> accounts,
        Viewer viewer,
        Func<IEnumerable<IndexEntry>, SearchScope, TResult> fold,
        CancellationToken cancel
    )
        where TResult : class
    {
        if (indexer.Index is not { } index || indexer.IsBuilding)
            return null;
        await directory.DecidedAsync(cancel);
        var scope = SearchScope.Everything with { Gate = new(directory, viewer with { OnlyPublished = true }) };
        try
        {
            HashSet<Guid> authors = [.. accounts.SelectMany(id => merged.WithParts(id))];
            return await index.ReadAsync(reader => fold(authors.Count == 0 ? [] : reader.WrittenBy(authors), scope), cancel);
        }
        catch (ObjectDisposedException)
        {
            return null; // the index is being replaced
        }
    }

    /// <param name="At">The timestamp of their reading.</param>
    private sealed record Counts(int Topics, int Posts, List<int> OfParts, long At);
}
