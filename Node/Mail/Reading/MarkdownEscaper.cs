using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>
/// Escapes the lines of one plain text, so that Markdown shows their characters. Addresses still become links, lists stay lists,
/// and other lines keep their indentation.
/// </summary>
internal sealed partial class MarkdownEscaper
{
    /// <summary>A paragraph that is indented by this many columns is code, in which backslashes would be visible.</summary>
    private const int CodeIndent = 4;

    /// <summary>One column is often left by a quote mark or a mail program, and means nothing.</summary>
    private const int MinIndent = 2;

    /// <summary>Markdown keeps this space, and the board shows it and those after it.</summary>
    private const string KeptSpace = "&#32;";

    /// <summary>How many lines below the first item of a list are searched for its numbers.</summary>
    private const int MaxAhead = 100;

    /// <summary>The open lists, innermost on top, with the number that Markdown gives to the next item; null for bullets.</summary>
    private readonly Stack<(int Indent, int? Next)> _lists = new();
    private bool _inParagraph;

    /// <summary>The indentation of the first line below the last item; null if there is none yet.</summary>
    private int? _margin;

    /// <summary>The last line was indented as far as code. As code, the next paragraph would lose that much of its indentation.</summary>
    private bool _isDeep;

    /// <summary>The numbers of the coming items of the outermost list, if they do not count up.</summary>
    private Queue<int> _uncounted = new();
    private bool _areDates;

    /// <summary>Whether Markdown shows the next line as code. Such a line must not be escaped.</summary>
    public bool IsCode(string line) => !_inParagraph && !_isDeep && _lists.Count == 0 && IndentOf(line) >= CodeIndent;

    public void EndParagraph() => _inParagraph = false;

    /// <summary>Ends the paragraph and all lists, as a code block or another quote level does.</summary>
    public void EndBlock()
    {
        EndParagraph();
        _lists.Clear();
        _uncounted.Clear();
        _isDeep = false;
    }

    /// <param name="below">The following lines with the same quote level.</param>
    public string Line(string line, IEnumerable<string> below)
    {
        var (text, indent, isFirst) = (line.TrimStart(' ', '\t'), IndentOf(line), !_inParagraph);
        var space = isFirst && indent >= CodeIndent ? new string(' ', CodeIndent - 1) : line[..^text.Length];
        _inParagraph = true;
        _isDeep = false;
        if (Item().Match(text) is { Success: true } item && IsItem(indent, NumberOf(item), below))
        {
            _margin = null;
            return $"{space}{item.Value.TrimEnd()} {Checkbox().Replace(Text(text[item.Length..]), @"\[")}";
        }
        if (isFirst && indent == 0)
            _lists.Clear();
        var words = AfterPrompt().Replace(Text(text), spaces => Kept(spaces.Length));
        if (_lists.Count > 0)
        {
            _margin = Math.Min(_margin ?? indent, indent);
            return space + Kept(indent - _margin.Value) + words;
        }
        _isDeep = indent >= CodeIndent;
        return (indent < MinIndent ? space : Kept(indent)) + words;
    }

    private static string Kept(int columns) => columns < MinIndent ? "" : KeptSpace + new string(' ', columns - 1);

    /// <summary>Escapes a part of a line.</summary>
    public static string Inline(string text)
    {
        // A formula would show the backslashes in it. So dollar signs stay only if nothing between them needs one.
        var (first, last) = (text.IndexOf('$'), text.LastIndexOf('$'));
        var between = first < last ? text[first..last] : "";
        var isDoubled = text.Contains("$$", StringComparison.Ordinal);
        return Escaped(text, keepsDollars: !isDoubled && !between.Contains('|') && Escaped(between, keepsDollars: true) == between);
    }

    private static string Escaped(string text, bool keepsDollars) =>
        Sign().Replace(text, found => found.Groups["keep"].Success || (keepsDollars && found.Value == "$") ? found.Value : $@"\{found}");

    /// <summary>Two bars mark a spoiler, except in tables.</summary>
    private static string Text(string text) => BlockStart().Replace(Inline(text), @"$0\").Replace("||", @"\|\|", StringComparison.Ordinal);

    internal static int IndentOf(string line) => PrintedTable.WithoutTabs(line).TakeWhile(c => c == ' ').Count();

    private static int? NumberOf(Match item) =>
        item.Groups["number"] is { Success: true } digits ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : null;

    /// <summary>The numbers of the items with which these lines continue an outermost list.</summary>
    private static IEnumerable<int> NumbersIn(IEnumerable<string> lines) =>
        lines
            .Take(MaxAhead)
            .Where(line => line.Length > 0 && IndentOf(line) <= 1)
            .Select(line => NumberOf(Item().Match(line.TrimStart(' '))))
            .TakeWhile(number => number is not null)
            .OfType<int>();

    /// <summary>"3. Mai" above "17. Mai" is no item. A list whose items all have the number 1 counts up.</summary>
    private bool IsItem(int indent, int? number, IEnumerable<string> below)
    {
        if (number is null || indent > 1)
            return TryAddItem(indent, number);
        if (_uncounted.TryDequeue(out var expected) && expected == number)
            return !_areDates && TryAddItem(indent, _lists.LastOrDefault().Next ?? number);
        _uncounted = new(_lists.Count == 0 && NumbersIn(below).FirstOrDefault() != number + 1 ? NumbersIn(below) : []);
        _areDates = _uncounted.Any(next => next != 1 || number != 1);
        return !_areDates && TryAddItem(indent, number);
    }

    /// <returns>False if Markdown would show another number.</returns>
    private bool TryAddItem(int indent, int? number)
    {
        while (_lists.TryPeek(out var inner) && inner.Indent > indent + 1)
            _lists.Pop();
        // Numbers can be aligned on the right, so one column makes no difference.
        if (_lists.TryPeek(out var list) && list.Indent >= indent - 1)
        {
            if (number is not null && list.Next is not null && number != list.Next)
                return false;
            _lists.Pop();
        }
        _lists.Push((indent, number + 1));
        return true;
    }

    /// <summary>The mark of an item. "+" is none, because it has a meaning in a list of advantages and disadvantages.</summary>
    [GeneratedRegex(@"^(?![-*\s]+$)(?:[-*]|(?<number>[1-9][0-9]{0,8})[.)])[ \t]+", RegexOptions.CultureInvariant)]
    private static partial Regex Item();

    /// <summary>The indentation after the prompt of an interpreter, or after an unusual quote mark.</summary>
    [GeneratedRegex(@"(?<=^[|:.]+) {2,}", RegexOptions.CultureInvariant)]
    private static partial Regex AfterPrompt();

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
            | \$                                  # formulas
            """,
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Sign();
}
