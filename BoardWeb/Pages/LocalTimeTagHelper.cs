using System.Globalization;
using System.Net;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Languages;
using Microsoft.AspNetCore.Razor.TagHelpers;

namespace Connect.BoardWeb.Pages;

/// <summary>
/// Refusals are plain sentences that also go into emails and the API, so they name times in UTC. On pages, this puts such a time into a
/// <c>time</c> element, which the script shows in the reader's zone.
/// </summary>
[HtmlTargetElement("p", Attributes = "[class^=notice]")]
[HtmlTargetElement("p", Attributes = "[class=lead]")]
[HtmlTargetElement("p", Attributes = "[class=reason]")]
[HtmlTargetElement(Attributes = "[class=fault]")]
public sealed partial class LocalTimeTagHelper(HtmlEncoder encoder) : TagHelper
{
    public const string Zone = "UTC";

    /// <summary>No format of a time has more characters.</summary>
    private const int MaxTime = 60;

    public override async Task ProcessAsync(TagHelperContext context, TagHelperOutput output)
    {
        // The tag helpers for the errors of forms have run before.
        Mark(output.IsContentModified ? output.Content : await output.GetChildContentAsync(), output.Content);
        Mark(output.PostContent, output.PostContent);
    }

    /// <summary>A sentence as HTML, with an element for each result of <see cref="Times.Format"/> that the zone follows.</summary>
    public string HtmlOf(string text)
    {
        foreach (Match zone in ZoneName().Matches(text))
            for (var start = Math.Max(0, zone.Index - MaxTime); start < zone.Index; start++)
                if (TimeIn(text[start..zone.Index]) is { } time)
                {
                    var end = zone.Index + zone.Length;
                    var element = $"<time datetime=\"{Times.Iso(time)}\">{encoder.Encode(text[start..end])}</time>";
                    return encoder.Encode(text[..start]) + element + HtmlOf(text[end..]);
                }
        return encoder.Encode(text);
    }

    private void Mark(TagHelperContent source, TagHelperContent target)
    {
        var html = source.GetContent(encoder);
        if (html.Contains(Zone, StringComparison.Ordinal))
            target.SetHtmlContent(TextBetweenTags().Replace(html, text => HtmlOf(WebUtility.HtmlDecode(text.Value))));
    }

    /// <remarks><see cref="Texts"/> puts a time in a script from right to left between the characters for an isolate.</remarks>
    private static DateTimeOffset? TimeIn(string text)
    {
        var (bare, format) = (text.Trim('\u2068', '\u2069'), T["Format.Time"]);
        return
            DateTimeOffset.TryParseExact(bare, format, CultureInfo.CurrentCulture, DateTimeStyles.AssumeUniversal, out var time)
            && Times.Format(time) == bare
            ? time
            : null;
    }

    [GeneratedRegex($@"\s?([(（]{Zone}[)）]|{Zone}(?![+−-]\d))")]
    private static partial Regex ZoneName();

    [GeneratedRegex("(?<=^|>)[^<]+")]
    private static partial Regex TextBetweenTags();
}
