using System.Net;
using System.Text;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>Draws a run as bands over time: faults, whether the ring was closed, each node's state, acknowledged posts and failed requests
/// per second, and lag. In a long run each pixel shows its worst moment.</summary>
internal sealed class TimelineSvg(NemesisNumbers n)
{
    /// <summary>Pixels.</summary>
    private const int Left = 110,
        Wide = 1060,
        Row = 16,
        Chart = 90,
        Plot = Chart - 14;

    private const string Red = "#d03b2f",
        Green = "#3ca951",
        Pale = "#bfe3c8",
        Gray = "#57606a";

    private static readonly string[] Colors = ["#4269d0", "#efb118", "#ff725c", "#6cc5b0", Green, "#ff8ab7", "#a463f2", "#97bbf5"];

    private readonly double _seconds = Math.Max(1, n.Seconds);
    private readonly StringBuilder _svg = new();

    /// <summary>The top of the next band.</summary>
    private int _y = 4;

    public static string Of(NemesisNumbers numbers) => new TimelineSvg(numbers).Draw();

    private static string ColorOf(char state) =>
        state switch
        {
            'a' => Pale,
            'j' => "#f2c14e",
            '-' => Red,
            _ => "#8b949e",
        };

    private string Draw()
    {
        foreach (var kind in n.Kinds.Where(k => k.Times > 0))
            Faults(kind.Kind);
        _y += 6;
        Runs("ring closed", m => m.Closed ? Green : Red, usual: Green);
        _y += 4;
        foreach (var (index, node) in n.RingNodes.Index())
            Runs(node, m => ColorOf(m.States[index]), usual: Pale);
        _y += 8;
        Bars("201 a second", s => s.Acknowledged, Green);
        Bars("202 a second", s => s.Pending, "#efb118");
        Bars("failed a second", s => s.Failed, Red);
        Lag();
        for (var i = 0; i <= 10; i++)
            Text(X(_seconds * i / 10), 0, $"{TimeSpan.FromSeconds(_seconds * i / 10):h\\:mm\\:ss}", anchor: i == 10 ? "end" : "middle");
        return $"<svg viewBox=\"0 0 {Left + Wide + 10} {_y + 18}\" role=\"img\" aria-label=\"Timeline of the run\" "
            + $"xmlns=\"http://www.w3.org/2000/svg\">\n{_svg}</svg>\n";
    }

    private void Faults(string kind)
    {
        Text(4, 0, kind);
        foreach (var f in n.Faults.Where(f => f.Kind == kind))
        {
            var end = f.Whole ?? _seconds;
            var held = f.RepairStarted > 0 ? f.RepairStarted : end;
            Box(f.Began, held, leastWidth: 1, 3, Row - 6, f.Violation.Length > 0 ? Red : Gray, $"{f.Number}: {f.Story}");
            if (end > held)
                Box(held, end, leastWidth: 0.5, 3, Row - 6, "#c9cfd6", $"{f.Number}: healing, {end - held:0.0} s");
        }
        _y += Row;
    }

    /// <summary>Draws adjacent samples of one color as one box. Unusual ones are at least one pixel wide.</summary>
    private void Runs(string label, Func<TimelineSample, string> colorOf, string usual)
    {
        Text(4, 0, label);
        for (var i = 0; i < n.Timeline.Count; )
        {
            var (from, color) = (n.Timeline[i].At, colorOf(n.Timeline[i]));
            while (i < n.Timeline.Count && colorOf(n.Timeline[i]) == color)
                i++;
            var to = i < n.Timeline.Count ? n.Timeline[i].At : _seconds;
            Box(from, to, leastWidth: color == usual ? 0.1 : 1, 2, Row - 4, color);
        }
        _y += Row;
    }

    private void Bars(string label, Func<LoadSecond, int> value, string color)
    {
        var step = Math.Max(1, _seconds / Wide);
        var buckets = n
            .Load.GroupBy(s => (int)(s.At / step))
            .Select(g => (At: g.Key * step, Value: g.Average(value)))
            .Where(b => b.Value > 0)
            .ToArray();
        var top = buckets.Length > 0 ? buckets.Max(b => b.Value) : 1;
        Text(4, 0, label);
        Text(4, Row, $"{top:0.#} max", Gray);
        foreach (var (at, height) in buckets)
            Box(at, at + step, leastWidth: 0.6, Chart - 8 - height / top * Plot, height / top * Plot, color);
        _y += Chart;
    }

    private void Lag()
    {
        var step = Math.Max(0.5, _seconds / Wide);
        var worst = n
            .Timeline.GroupBy(m => (int)(m.At / step))
            .Select(g => (At: g.Key * step, Lag: Enumerable.Range(0, n.RingNodes.Count).Select(i => g.Max(m => m.Lag[i])).ToArray()))
            .ToArray();
        var top = Math.Max(1, worst.SelectMany(w => w.Lag).Max() ?? 1);
        Text(4, 0, "lag, s");
        Text(4, Row, $"{top:0.#} max", Gray);
        foreach (var (i, node) in n.RingNodes.Index())
        {
            var color = Colors[i % Colors.Length];
            var points = worst.Where(w => w.Lag[i] is not null).Select(w => $"{X(w.At):0.0},{_y + Chart - 8 - w.Lag[i] / top * Plot:0.0}");
            _svg.Append($"<polyline fill=\"none\" stroke=\"{color}\" points=\"{string.Join(' ', points)}\"/>\n");
            Text(4 + i * 24, 3 * Row - 12, node, color);
        }
        _y += Chart;
    }

    private double X(double at) => Left + at / _seconds * Wide;

    /// <summary>From one second to another. <paramref name="down"/> is the distance from the top of the band.</summary>
    private void Box(double from, double to, double leastWidth, double down, double height, string color, string? title = null) =>
        _svg.Append(
            $"<rect x=\"{X(from):0.0}\" y=\"{_y + down:0.0}\" width=\"{Math.Max(leastWidth, X(to) - X(from)):0.0}\" height=\"{height:0.0}\""
                + $" fill=\"{color}\"{(title is null ? "/>" : $"><title>{WebUtility.HtmlEncode(title)}</title></rect>")}\n"
        );

    private void Text(double x, int down, string text, string color = "black", string anchor = "start") =>
        _svg.Append($"<text x=\"{x:0}\" y=\"{_y + down + 12}\" fill=\"{color}\" text-anchor=\"{anchor}\">{text}</text>\n");
}
