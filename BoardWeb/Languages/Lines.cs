using Connect.Node.Decisions;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Languages;

/// <summary>Shows a declared <see cref="Line"/> in the language of the request.</summary>
public static class Lines
{
    /// <param name="subject">A text, or a link as HTML.</param>
    public static IHtmlContent ToHtml(this Line line, object subject) =>
        T.Html(line.Key, [.. line.Parts.Select(part => HtmlOf(part, subject))]);

    public static string ToText(this Line line, string subject = "") => T[line.Key, [.. line.Parts.Select(part => ValueOf(part, subject))]];

    private static object HtmlOf(object part, object subject) =>
        part switch
        {
            Line inner => inner.ToHtml(subject),
            DateTimeOffset time => Times.Element(time),
            _ => ValueOf(part, subject),
        };

    private static object ValueOf(object part, object subject) =>
        part switch
        {
            _ when part == Line.Subject => subject,
            Term term => T[term.Key],
            _ => part,
        };
}
