using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The canonical address and the preview of a page of a topic.</summary>
public static class TopicHead
{
    /// <summary>Each page with <c>after</c> is canonical, because after long texts "Later" can lead to any post. Any other page names the
    /// regular one that has most of its posts.</summary>
    /// <param name="start">The parameter <c>after</c>.</param>
    public static string CanonicalOf(TopicPage page, Guid? start)
    {
        const int Step = PostReader.PageSize - 1;
        if (page.Posts is not { HasEarlier: true, Posts: [_, ..] posts })
            return page.Topic.Address;
        if (start is not null || page.Positions is not { Count: > 0 } positions)
            return $"{page.Topic.Address}?after={posts[0].Id}";
        var earlier = (positions.NumberFrom(posts[posts.Count / 2].Id) - 1) / Step * Step;
        return earlier == 0 ? page.Topic.Address : $"{page.Topic.Address}?after={positions[earlier + 1]}";
    }

    /// <summary>For guests. Links to the posts of the last page all lead to it, so it sets <see cref="LinkedPosts"/>.</summary>
    /// <param name="linked">The post to which the address leads.</param>
    public static string HtmlOf(HttpContext context, TopicPage page, Guid? linked, string canonical)
    {
        var (head, now) = (PageHead.Of(context), context.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow());
        if (linked is not null && !page.Posts.HasLater)
            context.Features.Set(LinksTo(page, head, context.Request.Path, now));
        return head.HtmlOf(PreviewOf(page, linked, now), canonical);
    }

    private static LinkPreview PreviewOf(TopicPage page, Guid? linked, DateTimeOffset now) =>
        LinkPreview.Of(
            page.Topic.Title,
            page.Posts.Posts is [var first, ..] posts ? posts.FirstOrDefault(p => p.Id == linked, first) : null,
            now
        );

    private static LinkedPosts LinksTo(TopicPage page, PageHead head, PathString path, DateTimeOffset now)
    {
        var posts = page.Posts.Posts;
        // A link also shows the post before it. That of a moved post leads to its new place.
        var linked = posts.Skip(page.Posts.HasEarlier ? 1 : 0).Where(post => !post.IsMovedAway);
        return new(linked.Select(post => post.Id).ToHashSet(), TextsOf, posts.Sum(post => post.Bytes));

        string[] TextsOf(Guid post) =>
            [head.HtmlOf(PreviewOf(page, post, now), CanonicalOf(page, null)), GuestPage.ReturnTo($"{path}?at={post}")];
    }
}
