using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Results;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>The results of all systems, as a table and a chart.</summary>
/// <param name="FileSystem">The kind of file system with the data.</param>
public sealed record ComparisonReport(ComparisonOptions Options, string FileSystem, IReadOnlyList<SystemNumbers> Systems)
{
    /// <summary>Connect should accept at least this many posts for each row that Galera accepts.</summary>
    private const double TargetRatio = 1.5;

    /// <summary>The least <see cref="Throughput.Steadiness"/>, and the highest <see cref="SystemNumbers.NewcomerRatio"/>.</summary>
    private const double TargetSteadiness = 0.7,
        TargetNewcomerRatio = 1.25;

    /// <summary>Galera's pause of the data flow should be at least so many times that of this system.</summary>
    private static readonly (string Fault, string System, string Name, double Times)[] PauseTargets =
    [
        (ComparisonOptions.Kill, ComparedSystem.ConnectName, "Connect's", 40),
        (ComparisonOptions.Freeze, ComparedSystem.SecondSourceName, "Connect's with a second source", 8),
    ];

    /// <summary>A posting person should wait at most so many seconds.</summary>
    private static readonly (string Fault, double Seconds)[] WaitTargets = [(ComparisonOptions.Kill, 0.5), (ComparisonOptions.Freeze, 2.1)];

    /// <summary>Of each database server.</summary>
    public long BufferPoolBytes { get; init; } = PlainServers.DefaultBufferPoolBytes;

    /// <summary>Connect's posts per second ÷ Galera's rows per second; null unless both were measured.</summary>
    public double? Ratio => ThroughputOf(ComparedSystem.ConnectName)?.Rate / ThroughputOf(ComparedSystem.GaleraName)?.Rate;

    private double? GaleraRate => ThroughputOf(ComparedSystem.GaleraName)?.SustainedRate;

    /// <summary>The targets for what was measured. They apply only to Connect. Between zones, it only must lose nothing.</summary>
    public IReadOnlyList<Verdict> Verdicts()
    {
        var rings = Systems.Where(s => s.Name.StartsWith(ComparedSystem.ConnectName, StringComparison.Ordinal) && s.Clusters.Count > 0);
        var lost = rings.Select(s => new Verdict($"{s.Title}: acknowledged posts lost", 0, s.Clusters.Sum(c => c.Lost)));
        return [.. Options.Distance > 0 ? lost : SpeedVerdicts().Concat(lost)];
    }

    public IEnumerable<string> Void() =>
        Systems
            .Where(s => s.Far is not null && !Options.IsDistance(s.Far.LoadedRoundTrip))
            .Select(s => $"{s.Title}: under load, the round trip between the zones was not {Options.Distance} ms");

    /// <summary>The chart as SVG; null if no node was broken.</summary>
    public string? Chart()
    {
        int[] seconds = [.. Enumerable.Range(-OutageRun.Before, OutageRun.Before + Options.After)];
        var styles = Systems.Where(s => s.Clusters.Any(c => c.Outage is not null)).Zip(ChartImage.Styles).ToArray();
        return styles.Length == 0 ? null : ChartImage.Of([.. Options.Faults.Select(ChartOf)]);

        TimeChart ChartOf(string fault)
        {
            var broken = styles.Where(s => OutageOf(s.First, fault) is not null);
            var lines = broken.Select(s => new ChartLine(s.First.Title, s.Second, OutageOf(s.First, fault)!.PerSecond));
            return new($"Writes per second on the two other nodes, {fault} of one node at 0 s", seconds, [.. lines]);
        }
    }

