using System.Text.RegularExpressions;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Pages;

/// <summary>
/// What other sites and apps show for a link to a page (Open Graph, ogp.me). Pages contain it only for guests, so it never contains more
/// than everybody can read.
/// </summary>
/// <param name="Description">One or two sentences; may be empty.</param>
/// <param name="Type">One of the types of Open Graph.</param>
/// <param name="Picture">The address of a picture on this board; null for the icon of the board.</param>
public sealed partial record LinkPreview(string Title, string Description, string Type = "website", string? Picture = null)
{
    /// <summary>The preview of a post, with its first picture.</summary>
    /// <param name="title">The title of the topic.</param>
    public static LinkPreview Of(string title, PostView? post, DateTimeOffset now) =>
        post is null || post.IsDeleted
            ? new(title, "", "article")
            : new(
                title,
                T["ExcerptBy", post.Byline, WholePost.ExcerptOf(post, now)],
                "article",
                Image().Match(post.HtmlWithoutSpoilers) is { Success: true } image ? image.Groups[1].Value : null
            );

    [GeneratedRegex("<img src=\"(/f/[^\"]+)\"", RegexOptions.CultureInvariant)]
    private static partial Regex Image();
}
