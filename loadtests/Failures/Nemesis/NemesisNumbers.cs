using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>One second of the load, by the time of the answers.</summary>
/// <param name="At">Seconds from the start of the run.</param>
/// <param name="Acknowledged">Answers with status 201.</param>
/// <param name="Pending">Answers with status 202.</param>
/// <param name="Failed">Failed requests.</param>
public sealed record LoadSecond(int At, int Acknowledged, int Pending, int Failed);

/// <summary>The results of one kind of fault.</summary>
/// <param name="Lost">Faults after which an acknowledged post was missing.</param>
/// <param name="Diverged">Faults after which copies differed.</param>
/// <param name="NotWhole">Faults after which the ring did not become healthy.</param>
/// <param name="ByOperator">Faults that needed more than a start of the stopped processes.</param>
/// <param name="MedianHeal">Seconds from the start of the repair to a healthy ring, like the minimum and the maximum.</param>
public sealed record KindCount(
    string Kind,
    string What,
    int Times,
    int Healed,
    int Lost,
    int Diverged,
    int NotWhole,
    int ByOperator,
    double? MinHeal,
    double? MedianHeal,
    double? MaxHeal
);

/// <summary>The results of a nemesis run.</summary>
/// <param name="Engine">Name and version that the servers report.</param>
/// <param name="Seconds">The length of the run.</param>
public sealed record NemesisNumbers(
    string Engine,
    IReadOnlyList<string> RingNodes,
    NemesisOptions Options,
    double Seconds,
    IReadOnlyList<FaultResult> Faults,
    IReadOnlyList<TimelineSample> Timeline,
    IReadOnlyList<LoadSecond> Load
)
{
    public int Acknowledged => Faults.Sum(f => f.Acknowledged);

    public int Revoked => Faults.Sum(f => f.Revoked);

    /// <summary>The first violation; empty if there was none.</summary>
    public string Violation => Violations is [var first, ..] ? first : "";

    /// <summary>One for each fault that had any.</summary>
    public IReadOnlyList<string> Violations =>
        [.. Faults.Where(f => f.Violation.Length > 0).Select(bad => $"fault {bad.Number} ({bad.Kind}): {bad.Violation}")];

    private IEnumerable<double> LeaveSeconds => Faults.Select(f => f.Traffic?.LeaveSeconds).OfType<double>();

    private IEnumerable<double> ReturnSeconds => Faults.Select(f => f.Traffic?.ReturnSeconds).OfType<double>();

    /// <summary>How fast nodes that could not save posts lost their traffic and got it again; empty if there were none.</summary>
    public string Traffic => TrafficLoss.Describe(LeaveSeconds, ReturnSeconds);

    public IReadOnlyList<KindCount> Kinds => [.. FaultKinds.All.Where(k => Options.Kinds.Contains(k.Name)).Select(Count)];

    public IReadOnlyList<Verdict> Verdicts =>
        [
            new("faults after which an acknowledged post was lost or doubled", 0, Faults.Count(f => f.Lost.Count + f.Doubled.Count > 0)),
            new("faults after which copies differed", 0, Faults.Count(f => f.Diverged.Count > 0)),
            new("faults after which a revoked right was in force", 0, Faults.Count(f => f.Returned.Count > 0)),
            new("faults after which the ring was not healthy in time", 0, Faults.Count(f => f.Whole is null)),
            new(
                "other violations",
                0,
                Faults.Count(f =>
                    f is { Violation.Length: > 0, Whole: not null, Lost.Count: 0, Doubled.Count: 0, Diverged.Count: 0, Returned.Count: 0 }
                )
            ),
            new("daemons and boards that ended unexpectedly", 0, Faults.Sum(f => f.Died.Count)),
            new("faults that the ring did not name", 0, Faults.Count(f => f.Diagnosis is { Seconds: null })),
            .. Within("time until a node that cannot save posts gets no traffic, s (99th percentile)", LeaveSeconds),
            .. Within("time until it gets traffic again after the cause has ended, s (99th percentile)", ReturnSeconds),
        ];

    public IReadOnlyList<string> Void =>
        Faults.Count == 0 ? ["no fault was carried out"]
        : Acknowledged == 0 ? ["no post was acknowledged"]
        : Revoked == 0 && Violation.Length == 0 ? ["no right was revoked"]
        : [];

    private static IEnumerable<Verdict> Within(string target, IEnumerable<double> seconds) =>
        seconds.Any() ? [new(target, TrafficWatch.Limit.TotalSeconds, Summary.Of(seconds).P99)] : [];

    private KindCount Count(FaultKind kind)
    {
        var faults = Faults.Where(f => f.Kind == kind.Name).ToArray();
        var heal = new Percentiles(faults.Select(f => f.HealSeconds).OfType<double>());
        double? Seconds(double percent) => heal.Count == 0 ? null : Math.Round(heal[percent], 2);
        return new(
            kind.Name,
            kind.What,
            faults.Length,
            faults.Count(f => f.Violation.Length == 0),
            faults.Count(f => f.Lost.Count > 0),
            faults.Count(f => f.Diverged.Count > 0),
            faults.Count(f => f.Whole is null),
            faults.Count(f => f.ByOperator),
            Seconds(1e-6),
            Seconds(50),
            Seconds(100)
        );
    }
}