    /// <param name="chart">The name of the chart's file; null if there is none.</param>
    public string Body(string? chart) =>
        $"{Overview()}\n{(Options.Distance > 0 ? Zones() : "")}"
        + (chart is null ? "" : $"![Accepted writes per second while one node fails]({chart})\n\n")
        + $"""
            ## Details

            {Details()}
            ## Conditions

            - Each cluster has three nodes, and all accept writes. Time-outs have their default values.
            - Every server flushes its redo log and its binary log at each commit, and has a buffer pool of {BufferPoolBytes >> 20:N0} MB.
              Replicas have as many applier threads as those of Connect. The data is on {FileSystem}.
            - Clients connect directly to the nodes. Only the posting people use a load balancer.
            - The throughput is the median of {Options.Turns} turns of {Options.TurnSeconds:0.#} s. One thread serves all clients, for every
              system. The systems take turns, and all but the measured one are suspended.
            - Single writes and replies follow each turn. Each ring of Connect began with {Options.Posts:N0} posts, the others with none.
            - Each system first gets {Options.WarmUp} s of full load. Before that, Connect gets {Options.ConnectWarmUp} s of light load,
              because .NET optimizes code while it runs.
            - Each fault was measured once, for {Options.After} s. One client on each node wrote every
              {OutageRun.Pace.TotalMilliseconds:0} ms, but only after its last answer, so that much of a pause is normal.
            - Without zones, Connect's pause after a kill is the median of {ComparisonRun.ConnectKills} kills, and posting people have
              faults of their own. One is on each node, and none repeats a request.

            ## What differs

            - **A write is not the same work.** Connect gets a post through HTTP. It checks the token, the topic and the text, and indexes
              the post for the search. The other systems get one INSERT of the same row, and run no application.
            - **Connect's search pauses under full load**, and catches up afterwards. So only the third rate includes the
              indexing. That one is somewhat too low, because a board needs a few seconds to notice that the load has ended.
            - **Connect saves several posts in one transaction.** The other systems commit each row separately. An application that
              batches its rows would get more from them.
            - **An acknowledgement promises different things.** Connect answers when a second node has committed the post. Galera and
              Group Replication answer when the group has agreed on the order of the transaction; the other nodes commit it later.
            - **Galera and Group Replication do more.** They detect conflicts between any transactions, and a minority stops writing. They
              wait for seconds before they exclude a node, and these time-outs can be shortened. Connect relies on rows that cannot
              conflict.
            - **All nodes share one machine** with the clients: its processors and its disk. Only zones have a network delay.
            """;

    private static string Pair(Summary times) => $"{times.P50:0.0} / {times.P99:0.0}";

    private static List<Outage> OutagesOf(IEnumerable<ClusterNumbers> clusters, string fault) =>
        [.. clusters.Where(c => c.Fault == fault).Select(c => c.Outage).OfType<Outage>()];

    /// <summary>The first one, which was measured for the whole time.</summary>
    private static Outage? OutageOf(SystemNumbers system, string fault) => OutagesOf(system.Clusters, fault).FirstOrDefault();

    /// <summary>The median pause of the data flow. Of two, it is the longer one.</summary>
    private static LongestPause? PauseOf(IEnumerable<ClusterNumbers> clusters, string fault)
    {
        var outages = OutagesOf(clusters, fault);
        return outages.Select(o => o.DataFlow).OrderBy(p => p.Seconds).ElementAtOrDefault(outages.Count / 2);
    }

    private static PeopleNumbers? PeopleOf(IEnumerable<ClusterNumbers> clusters, string fault) =>
        clusters.FirstOrDefault(c => c.Fault == fault && c.People is not null)?.People;

    private static Func<SystemNumbers, string?> Fault(string fault, Func<Outage, string> cell) =>
        s => OutageOf(s, fault) is { } o ? cell(o) : null;

