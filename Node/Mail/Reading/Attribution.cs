using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>Finds the line that a mail program writes above a quote, such as "On 3 May 2026 at 10:00, Ann wrote:".</summary>
internal static partial class Attribution
{
    /// <summary>Programs wrap it like other text.</summary>
    private const int MaxLines = 4;

    private const RegexOptions AnyCase = RegexOptions.CultureInvariant | RegexOptions.IgnoreCase;

    /// <summary>The attribution that ends at this line; null if there is none.</summary>
    public static QuoteStart? EndingAt(List<ReplyLine> lines, int last)
    {
        if (!Ending().IsMatch(lines[last].Short))
            return null;
        QuoteStart? found = null;
        var (text, best) = ("", 0);
        for (var first = last; first >= 0 && first > last - MaxLines; first--)
        {
            var line = lines[first].Short;
            if (line.Length == 0 || lines[first].Depth != lines[last].Depth || (first < last && SentenceEnd().IsMatch(line)))
                break;
            text = $"{line} {text}".TrimEnd();
            var words = Address().Replace(text, " ");
            var (verb, date, time, address) = (Verb().IsMatch(text), Date().IsMatch(words), Time().IsMatch(words), words != text);
            var signs = (verb ? 1 : 0) + (date ? 1 : 0) + (time ? 1 : 0) + (address ? 1 : 0);
            var opens = Opening().IsMatch(line);
            if (signs <= best || !(first == last || opens || Address().IsMatch(line) || Verb().IsMatch(line)))
                continue;
            best = signs;
            if (address && signs >= 3 && (verb || text.EndsWith(">:", StringComparison.Ordinal)))
                found = new(first, last + 1, Certainty.Alone);
            else if (verb ? address || ((date || time) && (opens || signs > 2) && TwoNumbers().IsMatch(text)) : address && date)
                found = new(first, last + 1, Certainty.AboveQuote);
            else if (verb || address || (date && time))
                found = new(first, last + 1, Certainty.AboveBoardMail);
            if (opens && date && (verb || address))
                break;
        }
        return found;
    }

    [GeneratedRegex(@"(?:[:：]|wrote ?-{2,}|skrev [^:]{1,80} ----|>)$", AnyCase)]
    private static partial Regex Ending();

    /// <summary>A full stop after a short word can be that of an abbreviation in a date.</summary>
    [GeneratedRegex(@"(?:[!?:]|\p{L}{6}\.)$", RegexOptions.CultureInvariant)]
    private static partial Regex SentenceEnd();

    [GeneratedRegex(
        @"\b(?:wrote|writes|schrieb|geschrieben|zitat von|quoting|a [eé]crit|escribi[oó]|escreveu|ha scritto|schreef|geschreven|skrev"
            + @"|kirjoitti|napisał|pisze|napsal|írta|yazdı|έγραψε|написал|написала|написав|пишет|пише|כתב|đã viết)\b"
            + @"|写道|寫道|작성|書きました|のメール:|のメッセージ:",
        AnyCase
    )]
    private static partial Regex Verb();

    [GeneratedRegex(@"^(?:[-*> ]*(?:On|Am|At|Le|El|Il|Em|Op|Den|På|Dne|Dnia|W dniu)\s|在|\d|\p{L}{2,12}\.?,? \d)", AnyCase)]
    private static partial Regex Opening();

    /// <summary>The digits in a name like ann1985 are no year. Those in "03May2026" and in the Polish "2026r." are.</summary>
    [GeneratedRegex(
        @"(?<![a-z\d_])(?:\d\d(?-i:[A-Z])[a-z]{2})?(?:19|20)\d\d(?:r\.|(?![a-z\d_]))"
            + @"|(?<!\d)\d\d?[./-]\d\d?[./-]\d\d(?!\d)|\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),",
        AnyCase
    )]
    private static partial Regex Date();

    [GeneratedRegex(@"\d[:h]\d\d|\b(?:kl\.?|klo|alle) \d", RegexOptions.CultureInvariant)]
    private static partial Regex Time();

    /// <summary>A year alone is no date of an email.</summary>
    [GeneratedRegex(@"\d\D+\d", RegexOptions.CultureInvariant)]
    private static partial Regex TwoNumbers();

    [GeneratedRegex(@"[A-Za-z\d._+-]{0,64}\w@\w[A-Za-z\d.-]*", RegexOptions.CultureInvariant)]
    private static partial Regex Address();
}
