using Markdig.Helpers;
using Markdig.Parsers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Makes checkboxes of <c>[ ]</c> and <c>[x]</c> at the beginning of the items of a list. Markdig's own parser would also take
/// <c>a[x]</c> and <c>[x](address)</c> anywhere in an item.</summary>
internal sealed class TaskParser : InlineParser
{
    private const int MarkLength = 3;

    public TaskParser() => OpeningCharacters = ['['];

    public override bool Match(InlineProcessor processor, ref StringSlice slice)
    {
        if (processor.Block is not ParagraphBlock { Parent: ListItemBlock item, Inline.FirstChild: null } first || item[0] != first)
            return false;
        var text = slice.AsSpan();
        if (text is not ['[', ' ' or 'x' or 'X', ']', ' ' or '\t', ..])
            return false;
        var state = text[1] == ' ' ? "" : " checked=\"\"";
        var start = processor.GetSourcePosition(slice.Start);
        processor.Inline = new TaskBox($"<input type=\"checkbox\" disabled=\"\"{state} aria-label=\"{PostWords.Done}\" />", first.Line)
        {
            Span = new(start, start + MarkLength - 1),
        };
        item.GetAttributes().AddClass("task");
        slice.Start += MarkLength;
        return true;
    }
}

/// <summary>The checkbox of a task.</summary>
internal sealed class TaskBox(string tag, int line) : HtmlInline(tag)
{
    /// <summary>From 0.</summary>
    public int LineOfText => line;
}