    private IEnumerable<Verdict> SpeedVerdicts()
    {
        if (Ratio is { } ratio)
            yield return new("Connect's posts per second ÷ Galera's rows", TargetRatio, ratio) { AtLeast = true };
        if (ThroughputOf(ComparedSystem.ConnectName)?.RateWithSearch / GaleraRate is { } searched)
            yield return new("Connect's posts per second until the search has them all ÷ Galera's rows", 1, searched) { AtLeast = true };
        if (ThroughputOf(ComparedSystem.ConnectName)?.Steadiness is { } steadiness)
            yield return new("Connect's slowest five seconds ÷ the median", TargetSteadiness, steadiness) { AtLeast = true };
        if (Systems.FirstOrDefault(s => s.Name == ComparedSystem.ConnectName)?.NewcomerRatio is { } newcomer)
            yield return new("a newcomer's reply ÷ a moderator's", TargetNewcomerRatio, newcomer);
        var group = PauseOf(ClustersOf(ComparedSystem.GroupName), ComparisonOptions.Freeze);
        if (group is not null && PauseOf(ClustersOf(ComparedSystem.SecondSourceName), ComparisonOptions.Freeze) is { } bypassed)
            yield return new(
                "freeze: pause of the data flow with a second source, s; Group Replication's is the limit",
                group.Seconds,
                bypassed.Seconds
            );
        foreach (var (fault, system, name, times) in PauseTargets)
        {
            var (theirs, ours) = (PauseOf(ClustersOf(ComparedSystem.GaleraName), fault), PauseOf(ClustersOf(system), fault));
            var target = $"{fault}: Galera's pause of the data flow ÷ {name}";
            if (theirs is not null && ours is not null)
                yield return new(target, times, ours.Ended ? theirs.Seconds / ours.Seconds : null) { AtLeast = true };
        }
        foreach (var (fault, seconds) in WaitTargets)
        {
            if (PeopleOf(ClustersOf(ComparedSystem.ConnectName), fault) is not { } people)
                continue;
            yield return new($"{fault}: longest wait of a posting person, s", seconds, people.LongestWait);
            yield return new($"{fault}: failed requests of posting people", 0, people.Failed);
        }
    }

    private string Zones() =>
        $"""
            Each node has its own zone. A round trip between two zones takes {Options.Distance} ms: {Options.Distance / 2} ms each way,
            without loss. Clients are near to their nodes. Galera has a segment for each zone, and `{Galera.FarOptions}`.
            Group Replication has a write concurrency of {GroupReplication.FarConcurrency}. Connect has its defaults. The delay takes
            processor time for each packet, which a real network would not. That slows a system more if it sends more packets.

            - Shortest wait for one write: {Best(s => s.Far!.OneWrite.P50)}.
            - Most writes per second: {Best(s => -ThroughputOf(s.Name)?.Rate)}.
            - The same, with the time for Connect's search: {Best(s => -ThroughputOf(s.Name)?.SustainedRate)}.
            - Shortest pause of writes after the loss of a zone: {Best(s => OutageOf(s, ComparisonOptions.Zone)?.OneNode.Seconds)}.


            """;

    private string Best(Func<SystemNumbers, double?> cost) =>
        Systems.Where(s => s.Far is not null && cost(s) is not null).MinBy(cost)?.Title ?? "not measured";

