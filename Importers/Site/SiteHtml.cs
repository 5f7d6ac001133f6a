using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Connect.Importers.Site;

/// <summary>Finds and replaces the addresses in a page of the board. Its texts and attributes contain no "&lt;" and "&gt;", and each value
/// is in quotation marks, because the board encodes them.</summary>
internal static partial class SiteHtml
{
    /// <summary>The names that the fragment of a link can have.</summary>
    public static HashSet<string> AnchorsIn(string html) =>
        [.. Anchor().Matches(html).Select(anchor => WebUtility.HtmlDecode(anchor.Groups["name"].Value))];

    /// <summary>Most of the uploads that a page uses, with their names as in an address.</summary>
    public static IEnumerable<(Guid Id, string Name)> UploadsIn(string html) =>
        Upload().Matches(html).Select(upload => (Guid.Parse(upload.Groups["id"].ValueSpan), upload.Groups["name"].Value));

    /// <summary>A link without a target becomes text, a picture its description, and all else is left out.</summary>
    /// <param name="resolve">Gets an address, and whether the page loads it. It returns null if the site does not have it.</param>
    public static async Task<string> RewriteAsync(string html, Func<string, bool, Task<SiteLink?>> resolve)
    {
        var (result, at, isInText) = (new StringBuilder(html.Length), 0, false);
        for (var tag = Tag().Match(html); tag.Success; tag = tag.NextMatch())
        {
            result.Append(html, at, tag.Index - at);
            at = tag.Index + tag.Length;
            if (tag.Groups["element"].Value is not { Length: > 0 } element)
            {
                result.Append(isInText ? "</span>" : "</a>");
                continue;
            }
            var attributes = Attribute().Matches(tag.Value);
            var address = attributes.FirstOrDefault(each => each.Groups["name"].Value is "href" or "src" or "srcset")?.Groups["value"];
            var isLoaded = element != "a" && ValueOf(attributes, "rel") != "canonical";
            var link = address is null ? null : await resolve(WebUtility.HtmlDecode(address.Value), isLoaded);
            if (element == "a")
                isInText = link is null;
            if (link is null)
            {
                result.Append(WithoutTarget(element, attributes));
                continue;
            }
            result.Append(tag.Value, 0, address!.Index).Append(link.Html).Append('"');
            var rest = tag.Value[(address.Index + address.Length + 1)..];
            if (element == "a" && link.Download is { } name)
                rest = $" download=\"{WebUtility.HtmlEncode(name)}\"{rest.Replace(" download=\"\"", "", StringComparison.Ordinal)}";
            result.Append(rest);
        }
        return result.Append(html, at, html.Length - at).ToString();
    }

    /// <summary>A page that leads on without a script.</summary>
    /// <param name="target">An address as HTML.</param>
    public static string RedirectTo(string target) =>
        $"""
            <!DOCTYPE html>
            <meta charset="utf-8">
            <meta http-equiv="refresh" content="0; url={target}">
            <link rel="canonical" href="{target}">
            <title>→</title>
            <a href="{target}">→</a>

            """;

    private static string WithoutTarget(string element, MatchCollection attributes) =>
        element switch
        {
            "a" => ValueOf(attributes, "class") is { } style ? $"<span class=\"{style}\" dir=\"auto\">" : "<span>",
            "img" => ValueOf(attributes, "alt") ?? "",
            "link" or "source" => "",
            _ => $"<{element} hidden>", // its end tag follows
        };

    private static string? ValueOf(MatchCollection attributes, string name) =>
        attributes.FirstOrDefault(each => each.Groups["name"].ValueSpan.SequenceEqual(name))?.Groups["value"].Value;

    [GeneratedRegex(@"<(?<element>a|img|link|script|source|video|audio)(?:\s[^>]*)?>|</a>")]
    private static partial Regex Tag();

    [GeneratedRegex("""\s(?<name>[\w-]+)="(?<value>[^"]*)["]""")]
    private static partial Regex Attribute();

    [GeneratedRegex("""<\w+(?>\s+[\w-]+(?:="[^"]*")?)*?\s+(?:id|name)="(?<name>[^"]+)["]""")]
    private static partial Regex Anchor();

    [GeneratedRegex("""="/f/(?<id>[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/(?<name>[\w.%-]{1,1000})["]""")]
    private static partial Regex Upload();
}
