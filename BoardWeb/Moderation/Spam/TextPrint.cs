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
        MaxLeads = 50;

    /// <summary>So many words before a lead belong to it.</summary>
    private const int PitchWords = 20;

    /// <summary>With fewer words of its own, a text is judged also by the words that it cites.</summary>
    private const int FewWords = 6;

    /// <summary>Its quotes, code and signature; null if it has none.</summary>
    public TextPrint? Cited { get; private init; }

    /// <summary>With what counts of <see cref="Cited"/>.</summary>
    public TextPrint Whole => Cited is null ? this : field ??= With(Cited, Words.Count < FewWords);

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
            if (!isCited || !OfList().IsMatch(line))
                (isCited ? cited : own).Append(line).Append('\n');
        }
        return OfPart(own.ToString(), ownHost, withContacts: true) with
        {
            Cited = cited.Length > 0 ? OfPart(cited.ToString(), ownHost, withContacts: false) : null,
        };
    }

    public TextPrint Without(TextPrint other) =>
        new(Words.Without(other.Words), Pairs.Without(other.Pairs), Leads.Without(other.Leads), Pitch.Without(other.Words));

    public TextPrint Without(Marks leads) => new(Words, Pairs, Leads.Without(leads), Pitch);

    public bool IsSame(TextPrint other) => Whole.Words.IsSame(other.Whole.Words) && Whole.Leads.IsSame(other.Whole.Leads);

    private TextPrint With(TextPrint other, bool withWords) =>
        withWords
            ? new(Words.With(other.Words), Pairs.With(other.Pairs), Leads.With(other.Leads), Pitch.With(other.Pitch))
            : new(Words, Pairs, Leads.With(other.Leads), Pitch.With(other.Pitch));

    private static TextPrint OfPart(string text, string ownHost, bool withContacts)
    {
        var (leads, words, pitch) = (new HashSet<string>(), new List<string>(), new List<string>());
        var plain = Unseen().Replace(Uri.UnescapeDataString(WebUtility.HtmlDecode(text)), "").ToLowerInvariant();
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

    /// <summary>Formats, invisible characters, addresses of files and posts, and people as mail programs name them.</summary>
    [GeneratedRegex(
        @"[*_~`\\\p{Cf}]|\(/[fptu]/[^\s()]*\)|<\s?[^\s<>@/]+@[^\s<>]+>|^[ >]*(?:[a-z-]{1,20}-by|cc):.*@.*",
        RegexOptions.Multiline
    )]
    private static partial Regex Unseen();

    /// <summary>What mail programs put before a signature, a footer or the answered email.</summary>
    [GeneratedRegex(@"\A(?:\\?--\\?|(?:\\?_){20,}|\\?-{3,} ?(?:original|forwarded|next) \w+ ?-{3,}|[\\*]{0,4}from:.*@.*)\z")]
    private static partial Regex EndOfMail();

    [GeneratedRegex(@"\A(?:\w{1,12} ){0,2}(?:regards|respectfully|sincerely|cheers|best|grüßen?|cordialement|saludos)[,.\\ ]*\z")]
    private static partial Regex Farewell();

    [GeneratedRegex(@"(?<!>.{0,3})\bon [^\n0-9]{0,25}[0-9][^\n]{5,120} wrote:(?![\s\\]*>)")]
    private static partial Regex UnmarkedQuote();

    /// <summary>A line that a mailing list adds to each email.</summary>
    [GeneratedRegex(@"unsubscribe|subscribed to|mailing list|listinfo|posting.guide|groups\.google\.com/d/|scrubbed|/attachments/")]
    private static partial Regex OfList();
}
