using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Bookmarks;

/// <summary>The detail of a post that its reader has bookmarked.</summary>
internal sealed record Bookmarked;

/// <summary>Marks the posts that their reader has bookmarked, from memory.</summary>
public sealed class BookmarkMarks(BookmarkTable table, ChangeFeed feed) : IPostPart
{
    /// <summary>16 MiB: 40,000 people with a few bookmarks each.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The bookmarked posts of an account, until a row with that account arrives.</summary>
    private readonly Cache<Guid, HashSet<Guid>> _posts = new(MaxBytes, feed.Versions, (account, _) =>
        feed.Versions.Of(account, CoreTables.Bookmark)
    )
    {
        SizeOf = posts => 300 + (32 * posts.Count),
    };

    public void AddToFoot(HtmlBuilder html, PostView post)
    {
        if (post.DetailOf<Bookmarked>() is null)
            return;
        html.Add($"<svg class=\"bookmark\" viewBox=\"0 0 24 24\" width=\"18\" height=\"18\" role=\"img\">");
        html.Add($"<title>{T["Bookmarks.Mark"]}</title><path d=\"M6 3.5h12v17l-6-4.5-6 4.5z\"></path></svg>");
    }

    public async ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadOwnAsync(
        Guid reader,
        IEnumerable<Guid> posts,
        CancellationToken cancel
    )
    {
        var saved = await PostsAsync(reader, cancel);
        return saved.Count == 0 ? [] : posts.Where(saved.Contains).Select(post => (post, (object)new Bookmarked()));
    }

    /// <summary>The bookmarked posts, as of the last step of the feed. Writes of this node count at once.</summary>
    public async ValueTask<IReadOnlySet<Guid>> PostsAsync(Guid account, CancellationToken cancel) =>
        await _posts.GetAsync(account, () => table.PostsAsync(account), cancel);
}
