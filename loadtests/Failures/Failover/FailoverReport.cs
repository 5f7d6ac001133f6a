using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>Judges a failover measurement and writes its page.</summary>
public static class FailoverReport
{
    /// <summary>The smallest number of kills that says anything about a 99th percentile.</summary>
    public const int FewestRounds = 30;

    internal const string Headings = "# | victim | row arrived | balancer | failover time | detected | change of source | healthy again, s";

    /// <summary>Failover times of all rounds in ms. A failed failover counts with <see cref="FailoverOptions.RoundTimeout"/>.</summary>
    public static IReadOnlyList<double> Results(FailoverNumbers n) =>
        [.. n.Rounds.Select(r => r.ResultMs ?? FailoverOptions.RoundTimeout.TotalMilliseconds)];

    public static IReadOnlyList<Verdict> Verdicts(FailoverNumbers n)
    {
        var (median, p99) = n.Options.Signal == KillSignal.Stop ? (2500, 4000) : (500, 1500);
        var results = new Percentiles(Results(n));
        var verdicts = new List<Verdict>
        {
            new("median failover time, ms", median, results.Count > 0 ? results[50] : null),
            new("p99 of the failover time (under 100 kills: the maximum), ms", p99, results.Count > 0 ? results[99] : null),
            new("failovers that did not complete", 0, n.Rounds.Count(r => r.ResultMs is null)),
            new("copies that differ at the end or could not be compared (checksum)", 0, n.ChecksumEqual ? 0 : 1),
        };
        if (n.Load is null)
            return verdicts;
        verdicts.AddRange(LedgerVerdict.Targets(n.Ledger));
        verdicts.Add(new("posts given up after 30 s", 0, n.Ledger?.GivenUp));
        verdicts.Add(new("failed requests outside the detection window", 0, n.Failures.Count(f => !f.Inside)));
        verdicts.Add(new("wrong answers", 0, n.Load.Outcomes[Outcome.Wrong]));
        return verdicts;
    }

    public static IReadOnlyList<string> Void(FailoverNumbers n)
    {
        var faults = new List<string>();
        if (n.Ended.Length > 0)
            faults.Add($"the run ended after {n.Rounds.Count} of {n.Options.Rounds} rounds: {n.Ended}");
        if (n.Rounds.Count < FewestRounds)
            faults.Add($"only {n.Rounds.Count} kills; a valid result needs {FewestRounds}");
        if (n.Rounds.Where(r => !r.SourceProven).Select(r => r.Number).ToArray() is { Length: > 0 } unproven)
            faults.Add(
                $"in round {string.Join(", ", unproven)} the successor's source could not be read, so the path of the row is not proven"
            );
        if (n.Rounds.Where(r => !r.ServedBefore).Select(r => r.Number).ToArray() is { Length: > 0 } idle)
            faults.Add($"in round {string.Join(", ", idle)} the load balancer sent no requests to the victim before the kill");
        if (n.Load is not null)
            faults.AddRange(n.Load.Void);
        return faults;
    }

    public static string Body(FailoverNumbers n)
    {
        var (signal, parts) = (n.Options.Signal.ToString(), n.Options.What == "node" ? "server, board and daemon" : "the server");
        Summary Times(Func<Round, double?> time) => Summary.Of(n.Rounds.Select(time).OfType<double>());
        var times = SummaryTable.Of(
            "ms after the kill",
            ("**failover time** (the later of the next two)", Summary.Of(Results(n))),
            ("a row written after the kill has reached the successor", Times(r => r.FlowMs)),
            ("removed from the load balancer", Times(r => r.BalancerMs)),
            ("the successor starts to change its source (its audit log)", Times(r => r.DetectedMs)),
            ("duration of the change", Times(r => r.RepointMs)),
            ("healthy again after `start`, **s**", Times(r => r.HealedSeconds))
        );
        return $"""
            {n.Engine}; SIG{signal.ToUpperInvariant()} to {parts} of each node in turn,
            {n.Rounds.Count} times, under {n.Options.Load:0.#} posts a second; seed {n.Options.Seed}.

            {times}{(n.Load is { } load ? LoadSection(n, load) : "")}
            ## Every kill

            {MarkdownTable.Of(n.Rounds, Headings, Row)}
            """;
    }

    private static string LoadSection(FailoverNumbers n, LoadResult load) =>
        $"\n## Load\n\n```\n{LoadText.Of(load).TrimEnd()}\n```\n\n"
        + $"Failed requests (each was repeated with the same idempotency key): {n.Failures.Count}, "
        + $"of these {n.Failures.Count(f => !f.Inside)} outside the window from a kill to its result + 100 ms"
        + string.Concat(n.Failures.CountBy(f => f.Detail).Select(same => $"; {same.Value} × {same.Key}"))
        + $".\n{n.Ledger?.Sentence()}\n";

    internal static string Row(Round r) =>
        $"{r.Number} | {r.Victim} | {Shown(r.FlowMs)} | {Shown(r.BalancerMs)} | {Shown(r.ResultMs)} | {Shown(r.DetectedMs)} "
        + $"| {Shown(r.RepointMs)} | {Shown(r.HealedSeconds, "0.0")}";

    private static string Shown(double? value, string format = "0") => value?.ToString(format) ?? "none";
}
