using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Fills a new index with the posts that were there before it, newest first, in short turns between the updates of <see
/// cref="SearchIndexer"/>. It goes on after a restart.</summary>
internal static class SearchBacklog
{
    /// <summary>The posts of one turn, which takes about a second. With fewer, FTS5 has to merge more segments.</summary>
    private const int MaxPosts = 12 * SearchUpdate.PostsAtOnce;

    /// <summary>A turn also ends after so many characters, because its posts are in memory.</summary>
    private const int MaxText = 3_000_000;

    /// <summary>Lets the cursor of an empty index begin at the present.</summary>
    public static async Task BeginAsync(SearchIndex index, ChangeCursor cursor, CancellationToken cancel)
    {
        index.UnreadBelow = Guid.AllBitsSet;
        await cursor.SeekAsync(onlyBack: false, cancel);
        index.Mark(cursor.Settled);
    }

    /// <summary>Works for one turn. Returns the new <see cref="SearchIndex.UnreadBelow"/>.</summary>
    public static async Task<Guid?> ContinueAsync(SearchIndex index, SearchUpdate update, Guid below, CancellationToken cancel)
    {
        var (posts, left) = (new List<IndexedPost>(), (Guid?)below);
        for (var (read, text) = (0, 0); left is { } before && read < MaxPosts && text < MaxText; read += SearchUpdate.PostsAtOnce)
        {
            var ids = await update.BeforeAsync(before, cancel);
            var some = await update.ReadAsync(ids, cancel);
            posts.AddRange(some);
            text += some.Sum(post => post.Body?.Length ?? 0);
            left = ids.Length == SearchUpdate.PostsAtOnce ? ids[^1] : null;
        }
        update.Write(posts, erases: false);
        return index.UnreadBelow = left;
    }
}
