using System.Text;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Phrases that together stand for a term, if one post has all of them.</summary>
/// <param name="Phrases">Each as its folded words.</param>
/// <param name="Languages">They count only in posts of these.</param>
internal sealed record TermSplit(IReadOnlyList<IReadOnlyList<string>> Phrases, int Languages);

/// <summary>What a term of a <see cref="Question"/> finds besides whole words. Such matches count less.</summary>
/// <param name="Compounds">One for each spelling of the term.</param>
/// <param name="Splits">"GTX 1080" for <c>GTX1080</c>, and "Kette" with "Säge" for <c>Kettensäge</c>.</param>
internal sealed record TermParts(IReadOnlyList<Compounds> Compounds, IReadOnlyList<TermSplit> Splits)
{
    /// <summary>A shorter half of a word is often a common word, as in "Ausfahrt".</summary>
    private const int MinHalf = 4;

    /// <summary>In scripts without spaces, longer terms are sentences. Each place to split one needs its own query.</summary>
    public const int MaxSplitLetters = 12;

    /// <summary>The letters that can join the halves of a compound.</summary>
    private static readonly string[] Joints = ["", "s", "n", "e", "en", "es"];

    /// <summary>The letters that can join two words in Japanese and Chinese.</summary>
    private static readonly string[] Particles = ["を", "の", "が", "は", "に", "で", "と", "へ", "的"];

    /// <summary>Such a term only finds the <see cref="DigitRuns"/> of posts.</summary>
    private static readonly TermParts None = new([], []);

    /// <param name="term">Not in quotes.</param>
    /// <param name="languages">The bits of those that the question can have.</param>
    /// <param name="withCompounds">False leaves out the <see cref="Compounds"/>, which take longest to look up.</param>
    public static TermParts Of(SearchTerm term, int languages, bool withCompounds)
    {
        if (term.IsBeginning)
            return None;
        var compounds =
            from spelling in term.Alternatives.Prepend(term)
            where withCompounds && spelling.Words.Count == 1
            select Search.Compounds.Of(spelling.Words[0], spelling.Forms ?? new(spelling.Words[0], languages), languages);
        return new(
            [.. compounds.OfType<Compounds>()],
            [
                .. DigitRuns.OfTerm(term.Words).Select(runs => new TermSplit([runs], SearchLanguage.Any)),
                .. HalvesOfWord(term.Words, languages & Search.Compounds.Languages),
                .. HalvesOfLetters(term.Words),
            ]
        );
    }

    /// <summary>A Chinese character, which can be a word by itself.</summary>
    public static bool IsHan(string letter) => Rune.GetRuneAt(letter, 0) is { Value: >= 0x3400 } rune && SearchWords.HasNoSpaces(rune);

    /// <summary>All possible halves. The posts decide which of them are words.</summary>
    private static IEnumerable<TermSplit> HalvesOfWord(IReadOnlyList<string> words, int languages)
    {
        if (languages == 0 || words is not [var word] || !Search.Compounds.IsSupported(word))
            yield break;
        for (var at = MinHalf; at <= word.Length - MinHalf; at++)
            foreach (var joint in Joints)
                if (at - joint.Length >= MinHalf && word.AsSpan(0, at).EndsWith(joint, StringComparison.Ordinal))
                    yield return Pair([word[..(at - joint.Length)]], [word[at..]], languages);
    }

    /// <summary>The same in scripts without spaces, where each letter is indexed as a word.</summary>
    private static IEnumerable<TermSplit> HalvesOfLetters(IReadOnlyList<string> words)
    {
        if (words.Count is <= 2 or > MaxSplitLetters)
            yield break;
        string[] letters = [.. words];
        for (var at = 1; at < letters.Length; at++)
        {
            var (first, second) = (letters[..at], letters[(Particles.Contains(letters[at]) ? at + 1 : at)..]);
            if ((IsLetter(letters[at - 1]) || IsLetter(letters[at])) && IsWord(first) && IsWord(second))
                yield return Pair(first, second, SearchLanguage.Any);
        }

        static bool IsLetter(string word) => SearchWords.HasNoSpaces(Rune.GetRuneAt(word, 0));

        static bool IsWord(string[] half) => half.Length > 1 || (half is [var only] && (IsHan(only) || !IsLetter(only)));
    }

    private static TermSplit Pair(string[] first, string[] second, int languages) => new([first, second], languages);
}
