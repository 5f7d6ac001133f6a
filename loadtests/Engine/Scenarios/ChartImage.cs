using System.Net;
using System.Text;

namespace Connect.LoadTests.Scenarios;

/// <summary>Draws charts below each other in an SVG image.</summary>
public static class ChartImage
{
    /// <summary>The <see cref="ChartLine.Style"/> of values from the report of 2012. They are marks with their number.</summary>
    public const string ReportStyle = "report";

    /// <summary>Pixels.</summary>
    internal const int Heading = 62,
        Margin = 24,
        Left = 60,
        LegendWidth = 190;

    /// <summary>The image has its own background, because a dark page can be shown on a system with light colors. The lines also differ in
    /// their dashes, because they often cover each other.</summary>
    private const string Css = """
        .figure { color: #1c2024; --paper: #fff; --grid: #dfe3e8; --a: #2f6fde; --b: #a86500; --c: #1b7f3b; --report: #c62828 }
        @media (prefers-color-scheme: dark) {
          .figure { color: #e6e8eb; --paper: #15181c; --grid: #39414a; --a: #7aa7ff; --b: #f2b84b; --c: #7ddc97; --report: #ff8a80 }
        }
        .figure rect { fill: var(--paper, #fff) } .figure line { stroke: var(--grid, #dfe3e8) } .figure circle { fill: currentColor }
        .figure text { font: 15px sans-serif; fill: currentColor } .figure .head { font-weight: bold }
        .figure polyline { fill: none; stroke: currentColor; stroke-width: 2.5; stroke-linejoin: round }
        .figure .a { color: var(--a) } .figure .b { color: var(--b); stroke-dasharray: 9 4 }
        .figure .c { color: var(--c); stroke-dasharray: 3 3 } .figure .report { color: var(--report) }
        .figure .d { color: var(--report); stroke-dasharray: 9 3 2 3 }
        """;

    /// <summary>The values for <see cref="ChartLine.Style"/>.</summary>
    public static IReadOnlyList<string> Styles { get; } = ["a", "b", "c", "d"];

    /// <param name="charts">At least one. A value that is NaN is left out.</param>
    /// <param name="below">Further elements below the charts, with the height <paramref name="belowHeight"/>.</param>
    public static string Of(IReadOnlyList<TimeChart> charts, string below = "", int belowHeight = 0)
    {
        const int each = Heading + TimeChart.Height;
        var size = $"{TimeChart.Width + Margin} {charts.Count * each + belowHeight}";
        var parts = charts.Select((chart, place) => $"<g transform='translate(0 {place * each + Heading})'>\n{Chart(chart)}</g>\n");
        return $"<svg xmlns='http://www.w3.org/2000/svg' class='figure' viewBox='0 0 {size}' role='img' "
            + $"aria-label=\"{WebUtility.HtmlEncode(charts[0].Title)}\">\n<style>\n{Css}\n</style>\n"
            + $"<rect width='100%' height='100%' rx='6'/>\n{string.Concat(parts)}"
            + $"<g transform='translate(0 {charts.Count * each})'>\n{below}</g>\n</svg>\n";
    }

    private static string Chart(TimeChart chart)
    {
        var svg = new StringBuilder(Text(Left, -36, chart.Title, "start", "head"));
        foreach (var (y, label) in chart.Rows)
            svg.Append($"<line x1='{Left}' x2='{TimeChart.Width}' y1='{y:0.#}' y2='{y:0.#}'/>{Text(Left - 8, y + 5, label, "end")}\n");
        foreach (var (x, label) in chart.Columns)
            svg.Append($"{Text(x, TimeChart.Height - 8, label + chart.Unit, "middle")}\n");
        foreach (var (place, line) in chart.Lines.Index())
        {
            var left = Left + place * LegendWidth;
            var sample = line.Style == ReportStyle ? Mark(left + 22, -16) : $"<polyline points='{left},-16 {left + 30},-16'/>";
            svg.Append($"<g class='{line.Style}'>{sample}{Text(left + 36, -11, line.Name, "start")}{Line(chart, line)}</g>\n");
        }
        return svg.ToString();
    }

    private static string Line(TimeChart chart, ChartLine line)
    {
        if (line.Style == ReportStyle)
            return string.Concat(chart.PlacesOf(line).Select(p => Mark(p.X, p.Y) + Text(p.X - 12, p.Y - 6, $"{p.Value:0.##}", "end")));
        var dots = chart.DotsOf(line).Select(p => $"<circle cx='{p.X:0.#}' cy='{p.Y:0.#}' r='3.5'/>");
        return $"<polyline points='{chart.PointsOf(line)}'/>{string.Concat(dots)}";
    }

    private static string Mark(double x, double y) => $"<path d='M{x - 8:0.#} {y:0.#}l8 -8l8 8l-8 8z' fill='currentColor'/>";

    internal static string Text(double x, double y, string text, string anchor, string style = "") =>
        $"<text x='{x:0.#}' y='{y:0.#}' text-anchor='{anchor}'{(style.Length > 0 ? $" class='{style}'" : "")}>"
        + $"{WebUtility.HtmlEncode(text)}</text>";
}
