using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Performance.Drawings;

/// <summary>One load on one drawing.</summary>
/// <param name="People">The number of accounts that draw. Each waits for its previous edit.</param>
/// <param name="Rate">The edits per second of all of them, as planned.</param>
/// <param name="Watchers">Further open pages.</param>
/// <param name="MaxLag">The target for the 99th percentile in milliseconds; null if there is none.</param>
/// <param name="KillsNode">The second node is killed in the middle, and started again at the end.</param>
public sealed record DrawingLoad(
    string Name,
    bool IsCanvas,
    int People,
    double Rate,
    int Seconds,
    int Watchers,
    int? MaxLag,
    bool KillsNode = false
);

/// <param name="Saved">The number of acknowledged edits.</param>
/// <param name="Rate">Of these per second, until the last one was acknowledged.</param>
/// <param name="Lag">From the request until a page on another node has the edit, in milliseconds.</param>
/// <param name="Lost">Acknowledged edits that a node lacks at the end.</param>
/// <param name="Different">Pages and nodes whose hash differs from that of the first node at the end.</param>
/// <param name="Disconnected">Watchers whose stream ended early.</param>
/// <param name="Microseconds">The processor time of all nodes for one edit: of boards, daemons and database servers.</param>
/// <param name="Bytes">The compressed size of what a new page loads.</param>
public sealed record DrawingNumbers(
    DrawingLoad Load,
    int Saved,
    double Rate,
    Summary Lag,
    int Lost,
    int Different,
    int Disconnected,
    IReadOnlyDictionary<string, double> Microseconds,
    long Bytes
)
{
    /// <summary>A run that ends a little late has still kept its rate.</summary>
    private const double AllowedShortfall = 2;

    public IEnumerable<Verdict> Verdicts() =>
        [
            new($"{Load.Name}: acknowledged edits that a node lacks", 0, Lost),
            new($"{Load.Name}: pages and nodes that differ", 0, Different),
            new($"{Load.Name}: below the planned rate, %", AllowedShortfall, Math.Max(0, 100 * (1 - (Rate / Load.Rate)))),
            .. Load.MaxLag is { } limit
                ? [new Verdict($"{Load.Name}: p99 until another node's page has it, ms", limit, Lag.P99)]
                : Array.Empty<Verdict>(),
        ];

    public static string Body(IReadOnlyList<DrawingNumbers> runs)
    {
        var table = new MarkdownTable<DrawingNumbers>(runs, run => run.Load.Name);
        table.Row("people; further watchers; seconds", run => $"{run.Load.People:N0}; {run.Load.Watchers:N0}; {run.Load.Seconds}");
        table.Row("edits per second: planned; reached", run => $"{run.Load.Rate:N0}; {run.Rate:N0}");
        table.Row("acknowledged; lost", run => $"{run.Saved:N0}; {run.Lost}");
        table.Row("until another node's page has it, ms: median; p99; maximum", run =>
            $"{run.Lag.P50:N0}; {run.Lag.P99:N0}; {run.Lag.Max:N0}"
        );
        table.Row("watchers that were disconnected", run => $"{run.Disconnected}");
        foreach (var (part, name) in new[] { ("web", "boards"), ("daemon", "daemons"), ("mysql", "database servers") })
            table.Row($"processor time of the {name} for one edit, µs", run => run.Load.KillsNode ? null : $"{run.Microseconds[part]:N0}");
        table.Row("what a new page loads at the end, compressed, KB", run => $"{run.Bytes / 1000.0:N0}");
        return $"{table}\nPages are simulated, and use the nodes without the load balancer. "
            + "The processor time includes what idle nodes need.\n";
    }
}
