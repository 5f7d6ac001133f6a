namespace Connect.BoardWeb.Reading.Search;

/// <summary>One way in which a term can be written.</summary>
/// <param name="Match">In the query language of FTS5.</param>
/// <param name="Languages">It counts only in posts of these.</param>
/// <param name="Parts">The bits of the <see cref="IndexPart"/>s that can have it.</param>
/// <param name="InPieces">It is also looked for among the <see cref="IndexedPieces"/>.</param>
/// <param name="IsWhole">False if the term is only a part of what it matches, or the other way round.</param>
internal sealed record TermVariant(string Match, int Languages, int Parts, bool InPieces, bool IsWhole = true);

/// <summary>Translates a search into the query language of SQLite FTS5.</summary>
internal static class IndexExpression
{
    /// <summary>The number of variants in one expression. FTS5 holds pages of each in memory, and compares all of them for each row. A
    /// word can have thousands of compounds.</summary>
    private const int MaxVariants = 64;

    public static string Is(string column, IEnumerable<Guid> ids) => $"{column} : ({string.Join(" OR ", ids.Select(id => $"\"{id:N}\""))})";

    /// <summary>The term as it was typed, its other spellings, and those of its forms and parts that the index has.</summary>
    public static List<TermVariant> VariantsOf(SearchTerm term, IndexReader index)
    {
        var vocabulary = new SearchVocabulary(index.Statements);
        var variants = new List<TermVariant>();
        Add(term.Words, SearchLanguage.Any, vocabulary.UseOf(term.Words.SkipLast(term.IsBeginning ? 1 : 0)));
        foreach (var (form, languages, use) in term.Forms is { } word ? vocabulary.FormsOf(word) : [])
            Add([form], languages, use);
        if (term.Parts is { } parts)
        {
            foreach (var (compound, languages, use) in parts.Compounds.SelectMany(vocabulary.CompoundsOf))
            {
                variants.Add(new(Phrase([compound]), languages, use.Parts, InPieces: false, IsWhole: false));
                if (use.IsPiece)
                    variants.Add(new(Phrase([compound], IndexedPieces.OfRun), languages, use.Parts, InPieces: true, IsWhole: false));
            }
            foreach (var (phrases, languages) in parts.Splits)
                if (vocabulary.UseOf(phrases.SelectMany(phrase => phrase)) is var use && (use.Languages & languages) != 0)
                    variants.Add(new(AllOf(phrases), languages, use.Parts, InPieces: true, IsWhole: false));
        }
        variants.AddRange(term.Alternatives.SelectMany(other => VariantsOf(other, index)));
        return variants;

        void Add(IReadOnlyList<string> words, int languages, WordUse use)
        {
            var star = term.IsBeginning ? " *" : "";
            variants.Add(new(Phrase(words) + star, languages, use.Parts, InPieces: !term.IsExact));
            if (term.IsExact || !use.IsPiece)
                return;
            variants.Add(new(Phrase(words, IndexedPieces.OfIdentifier) + star, languages, use.Parts, InPieces: true, IsWhole: false));
            if (term.Parts is not null)
                variants.Add(new(Phrase(words, IndexedPieces.OfRun) + star, languages, use.Parts, InPieces: true, IsWhole: false));
        }
    }

    /// <summary>The variants of all excluded terms. A piece of an identifier excludes nothing.</summary>
    public static List<TermVariant> UnwantedOf(SearchQuery query, IndexReader index) =>
        [
            .. from term in query.Unwanted
            from variant in VariantsOf(term, index)
            where variant.IsWhole
            select variant with
            {
                InPieces = false,
            },
        ];

    /// <summary>A row has one of these variants if it matches one of the expressions. Empty if the part has none of them.</summary>
    /// <param name="languages">Those of the posts.</param>
    /// <param name="columns">Their names, with spaces between them.</param>
    public static List<string> AnyOf(IEnumerable<TermVariant> variants, IndexPart part, int languages, string columns) =>
        [
            .. from some in variants.Where(v => (v.Parts & part.Bit) != 0 && (v.Languages & languages) != 0).Chunk(MaxVariants)
            let groups = some.GroupBy(variant => variant.InPieces ? $"{columns} pieces" : columns, variant => variant.Match)
            select $"({string.Join(" OR ", groups.Select(same => $"{{{same.Key}}} : ({string.Join(" OR ", same.Distinct())})"))})",
        ];

    private static string Phrase(IReadOnlyList<string> words, string sign = "") => $"\"{sign}{string.Join($" {sign}", words)}\"";

    private static string AllOf(IEnumerable<IReadOnlyList<string>> phrases) =>
        $"({string.Join(" AND ", phrases.Select(words => $"({Phrase(words)} OR {Phrase(words, IndexedPieces.OfRun)})"))})";
}
