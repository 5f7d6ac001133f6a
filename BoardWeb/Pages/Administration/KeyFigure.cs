using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>A large number with a small chart, in the language of the request.</summary>
/// <param name="Note">Follows the number.</param>
/// <param name="Points">The line passes over those without a value. Without any, there is no chart.</param>
public sealed record KeyFigure(string Id, string Title, string Value, string Note, IReadOnlyList<int?> Points)
{
    /// <summary>Stands for a figure without a value.</summary>
    public const string None = "–";

    /// <summary>The size of the chart's coordinates.</summary>
    public const int Width = 360,
        Height = 40;

    /// <summary>After a lower value, a percentage says less than the difference.</summary>
    private const int MinForPercent = 50;

    /// <summary>The labels of a larger chart: its highest value, its beginning and its end. Null for a small chart.</summary>
    public (string Highest, string First, string Last)? Axes { get; init; }

    /// <summary>The points of an SVG line. The chart begins at 0.</summary>
    public string Line
    {
        get
        {
            IReadOnlyList<int?> values = Points.Count > 1 ? Points : [Points.Sum(), Points.Sum()];
            var highest = Math.Max(1L, values.Max() ?? 0);
            var line = values
                .Index()
                .Where(point => point.Item is not null)
                .Select(point => $"{point.Index * Width / (values.Count - 1)},{Height - (Height * (long?)point.Item / highest)}")
                .ToList();
            // A line from a point to itself is drawn as a dot.
            return string.Join(' ', line is [var only] ? [only, only] : line);
        }
    }

    public static KeyFigure Of(string id, string title, Trend trend)
    {
        var change = trend.Value - trend.Before;
        var note = trend.Before < MinForPercent ? T["Overview.Change", change] : T["Overview.Percent", 100.0 * change / trend.Before];
        return new(id, title, trend.Value.ToString("N0"), note, [.. trend.Points]);
    }

    public static KeyFigure OfFirstReply(Growth growth) =>
        new("first-reply", T["Overview.FirstReply"], DurationOf(growth.FirstReply), T["Overview.Median"], [.. growth.FirstReplies]);

    public static string DurationOf(int? minutes) =>
        minutes switch
        {
            null => None,
            < 120 => T.Count("Ago.Minutes", minutes.Value),
            < 48 * 60 => T.Count("Ago.Hours", minutes.Value / 60),
            _ => T.Count("Ago.Days", minutes.Value / (24 * 60)),
        };
}
