using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>The posts of one page of the static site.</summary>
/// <param name="Next">The last post if there are later ones; else null.</param>
internal sealed record ShownPosts(Guid First, string Html, Guid? Next);

/// <summary>Reads and renders posts for the static site as the page of a topic does for guests.</summary>
internal sealed class SitePosts(PostPages pages, PostPositionReader positions, PostHtml html, MovedPlaces places, RowDates dates)
{
    /// <summary>A page joins this many of the board's: about 200 posts. So most topics have one page, and need no script.</summary>
    private const int JoinedPages = 4;

    /// <param name="after">The <see cref="ShownPosts.Next"/> of the previous page; null for the first one.</param>
    /// <returns>Null if guests get no posts there.</returns>
    public async Task<ShownPosts?> ReadAsync(Guid topic, Guid? after, string host, CancellationToken cancel)
    {
        var (posts, hasLater) = (new List<PostView>(), true);
        for (var joined = 0; hasLater && joined < JoinedPages; joined++)
        {
            var last = posts.Count > 0 ? posts[^1].Id : after;
            var page = await pages.ReadAsync(topic, last is null ? PageFrom.Start : PageFrom.After, last, Viewer.Guest, cancel);
            // The board's pages overlap.
            posts.AddRange(page.Posts.Where(post => last is null || post.Place > dates.PlaceOf(last.Value, topic)));
            hasLater = page.HasLater;
        }
        if (posts.Count == 0)
            return null;
        var numbers = after is null && !hasLater ? new([.. posts.Select(post => post.Id)]) : await positions.OfAsync(topic, cancel);
        return new(posts[0].Id, await RenderAsync(posts, numbers, host, cancel), hasLater ? posts[^1].Id : null);
    }

    private async Task<string> RenderAsync(List<PostView> posts, PostPositions? numbers, string host, CancellationToken cancel)
    {
        var cards = await html.ExportAsync(posts, numbers, host, cancel);
        var writer = new PageWriter(new DefaultHttpContext(), new(null, [], []));
        cards.AddTo(writer, ..);
        var text = StaticHtml.WithoutActions(writer.Html.Take());
        // The link of a placeholder needs a redirect of the board.
        foreach (var post in posts.Where(post => post.IsMovedAway))
        {
            var link = await places.FindShownAsync(post.Id, Viewer.Guest, cancel) is { } moved ? $"<a href=\"{moved.Address}\">" : "<a>";
            text = text.Replace($"<a href=\"/p/{post.Id}\">", link, StringComparison.Ordinal);
        }
        return text;
    }
}
