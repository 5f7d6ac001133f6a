using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>Stores the previews that a post lacks. Thread-safe.</summary>
public sealed class PreviewWriter(
    PreviewReader previews,
    PreviewFetcher fetcher,
    PostReader posts,
    BoardDatabase database,
    ChangeFeed feed,
    WriteBatcher writes,
    TimeProvider time
) : IDisposable
{
    /// <summary>The addresses that are fetched for one author in an hour.</summary>
    public const int MaxOfAuthor = 30;

    /// <summary>Edits can add rows, and a move copies all of them in one transaction.</summary>
    private const int MaxRowsOfPost = 2 * PreviewAddress.MaxInPost;

    /// <summary>How many failed addresses are remembered, about 100 bytes each.</summary>
    private const int MaxFailed = 10_000;

    /// <summary>Addresses share this many locks.</summary>
    private const int Locks = 256;

    /// <summary>How long further posts get a copy of a preview. Then the page is fetched again for a new post.</summary>
    private static readonly TimeSpan CopyFor = TimeSpan.FromDays(7);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(10);

    private readonly LeakyBuckets<Guid> _authors = new(MaxOfAuthor, TimeSpan.FromHours(1), time);
    private readonly Cache<Guid, long> _failedAt = new(MaxFailed);
    private readonly SemaphoreSlim[] _turns = [.. Enumerable.Range(0, Locks).Select(_ => new SemaphoreSlim(1, 1))];

    /// <param name="subject">A post, or a topic for its first post.</param>
    public async Task CompleteAsync(Guid subject, CancellationToken cancel)
    {
        var post = await CurrentAsync(subject, cancel) ?? (await posts.AfterAsync(subject, null, 1, Viewer.Staff, cancel)).FirstOrDefault();
        if (post is null || writes.Closed is not null)
            return;
        foreach (var address in MissingIn(post))
        {
            // The second post with an address waits for the first, and then copies its row.
            var turn = _turns[(uint)address.Key.GetHashCode() % Locks];
            await turn.WaitAsync(cancel);
            try
            {
                await AddAsync(post.Id, address, cancel);
            }
            finally
            {
                turn.Release();
            }
        }
    }

    public void Dispose() => Array.ForEach(_turns, turn => turn.Dispose());

    private async Task AddAsync(Guid id, PreviewAddress address, CancellationToken cancel)
    {
        // The post can have been changed or closed during the wait.
        if (await CurrentAsync(id, cancel) is not { } post || !MissingIn(post).Contains(address))
            return;
        if ((await CopyAsync(address.Key, cancel) ?? await FetchAsync(address, post.AuthorId, cancel)) is not { } content)
            return;
        object?[] values = [id, address.Key, content.Title, content.Description, content.Picture, content.FetchedAt];
        await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.LinkPreview, values)]));
    }

    /// <summary>The post, after the feed has all decisions that are as old as its text.</summary>
    private async Task<PostView?> CurrentAsync(Guid id, CancellationToken cancel)
    {
        var found = await posts.UncheckedAsync([id], cancel);
        await feed.LatestAsync(cancel);
        return found.GetValueOrDefault(id);
    }

    private List<PreviewAddress> MissingIn(PostView post)
    {
        var stored = post.Details.OfType<StoredPreview>().Select(row => row.Key).ToHashSet();
        return stored.Count < MaxRowsOfPost ? [.. previews.AddressesIn(post).Where(address => !stored.Contains(address.Key))] : [];
    }

    /// <summary>Only a card that everybody sees now is copied. Any other one would tell that somebody has posted the address.</summary>
    private async Task<PreviewContent?> CopyAsync(Guid key, CancellationToken cancel)
    {
        var since = (time.GetUtcNow() - CopyFor).ToUnixTimeSeconds();
        var others = await posts.UncheckedAsync(await database.ReadAsync(c => PreviewTable.PostsWith(c, key, since), cancel), cancel);
        if (others.Values.SelectMany(previews.ShownIn).FirstOrDefault(card => card.Row.Key == key)?.Row is not { } row)
            return null;
        return new(row.Title, row.Description, await database.ReadAsync(c => PreviewTable.PictureOf(c, row.Id), cancel), row.FetchedAt);
    }

    private async Task<PreviewContent?> FetchAsync(PreviewAddress address, Guid author, CancellationToken cancel)
    {
        if ((_failedAt.TryGet(address.Key, out var at) && time.GetElapsedTime(at) < RetryAfter) || _authors.WaitFor(author, 1) is not null)
            return null;
        _authors.Add(author, 1);
        var content = await fetcher.FetchAsync(address, cancel);
        if (content is null)
            _failedAt.Put(address.Key, time.GetTimestamp());
        return content;
    }
}
