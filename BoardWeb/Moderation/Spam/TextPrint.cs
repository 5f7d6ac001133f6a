using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>A set of words or leads as sorted hashes, which are small and quick to compare.</summary>
public sealed class Marks
{
    public static readonly Marks None = new([]);

    private readonly int[] _sorted;

    private Marks(int[] sorted) => _sorted = sorted;

    public int Count => _sorted.Length;

    public static Marks Of(IEnumerable<string> texts, int limit) => new([.. texts.Select(HashOf).Distinct().Take(limit).Order()]);

    public Marks With(Marks other) => other.Count == 0 ? this : new([.. _sorted.Union(other._sorted).Order()]);

    public Marks Without(Marks other) => SharedWith(other) == 0 ? this : new([.. _sorted.Except(other._sorted)]);

    public IEnumerable<Marks> Each() => _sorted.Select(hash => new Marks([hash]));

    public bool IsSame(Marks other) => _sorted.AsSpan().SequenceEqual(other._sorted);

    public int SharedWith(Marks other)
    {
        var (shared, theirs) = (0, other._sorted);
        for (int i = 0, j = 0; i < _sorted.Length && j < theirs.Length; )
        {
            var (a, b) = (_sorted[i], theirs[j]);
            shared += a == b ? 1 : 0;
            i += a <= b ? 1 : 0;
            j += a >= b ? 1 : 0;
        }
        return shared;
    }

    /// <summary>FNV-1a, so that all nodes agree.</summary>
    private static int HashOf(string text) => unchecked((int)text.Aggregate(2166136261, (hash, c) => (hash ^ c) * 16777619));
}

/// <summary>What is compared of a text. The order of its sentences, its formats and its spelling do not matter.</summary>
/// <param name="Pairs">Words that follow each other.</param>
public sealed partial record TextPrint(Marks Words, Marks Pairs, Marks Leads)
{
    /// <summary>They limit a print to about 5 KB.</summary>
    private const int MaxWords = 600,
        MaxLeads = 50;

    /// <summary>With fewer words of its own, a text is judged also by what it cites.</summary>
    private const int FewWords = 6;

    /// <summary>Its quotes, code and signature; null if it has enough to say itself.</summary>
    public TextPrint? Cited { get; private init; }

    /// <summary>With what it cites.</summary>
    public TextPrint Whole => Cited is null ? this : field ??= With(Cited);

    /// <param name="ownHost">Links to the board are no leads.</param>
    public static TextPrint Of(string markdown, string ownHost)
    {
        var (own, cited) = (new StringBuilder(), new StringBuilder());
        var (isCode, hasEnded) = (false, false);
        foreach (var line in markdown.ToLowerInvariant().Split('\n', StringSplitOptions.TrimEntries))
        {
            isCode ^= line.StartsWith("```", StringComparison.Ordinal) || line.StartsWith("~~~", StringComparison.Ordinal);
            hasEnded |= EndOfMail().IsMatch(line);
            var isCited = isCode || hasEnded || line.StartsWith('>') || line.EndsWith("wrote:", StringComparison.Ordinal);
            (isCited ? cited : own).Append(line).Append('\n');
        }
        var print = OfPart(own.ToString(), ownHost);
        return print.Words.Count < FewWords && cited.Length > 0 ? print with { Cited = OfPart(cited.ToString(), ownHost) } : print;
    }

    public TextPrint With(TextPrint other) => new(Words.With(other.Words), Pairs.With(other.Pairs), Leads.With(other.Leads));

    public TextPrint Without(TextPrint other) => new(Words.Without(other.Words), Pairs.Without(other.Pairs), Leads.Without(other.Leads));

    public bool IsSame(TextPrint other) => Whole.Words.IsSame(other.Whole.Words) && Whole.Leads.IsSame(other.Whole.Leads);

    private static TextPrint OfPart(string text, string ownHost)
    {
        var leads = new HashSet<string>();
        var plain = Unseen().Replace(Uri.UnescapeDataString(WebUtility.HtmlDecode(text)), "").ToLowerInvariant();
        var words = TellingWords.In(Spam.Leads.Take(plain, ownHost, leads)).ToList();
        var pairs = words.Zip(words.Skip(1), (first, second) => $"{first} {second}");
        return new(Marks.Of(words, MaxWords), Marks.Of(pairs, MaxWords), Marks.Of(leads, MaxLeads));
    }

    /// <summary>Formats, invisible characters, and the addresses of the board's own files and posts.</summary>
    [GeneratedRegex(@"[*_~`\\\p{Cf}]|\(/[fptu]/[^\s()]*\)")]
    private static partial Regex Unseen();

    /// <summary>What mail programs put before a signature, a footer or the answered email.</summary>
    [GeneratedRegex(@"\A(?:\\?--\\?|(?:\\?_){20,}|-{3,} ?(?:original|forwarded|next) \w+ ?-{3,}|\*{0,2}from:.*@.*)\z")]
    private static partial Regex EndOfMail();
}
