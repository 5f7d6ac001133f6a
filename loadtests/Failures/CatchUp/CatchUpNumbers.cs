using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.CatchUp;

/// <summary>The results of a measurement of catching up.</summary>
/// <param name="AwaySeconds">From the kill to the start of the node's daemon.</param>
/// <param name="AcknowledgedAway">Posts acknowledged in that time.</param>
/// <param name="Audit">The latest audit entries of the node that was away.</param>
/// <param name="Copies">Differences between the nodes' tables, found with SQL instead of the daemons' checksum; empty if there are
/// none.</param>
/// <param name="MachineBefore">The machine's load average (one minute) when the node was started again.</param>
/// <param name="MachineDuring">The load average at the end of the measurement.</param>
public sealed record CatchUpNumbers(
    string Engine,
    IReadOnlyList<string> RingNodes,
    CatchUpOptions Options,
    double AwaySeconds,
    int AcknowledgedAway,
    CatchUpReading Reading,
    IReadOnlyList<CatchUpProgress> Standings,
    IReadOnlyList<AuditEntry> Audit,
    IReadOnlyDictionary<Outcome, int> Outcomes,
    int Overflow,
    Summary Latency,
    Summary Lateness,
    IReadOnlyDictionary<string, int> Failures,
    LedgerVerdict Ledger,
    ChecksumReport? Checksum,
    IReadOnlyList<string> Copies,
    double MachineBefore,
    double MachineDuring
)
{
    /// <summary>Posts acknowledged per second while the node was away, as measured.</summary>
    public double LoadSpeed => AcknowledgedAway / AwaySeconds;

    /// <summary>Missed posts ÷ time until the node had caught up, as a multiple of <see cref="LoadSpeed"/>. The time includes starting;
    /// posts that arrived meanwhile are not counted.</summary>
    public double? Ratio => Reading.CaughtUp is { } seconds ? Reading.Missed / seconds / LoadSpeed : null;

    /// <summary>The same ratio including the posts that arrived meanwhile.</summary>
    public double? RatioWithNew => Reading.CaughtUp is { } seconds ? Reading.Applied / seconds / LoadSpeed : null;

    /// <summary>Posts applied per second by replication, without the time for starting and for joining the load balancer.</summary>
    public double? ApplySpeed => Reading.Applying is > 0 and var seconds ? Reading.Applied / seconds : null;

    public bool ChecksumEqual => Checksum.IsEqualOnAll(RingNodes);

    /// <summary>A verdict compares with a maximum, so the required speed is expressed as a time.</summary>
    public IReadOnlyList<Verdict> Verdicts =>
        [
            new(
                $"seconds from the start of its daemon until it serves and has all posts ({Options.Times:0.#} times the rate of the load: "
                    + $"{Reading.Missed} posts missed ÷ {Options.Times:0.#} ÷ {LoadSpeed:0.0} a second)",
                Reading.Missed / Options.Times / LoadSpeed,
                Reading.CaughtUp
            ),
            .. LedgerVerdict.Targets(Ledger),
            new("tables that differ or could not be compared (checksum)", 0, ChecksumEqual ? 0 : 1),
            new("tables that differ (SHA-256 over all rows, in SQL)", 0, Copies.Count),
            new("posts given up after 30 s", 0, Ledger.GivenUp),
            new("wrong answers", 0, Outcomes[Outcome.Wrong]),
        ];

    public IReadOnlyList<string> Void => [.. Faults()];

    public string Body()
    {
        var (r, end) = (Reading, Reading.CaughtUp ?? double.MaxValue);
        var (during, after) = (Standings.Where(s => s.At >= 0 && s.At < end).ToArray(), Standings.Where(s => s.At >= end).ToArray());
        var lag = SummaryTable.Of(
            "lag",
            ("posts, while catching up", Summary.Of(during.Select(s => (double)s.Behind))),
            ("seconds, while catching up", Summary.Of(during.Select(s => s.Lag))),
            ("posts, afterwards", Summary.Of(after.Select(s => (double)s.Behind))),
            ("seconds, afterwards", Summary.Of(after.Select(s => s.Lag)))
        );
        return $"""
            {Engine}; {Options.Victim}, one of {RingNodes.Count} nodes, was down for {AwaySeconds / 60:0.0} minutes (all its processes
            killed), while {LoadSpeed:0.0} posts a second were acknowledged; the load continued while the node caught up.

            | | |
            | --- | ---: |
            | posts missed | {r.Missed} |
            | `alive` after, s | {Shown(r.Alive)} |
            | has all posts acknowledged up to 1 s before, after, s | {Shown(r.Level)} |
            | **caught up** (both) after, s | {Shown(r.CaughtUp)} |
            | in the load balancer after, s | {Shown(r.Readers)} |
            | **× the rate of the load**: posts missed ÷ time until caught up | {Shown(Ratio)} |
            | the same, including the posts that arrived meanwhile | {Shown(RatioWithNew)} |
            | replication only: posts applied a second until the node had all posts | {Shown(ApplySpeed)} |
            | load average of the machine at the node's start and at the end | {MachineBefore:0.0}, {MachineDuring:0.0} |

            {lag}
            ## Over time

            {OverTime([.. Standings.Where(s => s.At <= end + 5)])}
            ## Load

            Over the whole run: {string.Join(", ", Outcomes.Select(o => $"{o.Key.ToString().ToLowerInvariant()} {o.Value}"))},
            not sent {Overflow}; latency from the planned send time, ms: median {Latency.P50:0}, p99 {Latency.P99:0}, max {Latency.Max:0};
            delay of the load generator: p99 {Lateness.P99:0.0} ms.
            Posts that were not acknowledged: {string.Join(", ", Failures.Select(f => $"{f.Value} × {f.Key}").DefaultIfEmpty("none"))}.
            {Ledger.Sentence()}
            """;
    }

    private IEnumerable<string> Faults()
    {
        if (Overflow > 0)
            yield return $"{Overflow} posts were not sent in time";
        if (LoadSpeed < 0.9 * Options.Rate)
            yield return $"only {LoadSpeed:0.0} of {Options.Rate:0.#} posts a second were acknowledged while the node was away";
        if (Reading.Missed < 0.9 * AcknowledgedAway)
            yield return $"the first measurement was late: the node already had {AcknowledgedAway - Reading.Missed} of the missed posts";
    }

    /// <summary>About forty lines. The JSON file contains all of them.</summary>
    private static string OverTime(CatchUpProgress[] all)
    {
        var shown = all.Where((_, i) => i % Math.Max(1, all.Length / 40) == 0 || i == all.Length - 1).ToArray();
        return MarkdownTable.Of(
            "s after the daemon's start | state | posts | posts behind | s behind | applied a second | lag reported by the server, s",
            [.. shown.Select((now, i) => Row(now, before: shown[Math.Max(0, i - 1)]))]
        );
    }

    private static string Row(CatchUpProgress s, CatchUpProgress before) =>
        $"{s.At:0.0} | {s.State?.Word() ?? "no answer"} | {s.Held} | {s.Behind} | {s.Lag:0.0} "
        + $"| {(s.At > before.At ? $"{(s.Held - before.Held) / (s.At - before.At):0}" : "-")} | {s.ServerLag?.ToString("0") ?? "-"}";

    private static string Shown(double? value) => value is { } v ? v.ToString("0.0") : "never";
}
