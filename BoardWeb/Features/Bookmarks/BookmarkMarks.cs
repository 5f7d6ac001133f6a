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

    /// <summary>board.js posts to the address in data-send, and shows the changed post. Without scripts, the link leads to a
    /// form.</summary>
    public void AddToFoot(HtmlBuilder html, PostView post)
    {
        if (post.IsHeld)
            return;
        var (action, label) = post.DetailOf<Bookmarked>() is null ? ("add", T["Bookmarks.Add"]) : ("remove", T["Bookmarks.Remove"]);
        html.Add($"<a class=\"bookmark {action}\" rel=\"nofollow\" href=\"/p/{post.Id}#bookmark\" title=\"{label}\" ");
        html.Add($"aria-label=\"{label}\" data-send=\"/bookmarks?handler={action}&amp;post={post.Id}");
        html.Add($"&amp;back=%2Ft%2F{post.Topic}%3Fat%3D{post.Id}%23p-{post.Id}\">");
        html.Add($"<svg viewBox=\"0 0 24 24\" width=\"18\" height=\"18\" ");
        html.Add($"aria-hidden=\"true\"><path d=\"M6 3.5h12v17l-6-4.5-6 4.5z\"></path></svg></a>");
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
        feed.Has(CoreTables.Bookmark) ? await _posts.GetAsync(account, () => table.PostsAsync(account), cancel) : [];
}
