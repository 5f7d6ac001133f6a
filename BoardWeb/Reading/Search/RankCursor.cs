using System.Globalization;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Where a page of a <see cref="RankedSearch"/> ends. It names and counts only what its reader can see.</summary>
/// <param name="Newest">The newest match of the first page. Later posts are not ranked, so they move no topic between pages.</param>
/// <param name="Score">That of the last topic.</param>
/// <param name="Last">The last topic; in a search without words, its newest match.</param>
/// <param name="AllTopics">Their number at the first page, on which the scores depend; null in a cursor of an earlier release.</param>
public sealed record RankCursor(Guid Newest, int Score, Guid Last, int? AllTopics)
{
    /// <summary>Null if it is not the text of a cursor.</summary>
    public static RankCursor? Of(string? text) =>
        text?.Split('.') is [var first, var second, var third, .. { Length: <= 1 } rest]
        && Guid.TryParse(first, out var newest)
        && NumberOf(second) is { } score
        && Guid.TryParse(third, out var last)
        && rest.All(number => NumberOf(number) is not null)
            ? new(newest, score, last, NumberOf(rest.FirstOrDefault()))
            : null;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Newest:N}.{Score}.{Last:N}.{AllTopics}");

    private static int? NumberOf(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
