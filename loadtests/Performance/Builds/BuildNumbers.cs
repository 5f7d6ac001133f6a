namespace Connect.LoadTests.Performance.Builds;

/// <summary>The report of two builds with one scenario.</summary>
/// <param name="FindsLimit">As in <see cref="BuildPlan"/>.</param>
public sealed record BuildNumbers(int Posts, BuildResult Checkout, BuildResult Baseline, bool FindsLimit)
{
    /// <summary>Of a turn at the same time. Many short turns give a median that a few disturbed ones do not move.</summary>
    public const int TurnSeconds = 2;

    public Cost Cost => Cost.Of(Checkout.Together, Baseline.Together);

    private BuildResult[] Both => [Checkout, Baseline];

    public IEnumerable<string> Void() =>
        Both.Where(build => FindsLimit && !RateSearch.HasLimit(build.Alternating))
            .Select(build => RateSearch.NoLimit(build.Name))
            .Concat(Both.SelectMany(build => build.Void));

    public string Body()
    {
        var (turns, seconds) = (Checkout.Together, (double)Checkout.Together.Count * TurnSeconds);
        return $"Each build has one node, and {Baseline.Name} has {Posts:n0} posts. Both got the same visits at the same time, "
            + $"for {turns.Count} turns of {TurnSeconds} s. "
            + $"Together they used {Both.Sum(b => b.Together.Sum(t => t.Time.Node)) / 1000 / seconds:0.00} cores. "
            + "The values include work in the background. Each turn gives a ratio, the first build ÷ the second, and the table has their "
            + $"median.\n\n{Cost.Table(Checkout.Name, Baseline.Name)}\n"
            + string.Concat(Both.Select(Line))
            + Alternating();

        string Line(BuildResult build) =>
            $"- {build.Name}: {build.Together.Sum(t => t.Visits) / seconds:0.#} visits and "
            + $"{build.Together.Sum(t => t.Requests) / seconds:0.#} requests per second; {build.Failed} requests failed. "
            + $"Memory (Pss): {build.Memory?.Node:0} MiB ({build.Memory}).\n";
    }

    private string Alternating()
    {
        if (Checkout.Alternating.Count == 0)
            return "";
        var best = Both.Select(build => RateSearch.Best(build.Alternating)).OfType<LoadTrial>();
        var summary = FindsLimit
            ? $"Highest rates that have held\n\n{LoadTrial.Table(best)}"
            : $"Each build alone: median and range\n\n{BuildResult.Table(Both)}";
        return $"\n## {summary}\n## Alternating turns\n\n{LoadTrial.Table(Both.SelectMany(build => build.Alternating))}";
    }
}
