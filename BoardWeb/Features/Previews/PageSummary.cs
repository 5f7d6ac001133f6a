using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.Node.Files;
using Connect.Node.Tables;
using MimeKit.Text;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>What a page says about itself, as plain text.</summary>
public sealed partial record PageSummary(string Title, string Description, Uri? Picture)
{
    /// <summary>How far the name of a charset is looked for, in bytes. Many pages have it later than the 1,024 of the standard.</summary>
    private const int CharsetWithin = 16 << 10;

    /// <summary>Reads Open Graph, then Twitter cards, then plain HTML; null without a title. It builds no tree, so deep nesting costs
    /// nothing.</summary>
    public static PageSummary? OfHtml(Download page)
    {
        using var text = new StringReader(TextOf(page));
        var tokens = new HtmlTokenizer(text);
        var meta = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var title = new StringBuilder();
        var (isInTitle, isInDrawing) = (false, false);
        while (tokens.ReadNextToken(out var token))
        {
            if (token is HtmlDataToken data && isInTitle)
                title.Append(data.Data);
            if (token is not HtmlTagToken tag)
                continue;
            if (Is(tag.Name, "svg"))
                isInDrawing = !tag.IsEndTag && !tag.IsEmptyElement;
            isInTitle = Is(tag.Name, "title") && !tag.IsEndTag && !isInDrawing && title.Length == 0;
            if (Is(tag.Name, "meta") && ValueOf(tag, "content") is { } content && !UserText.IsInvisible(content))
            {
                meta.TryAdd(ValueOf(tag, "property") ?? "", content);
                meta.TryAdd(ValueOf(tag, "name") ?? "", content);
            }
        }
        return Of(
            page.Url,
            Meta("og:title") ?? Meta("twitter:title") ?? title.ToString(),
            Meta("og:description") ?? Meta("twitter:description") ?? Meta("description"),
            Meta("og:image") ?? Meta("og:image:secure_url") ?? Meta("og:image:url") ?? Meta("twitter:image") ?? Meta("twitter:image:src")
        );

        string? Meta(string name) => meta.GetValueOrDefault(name);
    }

    /// <summary>Reads oEmbed data; null if it is not valid or has no title.</summary>
    public static PageSummary? OfVideo(Download data)
    {
        try
        {
            using var json = JsonDocument.Parse(data.Bytes);
            var video = json.RootElement;
            return Of(data.Url, TextIn(video, "title"), TextIn(video, "author_name"), TextIn(video, "thumbnail_url"));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static PageSummary? Of(Uri page, string? title, string? description, string? picture)
    {
        var line = Line(title, CoreTables.MaxPreviewTitle);
        var url = picture is not null && Uri.TryCreate(page, picture.Trim(), out var whole) ? whole : null;
        return UserText.IsInvisible(line) ? null : new(line, Line(description, CoreTables.MaxPreviewDescription), url);
    }

    private static string Line(string? text, int max) =>
        UserText.ForXml(UserText.Cut(Spaces().Replace(UserText.OneLine(text ?? ""), " "), max - 1));

    private static string? TextIn(JsonElement video, string name) => video.TryGetProperty(name, out var text) ? text.GetString() : null;

    private static bool Is(string name, string wanted) => name.Equals(wanted, StringComparison.OrdinalIgnoreCase);

    private static string? ValueOf(HtmlTagToken tag, string name) => tag.Attributes.FirstOrDefault(each => Is(each.Name, name))?.Value;

    /// <summary>The charset of the header counts, then that of the page.</summary>
    private static string TextOf(Download page)
    {
        var beginning = Encoding.Latin1.GetString(page.Bytes, 0, Math.Min(page.Bytes.Length, CharsetWithin));
        // The download can end within a character.
        var end = page.Bytes.AsSpan().LastIndexOfAnyInRange((byte)0, (byte)0x7F) + 1;
        return TextBytes.Decode(page.Bytes[..end], page.Charset ?? MetaCharset().Match(beginning).Groups[1].Value);
    }

    /// <summary>A page in which this can be read is not in UTF-16, whatever it says.</summary>
    [GeneratedRegex("""(?i)<meta\s[^<>]{0,200}?charset\s{0,9}=["'\s]{0,9}(?!utf-16)([a-z0-9_:.-]{1,40})""", RegexOptions.CultureInvariant)]
    private static partial Regex MetaCharset();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
