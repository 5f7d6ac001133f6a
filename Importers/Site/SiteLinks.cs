using System.Net;
using System.Text.RegularExpressions;
using Connect.Importers.Transfer;

namespace Connect.Importers.Site;

/// <summary>Where a link leads in the static site.</summary>
/// <param name="Html">The value of its attribute. It begins with <see cref="Root"/> if it names a file of the site.</param>
/// <param name="Download">The name under which browsers save the file; null if they show it.</param>
internal sealed record SiteLink(string Html, string? Download = null)
{
    /// <summary>Stands for <see cref="SitePaths.RootFrom"/>. No page of the board contains it.</summary>
    public const string Root = "<root>";

    public static SiteLink To(string path, string? anchor = null) =>
        new(Root + SitePaths.Escaped(path) + (anchor is null ? "" : $"#{Uri.EscapeDataString(anchor)}"));
}

/// <summary>Finds the targets of links among the pages and files that the export really has. So no link is dead, also if the board changes
/// meanwhile.</summary>
/// <param name="guest">Asks the board without a token.</param>
/// <param name="hosts">As <see cref="Node.Moving.SiteBatch.Hosts"/>.</param>
internal sealed partial class SiteLinks(SiteIndex index, SiteFiles files, BoardClient guest, IReadOnlyList<string> hosts)
{
    /// <summary>A longer address names nothing on the board, and its server would refuse the request. Characters.</summary>
    private const int MaxAddress = 2000;

    /// <summary>A link to a post of a merged topic needs two redirects.</summary>
    private const int MaxRedirects = 4;

    /// <param name="isLoaded">The page loads it, as it does pictures and styles.</param>
    /// <param name="anchors">Those of the page with the link.</param>
    /// <returns>Null if it leads to something that the site does not have.</returns>
    public async Task<SiteLink?> ResolveAsync(string address, bool isLoaded, IReadOnlySet<string> anchors, CancellationToken cancel)
    {
        if (address.StartsWith('#'))
            return anchors.Contains(Uri.UnescapeDataString(address[1..])) ? new(WebUtility.HtmlEncode(address)) : null;
        if (!address.StartsWith('/') && OwnUrl(address) is null)
            return new(WebUtility.HtmlEncode(address));
        var url = OwnUrl(address);
        for (var redirects = 0; url is { PathAndQuery.Length: <= MaxAddress } && redirects <= MaxRedirects; redirects++)
        {
            if (Upload().Match(url.AbsolutePath) is { Success: true } upload)
                return await files.UploadAsync(Guid.Parse(upload.Groups["id"].ValueSpan), upload.Groups["name"].Value, cancel);
            if (isLoaded)
                return await files.AssetAsync(url, cancel);
            if (PageOf(url, anchors) is { } page)
                return page;
            url = OwnUrl(await RedirectOfAsync(url, cancel));
        }
        return null;
    }

    /// <summary>Null unless the address is one of the board.</summary>
    private Uri? OwnUrl(string? address) =>
        Uri.TryCreate(address is ['/', ..] ? $"http://{hosts[0]}{address}" : address, UriKind.Absolute, out var url)
        && url.Scheme is "http" or "https"
        && (address is ['/', ..] || hosts.Contains(url.Authority, StringComparer.OrdinalIgnoreCase))
            ? url
            : null;

    /// <summary>A link to a post leads to the page that has it, whatever page its address names.</summary>
    private SiteLink? PageOf(Uri url, IReadOnlySet<string> anchors)
    {
        var fragment = Uri.UnescapeDataString(url.Fragment.TrimStart('#'));
        if (NamedPost().Match(url.PathAndQuery + url.Fragment) is { Success: true } named)
        {
            var post = $"p-{named.Groups["id"].Value}";
            if (anchors.Contains(post))
                return new($"#{Uri.EscapeDataString(anchors.Contains(fragment) ? fragment : post)}");
            if (index.PageWith(post) is { } withPost)
                return SiteLink.To(withPost, fragment != post && index.HasAnchor(withPost, fragment) ? fragment : post);
        }
        return SitePaths.OfPage(url.AbsolutePath) is { } path && index.HasPage(path)
            ? SiteLink.To(path, fragment.Length > 0 && index.HasAnchor(path, fragment) ? fragment : null)
            : null;
    }

    /// <summary>Where the board sends a guest: after a move, a merge, a change of a name, or an import. Null for nowhere.</summary>
    private async Task<string?> RedirectOfAsync(Uri url, CancellationToken cancel)
    {
        if (!CanRedirect().IsMatch(url.AbsolutePath))
            return null;
        return await index.OnceAsync($"redirect {url.PathAndQuery}", async () =>
        {
            using var answer = await guest.AskAsync(HttpMethod.Head, url.PathAndQuery, cancel);
            return answer.Headers.Location?.OriginalString;
        });
    }

    [GeneratedRegex(@"\A/[fF]/(?<id>[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/(?<name>[^/]+)\z")]
    private static partial Regex Upload();

    [GeneratedRegex(@"(?:\A/p/|[?&](?:at|after|before)=|#p-)(?<id>[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?!/)")]
    private static partial Regex NamedPost();

    /// <summary>Links in imported posts can begin with the id of their forum.</summary>
    [GeneratedRegex(@"\A/(?:t|p|c|tag|[0-9a-f]{32})/")]
    private static partial Regex CanRedirect();
}
