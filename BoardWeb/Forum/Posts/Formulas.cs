using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Says what a formula is. Prices and the variables of shells have dollar signs too, and stay text. The editor has the same rules in
/// <c>Editor/markdown/formulas.js</c>.
/// </summary>
internal static partial class Formulas
{
    /// <summary>The class of the <c>code</c> element that has the source of a formula. Pages replace it with MathML.</summary>
    public const string Class = "math";

    /// <summary>False if a text has no formula. This is faster than parsing it.</summary>
    public static bool MayBeIn(string body) => body.Contains('$') || body.Contains(Class, StringComparison.Ordinal);

    /// <summary>The length of the formula within a line with which a text begins; 0 if there is none.</summary>
    /// <param name="before">What precedes the text.</param>
    public static int LengthInLine(ReadOnlySpan<char> before, ReadOnlySpan<char> text)
    {
        if (before is [.., var last] && (char.IsAsciiLetterOrDigit(last) || last is '$' or '`'))
            return 0;
        foreach (var found in InLine().EnumerateMatches(text))
        {
            var source = text[..found.Length];
            if (source[1] == '`')
                return found.Length;
            var isDisplayed = source[1] == '$';
            var tex = isDisplayed ? source[2..^2] : source[1..^1];
            if (IsProse(tex) || (BeginsVariable().IsMatch(text[found.Length..]) && !OnlyTex().IsMatch(tex)))
                return 0;
            // $5-$10, 5$ or 8$
            var endsRange = before is [.., >= '0' and <= '9', '-' or '–' or '/'];
            if (Amounts().IsMatch(tex) && (endsRange || NextIsPrice().IsMatch(text[found.Length..])))
                return 0;
            var isFormula = isDisplayed ? !tex.Contains('\n') || HasSigns(tex) : FitsSingleDollars(tex);
            return isFormula ? found.Length : 0;
        }
        return 0;
    }

    /// <summary>The lines of the formula that begins with <c>$$</c> at a place, and ends in a later line; null if there is none.</summary>
    public static string[]? LinesAt(string text, int at)
    {
        if (InLines().Match(text, at) is not { Success: true } found)
            return null;
        // All lines must be in the same quote or item.
        var before = text.AsSpan(0, at);
        var margin = Marker().Replace(before[(before.LastIndexOfAny('\r', '\n') + 1)..].ToString(), " ");
        var lines = found.Value.Replace("\r", "", StringComparison.Ordinal).Split('\n');
        if (!lines.Skip(1).All(line => line.StartsWith(margin, StringComparison.Ordinal) || line.TrimEnd() == margin.TrimEnd()))
            return null;
        lines = [lines[0], .. lines.Skip(1).Select(line => line[Math.Min(margin.Length, line.Length)..])];
        var tex = string.Join('\n', lines)[2..^2];
        if (lines.Any(string.IsNullOrWhiteSpace) && !Command().IsMatch(tex))
            return null;
        return (lines[0].TrimEnd() == "$$" ? Markup().IsMatch(tex) : IsProse(tex)) ? null : lines;
    }

    private static bool IsProse(ReadOnlySpan<char> tex) =>
        tex.IsWhiteSpace()
        || Markup().IsMatch(tex)
        || (!Command().IsMatch(tex) && (Words().IsMatch(tex) || tex.CountAny('(', '[', '{') != tex.CountAny(')', ']', '}')));

    private static bool HasSigns(ReadOnlySpan<char> tex) => tex.ContainsAny(@"\^_=");

    /// <summary>With a space at only one end, the sign there begins a price or a variable.</summary>
    private static bool FitsSingleDollars(ReadOnlySpan<char> tex) =>
        (char.IsWhiteSpace(tex[0]), char.IsWhiteSpace(tex[^1])) switch
        {
            (false, false) => !BeforeVariable().IsMatch(tex),
            (true, true) => tex.ContainsAny(@"\^_") && !Words().IsMatch(tex) && !Words().IsMatch(tex.Trim()),
            _ => false,
        };

    [GeneratedRegex(
        """
            \A(?: \$`[^`\r\n]+`\$
                | \$\$ (?>(?: \\[^`] | [^\\$`] | \$(?!\$) )+) \$\$ (?![$`])
                | \$ (?>(?: \\[^`\r\n] | [^\\$`\r\n] )+) \$ (?![$`])
            )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex InLine();

    [GeneratedRegex(@"\G\$\$(?>(?:(?!\$\$)[^`\r\n])*)(?>\r?\n(?:(?!\$\$)[^`\r\n])*)+\$\$(?=[ \t]*(?:\r?\n|\z))")]
    private static partial Regex InLines();

    /// <summary>What follows the dollar sign of a variable or a price.</summary>
    [GeneratedRegex(@"\A(?:_?[A-Za-z0-9]|[{(]|\.[0-9])")]
    private static partial Regex BeginsVariable();

    [GeneratedRegex(@"\A[0-9][0-9.,]*(?:, [0-9][0-9.,]*)+\z")]
    private static partial Regex Amounts();

    /// <summary>The next dollar sign in the line ends a price.</summary>
    [GeneratedRegex(@"\A[^$\r\n]{0,80}[0-9] ?\$(?![^\s.,;:!?)])")]
    private static partial Regex NextIsPrice();

    /// <summary>What neither shells nor the paths of Windows have.</summary>
    [GeneratedRegex(@"\A\\[A-Za-z]|\^[*{\\]|[_\\]\{")]
    private static partial Regex OnlyTex();

    [GeneratedRegex(@"[^>\t]")]
    private static partial Regex Marker();

    /// <summary>Links, spoilers and the ends of sections.</summary>
    [GeneratedRegex(@"://|\]\(/|\[/?spoiler\]|[\[<]/details[\]>]", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Markup();

    [GeneratedRegex(@"\\[A-Za-z{]")]
    private static partial Regex Command();

    [GeneratedRegex(
        """
            \A (?: [\#@?!%&),;:"'/] | \.(?![0-9]) )          # a special variable, or the sentence goes on
            | \A [0-9.,]+ (?:\*+|_+|~~|\|\|) [\s,.;:]        # a price at the end of an emphasis
            | \A [0-9] [^\\^_=+<>]*                          # from one price to the next: "10/kids 5"
              (?: (?:\p{L}{2}|/\p{L}) [,.:]? | ; ) [ ] [0-9][0-9.,]* \z
            | [\u3000-\u9fff\uac00-\ud7af\uff00-\uffef]      # scripts without spaces
            | \A (?!\s*\p{L}(?!\p{L}))                       # a second word before the first operator: "5 or 8"
              (?: [^\\^_=+<>-] | _(?=\p{L}{2}) | -(?![ ]) )*? \s [("'*_~\[|]* \p{L}{2,} (?! \p{L} | [ ]*[-=+^(<>/] | _[^\s_] )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Words();

    /// <summary>The end of a text after which a dollar sign begins the next variable or price.</summary>
    [GeneratedRegex("""(?:[^\\][/:;="~–&]|[^\\^_]-|\s')\z""")]
    private static partial Regex BeforeVariable();
}
