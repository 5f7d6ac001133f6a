using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>
/// Finds programs in plain text by a line that opens an indented block. They become code blocks. Lines that are missed here stay text, and
/// <see cref="MarkdownEscaper"/> keeps their indentation.
/// </summary>
internal static partial class IndentedProgram
{
    /// <summary>The imports, comments and assignments that can stand directly above the first block. Lines.</summary>
    private const int MaxPreamble = 20;

    /// <summary>The number of lines that belong to a program; 0 if the first line does not start one.</summary>
    /// <param name="line">The line with this number; null after the end of the text or quote.</param>
    public static int Length(Func<int, string?> line)
    {
        if (!Begins(line, 0))
            return 0;
        var (margin, length) = (MarkdownEscaper.IndentOf(line(0)!), 1);
        for (var n = 1; line(n) is { } text; n++)
        {
            if (text.Length == 0)
                continue;
            var isAfterGap = n > length;
            var continues = isAfterGap ? text.TrimStart().StartsWith('}') || Begins(line, n) : !Sentence().IsMatch(text);
            if (!continues && MarkdownEscaper.IndentOf(text) <= margin)
                break;
            length = n + 1;
        }
        return length;
    }

    private static bool Begins(Func<int, string?> line, int first)
    {
        var n = first;
        while (n < first + MaxPreamble && line(n) is { } above && !Opening().IsMatch(above) && Preamble().IsMatch(above))
            n++;
        if (line(n) is not { } opening || !Opening().IsMatch(opening))
            return false;
        var body = line(n + 1) is "" ? line(n + 2) : line(n + 1);
        return opening.StartsWith('>') || MarkdownEscaper.IndentOf(body ?? "") > MarkdownEscaper.IndentOf(opening);
    }

    /// <summary>A function or class of Python, a statement at its prompt, or a line that ends with a brace.</summary>
    [GeneratedRegex(@"^\s*(?:(?:async )?def \w+ ?\(|class \w+ ?[(:])|^>>> |\{$", RegexOptions.CultureInvariant)]
    private static partial Regex Opening();

    [GeneratedRegex(@"^\s*(?:@[\w.]+(?:\(|$)|(?:from \S+ )?import \w|#|//|[\w.]+ = )", RegexOptions.CultureInvariant)]
    private static partial Regex Preamble();

    /// <summary>A line of the author, or the beginning of their signature.</summary>
    [GeneratedRegex(@"^\s*(?:\p{Lu}[\p{Ll}']*(?:[,.!]|$| \p{L})|(?:[\p{L}']+,? ){5}|--$)", RegexOptions.CultureInvariant)]
    private static partial Regex Sentence();
}
