using Connect.LoadTests.Harness;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>One value of two builds. The two turns that ran at the same time give one ratio, so the machine's speed cancels out.</summary>
/// <param name="Checkout">The median of its turns, as is <paramref name="Baseline"/>.</param>
/// <param name="Ratio">The median of the ratios, this checkout by the baseline.</param>
/// <param name="RatioOfSums">Of all turns together. It also has rare work, which the median leaves out.</param>
public sealed record CostRow(string Name, double Checkout, double Baseline, double Ratio, double Lowest, double Highest, double RatioOfSums)
{
    /// <summary>Turns in which a build has finished nothing are only in the sums. Without other turns, the values are NaN.</summary>
    /// <param name="count">By which the <paramref name="amount"/> of a turn is divided.</param>
    public static CostRow Of(string name, List<Work> checkout, List<Work> baseline, Func<Work, double> amount, Func<Work, long> count)
    {
        var pairs = checkout
            .Zip(baseline)
            .Where(pair => count(pair.First) > 0 && count(pair.Second) > 0)
            .Select(pair => (Own: Each([pair.First]), Other: Each([pair.Second])))
            .ToList();
        var ratios = pairs.Select(pair => pair.Own / pair.Other).Where(ratio => !double.IsNaN(ratio)).DefaultIfEmpty(double.NaN).ToList();
        return new(
            name,
            pairs.Median(pair => pair.Own),
            pairs.Median(pair => pair.Other),
            ratios.Median(ratio => ratio),
            ratios.Min(),
            ratios.Max(),
            Each(checkout) / Each(baseline)
        );

        double Each(List<Work> turns) => turns.Sum(amount) / turns.Sum(count);
    }
}

/// <summary>What the same load has cost two builds at the same time.</summary>
public sealed record Cost(CostRow Board, CostRow Database, CostRow Daemon, CostRow Balancer, CostRow Node, CostRow Statements)
{
    /// <summary>How far a ratio may be from the true one.</summary>
    public const double Tolerance = 0.05;

    /// <summary>How many times as much as in a release a visit may cost.</summary>
    public const double MaxRatio = 1.1;

    /// <summary>How many times as much a visit may cost on a board with ten times the posts.</summary>
    public const double MaxTenfoldRatio = 1.5;

    /// <summary>Builds can need different numbers of requests for the same visit.</summary>
    public required CostRow Visit { get; init; }

    public required CostRow StatementsOfVisit { get; init; }

    public static Cost Of(List<Work> checkout, List<Work> baseline)
    {
        return new(
            OfRequest("board, ms for a request", work => work.Time.Board),
            OfRequest("database, ms for a request", work => work.Time.Database),
            OfRequest("daemon, ms for a request", work => work.Time.Daemon),
            OfRequest("load balancer, ms for a request", work => work.Time.Balancer),
            OfRequest("whole node, ms for a request", work => work.Time.Node),
            OfRequest("statements for a request", work => work.Statements)
        )
        {
            Visit = CostRow.Of("whole node, ms for a visit", checkout, baseline, work => work.Time.Node, work => work.Visits),
            StatementsOfVisit = CostRow.Of("statements for a visit", checkout, baseline, work => work.Statements, work => work.Visits),
        };

        CostRow OfRequest(string name, Func<Work, double> amount) => CostRow.Of(name, checkout, baseline, amount, work => work.Requests);
    }

    /// <summary>For two equal builds, of which the first has ten times the posts.</summary>
    public Verdict OfTenfold => new($"ratio: {Visit.Name}", MaxTenfoldRatio, Visit.Ratio);

    /// <param name="planted">For two equal builds, the percent that were added to the first one's board; null beside a release.</param>
    public Verdict[] Verdicts(int? planted) =>
        planted switch
        {
            null => [new($"ratio: {Visit.Name}", MaxRatio, Visit.Ratio)],
            0 => [.. Near(Board, 1), .. Near(Visit, 1)],
            _ => Near(Board, 1 + (planted.Value / 100.0)),
        };

    /// <param name="checkout">The name of its column, as is <paramref name="baseline"/>.</param>
    public string Table(string checkout, string baseline) =>
        MarkdownTable.Of(
            [Board, Database, Daemon, Balancer, Node, Visit, Statements, StatementsOfVisit],
            $"medians | {checkout} | {baseline} | ratio | its range | ratio of the sums",
            (CostRow r) =>
                $"{r.Name} | {r.Checkout:0.00} | {r.Baseline:0.00} | {r.Ratio:0.00} | {r.Lowest:0.00} to {r.Highest:0.00} "
                + $"| {r.RatioOfSums:0.00}"
        );

    private static Verdict[] Near(CostRow row, double expected) =>
        [
            new($"ratio: {row.Name}", expected - Tolerance, row.Ratio) { AtLeast = true },
            new($"ratio: {row.Name}", expected + Tolerance, row.Ratio),
        ];
}
