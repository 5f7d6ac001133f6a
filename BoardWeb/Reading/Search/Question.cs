using System.Text;
using Connect.BoardWeb.Languages;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Reads a search as people type a question or paste an error message: only its meaningful words count.</summary>
public static class Question
{
    /// <summary>The maximum number of wanted terms, and of unwanted ones.</summary>
    private const int MaxTerms = SearchQuery.MaxTerms;

    /// <summary>Of common words, and of one or two letters with a star, only so many count. Each is in nearly all posts.</summary>
    private const int MaxFrequent = 4;

    /// <summary>In scripts without spaces, more letters than these are taken for several words. Chinese characters say more.</summary>
    private const int MaxJoinedLetters = 4,
        MaxJoinedHan = 3;

    /// <summary>Only the longest so many words of a search find compounds. A few letters can be in very many words.</summary>
    private const int MaxWithCompounds = 8;

    /// <summary>A term like <c>java.lang.String</c> is split if it has a word of this length. Numbers like 1.5.2 stay together.</summary>
    private const int MinSeparateWord = 3;

    /// <summary>The query without its common words, unless it has no others.</summary>
    /// <param name="matchesSome">Results can lack words. Otherwise a post needs all of them.</param>
    public static SearchQuery Of(SearchQuery query, bool matchesSome, bool mendsTypos)
    {
        var typed = query.Typed.ToLookup(each => each.IsUnwanted, each => each.Term);
        var (wanted, surplus) = MeaningfulTerms(query, matchesSome);
        if (wanted.Count == 0)
            (wanted, surplus) = ([.. typed[false].Take(Most(matchesSome))], [.. typed[false].Skip(Most(matchesSome))]);
        return query with
        {
            Wanted = wanted,
            Unwanted = [.. typed[true].Take(MaxTerms)],
            LeftOut = [.. surplus.Concat(typed[true].Skip(MaxTerms)).Select(term => term.Text)],
            MatchesSome = matchesSome,
            MendsTypos = mendsTypos,
        };
    }

    /// <summary>In the typed order. If there are too many, phrases in quotes stay.</summary>
    /// <param name="isOwnLanguage">It is written in the reader's language, unless its words tell another. In some other language, "plant"
    /// is a form of "plan".</param>
    internal static (List<SearchTerm> Used, List<SearchTerm> Surplus) MeaningfulTerms(
        SearchQuery query,
        bool splits,
        bool isOwnLanguage = false
    )
    {
        var typed = query.Typed.Where(each => !each.IsUnwanted).Select(each => each.Term).ToList();
        var common = new CommonWords([.. typed.SelectMany(CommonWords.KeysOf)], LanguageTag.LanguageOf(Language.Current));
        var languages = isOwnLanguage || common.TellLanguage ? common.Languages : SearchLanguage.Any;
        var surplus = typed.Where(term => term is { IsBeginning: true, Words: [{ Length: <= 2 }], Text: [.., '*'] }).Skip(Most(splits));
        var terms = typed
            .Except(surplus)
            .SelectMany(term => splits ? Split(term) : [term])
            .Where(term => term.IsExact || term.IsBeginning || !CommonWords.KeysOf(term).All(common.Contains))
            .DistinctBy(term => (string.Join(' ', term.Words), term.IsExact, term.IsBeginning))
            .Select(term => term.Forms is null ? term : term with { Forms = new(term.Words[0], languages) });
        var ranked = terms.Index().OrderByDescending(term => term.Item.IsExact).ToList();
        List<SearchTerm> used = [.. ranked.Take(MaxTerms).OrderBy(term => term.Index).Select(term => term.Item)];
        var longest = used.OrderByDescending(term => term.Words[0].Length).Take(MaxWithCompounds).ToList();
        return (
            used.ConvertAll(term => term.IsExact ? term : term with { Parts = TermParts.Of(term, languages, longest.Contains(term)) }),
            [.. surplus, .. ranked.Skip(MaxTerms).Select(term => term.Item)]
        );
    }

    /// <summary>If a post needs all terms, none of them can be left out.</summary>
    private static int Most(bool matchesSome) => matchesSome ? MaxFrequent : MaxTerms;

    private static List<SearchTerm> Split(SearchTerm term)
    {
        var words = SearchWords.Of(term.Text);
        var splits =
            words.Count(IsLetter) > MaxJoinedLetters
            || words.Count(word => TermParts.IsHan(word.Text)) > MaxJoinedHan
            || words.Any(IsSeparate);
        if (term.IsExact || term.IsBeginning || words.Count == 1 || !splits)
            return [term];
        var pieces = new List<SearchTerm>();
        for (var i = 0; i < words.Count; i++)
        {
            // Each two letters that follow each other stand for a word.
            if (AreJoined(i))
                Add(words[i], words[i + 1]);
            else if (IsLetter(words[i]) ? !AreJoined(i - 1) : words[i].Text.Length > 1)
                Add(words[i]);
        }
        return pieces;

        bool AreJoined(int i) =>
            i >= 0 && i + 1 < words.Count && IsLetter(words[i]) && IsLetter(words[i + 1]) && words[i].End == words[i + 1].Start;

        void Add(params SearchWord[] own) =>
            pieces.Add(
                new([.. own.Select(word => word.Text)], false, false)
                {
                    Text = term.Text[own[0].Start..own[^1].End],
                    Alternatives = term.Alternatives,
                }
            );
    }

    private static bool IsLetter(SearchWord word) => SearchWords.HasNoSpaces(Rune.GetRuneAt(word.Text, 0));

    private static bool IsSeparate(SearchWord word) =>
        word.Text.Length >= MinSeparateWord && !IsLetter(word) && SearchVocabulary.Lists(word.Text);
}
