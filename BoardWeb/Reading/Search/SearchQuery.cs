namespace Connect.BoardWeb.Reading.Search;

/// <summary>A word or phrase of a query.</summary>
/// <param name="Words">Its folded words, which must follow each other.</param>
/// <param name="IsExact">It was in quotes: other forms of the word do not match.</param>
/// <param name="IsBeginning">The last word only has to start with these letters.</param>
public sealed record SearchTerm(IReadOnlyList<string> Words, bool IsExact, bool IsBeginning)
{
    /// <summary>The other forms that match too; null if none do.</summary>
    public WordForms? Forms { get; init; } = IsExact || IsBeginning || Words.Count > 1 ? null : new(Words[0]);

    /// <summary>Other spellings that match too.</summary>
    public IReadOnlyList<SearchTerm> Alternatives { get; init; } = [];

    /// <summary>As it was typed, without quotes.</summary>
    public string Text { get; init; } = "";

    /// <summary>The words that are among the <see cref="Alternatives"/> because it finds nothing itself.</summary>
    public IReadOnlyList<string> Corrections { get; init; } = [];

    /// <summary>Null unless it also finds parts of words, as it does in a <see cref="Question"/>.</summary>
    internal TermParts? Parts { get; init; }

    /// <summary>This term, which then also matches as the beginning of a word.</summary>
    public SearchTerm OrBegun() =>
        this with
        {
            Alternatives = [.. Alternatives.Prepend(this).Select(term => new SearchTerm(term.Words, IsExact: true, IsBeginning: true))],
        };
}

/// <summary>
/// A search query: words that must all match in any form, "phrases in quotes", excluded -words, begin* for words that start with "begin",
/// and filters such as <c>in:channel</c> (<see cref="SearchFilters"/>).
/// </summary>
public sealed record SearchQuery(IReadOnlyList<SearchTerm> Wanted, IReadOnlyList<SearchTerm> Unwanted, SearchFilters Filters)
{
    public static readonly SearchQuery Everything = new([], [], SearchFilters.None);

    /// <summary>The maximum length in characters: enough for an error message.</summary>
    public const int MaxLength = 1000;

    /// <summary>The maximum number of words and phrases. A ranking has one bit for each.</summary>
    public const int MaxTerms = 30;

    /// <summary>Phones write these instead of straight quotes.</summary>
    private const string CurlyQuotes = "“”„«»";

    /// <summary>What the user typed.</summary>
    public string Text { get; private init; } = "";

    /// <summary>Results can lack wanted terms, unless these are in quotes.</summary>
    public bool MatchesSome { get; init; }

    /// <summary>Words that find nothing get <see cref="SearchTerm.Corrections"/>.</summary>
    public bool MendsTypos { get; init; }

    /// <summary>The text in which the excluded words are wanted.</summary>
    public string TextWithoutDashes { get; private init; } = "";

    /// <summary>The words and phrases that were too many, as they were typed.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>The words that look like filters, and are none.</summary>
    public IReadOnlyList<string> UnknownFilters { get; private init; } = [];

    /// <summary>All typed terms, also those beyond <see cref="MaxTerms"/>.</summary>
    internal IReadOnlyList<(SearchTerm Term, bool IsUnwanted)> Typed { get; private init; } = [];

