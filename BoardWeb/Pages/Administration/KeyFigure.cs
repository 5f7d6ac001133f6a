using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>A large number with a small chart, in the language of the request.</summary>
/// <param name="Note">Follows the number.</param>
public sealed record KeyFigure(string Id, string Title, string Value, string Note, IReadOnlyList<int> Points)
{
    /// <summary>The size of the chart's coordinates.</summary>
    public const int Width = 360,
        Height = 40;

    /// <summary>After a lower value, a percentage says less than the difference.</summary>
    private const int MinForPercent = 50;

    /// <summary>The points of an SVG line. The chart begins at 0.</summary>
    public string Line
    {
        get
        {
            IReadOnlyList<int> values = Points.Count > 1 ? Points : [Points.Sum(), Points.Sum()];
            var highest = Math.Max(1L, values.Max());
            var heights = values.Select(value => Height * (long)value / highest);
            return string.Join(' ', heights.Select((height, i) => $"{i * Width / (values.Count - 1)},{Height - height}"));
        }
    }

    public static KeyFigure Of(string id, string title, Trend trend)
    {
        var change = trend.Value - trend.Before;
        var note = trend.Before < MinForPercent ? T["Overview.Change", change] : T["Overview.Percent", 100.0 * change / trend.Before];
        return new(id, title, trend.Value.ToString("N0"), note, trend.Points);
    }

    public static KeyFigure OfFirstReply(Growth growth)
    {
        var value = growth.FirstReply switch
        {
            null => "–",
            < 120 and var minutes => T.Count("Ago.Minutes", minutes),
            < 48 * 60 and var minutes => T.Count("Ago.Hours", minutes / 60),
            int minutes => T.Count("Ago.Days", minutes / (24 * 60)),
        };
        return new("first-reply", T["Overview.FirstReply"], value, T["Overview.Median"], growth.FirstReplies);
    }
}
