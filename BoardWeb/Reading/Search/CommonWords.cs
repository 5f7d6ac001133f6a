using System.Collections.Frozen;
using Lucene.Net.Analysis.Ar;
using Lucene.Net.Analysis.Cz;
using Lucene.Net.Analysis.Da;
using Lucene.Net.Analysis.De;
using Lucene.Net.Analysis.El;
using Lucene.Net.Analysis.En;
using Lucene.Net.Analysis.Es;
using Lucene.Net.Analysis.Fi;
using Lucene.Net.Analysis.Fr;
using Lucene.Net.Analysis.Hi;
using Lucene.Net.Analysis.Hu;
using Lucene.Net.Analysis.Id;
using Lucene.Net.Analysis.It;
using Lucene.Net.Analysis.Nl;
using Lucene.Net.Analysis.No;
using Lucene.Net.Analysis.Pt;
using Lucene.Net.Analysis.Ro;
using Lucene.Net.Analysis.Ru;
using Lucene.Net.Analysis.Sv;
using Lucene.Net.Analysis.Tr;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>The words that a question does not need. A common word of one language is a noun in another, as "die" and "war" are. So only
/// those of the question's own language count, or else of its reader's.</summary>
internal sealed class CommonWords
{
    /// <summary>The library's English list has only 33 words, and none with which a question begins.</summary>
    private const string English =
        "me am been being were has had having does did doing would should could his her him its our us your their them those who whom "
        + "how why when where which from about into here than too very just also only still yet now again against any all some each both "
        + "whose after before while because anyone anybody someone somebody please "
        + "s t m d ll re ve don doesn didn isn aren wasn couldn shouldn";

    private const string German = "wer wann warum wieso gibt jemand bitte schon beim";

    private const string Polish = "a oraz lub gdzie kiedy dlaczego ktory ktora ktore ten ta te sa byl mi mnie moj moja przy bez ktos mozna";

    private static readonly (SearchLanguage Language, FrozenSet<string> Telling, FrozenSet<string> All)[] Lists =
    [
        .. from language in SearchLanguage.All
        let telling = language.CommonWords.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let more = StopWordsOf(language.Code).Select(word => SearchWords.Joined(SearchWords.Of(word)))
        select (language, telling.ToFrozenSet(), telling.Concat(more).ToFrozenSet()),
    ];

    private readonly int _skipped;

    /// <param name="words">The folded words of a question.</param>
    /// <param name="readers">The code of the reader's language.</param>
    public CommonWords(HashSet<string> words, string readers)
    {
        var own = Lists.Where(list => list.Language.Code == readers).Sum(list => list.Language.Bit);
        var counts = (
            from list in Lists
            let telling = words.Count(list.Telling.Contains)
            let all = words.Count(list.All.Contains)
            where telling >= 2 || (telling == 1 && all >= 3) || (list.Language.Bit == own && all > 0)
            select (list.Language.Bit, Words: list.Language.Bit == own && all >= 2 ? all + 1 : all) // a close call goes to the reader's
        ).ToList();
        var most = counts.Select(count => count.Words).DefaultIfEmpty().Max();
        var best = counts.Where(count => count.Words == most).Sum(count => count.Bit);
        _skipped = best == 0 || (best & own) != 0 ? own : best;
        // Technical terms are English in all languages.
        Languages = best | own | SearchLanguage.All.Single(language => language.Code == "en").Bit;
        TellLanguage = most >= 2;
    }

    /// <summary>The bits of the languages that the question probably has.</summary>
    public int Languages { get; }

    /// <summary>The question has enough common words to be sure of its <see cref="Languages"/>.</summary>
    public bool TellLanguage { get; }

    public bool Contains(string word) =>
        Lists.Any(list => (list.Language.HasOwnScript || (_skipped & list.Language.Bit) != 0) && list.All.Contains(word));

    private static IEnumerable<string> StopWordsOf(string language) =>
        language switch
        {
            "ar" => ArabicAnalyzer.DefaultStopSet,
            "cs" => CzechAnalyzer.DefaultStopSet,
            "da" => DanishAnalyzer.DefaultStopSet,
            "de" => GermanAnalyzer.DefaultStopSet.Concat(German.Split(' ')),
            "el" => GreekAnalyzer.DefaultStopSet,
            "en" => EnglishAnalyzer.DefaultStopSet.Concat(English.Split(' ')),
            "es" => SpanishAnalyzer.DefaultStopSet,
            "fi" => FinnishAnalyzer.DefaultStopSet,
            "fr" => FrenchAnalyzer.DefaultStopSet,
            "hi" => HindiAnalyzer.DefaultStopSet,
            "hu" => HungarianAnalyzer.DefaultStopSet,
            "id" => IndonesianAnalyzer.DefaultStopSet,
            "it" => ItalianAnalyzer.DefaultStopSet,
            "nl" => DutchAnalyzer.DefaultStopSet,
            "no" => NorwegianAnalyzer.DefaultStopSet,
            "pl" => Polish.Split(' '),
            "pt" => PortugueseAnalyzer.DefaultStopSet,
            "ro" => RomanianAnalyzer.DefaultStopSet,
            "ru" => RussianAnalyzer.DefaultStopSet,
            "sv" => SwedishAnalyzer.DefaultStopSet,
            "tr" => TurkishAnalyzer.DefaultStopSet,
            _ => throw new ArgumentException($"The language {language} has no list of common words.", nameof(language)),
        };
}
