using System.Runtime.CompilerServices;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Renders <see cref="PlainParagraphs"/> as the parser would.</summary>
public static class SimpleMarkdown
{
    /// <returns>Null if the text may have anything else.</returns>
    public static string? ToHtml(string body)
    {
        if (!PlainParagraphs.Are(body))
            return null;
        var html = new DefaultInterpolatedStringHandler(body.Length + 64, 0); // it borrows its memory
        var text = body.Replace("\"", "&quot;", StringComparison.Ordinal).AsSpan();
        var isOpen = false;
        foreach (var range in text.Split('\n'))
        {
            var line = text[range];
            if (!line.IsEmpty)
                html.AppendLiteral(isOpen ? "<br />\n" : "<p>");
            else if (isOpen)
                html.AppendLiteral("</p>\n");
            html.AppendFormatted(line);
            isOpen = !line.IsEmpty;
        }
        html.AppendLiteral(isOpen ? "</p>\n" : "");
        return html.ToStringAndClear();
    }
}
