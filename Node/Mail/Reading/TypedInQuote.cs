using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>Finds what a person may have typed into a quote, or what only looks like one. These lines must not be posted: they can also be
/// from a filter, from a private email, or from a post that its author has edited since.</summary>
internal static partial class TypedInQuote
{
    /// <summary>The lines that are compared.</summary>
    private const int MaxLines = 2000;

    /// <summary>Fewer letters can be in the post by chance.</summary>
    private const int MinLetters = 20;

    private const RegexOptions AnyCase = RegexOptions.CultureInvariant | RegexOptions.IgnoreCase;

    /// <summary>The lines of the quote that the board has not sent; empty if there are none.</summary>
    /// <param name="subject">The subject without prefixes.</param>
    /// <param name="known">The post that is answered, and the lines of the email that are kept.</param>
    /// <param name="knowsPost">False if <paramref name="known"/> lacks that post.</param>
    public static string Of(string text, string subject, string known, bool knowsPost)
    {
        var lines = JoinedLines.Split(text, subject);
        var starts = QuoteStart.In(lines, subject).Values;
        var unmarked = starts.Where(s => !s.HasMarks).MinBy(s => s.Start)?.Start ?? lines.Count;
        var introductions = starts.Where(s => s.Start <= unmarked).SelectMany(s => Enumerable.Range(s.Start, s.End - s.Start)).ToHashSet();
        var quote = lines.Where((line, i) => (line.Depth > 0 || i >= unmarked) && !introductions.Contains(i)).ToList();
        var above = lines.Take(unmarked).Where(line => line.Depth == 0);
        var isAnnounced = Announcement().IsMatch(string.Join(' ', above.Select(line => line.Text)));
        var title = LettersOf(MailSubject.WithoutTag(subject));
        // Filters put warnings above the title and below the footer.
        var titleAt = quote.FindIndex(line => Begins(title, LettersOf(line.Text)));
        var isOfBoard = quote.Exists(line => BoardFooter.IsPart(line) || Button().IsMatch(line.Text));
        // Without its title and its post, all of the board's own email would look typed.
        if (isOfBoard && !isAnnounced && (titleAt < 0 || !knowsPost))
            return "";
        var added = NotIn([title, .. ReplyLine.In(known).Select(line => LettersOf(line.Text))], AboveButton(quote[(titleAt + 1)..]));
        return string.Join('\n', added);
    }

    private static bool Begins(string title, string letters) =>
        letters.Length >= Math.Clamp(title.Length, 1, MinLetters) && title.StartsWith(letters, StringComparison.Ordinal);

    /// <summary>In other languages, the button is the last link above the footer.</summary>
    private static List<ReplyLine> AboveButton(List<ReplyLine> lines)
    {
        var letter = lines.TakeWhile(line => !BoardFooter.IsPart(line)).Take(MaxLines).ToList();
        var button = letter.FindLastIndex(line => Button().IsMatch(line.Text));
        if (button < 0 && letter.Count < lines.Count)
            button = letter.FindLastIndex(line => line.Text.Contains("://", StringComparison.Ordinal));
        return button < 0 ? letter : letter[..button];
    }

    /// <param name="sent">The letters of each line of the post.</param>
    private static List<string> NotIn(List<string> sent, List<ReplyLine> quote)
    {
        var (whole, all) = (sent.ToHashSet(), string.Concat(sent));
        var lines = quote.Select(line => (line.Text, Letters: LettersOf(line.Text))).Where(line => line.Letters.Length > 0).ToList();
        return [.. lines.Where((_, i) => !IsSent(i)).Select(line => line.Text)];

        // A mail program can have wrapped a line.
        bool IsSent(int i) =>
            whole.Contains(lines[i].Letters)
            || IsPart(lines[i].Letters)
            || (i > 0 && IsPart(lines[i - 1].Letters + lines[i].Letters))
            || (i + 1 < lines.Count && IsPart(lines[i].Letters + lines[i + 1].Letters));

        bool IsPart(string letters) => letters.Length >= MinLetters && all.Contains(letters, StringComparison.Ordinal);
    }

    private static string LettersOf(string line) => string.Concat(Changeable().Replace(line, "").Where(char.IsLetterOrDigit));

    /// <summary>Marks of lists, addresses of links, and names of pictures, which mail programs and languages change.</summary>
    [GeneratedRegex(@"^\W*(?:\d{1,9}\.|o)\s|(?:https?://|mailto:)[^\s>]*|\[\p{L}[^\[\]]{0,300}\]", RegexOptions.CultureInvariant)]
    private static partial Regex Changeable();

    [GeneratedRegex(
        @"^\W*(?:Read and reply|Lesen und antworten|Leer y responder|Lire et répondre|Ler e responder|読んで返信)",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Button();

    [GeneratedRegex(
        @"\b(?:see|answers?|comments?|repl(?:y|ies)|responses?|siehe|antwort(?:en)?|kommentare?|anmerkung(?:en)?)\b[^.!?]{0,40}"
            + @"\b(?:below|in-?line|in (?:red|blue|green)|unten|im text|in (?:rot|blau|grün))\b|\bs\. ?u\."
            + @"|\b(?:respuestas?|respostas?|respondo|coment[aá]rios?|réponses?|commentaires?)\b[^.!?]{0,40}"
            + @"\b(?:abajo|abaixo|entre líneas|ci-dessous|dans le texte|en rojo|en rouge|em vermelho)\b|インラインで",
        AnyCase
    )]
    private static partial Regex Announcement();
}
