using System.Net;
using System.Text;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The whole text of a post without markup, and the addresses of its pictures.</summary>
public sealed record PostContent(string Text, IReadOnlyList<string> Pictures)
{
    private const string Picture = "<img src=\"";

    /// <summary>A page has the HTML already, and reading it is much faster than parsing the Markdown again.</summary>
    /// <param name="html">As the board renders it: &lt; and &gt; occur only around tags, and blocks end with a line break.</param>
    public static PostContent Of(ReadOnlySpan<char> html)
    {
        var (text, pictures) = (new StringBuilder(html.Length), new List<string>());
        while (html.IndexOf('<') is >= 0 and var start && html[start..].IndexOf('>') is > 0 and var length)
        {
            text.Append(text.Length == 0 || text[^1] == '\n' ? html[..start].TrimStart('\n') : html[..start]);
            var tag = html.Slice(start, length);
            if (tag.StartsWith(Picture) && tag[Picture.Length..].IndexOf('"') is > 0 and var end)
                pictures.Add(WebUtility.HtmlDecode(tag.Slice(Picture.Length, end).ToString()));
            else if (tag is "</summary" or "<br" or "<br /")
                text.Append('\n');
            html = html[(start + length + 1)..];
        }
        return new(WebUtility.HtmlDecode(text.Append(html.TrimEnd()).ToString()).Trim(), pictures);
    }
}