    /// <summary>Parses the input of a user.</summary>
    /// <param name="filters">Filters from other fields. Filters in the text replace them.</param>
    /// <param name="others">The names of the <see cref="ISearchFilter"/>s.</param>
    /// <returns>The query, or the error. Both are null if the input is empty.</returns>
    public static (SearchQuery? Query, string? Fault) Parse(string? text, SearchFilters? filters = null, IEnumerable<string>? others = null)
    {
        text = string.Concat((text ?? "").Select(c => CurlyQuotes.Contains(c, StringComparison.Ordinal) ? '"' : c)).Trim();
        filters ??= SearchFilters.None;
        if (text.Length == 0 && filters.IsEmpty)
            return (null, null);
        if (text.Length > MaxLength)
            return (null, T["SearchTooLong", MaxLength]);
        var (typed, terms, dashes) = (SearchFilters.None, new List<(SearchTerm Term, bool IsUnwanted)>(), new HashSet<int>());
        foreach (var part in Parts(text, others ?? []))
        {
            if (part.Filter is { } name)
            {
                (typed, var fault) = part.IsUnwanted ? typed.Without(name, part.Text) : typed.With(name, part.Text);
                if (fault is not null)
                    return (null, fault);
            }
            else if (TermOf(part) is { } term)
            {
                terms.Add((term with { Text = part.Text }, part.IsUnwanted));
                if (part.IsUnwanted)
                    dashes.Add(part.Start);
            }
        }
        var used = terms.Take(MaxTerms).ToLookup(each => each.IsUnwanted, each => each.Term);
        var (wanted, unwanted) = (used[false].ToList(), used[true].ToList());
        var withoutDashes = string.Concat(text.Where((_, at) => !dashes.Contains(at)));
        var unknown = terms.Where(each => !each.Term.IsExact && SearchFilters.LooksLikeOne(each.Term.Text, others ?? []));
        filters = filters.ReplacedBy(typed);
        // Posts cannot be found only by what they do not contain.
        return wanted.Count == 0 && (filters.IsEmpty || unwanted.Count > 0 && !filters.HasNames)
            ? (null, T["SearchNoWord"])
            : (
                new(wanted, unwanted, filters)
                {
                    Text = text,
                    Typed = terms,
                    UnknownFilters = [.. unknown.Select(each => each.Term.Text).Distinct()],
                    LeftOut = [.. terms.Skip(MaxTerms).Select(each => each.Term.Text)],
                    TextWithoutDashes = withoutDashes,
                },
                null
            );
    }

    /// <summary>True if the sign can have a meaning in a search.</summary>
    internal static bool IsSyntax(char sign) => sign is '"' or '-' or '*' or ':' || CurlyQuotes.Contains(sign, StringComparison.Ordinal);

    private static SearchTerm? TermOf(Part part)
    {
        List<string> words = [.. SearchWords.Of(part.Text).Select(w => w.Text)];
        if (words.Count == 0)
            return null;
        if (part.IsQuoted)
            return new(words, true, false);
        var isBeginning = part.Text.EndsWith('*');
        if (!isBeginning && SearchWords.IsHangul(words[^1][0]) && WordForms.WithoutKoreanParticle(words[^1]) is { Length: > 1 } noun)
            (words[^1], isBeginning) = (noun, true);
        var others = Spellings.Of(part.Text).Select(s => new SearchTerm([.. SearchWords.Of(s).Select(w => w.Text)], true, isBeginning));
        return new(words, false, isBeginning) { Alternatives = [.. others.Where(t => t.Words.Count > 0)] };
    }

    private static IEnumerable<Part> Parts(string text, IEnumerable<string> others)
    {
        for (var i = 0; i < text.Length; )
        {
            if (char.IsWhiteSpace(text[i]))
            {
                i++;
                continue;
            }
            // Two dashes begin an option of a command.
            var (start, isUnwanted) = (i, text.AsSpan(i) is ['-', not '-', ..]);
            if (isUnwanted)
                i++;
            var filter = SearchFilters.NameAt(text, i, others);
            if (filter is not null)
                i += filter.Length + 1;
            var isQuoted = i < text.Length && text[i] == '"';
            if (isQuoted)
                i++;
            var end = i;
            while (end < text.Length && text[end] != '"' && (isQuoted || !char.IsWhiteSpace(text[end])))
                end++;
            yield return new(text[i..end], filter, isQuoted, isUnwanted, start);
            i = isQuoted ? end + 1 : end;
        }
    }

    /// <param name="Filter">The name of a filter; null for a word or phrase.</param>
    private readonly record struct Part(string Text, string? Filter, bool IsQuoted, bool IsUnwanted, int Start);
}
