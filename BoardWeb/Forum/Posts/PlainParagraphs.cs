using System.Buffers;
using Connect.BoardWeb.Languages;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Many posts are only sentences. They need no parser, which takes ten times as long.</summary>
public static class PlainParagraphs
{
    /// <summary>What can mean something within a line. A colon can begin an emoji, and an address has a slash, a colon or "www.".</summary>
    private static readonly SearchValues<char> Signs = SearchValues.Create([
        .. @"\`*_[]<>&|~:/" + Mentions.AtSigns,
        .. Enumerable.Range(0, 0xA0).Select(c => (char)c).Where(c => char.IsControl(c) && c != '\n'),
    ]);

    /// <summary>True if Markdown finds nothing in the text but paragraphs and line breaks. It is false for some of those too.</summary>
    public static bool Are(string body)
    {
        var text = body.AsSpan();
        if (text.ContainsAny(Signs) || BareAddress.MayBeIn(body) || TextDirection.CanBeRightToLeft(text))
            return false;
        foreach (var range in text.Split('\n'))
            if (text[range] is [var first, ..] line && (!char.IsLetter(first) || char.IsWhiteSpace(line[^1])))
                return false;
        return true;
    }
}
