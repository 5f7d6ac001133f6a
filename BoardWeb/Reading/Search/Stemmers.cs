using Lucene.Net.Analysis;
using Lucene.Net.Analysis.TokenAttributes;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Runs the stemmers of all languages. A set of them is a number with one bit for each.</summary>
internal static class Stemmers
{
    private static readonly (SearchLanguage Language, Func<TokenStream, TokenStream> Stemmer)[] All =
    [
        .. SearchLanguage.All.SelectMany(language => language.Stemmers, (language, stemmer) => (language, stemmer)),
    ];

    /// <summary>The bits of their languages; <see cref="SearchLanguage.Any"/> if the script of one tells its language.</summary>
    public static int LanguagesOf(long stemmers)
    {
        var languages = 0;
        for (var i = 0; i < All.Length; i++)
            if ((stemmers & (1L << i)) != 0)
                languages |= All[i].Language.HasOwnScript ? SearchLanguage.Any : All[i].Language.Bit;
        return languages;
    }

    /// <summary>For each word its stems, each with the stemmers that give it.</summary>
    /// <param name="words">Folded words.</param>
    /// <param name="languages">Of the languages in Latin letters, only these count.</param>
    public static List<Dictionary<string, long>> StemsOf(List<string> words, int languages = SearchLanguage.Any)
    {
        var found = words.ConvertAll(_ => new Dictionary<string, long>());
        for (var i = 0; i < All.Length; i++)
        {
            var (language, stemmer) = All[i];
            if (!language.HasOwnScript && (languages & language.Bit) == 0)
                continue;
            var places = Enumerable.Range(0, words.Count).Where(place => language.Writes(words[place][0])).ToList();
            if (places.Count == 0)
                continue;
            using var stream = stemmer(new WordStream(places.ConvertAll(place => words[place])));
            var term = stream.GetAttribute<ICharTermAttribute>();
            stream.Reset();
            foreach (var stems in places.TakeWhile(_ => stream.IncrementToken()).Select(place => found[place]))
            {
                var stem = term.ToString()!;
                stems[stem] = stems.GetValueOrDefault(stem) | (1L << i);
            }
        }
        return found;
    }

    /// <summary>Gives words to the library, which works on streams.</summary>
    private sealed class WordStream : TokenStream
    {
        private readonly List<string> _words;
        private readonly ICharTermAttribute _term;
        private int _next;

        public WordStream(List<string> words) => (_words, _term) = (words, AddAttribute<ICharTermAttribute>());

        public override bool IncrementToken()
        {
            if (_next == _words.Count)
                return false;
            ClearAttributes();
            _term.SetEmpty().Append(_words[_next++]);
            return true;
        }
    }
}
