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

    private const string French = "où ça";

    private const string Spanish = "dónde cómo cuál cuándo quién";

    private const string Portuguese = "é";

    private const string Czech = "že";

    private const string Finnish = "myös mitä";

    private const string Polish =
        "a oraz lub gdzie kiedy dlaczego ktory ktora ktore ten ta te sa byl mi mnie moj moja przy bez ktos mozna "
        + "się że już który która które są był mój ktoś można";

    /// <summary>The words in the library's lists that are also nouns, or other words that people search for.</summary>
    private static readonly Dictionary<string, string> Meaningful = new()
    {
        ["cs"] = "článek článku články strana téma tipy zprávy nový nové první pravé",
        ["da"] = "have",
        ["de"] = "weg waren würde würden",
        ["es"] = "estado estados estada estadas era eras haya hayas tenida tenidas",
        ["fi"] = "voi",
        ["fr"] = "son ton été as aura auras avions sommes fût",
        ["hi"] = "घर वर्ग",
        ["hu"] = "cikk cikkek cikkeket bár nagy nagyobb új újabb első utolsó teljes",
        ["id"] = "kecil lama saat macam",
        ["it"] = "era faccia facciate fosse fossi",
        ["nl"] = "haar meer wezen wil waren",
        ["no"] = "ved vår",
        ["pt"] = "era",
        ["ro"] = "mine",
        ["ru"] = "жизнь человек",
        ["sv"] = "vår mina sitta",
        ["tr"] = "yüz",
    };

    private static readonly WordList[] Lists =
    [
        .. from language in SearchLanguage.All
        let telling = language.CommonWords.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let more = StopWordsOf(language.Code).Select(word => string.Join(' ', KeysIn(word)))
        let meaningful = KeysIn(Meaningful.GetValueOrDefault(language.Code, ""))
        select new WordList(language, telling.ToFrozenSet(), telling.Concat(more).ToFrozenSet(), meaningful.ToFrozenSet()),
    ];

    private readonly int _skipped;

    /// <param name="words">The words of a question, from <see cref="KeysOf"/>.</param>
    /// <param name="readers">The code of the reader's language.</param>
    public CommonWords(HashSet<string> words, string readers)
    {
        var own = Lists.Where(list => list.Language.Code == readers).Sum(list => list.Language.Bit);
        var counts = (
            from list in Lists
            let common = words.Where(list.All.Contains).ToList()
            let telling = common.Count(word => list.Telling.Contains(SearchWords.Joined(SearchWords.Of(word))))
            let all = common.Count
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

    /// <summary>The words of a term as they are compared with the lists. Latin letters keep their accents: "thé" is not "the".</summary>
    public static IEnumerable<string> KeysOf(SearchTerm term) => KeysIn(term.Text);

    public bool Contains(string word)
    {
        var lists = Lists.Where(list => list.Language.HasOwnScript || (_skipped & list.Language.Bit) != 0).ToList();
        return lists.Exists(list => list.All.Contains(word)) && !lists.Exists(list => list.Kept.Contains(word));
    }

    /// <summary>Romanian is written with commas or with cedillas.</summary>
    private static IEnumerable<string> KeysIn(string text) =>
        from word in SearchWords.Of(text)
        select char.IsAsciiLetter(word.Text[0])
            ? text[word.Start..word.End].ToLowerInvariant().Replace('ș', 'ş').Replace('ț', 'ţ')
            : word.Text;

    private static IEnumerable<string> StopWordsOf(string language) =>
        language switch
        {
            "ar" => ArabicAnalyzer.DefaultStopSet,
            "cs" => CzechAnalyzer.DefaultStopSet.Concat(Czech.Split(' ')),
            "da" => DanishAnalyzer.DefaultStopSet,
            "de" => GermanAnalyzer.DefaultStopSet.Concat(German.Split(' ')),
            "el" => GreekAnalyzer.DefaultStopSet,
            "en" => EnglishAnalyzer.DefaultStopSet.Concat(English.Split(' ')),
            "es" => SpanishAnalyzer.DefaultStopSet.Concat(Spanish.Split(' ')),
            "fi" => FinnishAnalyzer.DefaultStopSet.Concat(Finnish.Split(' ')),
            "fr" => FrenchAnalyzer.DefaultStopSet.Concat(French.Split(' ')),
            "hi" => HindiAnalyzer.DefaultStopSet,
            "hu" => HungarianAnalyzer.DefaultStopSet,
            "id" => IndonesianAnalyzer.DefaultStopSet,
            "it" => ItalianAnalyzer.DefaultStopSet,
            "nl" => DutchAnalyzer.DefaultStopSet,
            "no" => NorwegianAnalyzer.DefaultStopSet,
            "pl" => Polish.Split(' '),
            "pt" => PortugueseAnalyzer.DefaultStopSet.Concat(Portuguese.Split(' ')),
            "ro" => RomanianAnalyzer.DefaultStopSet,
            "ru" => RussianAnalyzer.DefaultStopSet,
            "sv" => SwedishAnalyzer.DefaultStopSet,
            "tr" => TurkishAnalyzer.DefaultStopSet,
            _ => throw new ArgumentException($"The language {language} has no list of common words.", nameof(language)),
        };

    /// <param name="Telling">Folded. The other words are as <see cref="KeysOf"/> gives them.</param>
    /// <param name="Kept">These help to tell the language, but are searched for.</param>
    private sealed record WordList(SearchLanguage Language, FrozenSet<string> Telling, FrozenSet<string> All, FrozenSet<string> Kept);
}
