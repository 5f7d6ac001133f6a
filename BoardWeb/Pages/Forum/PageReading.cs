namespace Connect.BoardWeb.Pages.Forum;

/// <summary>What counts as read for a member without scripts: each page that they open. With scripts, <c>wwwroot/js/reading.js</c> reports
/// what the screen has shown.</summary>
internal static class PageReading
{
    /// <summary>All browsers with scripts call themselves Gecko, or like it. Text browsers and programs do not.</summary>
    public static bool MayRunScripts(HttpRequest request) =>
        request.Headers.UserAgent.ToString().Contains("Gecko", StringComparison.Ordinal);

    /// <summary>The last post of the page. Null if writing has led the reader there past unread posts.</summary>
    public static Guid? EndOf(TopicPage page, Guid reader, Guid? firstUnread, IQueryCollection query)
    {
        if (page.Posts.Posts is not [var first, ..] posts)
            return null;
        var isForWriting =
            query.ContainsKey("end") && (query.ContainsKey("reply") || query.ContainsKey("quote") || posts.Any(p => p.AuthorId == reader));
        return isForWriting && firstUnread < first.Place ? null : posts[^1].Id;
    }
}
