using System.Text;
using System.Text.Encodings.Web;
using DiffPlex;
using DiffPlex.Chunkers;
using DiffPlex.DiffBuilder;
using DiffPlex.DiffBuilder.Model;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Shows the changes of an edit.</summary>
public static class TextDiff
{
    /// <summary>
    /// The maximum number of separators or lines in the changed parts of both texts, because the time can grow with their square. With
    /// more separators, lines are compared. With more lines, the whole part is shown as replaced.
    /// </summary>
    private const int MaxPieces = 1000;

    private static readonly char[] Separators = [.. " \t\n.,;:!?()[]{}\"'"];

    /// <summary>Both texts combined as HTML: removed words in <c>del</c>, added words in <c>ins</c>.</summary>
    public static string ToHtml(string before, string after)
    {
        // Browsers and programs send different line endings.
        (before, after) = (before.ReplaceLineEndings("\n"), after.ReplaceLineEndings("\n"));
        var start = before.AsSpan(0, before.AsSpan().CommonPrefixLength(after)).LastIndexOfAny(Separators) + 1;
        var end = CommonEnd(before.AsSpan(start), after.AsSpan(start));
        return Encode(before[..start]) + Compare(before[start..^end], after[start..^end]) + Encode(before[^end..]);
    }

    /// <summary>The length of the common end of both texts, beginning with a separator.</summary>
    private static int CommonEnd(ReadOnlySpan<char> before, ReadOnlySpan<char> after)
    {
        var length = 0;
        while (length < Math.Min(before.Length, after.Length) && before[^(length + 1)] == after[^(length + 1)])
            length++;
        return before[^length..].IndexOfAny(Separators) is >= 0 and var word ? length - word : 0;
    }

    private static string Encode(string text) => HtmlEncoder.Default.Encode(text);

    private static string Compare(string before, string after)
    {
        var both = (before + after).AsSpan();
        if (both.Count('\n') > MaxPieces)
            return $"<del>{Encode(before)}</del><ins>{Encode(after)}</ins>";
        IChunker chunker = both.CountAny(Separators) > MaxPieces ? new LineEndingsPreservingChunker() : new DelimiterChunker(Separators);
        var html = new StringBuilder();
        ChangeType? open = null;
        foreach (var piece in InlineDiffBuilder.Diff(before, after, ignoreWhiteSpace: false, ignoreCase: false, chunker).Lines)
        {
            if (piece.Type != open)
            {
                html.Append(End(open))
                    .Append(
                        piece.Type switch
                        {
                            ChangeType.Inserted => "<ins>",
                            ChangeType.Deleted => "<del>",
                            _ => "",
                        }
                    );
                open = piece.Type;
            }
            html.Append(Encode(piece.Text));
        }
        return html.Append(End(open)).ToString();
    }

    private static string End(ChangeType? open) =>
        open switch
        {
            ChangeType.Inserted => "</ins>",
            ChangeType.Deleted => "</del>",
            _ => "",
        };
}
