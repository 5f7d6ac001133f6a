using System.Text.RegularExpressions;
using Connect.LoadTests.Load;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles;

/// <summary>Reads thresholds like <c>p99 &lt; 500ms</c> and <c>errors &lt;= 1%</c>.</summary>
internal sealed partial class ThresholdReader
{
    private static readonly Outcome[] Errors = [Outcome.Rejected, Outcome.Failed, Outcome.Wrong];

    private static readonly Dictionary<string, Outcome[]> Counts = new()
    {
        ["requests"] = Enum.GetValues<Outcome>(),
        ["ok"] = [Outcome.Ok, Outcome.Pending],
        ["errors"] = Errors,
        ["pending"] = [Outcome.Pending],
        ["rejected"] = [Outcome.Rejected],
        ["failed"] = [Outcome.Failed],
        ["wrong"] = [Outcome.Wrong],
    };

    private static readonly string[] Metrics = ["p50", "p95", "p99", "median", "mean", "min", "max", "rps", .. Counts.Keys];

    private readonly List<Threshold> _thresholds = [];

    /// <summary>The errors for which the file sets a limit. The step is null if it applies to all.</summary>
    private readonly HashSet<(Outcome Outcome, string? Step)> _limited = [];

    /// <summary>The thresholds of the file, and a limit of 0 for the errors that have none.</summary>
    /// <param name="limitedElsewhere">Errors whose limit the command line sets.</param>
    public IEnumerable<Threshold> All(params Outcome[] limitedElsewhere) =>
        _thresholds.Concat(
            Errors
                .Except(limitedElsewhere)
                .Where(error => !_limited.Contains((error, null)))
                .Select(error => new Threshold(
                    $"{error.ToString().ToLowerInvariant()} requests{(_limited.Any(l => l.Outcome == error) ? " of other steps" : "")}",
                    0,
                    result => result.Samples.Count(s => s.Outcome == error && !_limited.Contains((error, s.Step)))
                ))
        );

    /// <param name="name">The name of the step or group; null for the whole run.</param>
    /// <param name="steps">The names of its requests; null for the whole run.</param>
    public void Read(FileNode list, string? name = null, HashSet<string>? steps = null)
    {
        foreach (var node in list.List())
        {
            if (Condition().Match(node.Scalar ?? "") is not { Success: true, Groups: var parts })
                throw node.Mistake("A threshold has a metric, one of < <= > >=, and a limit, like 'p99 < 500ms' or 'errors <= 1%'.");
            var (metric, relation) = (parts["metric"].Value.ToLowerInvariant(), parts["relation"].Value);
            var (title, limit, measure) = Metric(metric, parts["limit"].Value.Trim(), node);
            var isCount = Counts.ContainsKey(metric) && !title.EndsWith('%');
            if (relation == "<" && limit == 0)
                throw node.Mistake("No value is less than 0. Write <= 0.");
            // Verdicts include their limit, so a strict one becomes the next value inside.
            limit = relation switch
            {
                "<" => isCount ? limit - 1 : Math.BitDecrement(limit),
                ">" => isCount ? limit + 1 : Math.BitIncrement(limit),
                _ => limit,
            };
            var atLeast = relation[0] == '>';
            _thresholds.Add(
                new(name is null ? title : $"{name}: {title}", limit, r =>
                    measure([.. r.Samples.Where(s => steps?.Contains(s.Step!) ?? true)], r)
                )
                {
                    AtLeast = atLeast,
                }
            );
            var limited = (metric, atLeast) switch
            {
                ("ok", true) when !isCount => Errors,
                ("errors" or "rejected" or "failed" or "wrong", false) => Counts[metric],
                _ => [],
            };
            foreach (var step in steps?.ToArray<string?>() ?? [null])
                _limited.UnionWith(limited.Select(outcome => (outcome, step)));
        }
    }

    /// <returns>Latencies and shares are NaN without requests, which passes no threshold.</returns>
    private static (string Title, double Limit, Func<Sample[], LoadResult, double> Measure) Metric(
        string metric,
        string limit,
        FileNode node
    )
    {
        if (Counts.TryGetValue(metric, out var outcomes))
        {
            var (title, value) = (metric is "requests" or "errors" ? metric : metric + " requests", node with { Key = metric });
            if (limit.EndsWith('%'))
                return ($"{title}, %", (value with { Scalar = limit[..^1] }).Number(0, 100), (all, _) => 100.0 * Count(all) / all.Length);
            return long.TryParse(limit, out var count) && count >= 0
                ? (title, count, (all, _) => Count(all))
                : throw node.Mistake($"'{metric}' needs a number of requests, like 3, or a share, like 0.5%.");

            double Count(Sample[] all) => all.Count(s => outcomes.Contains(s.Outcome));
        }
        if (metric == "rps")
            return ("requests per second", (node with { Key = metric, Scalar = limit }).Number(0, 1e9), (all, r) => all.Length / r.Seconds);
        var latency = Latency(metric)
            ?? throw node.Mistake(
                $"Unknown metric '{metric}'.{Section.Suggestion(metric, Metrics)} Metrics: {string.Join(", ", Metrics)}."
            );
        var milliseconds = Durations
            .Parse(char.IsAsciiDigit(limit[^1]) && !limit.Contains(':') ? limit + "ms" : limit, node)
            .TotalMilliseconds;
        return ($"{metric} latency, ms", milliseconds, (all, _) => all.Length == 0 ? double.NaN : latency(all.Select(s => s.Latency)));
    }

    private static Func<IEnumerable<double>, double>? Latency(string metric) =>
        metric switch
        {
            "mean" or "avg" => Enumerable.Average,
            "min" => Enumerable.Min,
            "max" => Enumerable.Max,
            "median" or "med" => Latency("p50"),
            ['p', .. var text] when double.TryParse(text.Trim('(', ')'), out var percent) && percent is > 0 and <= 100 => values =>
                new Percentiles(values)[percent],
            _ => null,
        };

    [GeneratedRegex(@"^\s*(?<metric>[\w().-]+)\s*(?<relation><=|>=|<|>)\s*(?<limit>[^\s=].*)$")]
    private static partial Regex Condition();
}
