using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Bookmarks;

/// <summary>An entry in the list. The post and the title of its topic are null if the reader cannot see them any more.</summary>
public sealed record Bookmark(Guid PostId, DateTimeOffset CreatedAt, string? Title, PostView? Post);

/// <summary>The detail of a post that its reader has bookmarked.</summary>
internal sealed record Bookmarked;

/// <summary>Reads a person's bookmarks: for the marks on posts from memory, and for the list from the database.</summary>
public sealed class BookmarkReader(BoardDatabase database, ChangeFeed feed, PostReader postReader, TopicReader topicReader) : IPostPart
{
    /// <summary>16 MiB: 40,000 people with a few bookmarks each.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The bookmarked posts of an account, until a row with that account arrives.</summary>
    private readonly Cache<Guid, HashSet<Guid>> _posts = new(MaxBytes, feed.Versions, (account, _) =>
        feed.Versions.Of(account, BookmarkTable.Declaration)
    )
    {
        SizeOf = posts => 300 + (32 * posts.Count),
    };

    public Type Component => typeof(BookmarkLink);

    public async ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadOwnAsync(
        Guid reader,
        IEnumerable<Guid> posts,
        CancellationToken cancel
    )
    {
        var saved = await PostsAsync(reader, cancel);
        return posts.Where(saved.Contains).Select(post => (post, (object)new Bookmarked()));
    }

    /// <summary>The bookmarked posts, as of the last step of the feed. Writes of this node count at once.</summary>
    public async ValueTask<IReadOnlySet<Guid>> PostsAsync(Guid account, CancellationToken cancel) =>
        feed.Has(BookmarkTable.Declaration)
            ? await _posts.GetAsync(account, () => database.ReadAsync(c => BookmarkTable.Posts(c, account)), cancel)
            : [];

    /// <summary>A page of the user's bookmarks, the latest first, and the cursor of the next page.</summary>
    public async Task<(List<Bookmark> Items, Guid? Next)> PageAsync(ClaimsPrincipal user, Guid? cursor, int limit, CancellationToken cancel)
    {
        if (!feed.Has(BookmarkTable.Declaration))
            return ([], null);
        var rows = await database.ReadAsync(c => BookmarkTable.List(c, Identity.AccountOf(user)!.Value, cursor, limit + 1), cancel);

        // A bookmark gives no right to read. These readers return only what the user can see now.
        var posts = await postReader.FindAsync(rows.ConvertAll(row => row.Post), user, cancel);
        var topics = await topicReader.FindAsync([.. posts.Values.Select(post => post.Topic).Distinct()], user, cancel);

        var (items, length) = (new List<Bookmark>(), 0);
        foreach (var row in rows)
        {
            if (items.Count == limit || length > PostReader.MaxPageText)
                return (items, rows[items.Count - 1].Id);
            var post = posts.GetValueOrDefault(row.Post);
            var topic = topics.Find(t => t.Id == post?.Topic);
            items.Add(new(row.Post, Uuid7.TimeOf(row.Id), topic?.Title, topic is null ? null : post));
            length += items[^1].Post?.Body.Length ?? 0;
        }
        return (items, null);
    }
}
