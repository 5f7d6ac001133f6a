using System.Net;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds the whole text of a post without markup, and the addresses of its pictures.</summary>
public static class PostContent
{
    private const string Picture = "<img src=\"";

    /// <summary>A page has the HTML already, and reading it is much faster than parsing the Markdown again.</summary>
    /// <param name="html">As the board renders it: &lt; and &gt; occur only around tags, and blocks end with a line break.</param>
    /// <param name="room">At least as long as the HTML. The result can be a part of it.</param>
    /// <param name="pictures">Gets the addresses.</param>
    public static ReadOnlySpan<char> TextOf(ReadOnlySpan<char> html, Span<char> room, List<string> pictures)
    {
        var used = 0;
        while (html.IndexOf('<') is >= 0 and var start && html[start..].IndexOf('>') is > 0 and var length)
        {
            used += Copy(used == 0 || room[used - 1] == '\n' ? html[..start].TrimStart('\n') : html[..start], room[used..]);
            var tag = html.Slice(start, length);
            if (tag.StartsWith(Picture) && tag[Picture.Length..].IndexOf('"') is > 0 and var end)
                pictures.Add(WebUtility.HtmlDecode(tag.Slice(Picture.Length, end).ToString()));
            else if (tag is "</summary" or "<br" or "<br /")
                room[used++] = '\n';
            html = html[(start + length + 1)..];
        }
        used += Copy(html.TrimEnd(), room[used..]);
        ReadOnlySpan<char> text = room[..used];
        return text.Contains('&') ? WebUtility.HtmlDecode(text.ToString()).AsSpan().Trim() : text.Trim();
    }

    private static int Copy(ReadOnlySpan<char> text, Span<char> room)
    {
        text.CopyTo(room);
        return text.Length;
    }
}
