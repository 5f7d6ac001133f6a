using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Gives the headings of a text their levels for screen readers. The tags begin at <c>h3</c>, as in the API.</summary>
public static partial class PostHeadings
{
    /// <summary>The first heading follows the title of the page, and none skips a level.</summary>
    /// <param name="html">A rendered text (<see cref="MarkdownText"/>).</param>
    public static string BelowTitle(string html)
    {
        if (!Start().IsMatch(html))
            return html;
        var above = new Stack<char>();
        return Start()
            .Replace(html, tag =>
            {
                while (above.TryPeek(out var level) && level >= tag.Value[^1])
                    above.Pop();
                above.Push(tag.Value[^1]);
                return $"{tag.Value} aria-level=\"{above.Count + 1}\"";
            });
    }

    [GeneratedRegex("<h[3-6]")]
    private static partial Regex Start();
}
