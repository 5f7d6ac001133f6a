using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Failures.FalseBridges;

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
            InLongPauses("after", p => p.BackByOthers),
            InLongPauses("during", p => p.AwayByOthers),
            .. LedgerVerdict.Targets(Ledger),
            new("wrong answers", 0, Outcomes[Outcome.Wrong]),
        ];

    public IReadOnlyList<string> Void => [.. Faults()];

    public string Body()
    {
        var (s, averages) = (Saturated, Summary.Of(Saturated.LoadAverages));
        var balancer = string.Concat(s.Balancer.Select(b => $"; {b.At:HH:mm:ss} {b.Node} {(b.Serves ? "in" : "out")}"));
        var audit = s.Audit.Count > 0 ? $"\nAudit log of the nodes meanwhile:\n\n```\n{string.Join('\n', s.Audit.Take(100))}\n```\n" : "";
        var kinds = MarkdownTable.Of(
            Pauses.GroupBy(p => $"{p.What} | {LengthOf(p)}"),
            "paused | length | pauses | changes of other nodes during the pause | after it | own changes | failed attempts "
                + "| whole again, s: median, max",
            KindRow
        );
        var each = MarkdownTable.Of(
            Pauses,
            "# | paused | node | length, s | others during the pause | others after it | own | healthy again, s",
            p =>
                $"{p.Number} | {p.What} | {p.Node} | {p.Lasted / 1000:0.00} | {p.AwayByOthers} | {p.BackByOthers} | {p.Own} "
                + $"| {p.HealedSeconds?.ToString("0.0") ?? "-"}"
        );
        return $"""
            {Engine}; three nodes, {Options.Rate:0.#} posts a second through the load balancer; seed {Options.Seed}.

            ## All cores busy

            {(s.Until - s.From).TotalMinutes:0.0} minutes with {Options.Busy} processes that only count: {s.ProcessorShare:P0} of the
            processor time was used, the load average was {averages.P50:0.0} (median; {averages.Max:0.0} at most; others were at work too
            where it is above the {Options.Busy} and a few). Changes of source in the audit logs: {s.Changes.Count}; in {s.Looks} samples of
            the daemons' status: {s.SourcesSeen}. Changes at the load balancer: {s.Balancer.Count}{balancer}.
            {audit}
            ## Pauses

            A short pause takes 0.2 to 1 s and must not change a source. A long pause takes 3 to 20 s: another node changes its source to
            bypass the paused node (one change), and changes it back afterwards (one change).

            {kinds}
            {each}
            ## Load

            {string.Join(", ", Outcomes.Select(o => $"{o.Key.ToString().ToLowerInvariant()} {o.Value}"))};
            latency from the planned send time, ms: median {Latency.P50:0}, p99 {Latency.P99:0}, max {Latency.Max:0}.
            {Ledger.Sentence()}
            """;
    }

    private Verdict InLongPauses(string when, Func<Pause, int?> changes) =>
        new(
            $"longer pauses: changes of source on the other nodes {when} the pause (maximum of all pauses)",
            1,
            Options.LongPauses == 0 ? 0 : Long.Max(changes)
        );

    private IEnumerable<string> Faults()
    {
        if (Ended.Length > 0)
            yield return $"the run ended after {Pauses.Count} pauses: {Ended}";
        if (Saturated.FewestBusy < Options.Busy)
            yield return $"only {Saturated.FewestBusy} of {Options.Busy} busy processes ran all the time";
        if (Options.Saturated > TimeSpan.Zero && Saturated.ProcessorShare < 0.9)
            yield return $"only {Saturated.ProcessorShare:P0} of the processor time was used: the machine was not saturated";
    }

    private static string LengthOf(Pause pause)
    {
        if (pause.HealedSeconds is not null)
            return "long";
        return pause.IsShort ? "short" : "planned as short, but longer";
    }

    private static string KindRow(IGrouping<string, Pause> kind)
    {
        var healed = Summary.Of(kind.Select(p => p.HealedSeconds).OfType<double>());
        return $"{kind.Key} | {kind.Count()} | {kind.Sum(p => p.AwayByOthers)} | {kind.Sum(p => p.BackByOthers)} | {kind.Sum(p => p.Own)} "
            + $"| {kind.Sum(p => p.Attempts)} | {(healed.Count > 0 ? $"{healed.P50:0.0}, {healed.Max:0.0}" : "-")}";
    }
}
