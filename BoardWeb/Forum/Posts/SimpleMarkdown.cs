using System.Runtime.CompilerServices;
using Connect.BoardWeb.Languages;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Renders texts that have only paragraphs, quotes and lists without nesting, with bold words and code in them. The parser would
/// give the same HTML, but takes ten times as long.</summary>
public static class SimpleMarkdown
{
    private static readonly Block Paragraph = new("", "<p>", "<br />\n", "</p>\n"),
        Quote = new("> ", "<blockquote>\n<p>", "<br />\n", "</p>\n</blockquote>\n"),
        List = new("- ", "<ul>\n<li>", "</li>\n<li>", "</li>\n</ul>\n");

    /// <returns>Null if the text may have anything else.</returns>
    public static string? ToHtml(string body)
    {
        if (BareAddress.MayBeIn(body) || TextDirection.CanBeRightToLeft(body))
            return null;
        var html = new DefaultInterpolatedStringHandler(body.Length + 64, 0); // it borrows its memory
        var result = TryAddBlocks(ref html, body.AsSpan().TrimEnd(' ')) ? html.ToString() : null;
        html.Clear();
        return result;
    }

    private static bool TryAddBlocks(ref DefaultInterpolatedStringHandler html, ReadOnlySpan<char> text)
    {
        Block? open = null,
            last = null;
        foreach (var range in text.Split('\n'))
        {
            var line = text[range];
            if (line.IsEmpty)
            {
                html.AppendLiteral(open?.End ?? "");
                open = null;
                continue;
            }
            var block = BlockOf(line);
            // A list goes on after an empty line, and then has paragraphs.
            if (open is null ? block == List && last == List : block != open)
                return false;
            html.AppendLiteral(open is null ? block.Start : block.Between);
            open = last = block;
            if (!TryAddLine(ref html, line[block.Sign.Length..]))
                return false;
        }
        html.AppendLiteral(open?.End ?? "");
        return true;
    }

    private static Block BlockOf(ReadOnlySpan<char> line) =>
        line switch
        {
            ['>', ' ', ..] => Quote,
            ['-', ' ', ..] => List,
            _ => Paragraph,
        };

    private static bool TryAddLine(ref DefaultInterpolatedStringHandler html, ReadOnlySpan<char> line)
    {
        if (line is not [var first, ..] || !(char.IsLetter(first) || first is '*' or '`') || char.IsWhiteSpace(line[^1]))
            return false;
        for (var rest = line; ; )
        {
            var start = rest.IndexOfAny(PlainParagraphs.Signs);
            AddText(ref html, start < 0 ? rest : rest[..start]);
            if (start < 0)
                return true;
            var (sign, tag) = rest[start] == '`' ? ("`", "code") : ("**", "strong");
            var isAtWord = start == 0 ? rest.Length == line.Length : rest[start - 1] == ' ';
            if (!isAtWord || WordsBetween(sign, rest[start..]) is not { IsEmpty: false } words)
                return false;
            AddTag(ref html, "<", tag);
            AddText(ref html, words);
            AddTag(ref html, "</", tag);
            rest = rest[(start + words.Length + (2 * sign.Length))..];
        }
    }

    /// <summary>Empty unless the text begins with plain words between two such signs, and a word ends there.</summary>
    private static ReadOnlySpan<char> WordsBetween(string sign, ReadOnlySpan<char> text)
    {
        if (!text.StartsWith(sign) || text[sign.Length..].IndexOfAny(PlainParagraphs.Signs) is not (> 0 and var length))
            return [];
        var words = text.Slice(sign.Length, length);
        var end = text[(sign.Length + length)..];
        var isClosed = end.StartsWith(sign) && end[sign.Length..] is [] or [' ' or '.' or ',' or ';' or '?' or '!', ..];
        return isClosed && char.IsLetterOrDigit(words[0]) && char.IsLetterOrDigit(words[^1]) ? words : [];
    }

    private static void AddTag(ref DefaultInterpolatedStringHandler html, string start, string name)
    {
        html.AppendLiteral(start);
        html.AppendLiteral(name);
        html.AppendLiteral(">");
    }

    /// <param name="text">Without <see cref="PlainParagraphs.Signs"/>.</param>
    private static void AddText(ref DefaultInterpolatedStringHandler html, ReadOnlySpan<char> text)
    {
        for (; text.IndexOf('"') is >= 0 and var at; text = text[(at + 1)..])
        {
            html.AppendFormatted(text[..at]);
            html.AppendLiteral("&quot;");
        }
        html.AppendFormatted(text);
    }

    private sealed record Block(string Sign, string Start, string Between, string End);
}