    private MarkdownTable<SystemNumbers> Overview()
    {
        var table = new MarkdownTable<SystemNumbers>(Systems, s => s.Title);
        if (Options.Distance > 0)
        {
            table.Row("**wait for one write**, median / p99, ms", s => s.Far is null ? null : $"**{Pair(s.Far.OneWrite)}**");
            table.Row("round trip of a ping, ms", s => s.Far is null ? null : Pair(s.Far.RoundTrip));
            table.Row("the same under full load, ms", s => s.Far is null ? null : Pair(s.Far.LoadedRoundTrip));
            table.Row("processor time of the delay, % of the machine", s => s.Far?.LinkPercent.ToString("0"));
            table.Row("clients ÷ wait: the highest possible rate", s => (Options.Clients * 1000 / s.Far?.OneWrite.P50)?.ToString("N0"));
        }
        table.Row($"**rows or posts per second**, {Options.Clients} clients", Load(t => $"**{t.Rate:N0}**"));
        table.Row("slowest and fastest turn", Load(t => $"{t.Parts.Min():N0} to {t.Parts.Max():N0}"));
        table.Row("per second, until all nodes have all rows", Load(t => t.RateWithCopies?.ToString("N0")));
        table.Row("per second, until the search has all posts", Load(t => t.RateWithSearch?.ToString("N0")));
        table.Row("with all deferred work ÷ Galera's", Load(t => (t.SustainedRate / GaleraRate)?.ToString("0.00")));
        table.Row("slowest five seconds ÷ the median", Load(t => t.Steadiness?.ToString("0.00")));
        table.Row("latency, median / p99, ms", Load(t => $"{t.Latency.P50:0} / {t.Latency.P99:0}"));
        if (Options.Distance == 0)
            table.Row("**a single write**, median / p99, ms", s => s.OneWrite is { } one ? Pair(one) : null);
        foreach (var person in (string[])[FormReplies.Member, FormReplies.Newcomer, FormReplies.Moderator])
            table.Row($"a {person}'s reply by form, median / p99, ms", s =>
                s.Replies.TryGetValue(person, out var waits) ? Pair(waits) : null
            );
        table.Row("a newcomer's ÷ a moderator's", s => s.NewcomerRatio?.ToString("0.00"));
        foreach (var fault in Options.Faults)
        {
            table.Row($"**{fault}**: pause of the data flow, s", s => PauseOf(s.Clusters, fault)?.ToString());
            table.Row("light load before and afterwards, writes per second", Fault(fault, o => $"{o.RateBefore:0}, {o.RateAfterwards:0}"));
        }
        table.Row("**acknowledged writes lost**", s =>
            s.Clusters.Count == 0 ? null : $"**{s.Clusters.Sum(c => c.Lost):N0}** of {s.Clusters.Sum(c => c.Acknowledged):N0}"
        );
        return table;
    }

    private MarkdownTable<SystemNumbers> Details()
    {
        var table = new MarkdownTable<SystemNumbers>(Systems, s => s.Title);
        table.Row("version of the server", s => s.Clusters.Select(c => c.Version.Split('-')[0]).FirstOrDefault());
        table.Row("**full load**: writes that were not accepted", Load(t => $"{t.NotAccepted:N0}"));
        table.Row("then all nodes had all rows after, s", Load(t => $"{t.CatchUpSeconds:0.0}"));
        table.Row("and the search had all posts after, s", Load(t => t.SearchSeconds?.ToString("0.0")));
        table.Row("processor time of the clients, % of the machine", Load(t => $"{t.GeneratorPercent:0}"));
        foreach (var fault in Options.Faults)
        {
            table.Row($"**{fault}**: no node accepts writes, s", Fault(fault, o => $"{o.BothNodes}"));
            table.Row("one of the two others accepts none, s", Fault(fault, o => $"{o.OneNode}"));
            table.Row("writes that were not accepted", Fault(fault, o => $"{o.NotAccepted}"));
            table.Row("each pause of the data flow, s", s =>
                OutagesOf(s.Clusters, fault) is { Count: > 0 } all ? string.Join(", ", all.Select(o => o.DataFlow)) : null
            );
            table.Row("posting people: longest wait, s; failed requests", s =>
                PeopleOf(s.Clusters, fault) is { } p ? $"{p.LongestWait:0.00}; {p.Failed} of {p.Requests}" : null
            );
        }
        return table;
    }

    private IEnumerable<ClusterNumbers> ClustersOf(string name) => Systems.Where(s => s.Name == name).SelectMany(s => s.Clusters);

    private Throughput? ThroughputOf(string name) => ClustersOf(name).FirstOrDefault()?.Throughput;

    private Func<SystemNumbers, string?> Load(Func<Throughput, string?> cell) => s => ThroughputOf(s.Name) is { } t ? cell(t) : null;
}
