using System.Text.RegularExpressions;
using Markdig.Helpers;
using Markdig.Parsers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Parses <see cref="Formulas"/> within a line. They become code with their dollar signs, so all their characters stay.</summary>
internal sealed partial class FormulaParser : InlineParser
{
    public FormulaParser() => OpeningCharacters = ['$'];

    public override bool Match(InlineProcessor processor, ref StringSlice slice)
    {
        var text = slice.AsSpan();
        var source = text[..Formulas.LengthInLine(slice.Text.AsSpan(0, slice.Start), text)];
        if (source.IsEmpty)
            return false;
        if (source[1] != '`' && Bar().IsMatch(source) && processor.Parsers.Find<SpoilerParser>()!.IsInTable(processor, text))
            return false;
        var start = processor.GetSourcePosition(slice.Start, out var line, out var column);
        processor.Inline = new CodeInline(source.ToString())
        {
            Span = new(start, start + source.Length - 1),
            Line = line,
            Column = column,
        };
        processor.Inline.GetAttributes().AddClass(Formulas.Class);
        slice.Start += source.Length;
        return true;
    }

    /// <summary>In a table, it ends the cell.</summary>
    [GeneratedRegex(@"\A(?>\\.|[^\\|])*\|")]
    private static partial Regex Bar();
}

/// <summary>Parses <see cref="Formulas"/> of several lines, which could otherwise begin lists or headings.</summary>
internal sealed class FormulaBlockParser : BlockParser
{
    public FormulaBlockParser() => OpeningCharacters = ['$'];

    public static bool IsFormula(Block block) => block.TryGetAttributes()?.Classes is [Formulas.Class];

    /// <summary>Marks the fenced blocks with the language <c>math</c> as formulas.</summary>
    public static void MarkFences(MarkdownDocument document)
    {
        foreach (var fence in document.Descendants<FencedCodeBlock>().Where(fence => fence.Info == Formulas.Class))
            fence.GetAttributes().Classes = [Formulas.Class];
    }

    public override BlockState TryOpen(BlockProcessor processor)
    {
        if (processor.IsCodeIndent || Formulas.LinesAt(processor.Line.Text, processor.Start) is not { } lines)
            return BlockState.None;
        var block = new FormulaBlock(this)
        {
            Lines = new(string.Join('\n', lines)),
            LastLine = processor.LineIndex + lines.Length - 1,
            IsBreakable = false,
            Column = processor.Column,
            Span = new(processor.Start, processor.Line.End),
        };
        block.GetAttributes().AddClass(Formulas.Class);
        processor.NewBlocks.Push(block);
        return BlockState.ContinueDiscard;
    }

    public override BlockState TryContinue(BlockProcessor processor, Block block)
    {
        block.UpdateSpanEnd(processor.Line.End);
        return processor.LineIndex < ((FormulaBlock)block).LastLine ? BlockState.ContinueDiscard : BlockState.BreakDiscard;
    }

    private sealed class FormulaBlock(BlockParser parser) : CodeBlock(parser)
    {
        public int LastLine { get; init; }
    }
}
