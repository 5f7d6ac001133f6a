using System.Globalization;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Languages;

/// <summary>For texts that tell what administrators have done or can do, which they must not be able to hide by rewording them. If the
/// board's wording differs, that of the release comes first, so that no long text and no change of direction can cover it.</summary>
public static class FixedText
{
    /// <param name="text">Builds the whole text with <see cref="Texts"/>. It runs twice.</param>
    public static string Of(Func<string> text)
    {
        var (original, own) = (Language.RunIn(Language.InUse.OfRelease, text), text());
        return own == original ? own : $"{original} / {own}";
    }

    /// <inheritdoc cref="Of"/>
    public static IHtmlContent Html(Func<IHtmlContent> text) =>
        new HtmlString(
            Of(() =>
            {
                using var html = new StringWriter(CultureInfo.InvariantCulture);
                text().WriteTo(html, HtmlEncoder.Default);
                // Only some wordings encode the quotes in their texts.
                return TextRules.AsHtml(html.ToString());
            })
        );
}
