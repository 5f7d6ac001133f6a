using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Builds;

/// <param name="Release">Empty if only this checkout was measured.</param>
/// <param name="Lost">Acknowledged posts that the server lacks.</param>
public sealed record DayNumbers(int Posts, int People, List<LoadTrial> Checkout, List<LoadTrial> Release, int Lost)
{
    private const int TargetRatio = 2;

    public double? Ratio => RateSearch.Best(Release) is { } old ? (RateSearch.Best(Checkout)?.Rate ?? 0) / old.Rate : null;

    private IEnumerable<LoadTrial> Highest => new[] { RateSearch.Best(Checkout), RateSearch.Best(Release) }.OfType<LoadTrial>();

    public IEnumerable<Verdict> Verdicts() =>
        [
            Release.Count > 0 ? new($"highest rate ÷ that of {Release[0].Board}", TargetRatio, Ratio) { AtLeast = true }
            : Checkout.Count > 1 ? new("turns that hold", 1, Checkout.Count(turn => turn.Holds)) { AtLeast = true }
            : new("turns that do not hold", 0, Checkout.Count(turn => !turn.Holds)),
            BuildResult.NoneLost(Lost),
        ];

    /// <summary>If this checkout has reached the target, its limit may be higher still.</summary>
    public IEnumerable<string> Void() =>
        new[] { Release, Ratio < TargetRatio ? Checkout : [] }
            .Where(turns => turns.Count > 0 && !RateSearch.HasLimit(turns))
            .Select(turns => RateSearch.NoLimit(turns[0].Board))
            .Concat(Checkout.Count > 1 && !Checkout.Exists(turn => turn.Holds || turn.IsOverloaded) ? ["no turn was valid"] : []);

    public string Body() =>
        $"{People:n0} members with open pages visit a board of {Posts:n0} posts (`loadtests/examples/day.yaml`). A rate holds if the p99 "
        + $"of all requests is under {LoadTrial.MaxMilliseconds} ms, none fails, the generator is on time, and the pages stay open. "
        + "Each build has its own node, which shares the processors with the generator."
        + (Checkout.Count + Release.Count > 1 ? $"\n\n## Highest rates that have held\n\n{LoadTrial.Table(Highest)}" : "\n")
        + $"\n## Turns\n\n{LoadTrial.Table(Checkout.Concat(Release))}"
        + string.Concat(new[] { Checkout, Release }.SelectMany(AtTheLimit).Select(Steps));

    private static IEnumerable<LoadTrial> AtTheLimit(List<LoadTrial> turns) =>
        new[] { RateSearch.Best(turns), turns.Where(turn => !turn.Holds).MinBy(turn => turn.Rate) }.OfType<LoadTrial>();

    private static string Steps(LoadTrial turn) =>
        $"\n## {turn.Board}, {turn.Rate:0} visits per second\n\n```\n{LoadText.Of(turn.Load)}```\n";
}
