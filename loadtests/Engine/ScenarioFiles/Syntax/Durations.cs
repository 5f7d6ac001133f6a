using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.LoadTests.ScenarioFiles.Syntax;

/// <summary>Reads durations like <c>500ms</c>, <c>1m30s</c>, <c>2 minutes</c> and <c>00:01:30</c>.</summary>
public static partial class Durations
{
    /// <summary>The samples of a run are kept in memory, and timers end at about 24 days.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(7);

    internal static TimeSpan Duration(this FileNode node) => Parse(node.Text(), node);

    /// <summary>A duration that is not 0.</summary>
    internal static TimeSpan Length(this FileNode node) =>
        node.Duration() is { Ticks: > 0 } length ? length : throw node.Mistake($"'{node.Key}' must be longer than 0.");

    /// <summary>A duration, or two with <c>..</c>, <c>-</c> or <c>to</c> between them.</summary>
    internal static (TimeSpan Least, TimeSpan Most) Range(this FileNode node)
    {
        var ends = Between().Split(node.Text(), 2);
        var (least, most) = (Parse(ends[0], node), Parse(ends[^1], node));
        return least <= most ? (least, most) : throw node.Mistake($"Write the shorter duration of '{node.Key}' first.");
    }

    /// <param name="node">For the line of a mistake.</param>
    internal static TimeSpan Parse(string text, FileNode node)
    {
        var seconds = Seconds(text.Trim())
            ?? throw node.Mistake($"'{text}' is not a duration. Write a number with its unit, like 500ms, 1.5s, 2m or 1m30s.");
        return seconds <= Longest.TotalSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw node.Mistake($"'{text}' is longer than {Longest.TotalDays} days.");
    }

    /// <summary>Null if the text is no duration.</summary>
    public static double? Seconds(string text)
    {
        if (text == "0")
            return 0;
        if (TimeSpan.TryParseExact(text, [@"h\:mm\:ss", @"h\:mm\:ss\.FFF"], CultureInfo.InvariantCulture, out var clock))
            return clock.TotalSeconds;
        if (Amounts().Match(text) is not { Success: true } match)
            return null;
        var parts = match
            .Groups["number"]
            .Captures.Zip(match.Groups["unit"].Captures, (n, unit) => double.Parse(n.Value) * Unit(unit.Value));
        return parts.Sum() is var sum && double.IsNaN(sum) ? null : sum;
    }

    private static double Unit(string unit) =>
        unit.ToLowerInvariant() switch
        {
            "ms" or "millisecond" or "milliseconds" => 0.001,
            "s" or "sec" or "second" or "seconds" => 1,
            "m" or "min" or "minute" or "minutes" => 60,
            "h" or "hour" or "hours" => 3600,
            _ => double.NaN,
        };

    [GeneratedRegex(@"^(?>(?<number>[0-9]*\.[0-9]+|[0-9]+)\s*(?<unit>[a-zA-Z]+)\s*)+$")]
    private static partial Regex Amounts();

    [GeneratedRegex(@"(?<=\w)\s*(?:\.\.|-|–| to )\s*")]
    private static partial Regex Between();
}
