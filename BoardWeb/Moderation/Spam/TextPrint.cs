using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>What is compared of a text. The order of its sentences, its formats and its spelling do not matter.</summary>
/// <param name="Pairs">Words that follow each other.</param>
/// <param name="Pitch">The words before its leads. Other text around an advertisement does not change them.</param>
public sealed partial record TextPrint(Marks Words, Marks Pairs, Marks Leads, Marks Pitch)
{
    /// <summary>They limit a print to about 5 KB.</summary>
    private const int MaxWords = 600,
        MaxLeads = 50,
        MaxEntries = 200;

    /// <summary>So many words before a lead belong to it.</summary>
    private const int PitchWords = 20;

    /// <summary>With fewer words of its own, a text is judged also by the words that it cites.</summary>
    private const int FewWords = 6;

    /// <summary>Its quotes, code and signature; null if it has none.</summary>
    public TextPrint? Cited { get; private init; }

    /// <summary>All leads of the whole text, also those that emails have in passing: the contacts in quotes, signatures and headers.
    /// </summary>
    public Marks Named { get; private init; } = Leads;

    /// <summary>Its own lines, and their parts between commas, each as one mark. For <see cref="GrowingList"/>.</summary>
    public Marks Entries { get; private init; } = Marks.None;

    /// <summary>With what counts of <see cref="Cited"/>.</summary>
    public TextPrint Whole => Cited is null ? this : field ??= With(Cited, Words.Count < FewWords) with { Named = Named };

    /// <param name="ownHost">Links to the board are no leads.</param>
    public static TextPrint Of(string markdown, string ownHost)
    {
        var (own, cited) = (new StringBuilder(), new StringBuilder());
        var (isCode, hasEnded) = (false, false);
        foreach (var line in UnmarkedQuote().Replace(markdown.ToLowerInvariant(), "\n--\n").Split('\n', StringSplitOptions.TrimEntries))
        {
            isCode ^= line.StartsWith("```", StringComparison.Ordinal) || line.StartsWith("~~~", StringComparison.Ordinal);
            hasEnded |= EndOfMail().IsMatch(line) || Farewell().IsMatch(line);
            var isCited = isCode || hasEnded || line.StartsWith('>') || line.EndsWith("wrote:", StringComparison.Ordinal);
            (isCited ? cited : own).Append(isCited ? OfList().Replace(line, " ") : line).Append('\n');
        }
        var named = new HashSet<string>();
        Spam.Leads.Take(Plain(markdown), ownHost, withContacts: true, named);
        var print = OfPart(own.ToString(), ownHost, withContacts: true);
        var rest = cited.Length > 0 ? OfPart(cited.ToString(), ownHost, withContacts: false) : null;
        var entries = Plain(own.ToString()).Split(['\n', ',', ';', '、', '，']).Select(entry => string.Join(' ', TellingWords.In(entry)));
        return print with
        {
            Cited = rest,
            Named = Marks.Of(named, MaxLeads).With(print.Leads).With(rest?.Leads ?? Marks.None),
            Entries = Marks.Of(entries.Where(entry => entry.Length > 0), MaxEntries),
        };
    }

    public TextPrint Without(TextPrint other) =>
        new(Words.Without(other.Words), Pairs.Without(other.Pairs), Leads.Without(other.Leads), Pitch.Without(other.Words))
        {
            Named = Named.Without(other.Named),
        };

    public TextPrint Without(Marks leads) => new(Words, Pairs, Leads.Without(leads), Pitch);

    public TextPrint With(Marks leads) => new(Words, Pairs, Leads.With(leads), Pitch);

    public bool IsSame(TextPrint other) => Whole.Words.IsSame(other.Whole.Words) && Whole.Leads.IsSame(other.Whole.Leads);

    private TextPrint With(TextPrint other, bool withWords) =>
        withWords
            ? new(Words.With(other.Words), Pairs.With(other.Pairs), Leads.With(other.Leads), Pitch.With(other.Pitch))
            : new(Words, Pairs, Leads.With(other.Leads), Pitch.With(other.Pitch));

    private static string Plain(string text) =>
        Unseen().Replace(Uri.UnescapeDataString(WebUtility.HtmlDecode(text)), "").ToLowerInvariant();

    private static TextPrint OfPart(string text, string ownHost, bool withContacts)
    {
        var (leads, words, pitch) = (new HashSet<string>(), new List<string>(), new List<string>());
        var plain = Person().Replace(Plain(text), "");
        var start = 0;
        foreach (var paragraph in Spam.Leads.Take(plain, ownHost, withContacts, leads).Split("\n\n"))
        {
            var pieces = Array.ConvertAll(paragraph.Split(Spam.Leads.Gap), piece => TellingWords.In(piece).ToList());
            // A link that stands almost alone belongs to the paragraph before it.
            if (pieces.Sum(piece => piece.Count) > 1)
                start = words.Count;
            foreach (var (place, piece) in pieces.Index())
            {
                words.AddRange(piece);
                if (place < pieces.Length - 1)
                    pitch.AddRange(words[Math.Max(start, words.Count - PitchWords)..]);
            }
        }
        var pairs = words.Zip(words.Skip(1), (first, second) => $"{first} {second}");
        return new(Marks.Of(words, MaxWords), Marks.Of(pairs, MaxWords), Marks.Of(leads, MaxLeads), Marks.Of(pitch, MaxWords));
    }

    /// <summary>Formats, invisible characters, and addresses of files and posts.</summary>
    [GeneratedRegex(@"[*_~`\\\p{Cf}]|\(/[fptu]/[^\s()]*\)")]
    private static partial Regex Unseen();

    /// <summary>People as mail programs and patches name them.</summary>
    [GeneratedRegex(
        @"<\s?[^\s<>@/]+@[^\s<>]+>|^[ >]*(?:[a-z-]{1,20}-by|cc):(?: [^\s@/]{1,30}){0,4} <?[\w.+-]{1,64}@[\w.-]+>?",
        RegexOptions.Multiline
    )]
    private static partial Regex Person();

    /// <summary>What mail programs put before a signature, a footer or the answered email.</summary>
    [GeneratedRegex(@"\A(?:\\?--\\?|(?:\\?_){20,}|\\?-{3,} ?(?:original|forwarded|next) \w+ ?-{3,}|[\\*]{0,4}from:.*@.*)\z")]
    private static partial Regex EndOfMail();

    [GeneratedRegex(@"\A(?:\w{1,12} ){0,2}(?:regards|respectfully|sincerely|cheers|best|grüßen?|cordialement|saludos)[,.\\ ]*\z")]
    private static partial Regex Farewell();

    [GeneratedRegex(@"(?<!>.{0,3})\bon [^\n0-9]{0,25}[0-9][^\n]{5,120} wrote:(?![\s\\]*>)")]
    private static partial Regex UnmarkedQuote();

    /// <summary>What a mailing list adds to each email. The rest of the line counts, and the link is still <see cref="Named"/>.</summary>
    [GeneratedRegex(@"(?:\b[\w-]{1,30} )?mailing list|\bunsubscribe(?: send an email)?(?!\S)|https?://[\w./-]{1,100}/listinfo/\S*")]
    private static partial Regex OfList();
}
