using System.Net;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Folds long quotes, long code and the end of very long posts on pages, with <c>details</c> elements that need no script. The API, feeds
/// and emails contain the whole text.
/// </summary>
public static partial class PostFolding
{
    /// <summary>Longer quotes are folded. Characters of text.</summary>
    public const int MaxQuote = 600;

    /// <summary>Quotes with more lines or paragraphs are folded too, because they need as much room.</summary>
    public const int MaxQuoteLines = 10;

    /// <summary>Longer code is folded. Lines.</summary>
    public const int MaxCode = 40;

    /// <summary>The rest of a post is folded after this many characters of text, at the end of a paragraph.</summary>
    public const int MaxShown = 6000;

    /// <summary>A shorter rest stays visible, because a click costs more than scrolling.</summary>
    private const int MinRest = 1500;

    /// <summary>The length of the line that is shown instead of a quote.</summary>
    private const int SummaryLength = 100;

    /// <param name="html">A rendered post (<see cref="MarkdownText"/>).</param>
    public static string Fold(string html)
    {
        if (html.Length <= MaxQuote && html.AsSpan().Count('\n') <= MaxQuoteLines)
            return html;
        if (
            html.Length <= MaxShown
            && !html.Contains("<blockquote", StringComparison.Ordinal)
            && !html.Contains("<pre", StringComparison.Ordinal)
        )
            return html;
        var blocks = Blocks(html);
        var (folded, at, shown, rest, isShort) = (new System.Text.StringBuilder(html.Length + 500), 0, 0, false, false);
        foreach (var (end, tag) in blocks)
        {
            var block = html[at..end];
            var text = TextOf(block);
            if (!rest && !isShort && shown > MaxShown)
            {
                var left = TextOf(html[at..]);
                (rest, isShort) = (left.Length > MinRest, left.Length <= MinRest);
                if (rest)
                    folded.Append(Summary(T.Count("FoldedRest", left.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length)));
            }
            if (!rest && tag == "blockquote" && IsLongQuote(text))
                folded.Append(Summary(FirstWords(block))).Append(block).Append("</details>\n");
            else if (!rest && tag == "pre" && text.AsSpan().Trim('\n').Count('\n') + 1 is > MaxCode and var lines)
                folded.Append(Summary(T.Count("FoldedCode", lines))).Append(block).Append("</details>\n");
            else
                (_, shown) = (folded.Append(block), shown + text.Length);
            at = end;
        }
        folded.Append(html, at, html.Length - at);
        return rest ? folded.Append("</details>\n").ToString() : folded.ToString();
    }

    private static bool IsLongQuote(string text) =>
        text.Length > MaxQuote || text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length > MaxQuoteLines;

    /// <summary>They end at the first spoiler.</summary>
    private static string FirstWords(string html)
    {
        var spoiler = html.IndexOf(" class=\"spoiler\"", StringComparison.Ordinal);
        var text = spoiler < 0 ? TextOf(html) : TextOf(html[..html.LastIndexOf('<', spoiler)]) + Spoilers.Placeholder;
        return UserText.Cut(text.Trim().ReplaceLineEndings(" "), SummaryLength);
    }

    private static string Summary(string text) =>
        $"<details class=\"folded\"><summary dir=\"auto\">{HtmlEncoder.Default.Encode(text)}</summary>\n";

    private static string TextOf(string html) => WebUtility.HtmlDecode(Tag().Replace(html, ""));

    /// <summary>The outermost elements: where each ends, and its tag.</summary>
    private static List<(int End, string Tag)> Blocks(string html)
    {
        var blocks = new List<(int, string)>();
        var (depth, outermost) = (0, "");
        foreach (var tag in Tag().EnumerateMatches(html))
        {
            var text = html.AsSpan(tag.Index, tag.Length);
            if (text.EndsWith("/>"))
                continue;
            if (text[1] != '/')
            {
                if (depth++ == 0)
                    outermost = text[1..].IndexOfAny(' ', '>') is var end && end > 0 ? text.Slice(1, end).ToString() : "";
            }
            else if (--depth == 0)
            {
                blocks.Add((tag.Index + tag.Length, outermost));
            }
        }
        return blocks;
    }

    /// <summary>Texts and attributes contain no "&lt;" and "&gt;", because the renderer encodes them.</summary>
    [GeneratedRegex("<[^>]+>", RegexOptions.CultureInvariant)]
    private static partial Regex Tag();
}
