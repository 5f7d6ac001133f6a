using System.Globalization;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Where a page of a <see cref="RankedSearch"/> ends. It names and counts only what its reader can see.</summary>
/// <param name="Newest">The newest match of the first page. Later posts are not ranked, so they move no topic between pages.</param>
/// <param name="Score">That of the last topic.</param>
/// <param name="Last">The last topic; in a search without words, its newest match.</param>
/// <param name="AllTopics">The number of topics that the reader could see at the first page. The scores depend on it.</param>
public sealed record RankCursor(Guid Newest, int Score, Guid Last, int AllTopics)
{
    /// <summary>For each wanted term, the number of topics that had it at the first page. The scores depend on these too.</summary>
    public IReadOnlyList<int> Matching { get; init; } = [];

    /// <summary>Null if it is not the text of a cursor.</summary>
    public static RankCursor? Of(string? text) =>
        text?.Split('.') is [var first, var second, var third, var fourth, .. var counts]
        && Guid.TryParse(first, out var newest)
        && NumberOf(second) is { } score
        && Guid.TryParse(third, out var last)
        && NumberOf(fourth) is { } allTopics
        && counts.Select(NumberOf).OfType<int>().ToList() is var matching
        && matching.Count == counts.Length
            ? new(newest, score, last, allTopics) { Matching = matching }
            : null;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Newest:N}.{Score}.{Last:N}.{string.Join('.', Matching.Prepend(AllTopics))}");

    private static int? NumberOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
