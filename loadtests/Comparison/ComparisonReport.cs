using Connect.LoadTests.Results;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Comparison;

/// <summary>The results of all systems, as a table and a chart.</summary>
/// <param name="FileSystem">The kind of file system with the data.</param>
public sealed record ComparisonReport(ComparisonOptions Options, string FileSystem, IReadOnlyList<SystemNumbers> Systems)
{
    /// <summary>Connect should accept at least this many posts for each row that Galera accepts.</summary>
    private const double TargetRatio = 0.8;

    /// <summary>Connect's posts per second ÷ Galera's rows per second; null unless both were measured.</summary>
    public double? Ratio => RateOf(ComparedSystem.ConnectName) / RateOf(ComparedSystem.GaleraName);

    /// <summary>The targets. They apply only to Connect.</summary>
    public IReadOnlyList<Verdict> Verdicts() =>
        [
            .. Systems
                .Where(s => s.Name.StartsWith(ComparedSystem.ConnectName, StringComparison.Ordinal) && s.Clusters.Count > 0)
                .Select(s => new Verdict($"{s.Title}: acknowledged posts lost", 0, s.Clusters.Sum(c => c.Lost))),
            .. Ratio is { } ratio ? [new("Galera's rows for each post of Connect", 1 / TargetRatio, 1 / ratio)] : (Verdict[])[],
        ];

    /// <summary>The chart as SVG; null if no node was broken.</summary>
    public string? Chart()
    {
        int[] seconds = [.. Enumerable.Range(-OutageRun.Before, OutageRun.Before + Options.After)];
        var styles = Systems.Where(s => s.Clusters.Any(c => c.Outage is not null)).Zip(ChartImage.Styles).ToArray();
        if (styles.Length == 0)
            return null;
        return ChartImage.Of([
            .. Options.Faults.Select(fault => new TimeChart(
                $"Writes per second on the two other nodes, {fault} of one node at 0 s",
                seconds,
                [.. styles.Select(s => new ChartLine(s.First.Title, s.Second, OutageOf(s.First, fault)?.PerSecond ?? []))]
            )),
        ]);
    }

    /// <param name="chart">The name of the chart's file; null if there is none.</param>
    public string Body(string? chart) =>
        (Ratio is { } ratio ? $"**Connect ÷ Galera: {ratio:0.00}** at {Options.Clients} clients. The target is {TargetRatio}.\n\n" : "")
        + $"{Table()}\n"
        + (chart is null ? "" : $"![Accepted writes per second while one node fails]({chart})\n\n")
        + $"""
            ## Conditions

            - Each cluster has three nodes, and all accept writes. Time-outs have their default values.
            - Every server flushes its redo log and its binary log at each commit, and has a buffer pool of 128 MB.
              Replicas have as many applier threads as those of Connect. The data is on {FileSystem}.
            - Clients connect directly to the nodes. No system has a load balancer in between.
            - The throughput is the median of three parts of {Options.During} s in all, after {Options.WarmUp} s of warm-up.
            - Each ring of Connect first gets {Options.ConnectWarmUp} s of light load, because .NET optimizes code while it runs.
            - Each fault was measured once, for {Options.After} s. One client on each node wrote every
              {OutageRun.Pace.TotalMilliseconds:0} ms, so that much of a pause is normal.

            ## What differs

            - **A write is not the same work.** Connect gets a post through HTTP. It checks the token, the topic and the text, and indexes
              the post for the search. The other systems get one INSERT of the same row, and run no application.
            - **Connect saves several posts in one transaction.** The other systems commit each row separately. An application that
              batches its rows would get more from them.
            - **An acknowledgement promises different things.** Connect answers when a second node has committed the post. Galera and
              Group Replication answer when the group has agreed on the order of the transaction; the other nodes commit it later.
            - **Galera and Group Replication do more.** They detect conflicts between any transactions, and a minority stops writing. They
              wait for seconds before they exclude a node, and these time-outs can be shortened. Connect relies on rows that cannot
              conflict.
            - **All nodes share one machine** with the clients: its processors and its disk. There is no network delay.
            """;

    private MarkdownTable<SystemNumbers> Table()
    {
        var table = new MarkdownTable<SystemNumbers>(Systems, s => s.Title);
        table.Row("version of the server", s => s.Clusters.Select(c => c.Version.Split('-')[0]).FirstOrDefault());
        Load($"**rows or posts per second**, {Options.Clients} clients", t => $"**{t.Rate:N0}**");
        Load("slowest and fastest part", t => $"{t.Parts.Min():N0} to {t.Parts.Max():N0}");
        Load("latency, median / p99, ms", t => $"{t.Latency.P50:0} / {t.Latency.P99:0}");
        Load("writes that were not accepted", t => $"{t.NotAccepted:N0}");
        Load("then all nodes had all rows after, s", t => $"{t.CatchUpSeconds:0.0}");
        Load("processor time of the clients, % of the machine", t => $"{t.GeneratorPercent:0}");
        foreach (var fault in Options.Faults)
        {
            Fault(fault, "no node accepts writes, s", o => $"{o.BothNodes}");
            Fault(fault, "one of the two others accepts none, s", o => $"{o.OneNode}");
            Fault(fault, "pause of the data flow, s", o => $"{o.DataFlow}");
            Fault(fault, "writes per second before / afterwards", o => $"{o.RateBefore:0} / {o.RateAfterwards:0}");
            Fault(fault, "writes that were not accepted", o => $"{o.NotAccepted}");
        }
        table.Row("**acknowledged writes lost**", s =>
            s.Clusters.Count == 0 ? null : $"**{s.Clusters.Sum(c => c.Lost):N0}** of {s.Clusters.Sum(c => c.Acknowledged):N0}"
        );
        return table;

        void Load(string name, Func<Throughput, string> cell) => table.Row(name, s => ThroughputOf(s) is { } t ? cell(t) : null);

        void Fault(string fault, string name, Func<Outage, string> cell) =>
            table.Row($"**{fault}**: {name}", s => OutageOf(s, fault) is { } o ? cell(o) : null);
    }

    private double? RateOf(string name) => Systems.Where(s => s.Name == name).Select(s => ThroughputOf(s)?.Rate).FirstOrDefault();

    private static Throughput? ThroughputOf(SystemNumbers system) => system.Clusters.Select(c => c.Throughput).FirstOrDefault();

    private static Outage? OutageOf(SystemNumbers system, string fault) => system.Clusters.FirstOrDefault(c => c.Fault == fault)?.Outage;
}
