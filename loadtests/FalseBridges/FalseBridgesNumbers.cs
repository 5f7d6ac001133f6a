using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.FalseBridges;

/// <summary>Results of the part in which every core was busy with other work.</summary>
/// <param name="ProcessorShare">The share of the machine's processor time that was used by all processes, 0 to 1.</param>
/// <param name="FewestBusy">The smallest number of busy processes at any check. Fewer than requested make the run void.</param>
/// <param name="LoadAverages">The machine's load average (one minute), every ten seconds.</param>
/// <param name="Changes">All changes of source, of all nodes, including attempts.</param>
/// <param name="SourcesSeen">Changes of source in the daemons' reports, which were read twice a second.</param>
/// <param name="Looks">How often the reports were read.</param>
/// <param name="Audit">All audit entries of all nodes.</param>
public sealed record SaturatedPart(
    DateTimeOffset From,
    DateTimeOffset Until,
    double ProcessorShare,
    int FewestBusy,
    IReadOnlyList<double> LoadAverages,
    IReadOnlyList<SourceChange> Changes,
    IReadOnlyList<BalancerChange> Balancer,
    int SourcesSeen,
    int Looks,
    IReadOnlyList<string> Audit
);

/// <summary>The results of a run.</summary>
/// <param name="Balancer">All changes of traffic in HAProxy during the run.</param>
/// <param name="Ended">Why it ended early; empty if it did not.</param>
public sealed record FalseBridgesNumbers(
    string Engine,
    FalseBridgesOptions Options,
    SaturatedPart Saturated,
    IReadOnlyList<Pause> Pauses,
    IReadOnlyList<BalancerChange> Balancer,
    IReadOnlyDictionary<Outcome, int> Outcomes,
    Summary Latency,
    LedgerVerdict Ledger,
    string Ended
)
{
    private Pause[] Short => [.. Pauses.Where(p => p.IsShort)];

    private Pause[] Long => [.. Pauses.Where(p => p.HealedSeconds is not null)];

    public IReadOnlyList<Verdict> Verdicts =>
        [
            new("saturated: changes of source on all nodes, failed attempts included", 0, Saturated.Changes.Count),
            new("saturated: changes of source seen in the daemons' status", 0, Saturated.SourcesSeen),
            new("saturated: times that a node lost its traffic", 0, Saturated.Balancer.Count(change => !change.Serves)),
            new(
                "pauses up to 1 s: changes of source on all nodes, failed attempts included",
                0,
                Options.ShortPauses > 0 && Short.Length == 0 ? null : Short.Sum(p => p.Changes.Count)
            ),
            new(
                "longer pauses: changes of source on the other nodes after the pause (maximum of all pauses)",
                1,
                Options.LongPauses == 0 ? 0
                    : Long.Length > 0 ? Long.Max(p => p.BackByOthers)
                    : null
            ),
            new(
                "longer pauses: changes of source on the other nodes during the pause (maximum of all pauses)",
                1,
                Options.LongPauses == 0 ? 0
                    : Long.Length > 0 ? Long.Max(p => p.AwayByOthers)
                    : null
            ),
            new("acknowledged posts lost", 0, Ledger.Lost.Count),
            new("posts doubled", 0, Ledger.Doubled.Count + Ledger.SharedIds),
            new("wrong answers", 0, Outcomes[Outcome.Wrong]),
        ];

    public IReadOnlyList<string> Void
    {
        get
        {
            var faults = new List<string>();
            if (Ended.Length > 0)
                faults.Add($"the run ended after {Pauses.Count} pauses: {Ended}");
            if (Saturated.FewestBusy < Options.Busy)
                faults.Add($"only {Saturated.FewestBusy} of {Options.Busy} busy processes ran all the time");
            if (Options.Saturated > TimeSpan.Zero && Saturated.ProcessorShare < 0.9)
                faults.Add($"only {Saturated.ProcessorShare:P0} of the processor time was used: the machine was not saturated");
            return faults;
        }
    }

    public string Body()
    {
        var s = Saturated;
        var page = new StringBuilder(
            $"{Engine}; three nodes, {Options.Rate:0.#} posts a second through the load balancer; seed {Options.Seed}.\n\n"
                + "## All cores busy\n\n"
        );
        page.Append(
            $"{(s.Until - s.From).TotalMinutes:0.0} minutes with {Options.Busy} processes that only count: "
                + $"{s.ProcessorShare:P0} of the processor time was used, the load average was {Summary.Of(s.LoadAverages).P50:0.0} "
                + $"(median; {Summary.Of(s.LoadAverages).Max:0.0} at most; "
                + $"others were at work too where it is above the {Options.Busy} and a few). "
        );
        var balancer = string.Join(", ", s.Balancer.Select(b => $"{b.At:HH:mm:ss} {b.Node} {(b.Serves ? "in" : "out")}"));
        page.Append(
            $"Changes of source in the audit logs: {s.Changes.Count}; in {s.Looks} samples of the daemons' status: {s.SourcesSeen}. "
                + $"Changes at the load balancer: {s.Balancer.Count}{(s.Balancer.Count > 0 ? $" ({balancer})" : "")}.\n"
        );
        if (s.Audit.Count > 0)
            page.Append($"\nAudit log of the nodes in this time:\n\n```\n{string.Join('\n', s.Audit.Take(100))}\n```\n");
        page.Append(
            "\n## Pauses\n\nA short pause takes 0.2 to 1 s and must not change a source. A long pause takes 3 to 20 s: "
                + "another node changes its source to bypass the paused node (one change), and changes it back afterwards (one change).\n\n"
        );
        page.Append(
            "| paused | length | pauses | changes of other nodes during the pause | after it | own changes | failed attempts "
                + "| whole again, s: median, max |\n| --- | --- | ---: | ---: | ---: | ---: | ---: | --- |\n"
        );
        foreach (
            var group in Pauses.GroupBy(p =>
                (
                    Length: p.HealedSeconds is null
                        ? p.IsShort
                            ? "short"
                            : "planned as short, but longer"
                        : "long",
                    p.What
                )
            )
        )
        {
            var healed = Summary.Of(group.Select(p => p.HealedSeconds).OfType<double>());
            page.Append(
                $"| {group.Key.What} | {group.Key.Length} | {group.Count()} | {group.Sum(p => p.AwayByOthers)} "
                    + $"| {group.Sum(p => p.BackByOthers)} | {group.Sum(p => p.Own)} | {group.Sum(p => p.Attempts)} "
                    + $"| {(healed.Count > 0 ? $"{healed.P50:0.0}, {healed.Max:0.0}" : "-")} |\n"
            );
        }
        page.Append(
            "\n| # | paused | node | length, s | others during the pause | others after it | own | healthy again, s |\n"
                + "| ---: | --- | --- | ---: | ---: | ---: | ---: | ---: |\n"
        );
        foreach (var p in Pauses)
            page.Append(
                $"| {p.Number} | {p.What} | {p.Node} | {p.Lasted / 1000:0.00} | {p.AwayByOthers} | {p.BackByOthers} | {p.Own} "
                    + $"| {(p.HealedSeconds is { } h ? $"{h:0.0}" : "-")} |\n"
            );
        page.Append(
            $"\n## Load\n\n"
                + $"{string.Join(", ", Outcomes.Select(o => $"{o.Key.ToString().ToLowerInvariant()} {o.Value}"))}; "
                + $"latency from the planned send time, ms: median {Latency.P50:0}, p99 {Latency.P99:0}, max {Latency.Max:0}. "
        );
        page.Append(
            $"Acknowledged {Ledger.Acknowledged}, lost {Ledger.Lost.Count}, doubled {Ledger.Doubled.Count}, given up {Ledger.GivenUp}.\n"
        );
        return page.ToString();
    }
}
