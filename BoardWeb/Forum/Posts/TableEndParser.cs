using System.Text.RegularExpressions;
using Markdig.Parsers;
using Markdig.Syntax;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Ends a table at the first line without a vertical bar. Markdig finds tables in whole paragraphs, so without this, a line of text
/// directly under a table would turn all of it into text.
/// </summary>
internal sealed partial class TableEndParser : BlockParser
{
    public override BlockState TryOpen(BlockProcessor processor)
    {
        var line = processor.Line.AsSpan();
        if (processor.IsBlankLine || processor.CurrentBlock is not ParagraphBlock paragraph || HasBar(line) || !EndsWithTable(paragraph))
            return BlockState.None;
        if (!Rule().IsMatch(line))
            return paragraph.Parser!.TryOpen(processor);
        // Under a paragraph, this line would make a heading of it.
        processor.NewBlocks.Push(new ThematicBreakBlock(this) { Span = new(processor.Start, processor.Line.End) });
        return BlockState.BreakDiscard;
    }

    private static bool EndsWithTable(ParagraphBlock paragraph)
    {
        var lines = paragraph.Lines.Lines;
        for (var i = paragraph.Lines.Count - 1; i > 0 && HasBar(lines[i].Slice.AsSpan()); i--)
            if (LineUnderHead().IsMatch(lines[i].Slice.AsSpan()))
                return HasBar(lines[i - 1].Slice.AsSpan());
        return false;
    }

    /// <summary>Escaped bars and those in code do not separate cells.</summary>
    private static bool HasBar(ReadOnlySpan<char> line)
    {
        if (line.Contains('|'))
            foreach (var found in BarOrLiteral().EnumerateMatches(line))
                if (line[found.Index] == '|')
                    return true;
        return false;
    }

    [GeneratedRegex(@"\\.|`[^`]+`|\|")]
    private static partial Regex BarOrLiteral();

    [GeneratedRegex(@"\A[ \t|:]*-[ \t|:-]*\z")]
    private static partial Regex LineUnderHead();

    [GeneratedRegex(@"\A-{3,}[ \t]*\z")]
    private static partial Regex Rule();
}
