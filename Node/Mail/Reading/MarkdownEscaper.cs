using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>
/// Escapes the lines of one plain text, so that Markdown shows their characters. Addresses still become links, and lists stay lists.
/// </summary>
internal sealed partial class MarkdownEscaper
{
    /// <summary>A paragraph that is indented by this many columns is code, in which backslashes would be visible.</summary>
    private const int CodeIndent = 4;

    /// <summary>The open lists, innermost on top, with the number that Markdown gives to the next item; null for bullets. A list
    /// whose items all have the number 1 counts up.</summary>
    private readonly Stack<(int Indent, int? Next, bool HasOnlyOnes)> _lists = new();
    private bool _inParagraph;

    /// <summary>Whether Markdown shows the next line as code. Such a line must not be escaped.</summary>
    public bool IsCode(string line) => !_inParagraph && _lists.Count == 0 && IndentOf(line) >= CodeIndent;

    public void EndParagraph() => _inParagraph = false;

    /// <summary>Ends the paragraph and all lists, as a code block or another quote level does.</summary>
    public void EndBlock()
    {
        EndParagraph();
        _lists.Clear();
    }

    /// <param name="next">The next line of the paragraph; empty if there is none.</param>
    public string Line(string line, string next)
    {
        var (text, indent, isFirst) = (line.TrimStart(' ', '\t'), IndentOf(line), !_inParagraph);
        var space = isFirst && indent >= CodeIndent ? new string(' ', CodeIndent - 1) : line[..^text.Length];
        _inParagraph = true;
        if (Item().Match(text) is { Success: true } item && !BeginsDates(item, indent, next) && TryAddItem(indent, item))
            return $"{space}{item.Value.TrimEnd()} {Checkbox().Replace(Text(text[item.Length..]), @"\[")}";
        if (isFirst && indent == 0)
            _lists.Clear();
        return space + Text(text);
    }

    /// <summary>Escapes a part of a line.</summary>
    public static string Inline(string text) => Sign().Replace(text, found => found.Groups["keep"].Success ? found.Value : $@"\{found}");

    /// <summary>Two bars mark a spoiler, except in tables.</summary>
    private static string Text(string text) => BlockStart().Replace(Inline(text), @"$0\").Replace("||", @"\|\|", StringComparison.Ordinal);

    private static int IndentOf(string line) => PrintedTable.WithoutTabs(line).TakeWhile(c => c == ' ').Count();

    private static int? NumberOf(Match item) =>
        item.Groups["number"] is { Success: true } digits ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : null;

    /// <summary>True for "3. Mai" above "17. Mai". As a list, the first line would contain the second one.</summary>
    private bool BeginsDates(Match item, int indent, string next) =>
        _lists.Count == 0
        && IndentOf(next) <= indent + 1
        && (NumberOf(item), NumberOf(Item().Match(next.TrimStart(' ', '\t')))) is ({ } number, { } following) and not (1, 1)
        && following != number + 1;

    /// <returns>False if Markdown would show another number.</returns>
    private bool TryAddItem(int indent, Match item)
    {
        var number = NumberOf(item);
        while (_lists.TryPeek(out var inner) && inner.Indent > indent + 1)
            _lists.Pop();
        // Numbers can be aligned on the right, so one column makes no difference.
        if (_lists.TryPeek(out var list) && list.Indent >= indent - 1)
        {
            if (number == 1 && list.HasOnlyOnes)
            {
                _lists.Push(_lists.Pop() with { Next = list.Next + 1 });
                return true;
            }
            if (number is not null && list.Next is not null && number != list.Next)
                return false;
            _lists.Pop();
        }
        _lists.Push((indent, number + 1, number == 1));
        return true;
    }

    /// <summary>The mark of an item. "+" is none, because it has a meaning in a list of advantages and disadvantages.</summary>
    [GeneratedRegex(@"^(?![-*\s]+$)(?:[-*]|(?<number>[1-9][0-9]{0,8})[.)])[ \t]+", RegexOptions.CultureInvariant)]
    private static partial Regex Item();

    [GeneratedRegex(@"^\[(?=[ xX]\]\s)", RegexOptions.CultureInvariant)]
    private static partial Regex Checkbox();

    /// <summary>Ends before the character that would start a heading, a rule, a quote or an item.</summary>
    [GeneratedRegex(@"^(?:(?=(?:#{1,6}|[-+])(?:\s|$)|-[-\s]*$|=+$|>)|[0-9]{1,9}(?=[.)](?:\s|$)))", RegexOptions.CultureInvariant)]
    private static partial Regex BlockStart();

    /// <summary>A character that has a meaning in Markdown at its place, or a part that must stay as it is.</summary>
    [GeneratedRegex(
        """
            (?<keep>
                <(?: https?://[^\s<>]+ | [a-z0-9_.+-]+@[a-z0-9]+(?:[.-][a-z0-9]+)* | /?(?!details>)[a-z0-9]+ )>
              | (?<![a-z0-9+]) (?:https?://|mailto:|(?<![-._/@\\])www\.) [\p{L}\p{N}]
                (?: [^\s<>"`|\\()\[\]] | \([^\s<>"`|\\()]*\) | \[\w*\] )* (?<![?!.,:;*_~'])
              | (?<=[a-z0-9]) _+ (?=[a-z0-9])
              | (?<=[ ]) \* (?=[ ])
            )
            | [*_`] | ~(?=~) | (?<=~)~            # emphasis and code
            | \\(?![a-z0-9]) | &(?=\#?\w+;)       # escapes and character references
            | (?<=\])[(:] | <(?=[^\s<>][^<>]*>)   # links, their definitions, and tags
            | \[(?=/?(?:spoiler|details)\b)       # spoilers and folded sections
            | (?<![a-z0-9]):(?=[\w+-]+:)          # names of emoji
            """,
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Sign();
}
