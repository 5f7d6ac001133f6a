namespace Connect.BoardWeb.Reading.Search;

/// <summary>What the index has of a text besides its words.</summary>
/// <param name="Joined">Words without their hyphen. They count as whole words.</param>
/// <param name="Pieces">Those of <see cref="Identifiers"/>.</param>
/// <param name="Runs">The <see cref="DigitRuns"/>.</param>
internal sealed record IndexedPieces(List<SearchWord> Joined, List<SearchWord> Pieces, List<SearchWord> Runs)
{
    /// <summary>In the index, pieces and runs begin with these signs, which no word has. With columns of their own, a search would read
    /// all places of the whole word again to find them.</summary>
    public const string OfIdentifier = "·",
        OfRun = "°";

    /// <param name="words">Those of the text.</param>
    public static IndexedPieces Of(string text, IReadOnlyList<SearchWord> words) =>
        new(Identifiers.JoinedOf(text, words), Identifiers.PiecesOf(text, words), DigitRuns.In(text, words));

    /// <summary>For the column <c>pieces</c>.</summary>
    public string Text =>
        $"{SearchWords.Joined(Joined)} {string.Join(' ', Pieces.Select(piece => OfIdentifier + piece.Text))} "
        + string.Join(' ', Runs.Select(run => OfRun + run.Text));
}
