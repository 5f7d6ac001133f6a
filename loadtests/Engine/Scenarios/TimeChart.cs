namespace Connect.LoadTests.Scenarios;

/// <summary>A line of a chart.</summary>
/// <param name="Name">The label.</param>
/// <param name="Style">The CSS class with its color.</param>
/// <param name="Values">One value for each second, or other place on the horizontal axis.</param>
public sealed record ChartLine(string Name, string Style, IReadOnlyList<double> Values);

/// <summary>A line chart over the seconds of a run or over other numbers, in the coordinates of an SVG image.</summary>
public sealed class TimeChart
{
    public const int Width = 960,
        Height = 240;

    private const int Left = 60,
        Right = 10,
        Top = 10,
        Bottom = 30,
        MostRows = 5,
        MostColumns = 10,
        MostDots = 12;

    private static readonly int[] RoundNumbers = [1, 2, 5, 10];

    private readonly IReadOnlyList<int> _seconds;
    private readonly double _top;

    /// <param name="title">Says what the values are, with their unit.</param>
    /// <param name="seconds">The seconds or other numbers, in ascending order. At least one.</param>
    /// <param name="lines">The lines. Those without a value above 0 are left out.</param>
    public TimeChart(string title, IReadOnlyList<int> seconds, params ChartLine[] lines)
    {
        (Title, _seconds) = (title, seconds);
        Lines = [.. lines.Where(l => l.Values.Any(v => v > 0))];
        var highest = Lines.SelectMany(l => l.Values).DefaultIfEmpty(0).Max();
        var row = RoundStep(highest / MostRows);
        _top = Math.Max(row, Math.Ceiling(highest / row) * row);
        Rows = [.. Enumerable.Range(0, (int)Math.Round(_top / row) + 1).Select(i => (Y(i * row), Label(i * row)))];
        var column = Math.Max(1, RoundStep((seconds[^1] - seconds[0]) / (double)MostColumns));
        var first = Math.Ceiling(seconds[0] / column) * column;
        Columns =
        [
            .. Enumerable
                .Range(0, MostColumns + 1)
                .Select(i => first + i * column)
                .Where(s => s <= seconds[^1])
                .Select(s => (X(s), Label(s))),
        ];
    }

    public string Title { get; }

    public IReadOnlyList<ChartLine> Lines { get; }

    /// <summary>Horizontal lines with their labels.</summary>
    public IReadOnlyList<(double Y, string Label)> Rows { get; }

    /// <summary>The unit after each label of the horizontal axis, with a space before it.</summary>
    public string Unit { get; init; } = " s";

    /// <summary>Labels of the horizontal axis.</summary>
    public IReadOnlyList<(double X, string Label)> Columns { get; }

    /// <summary>The part of the image with the lines, for the attribute <c>viewBox</c>.</summary>
    public static string PlotBox => $"{Left} 0 {Width - Left - Right} {Height}";

    /// <summary>A horizontal place in percent of <see cref="PlotBox"/>, so that labels keep their size on a narrow screen.</summary>
    public static string InPlot(double x) => $"{(x - Left) * 100 / (Width - Left - Right):0.##}%";

    /// <summary>The places of a line's values, except those that are NaN.</summary>
    public IReadOnlyList<(double X, double Y, double Value)> PlacesOf(ChartLine line) =>
        [.. line.Values.Select((value, i) => (X: X(_seconds[i]), Y: Y(value), Value: value)).Where(place => double.IsFinite(place.Value))];

    /// <summary>The places that get a dot: none if the line has many.</summary>
    public IReadOnlyList<(double X, double Y, double Value)> DotsOf(ChartLine line) =>
        PlacesOf(line) is { Count: <= MostDots } places ? places : [];

    /// <summary>The points of a line, for the attribute <c>points</c> of a polyline.</summary>
    public string PointsOf(ChartLine line) => string.Join(' ', PlacesOf(line).Select(place => $"{place.X:0.#},{place.Y:0.#}"));

    /// <summary>The next of 1, 2, 5, 10, 20, 50, ... or 0.1, 0.2, 0.5; at least 0.1.</summary>
    private static double RoundStep(double least)
    {
        var power = Math.Pow(10, Math.Floor(Math.Log10(Math.Max(least, 0.1))));
        return RoundNumbers.Select(f => f * power).First(step => step >= least - 1e-9);
    }

    private static string Label(double value) => value.ToString("0.#");

    private double X(double second) => Left + (second - _seconds[0]) / Math.Max(1, _seconds[^1] - _seconds[0]) * (Width - Left - Right);

    private double Y(double value) => Height - Bottom - value / _top * (Height - Bottom - Top);
}
