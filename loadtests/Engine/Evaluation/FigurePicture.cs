using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Evaluation;

/// <summary>One figure of the report as an SVG image: its charts, and below them the report's values beside ours.</summary>
/// <param name="Number">7 to 14.</param>
/// <param name="Charts">At least one. A value that is NaN is left out.</param>
public sealed record FigurePicture(int Number, IReadOnlyList<TimeChart> Charts, IReadOnlyList<ComparedValue> Values)
{
    /// <summary>Pixels.</summary>
    private const int RowHeight = 24,
        ReportedRight = 810;

    public string FileName => $"figure-{Number}.svg";

    public string Title => Charts[0].Title;

    public string Svg()
    {
        ComparedValue[] rows = [new("", "", "report of 2012", "here"), .. Values];
        var table = rows.Select((value, row) => Row(value, (row + 1) * RowHeight, row == 0 ? "head" : ""));
        return ChartImage.Of(Charts, string.Concat(table), (rows.Length + 1) * RowHeight);
    }

    private static string Row(ComparedValue value, int y, string style) =>
        ChartImage.Text(ChartImage.Left, y, value.Name.Length == 0 ? "" : value.Label, "start", style)
        + ChartImage.Text(ReportedRight, y, value.Reported, "end", style)
        + ChartImage.Text(TimeChart.Width, y, value.Measured, "end", style)
        + $"<line x1='{ChartImage.Left}' x2='{TimeChart.Width}' y1='{y + 7}' y2='{y + 7}'/>\n";
}
