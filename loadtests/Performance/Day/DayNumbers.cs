using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Day;

/// <param name="Rate">Visits per second.</param>
/// <param name="OpenPages">The share of the members whose stream was open at the end.</param>
/// <param name="Processors">For each program, in percent of the machine's processor time.</param>
public sealed record DayTurn(string Board, double Rate, double OpenPages, string Processors, LoadResult Load)
{
    public const string Head = "board | visits/s | holds | requests/s | p50, ms | p99, ms | errors | open pages, % | processor time, %";

    public const int MaxMilliseconds = 200;

    /// <summary>A board may end a stream that has missed many posts. Without most streams, it would have less work.</summary>
    private const double MinOpenPages = 0.95;

    public int Errors => Load.Outcomes.Where(o => o.Key is not (Outcome.Ok or Outcome.Pending)).Sum(o => o.Value);

    /// <summary>A late generator or an unexpected answer says nothing about the limit of the board.</summary>
    public bool IsOverloaded => Load.Latency.P99 >= MaxMilliseconds || Errors > Load.Outcomes[Outcome.Wrong] || OpenPages < MinOpenPages;

    public bool Holds => !IsOverloaded && Errors == 0 && Load.Void.Count == 0;

    private string Word =>
        Holds ? "yes"
        : IsOverloaded ? "no"
        : "not valid";

    public string Row() =>
        $"{Board} | {Rate:0} | {Word} | {Load.Latency.Count / Math.Max(1, Load.Seconds):0} | {Load.Latency.P50:0.0} "
        + $"| {Load.Latency.P99:0} | {Errors} | {OpenPages * 100:0} | {Processors}";
}

/// <param name="Release">Empty if only this checkout was measured.</param>
/// <param name="Lost">Acknowledged posts that the server lacks.</param>
public sealed record DayNumbers(int Posts, int People, List<DayTurn> Checkout, List<DayTurn> Release, int Lost)
{
    /// <summary>Visits per second. Below it, a turn would take too long.</summary>
    public const int MinRate = 5;

    private const int TargetRatio = 2;

    public double? Ratio => Best(Release) is { } old ? (Best(Checkout)?.Rate ?? 0) / old.Rate : null;

    /// <summary>Up after a turn that holds, and down after one that does not. The step gets smaller at each change of direction, and
    /// larger again after three equal turns. So it can leave a rate that has held or failed by chance.</summary>
    public static double NextRate(double first, IReadOnlyList<bool> held)
    {
        var (rate, step) = (first, 2.0);
        foreach (var (i, holds) in held.Index())
        {
            if (i > 0 && holds != held[i - 1])
                step = Math.Sqrt(step);
            else if (i > 1 && holds == held[i - 2])
                step = Math.Min(2, step * step);
            rate *= holds ? step : 1 / step;
        }
        return rate;
    }

    /// <summary>True if the board was overloaded at its highest rate that has held, or at up to a fifth more.</summary>
    public static bool HasLimit(List<DayTurn> turns) =>
        Best(turns) is { } best && turns.Exists(turn => turn.IsOverloaded && turn.Rate / best.Rate is > 0.99 and <= 1.2);

    public IEnumerable<Verdict> Verdicts() =>
        [
            Release.Count > 0 ? new($"highest rate ÷ that of {Release[0].Board}", TargetRatio, Ratio) { AtLeast = true }
            : Checkout.Count > 1 ? new("turns that hold", 1, Checkout.Count(turn => turn.Holds)) { AtLeast = true }
            : new("turns that do not hold", 0, Checkout.Count(turn => !turn.Holds)),
            new("acknowledged posts that are missing", 0, Lost),
        ];

    /// <summary>If this checkout has reached the target, its limit may be higher still.</summary>
    public IEnumerable<string> Void() =>
        new[] { Release, Ratio < TargetRatio ? Checkout : [] }
            .Where(turns => turns.Count > 0 && !HasLimit(turns))
            .Select(turns => $"{turns[0].Board} has held no rate, or was not overloaded just above its highest one")
            .Concat(Checkout.Count > 1 && !Checkout.Exists(turn => turn.Holds || turn.IsOverloaded) ? ["no turn was valid"] : []);

    public string Body() =>
        $"{People:n0} members with open pages visit a board of {Posts:n0} posts (`loadtests/examples/day.yaml`). A rate holds if the p99 "
        + $"of all requests is under {DayTurn.MaxMilliseconds} ms, none fails, the generator is on time, and the pages stay open. "
        + (
            Release.Count == 0
                ? "The board shares the processors with the generator."
                : "A search of f47e6262 finds the newest posts, and later ones rank the topics, which is more work. "
                    + "Both boards use the database server and the daemon of this checkout, and share the processors with the generator."
        )
        + "\n\n## Highest rates that have held\n\n"
        + Table(new[] { Best(Checkout), Best(Release) }.OfType<DayTurn>())
        + $"\n## Turns\n\n{Table(Checkout.Concat(Release))}"
        + string.Concat(new[] { Checkout, Release }.SelectMany(AtTheLimit).Select(Steps));

    private static DayTurn? Best(List<DayTurn> turns) => turns.Where(turn => turn.Holds).MaxBy(turn => turn.Rate);

    private static IEnumerable<DayTurn> AtTheLimit(List<DayTurn> turns) =>
        new[] { Best(turns), turns.Where(turn => !turn.Holds).MinBy(turn => turn.Rate) }.OfType<DayTurn>();

    private static string Table(IEnumerable<DayTurn> turns) => MarkdownTable.Of(turns, DayTurn.Head, turn => turn.Row());

    private static string Steps(DayTurn turn) =>
        $"\n## {turn.Board}, {turn.Rate:0} visits per second\n\n```\n{LoadText.Of(turn.Load)}```\n";
}
