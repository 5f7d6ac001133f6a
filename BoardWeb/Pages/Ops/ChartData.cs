using System.Globalization;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>The history as lines for the charts, and as a table for readers who do not see them.</summary>
/// <param name="Report">The figures of all nodes.</param>
/// <param name="Only">The node to show; null for all.</param>
public sealed record ChartData(HistoryReport Report, string? Only)
{
    /// <summary>The table has at most this many periods: 5 minutes each for an hour, 2 hours each for a day.</summary>
    private const int Columns = 12;

    /// <summary>The number of colors in ops.css.</summary>
    private const int Colors = 8;

    /// <summary>The shown nodes. A node has the same color on all pages.</summary>
    public IEnumerable<(NodeFigures Figures, int Color)> Lines =>
        Report.Nodes.Select((node, i) => (Figures: node, Color: i % Colors)).Where(line => Only is null || line.Figures.Node == Only);

    /// <summary>The start of each period of the table.</summary>
    public IEnumerable<DateTimeOffset> Periods =>
        Enumerable.Range(0, Columns).Select(i => DateTimeOffset.FromUnixTimeSeconds(Report.From + (i * PeriodSeconds)));

    private long PeriodSeconds => (long)Report.Steps * Report.StepSeconds / Columns;

    /// <summary>The present value of a figure for all shown nodes together.</summary>
    public string Total(Figure figure)
    {
        double[] values = [.. Lines.Select(line => line.Figures.Now is { } now ? figure.Of(now) : null).OfType<double>()];
        return Figure.Format(values.Length > 0 ? figure.Total(values) : null);
    }

    /// <summary>One value for each step, separated by commas. A step without a value is empty.</summary>
    public string Points(NodeFigures node, Figure figure)
    {
        var points = new string?[Report.Steps];
        foreach (var sample in node.Samples)
            points[(sample.At - Report.From) / Report.StepSeconds] = figure.Of(sample)?.ToString("0.##", CultureInfo.InvariantCulture);
        return string.Join(',', points);
    }

    /// <summary>One sample for each of the <see cref="Periods"/>.</summary>
    public IEnumerable<Sample> Row(NodeFigures node) =>
        Periods
            .Select(start => start.ToUnixTimeSeconds())
            .Select(at => Sample.Combine(at, [.. node.Samples.Where(s => s.At >= at && s.At < at + PeriodSeconds)]));
}
