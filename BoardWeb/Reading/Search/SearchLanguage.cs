using System.Text.RegularExpressions;
using Lucene.Net.Analysis;
using Lucene.Net.Analysis.Ar;
using Lucene.Net.Analysis.Cz;
using Lucene.Net.Analysis.De;
using Lucene.Net.Analysis.El;
using Lucene.Net.Analysis.En;
using Lucene.Net.Analysis.Es;
using Lucene.Net.Analysis.Fr;
using Lucene.Net.Analysis.Hi;
using Lucene.Net.Analysis.Hu;
using Lucene.Net.Analysis.Id;
using Lucene.Net.Analysis.Miscellaneous;
using Lucene.Net.Analysis.No;
using Lucene.Net.Analysis.Pattern;
using Lucene.Net.Analysis.Pt;
using Lucene.Net.Analysis.Ru;
using Lucene.Net.Analysis.Snowball;
using Lucene.Net.Analysis.Sv;
using Lucene.Net.Tartarus.Snowball;
using Lucene.Net.Tartarus.Snowball.Ext;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A language whose word forms the search knows.</summary>
/// <param name="Code">The ISO 639 code.</param>
/// <param name="CommonWords">
/// Frequent short words, in their folded form. They tell which language a text has. Empty if the script tells it.
/// </param>
/// <param name="Script">The first and the last letter of the script.</param>
/// <param name="Stemmers">Reduce words to their stems. Words are forms of one word if one of these gives them the same stem.</param>
public sealed record SearchLanguage(
    string Code,
    string CommonWords,
    (char First, char Last) Script,
    params IReadOnlyList<Func<TokenStream, TokenStream>> Stemmers
)
{
    /// <summary>The bits of all languages.</summary>
    public const int Any = -1;

    /// <summary>The minimum number of common words that tell the language of a text.</summary>
    private const int MinCommonWords = 2;

    private static readonly (char, char) Latin = ('a', 'z');

    /// <summary>Korean nouns have particles instead of endings (<see cref="WordForms.WithoutKoreanParticle"/>).</summary>
    public static readonly SearchLanguage Korean = new("ko", "", ('\uAC00', '\uD7A3'));

    /// <summary>Hebrew words have articles and prepositions before them, without a space.</summary>
    public static readonly SearchLanguage Hebrew = new("he", "", ('\u05D0', '\u05EA'));

    /// <summary>The stemmers were chosen by trying them with folded words. Some leave out the plural of short words.</summary>
    public static readonly IReadOnlyList<SearchLanguage> All =
    [
        new("ar", "", ('\u0600', '\u06FF'), s => new ArabicStemFilter(s)),
        new("el", "", ('\u0370', '\u03FF'), s => new GreekStemFilter(s), s => new GreekStemFilter(new GreekStemFilter(s))),
        new("hi", "", ('\u0900', '\u097F'), s => new HindiStemFilter(s)),
        new("ru", "", ('\u0400', '\u04FF'), s => new RussianLightStemFilter(s), s => new RussianLightStemFilter(Replace(s, "і$", "и"))),
        new(
            "cs",
            "a se na je v to ze s z do jsem ale jak pro by o i tak si jsou ktery ma uz jen nebo byl kdyz pri za od co",
            Latin,
            s => new CzechStemFilter(s)
        ),
        new(
            "da",
            "og i at det er en et den til pa de med for af ikke der jeg har vi som om var han sig men kan skal du hvad nar",
            Latin,
            Snowball<DanishStemmer>
        ),
        new(
            "de",
            "der die das und ist nicht ich ein eine mit auf fur von zu den sie es auch wir im dem in sind war hat wie aber bei noch so man "
                + "am an",
            Latin,
            s => new GermanLightStemFilter(s)
        ),
        new(
            "en",
            "the and is of to that it you for this with are was not have but be they what in on my i we he she at as an or if so do can am",
            Latin,
            English
        ),
        new(
            "es",
            "el la los las que y es en un una por con para no se del lo como pero mi al esta muy mas su hay de ya cuando si",
            Latin,
            s => new SpanishLightStemFilter(s),
            Plural
        ),
        new(
            "fi",
            "on ja ei se etta oli mutta kun han ovat ole niin myos tai jos en olen mina sina tama nyt voi vain ne sen mita",
            Latin,
            Snowball<FinnishStemmer>
        ),
        new(
            "fr",
            "le la les des et est une pas pour que qui dans je vous ce sur avec nous du en un il de ne plus au mais sont ca on",
            Latin,
            s => new FrenchLightStemFilter(s)
        ),
        new(
            "hu",
            "a az es hogy nem is egy van meg de ez volt csak mint ha el ki mar vagy nekem en ezt azt kell lehet",
            Latin,
            s => new HungarianLightStemFilter(s)
        ),
        new(
            "id",
            "yang dan di itu ini untuk dengan tidak dari ada akan saya ke bisa juga kami kita pada sudah atau",
            Latin,
            s => new IndonesianStemFilter(s, false)
        ),
        new(
            "it",
            "il che di e non un una per con sono la le del della si ho ma anche i in a mi gli da lo al piu questo come se",
            Latin,
            Snowball<ItalianStemmer>
        ),
        new(
            "nl",
            "de het een en van ik is dat niet met op voor zijn we maar ook in te aan er om hij ze bij als kan naar nog wat",
            Latin,
            Snowball<DutchStemmer>
        ),
        new(
            "no",
            "og i at det er en et den til pa de med for av ikke jeg har vi som om var han seg men kan skal du hva nar",
            Latin,
            s => new NorwegianMinimalStemFilter(s)
        ),
        // There is no stemmer for Polish. Most endings of nouns are those of Czech.
        new(
            "pl",
            "i w na nie sie z to jest do ze jak ale co po mam tak o za od czy dla juz tylko przez ma jej go",
            Latin,
            s => new CzechStemFilter(s)
        ),
        new(
            "pt",
            "o os que e nao um uma para com por em do da no na se mais eu as dos a ao isso mas foi ele muito ja tem de",
            Latin,
            Portuguese,
            Plural
        ),
        new(
            "ro",
            "si de la in nu un o este cu pe pentru ca mai sunt din sa am ce care dar e au fost ai noi",
            Latin,
            Snowball<RomanianStemmer>
        ),
        new(
            "sv",
            "och att det som en ett ar inte jag med for pa av har vi i den till om var han sig men kan ska du vad nar",
            Latin,
            Snowball<SwedishStemmer>,
            s => new SwedishLightStemFilter(s)
        ),
        new(
            "tr",
            "ve bir bu icin de da ne ile cok ama gibi var daha mi ben sen o degil yok kadar her sonra olan",
            Latin,
            Snowball<TurkishStemmer>,
            s => Replace(s, "l[ae]r$", "")
        ),
    ];

    /// <summary>The places in <see cref="All"/> of the languages that have a common word.</summary>
    private static readonly Dictionary<string, int[]> ByCommonWord = All.SelectMany(
            (l, place) => l.CommonWords.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => (Word: word, Place: place))
        )
        .GroupBy(w => w.Word, w => w.Place)
        .ToDictionary(word => word.Key, word => word.ToArray());

    private static readonly Dictionary<string, int> ByCode = All.Index().ToDictionary(l => l.Item.Code, l => l.Index);

    /// <summary>Words that are no participles, or that would become other words: "organized" is no form of "organ".</summary>
    private static readonly Regex NoParticiple = new("^(evening|united)$|i[sz]ed$|(?<!ing|ed)$");

    /// <summary>The script tells the language, so the language of the text does not matter.</summary>
    public bool HasOwnScript => CommonWords.Length == 0;

    /// <summary>Stands for it in a set of languages.</summary>
    public int Bit => 1 << ByCode[Code];

    public bool Writes(char letter) => letter >= Script.First && letter <= Script.Last;

    /// <summary>
    /// The bits of the languages whose common words are most frequent in a text: usually one, several if they cannot be told apart, and
    /// <see cref="Any"/> if none was recognized.
    /// </summary>
    public static int MaskOf(IEnumerable<SearchWord> words)
    {
        var counts = new int[All.Count];
        foreach (var word in words)
        foreach (var place in ByCommonWord.GetValueOrDefault(word.Text, []))
            counts[place]++;
        var most = counts.Max();
        return most < MinCommonWords ? Any : counts.Select((count, place) => count == most ? 1 << place : 0).Sum();
    }

    private static SnowballFilter Snowball<T>(TokenStream words)
        where T : SnowballProgram, new() => new(words, new T());

    /// <summary>The careful stemmer keeps all words of its dictionary, which has "books", "meeting" and "fixed" too. So such plurals
    /// lose their ending afterwards, and another stemmer shortens the participles.</summary>
    private static SnowballFilter English(TokenStream words)
    {
        var singular = Replace(new KStemFilter(words), "(?<=ss|[cs]h)es$|(?<=..[^aious])(?<!^new)s$", "");
        return Snowball<EnglishStemmer>(new PatternKeywordMarkerFilter(singular, NoParticiple));
    }

    /// <summary>The stemmer expects accents: avião, aviões.</summary>
    private static PortugueseLightStemFilter Portuguese(TokenStream words) => new(Replace(words, "(oes|aes)$", "ao"));

    /// <summary>Removes a plural s.</summary>
    private static EnglishMinimalStemFilter Plural(TokenStream words) => new(words);

    private static PatternReplaceFilter Replace(TokenStream words, string pattern, string with) =>
        new(words, new Regex(pattern), with, false);
}
