using System.Net;
using System.Text;

namespace Connect.LoadTests.Scenarios;

/// <summary>Draws charts below each other in an SVG file, for Markdown pages.</summary>
public static class ChartImage
{
    private const int Heading = 50,
        Margin = 20,
        PlotLeft = 60,
        LegendWidth = 200;

    /// <summary>The lines also differ in their dashes, because they often cover each other.</summary>
    private const string Css =
        "text { font: 13px sans-serif; fill: currentColor } svg { color: #1c2024 } line { stroke: #dfe3e8 } "
        + "polyline { fill: none; stroke: currentColor; stroke-width: 2.5; stroke-linejoin: round } "
        + ".a { color: #c27803; stroke-dasharray: 9 4 } .b { color: #7a5af5; stroke-dasharray: 3 3 } "
        + ".c { color: #2f6fde } .d { color: #1b7f3b; stroke-dasharray: 9 3 2 3 }";

    /// <summary>The values for <see cref="ChartLine.Style"/>.</summary>
    public static IReadOnlyList<string> Styles { get; } = ["a", "b", "c", "d"];

    public static string Of(IReadOnlyList<TimeChart> charts)
    {
        const int each = Heading + TimeChart.Height;
        var svg = new StringBuilder(
            $"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {TimeChart.Width + Margin} {charts.Count * each}'>\n"
                + $"<style>{Css}</style>\n<rect width='100%' height='100%' fill='white'/>\n"
        );
        foreach (var (index, chart) in charts.Index())
        {
            svg.Append($"<g transform='translate(0 {index * each + Heading})'>\n");
            svg.Append($"<text x='{PlotLeft}' y='-28' style='font-weight: bold'>{WebUtility.HtmlEncode(chart.Title)}</text>\n");
            foreach (var (y, label) in chart.Rows)
            {
                svg.Append($"<line x1='{PlotLeft}' x2='{TimeChart.Width}' y1='{y:0.#}' y2='{y:0.#}'/>");
                svg.Append($"<text x='{PlotLeft - 8}' y='{y + 4:0.#}' text-anchor='end'>{label}</text>\n");
            }
            foreach (var (x, label) in chart.Columns)
                svg.Append($"<text x='{x:0.#}' y='{TimeChart.Height - 8}' text-anchor='middle'>{label}{chart.Unit}</text>\n");
            foreach (var (place, line) in chart.Lines.Index())
            {
                var left = PlotLeft + place * LegendWidth;
                svg.Append($"<g class='{line.Style}'><polyline points='{left},-12 {left + 30},-12'/>");
                svg.Append($"<text x='{left + 36}' y='-8'>{WebUtility.HtmlEncode(line.Name)}</text>");
                svg.Append($"<polyline points='{chart.PointsOf(line)}'/></g>\n");
            }
            svg.Append("</g>\n");
        }
        return svg.Append("</svg>\n").ToString();
    }
}
