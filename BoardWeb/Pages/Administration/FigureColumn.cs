using System.Globalization;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>One of the <see cref="PeriodFigures"/>, as charts, tables and spreadsheets show it in the language of the request.</summary>
/// <param name="Unit">That of its values; empty for a count.</param>
/// <param name="Format">Writes a value for pages.</param>
public sealed record FigureColumn(string Id, string Title, string Unit, Func<PeriodFigures, int?> ValueOf, Func<int?, string> Format)
{
    /// <summary>Follows the value above the chart.</summary>
    public string Note { get; init; } = "";

    public static List<FigureColumn> All(bool withMembers)
    {
        List<FigureColumn> all =
        [
            new("topics", T["Figures.Topics"], "", figures => figures.Topics, Number),
            new("posts", T["Contributed.Posts"], "", figures => figures.Posts, Number),
            new("joined", T["Overview.Joined"], "", figures => figures.NewMembers, Number),
            new("authors", T["Figures.Authors"], "", figures => figures.NewAuthors, Number),
            new("answered", T["Figures.Answered"], "%", figures => PercentOf(figures.AnsweredShare), Share),
            new("solved", T["Figures.Solved"], "%", figures => PercentOf(figures.SolvedShare), Share),
            new("first-reply", T["Overview.FirstReply"], "min", figures => figures.FirstReplyMinutes, KeyFigure.DurationOf)
            {
                Note = T["Overview.Median"],
            },
        ];
        return all.FindAll(column => withMembers || column.Id != "joined");
    }

    public static string NameOf(CalendarMonth month) => month.FirstDay.ToString(T["Format.Month"], CultureInfo.CurrentCulture);

    public string TextOf(PeriodFigures figures) => Format(ValueOf(figures));

    /// <param name="months">The oldest first. A line needs at least two.</param>
    public KeyFigure ChartOf(PeriodFigures total, IReadOnlyList<(CalendarMonth Month, PeriodFigures Figures)> months)
    {
        if (months.Count < 2)
            return new($"chart-{Id}", Title, TextOf(total), Note, []);
        List<int?> points = [.. months.Select(each => ValueOf(each.Figures))];
        return new($"chart-{Id}", Title, TextOf(total), Note, points)
        {
            Axes = (Format(points.Max()), NameOf(months[0].Month), NameOf(months[^1].Month)),
        };
    }

    private static int? PercentOf(double? share) => share is { } value ? (int)Math.Round(100 * value, MidpointRounding.AwayFromZero) : null;

    private static string Number(int? count) => count?.ToString("N0", CultureInfo.CurrentCulture) ?? KeyFigure.None;

    private static string Share(int? percent) => percent is null ? KeyFigure.None : $"{percent}\u00A0%";
}
