namespace Connect.BoardWeb.Reading.Search;

/// <summary>One way in which a term can be written.</summary>
/// <param name="Phrase">In the query language of FTS5.</param>
/// <param name="Languages">It counts only in posts of these.</param>
/// <param name="Parts">The bits of the parts that can have it.</param>
/// <param name="InPieces">It also finds pieces of <see cref="Identifiers"/>.</param>
internal sealed record TermVariant(string Phrase, int Languages, int Parts, bool InPieces);

/// <summary>Translates a search into the query language of SQLite FTS5.</summary>
internal static class IndexExpression
{
    public static string Is(string column, IEnumerable<Guid> ids) => $"{column} : ({string.Join(" OR ", ids.Select(id => $"\"{id:N}\""))})";

    /// <summary>The term as it was typed, its other spellings, and the forms of its word that the index has.</summary>
    public static List<TermVariant> VariantsOf(SearchTerm term, IndexReader index)
    {
        var vocabulary = new SearchVocabulary(index.Statements);
        var phrase = $"\"{string.Join(' ', term.Words)}\"{(term.IsBeginning ? " *" : "")}";
        var parts = term.Words.SkipLast(term.IsBeginning ? 1 : 0).Aggregate(-1, (common, word) => common & vocabulary.PartsOf(word));
        var forms = term.Forms is { } word ? vocabulary.FormsOf(word) : [];
        return
        [
            new(phrase, SearchLanguage.Any, parts, !term.IsExact),
            .. forms.Select(form => new TermVariant($"\"{form.Form}\"", form.Languages, form.Parts, InPieces: true)),
            .. term.Alternatives.SelectMany(other => VariantsOf(other, index)),
        ];
    }

    /// <summary>The variants of all excluded terms. A piece of an identifier excludes nothing.</summary>
    public static List<TermVariant> UnwantedOf(SearchQuery query, IndexReader index) =>
        [.. query.Unwanted.SelectMany(term => VariantsOf(term, index), (_, variant) => variant with { InPieces = false })];

    /// <summary>The expression for any of these variants; null if the part has none of them.</summary>
    /// <param name="languages">Those of the posts.</param>
    /// <param name="columns">Their names, with spaces between them.</param>
    public static string? AnyOf(IEnumerable<TermVariant> variants, IndexPart part, int languages, string columns)
    {
        var groups = variants
            .Where(variant => (variant.Parts & part.Bit) != 0 && (variant.Languages & languages) != 0)
            .GroupBy(variant => variant.InPieces ? $"{columns} pieces" : columns, variant => variant.Phrase)
            .Select(same => $"{{{same.Key}}} : ({string.Join(" OR ", same.Distinct())})")
            .ToList();
        return groups.Count == 0 ? null : $"({string.Join(" OR ", groups)})";
    }
}
