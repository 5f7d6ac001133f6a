using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Operations.Scale;

/// <summary>The results of all sizes, as a table.</summary>
/// <param name="FileSystem">The kind of file system with the data.</param>
public sealed record ScaleReport(ScaleOptions Options, string FileSystem, IReadOnlyList<SizeNumbers> Sizes)
{
    public IReadOnlyList<Verdict> Verdicts() =>
        [
            new("acknowledged posts lost", 0, Sizes.Sum(s => s.Lag.Lost)),
            new(
                $"failovers that took more than {FailoverOptions.RoundTimeout.TotalSeconds:0} s",
                0,
                Sizes.Sum(s => s.Failovers.Count(r => r.ResultMs is null))
            ),
            new("posts that a new node lacked", 0, Sizes.Sum(s => s.MissingAfterJoin)),
        ];

    public string Body()
    {
        var table = new MarkdownTable<SizeNumbers>(Sizes, s => $"{s.Nodes} nodes");
        table.Row("a post is acknowledged after, median / p99, ms", s => $"{s.Lag.Acknowledged.P50:0} / {s.Lag.Acknowledged.P99:0}");
        table.Row("**lag**: it is on the last node after, median / p99, ms", s => $"{s.Lag.OnLastNode.P50:0} / {s.Lag.OnLastNode.P99:0}");
        table.Row("**gossip**: packets per second for each node", s => $"{s.Idle.GossipPackets:0.0}");
        table.Row("all traffic of an idle node, kB per second", s => $"{s.Idle.Kilobytes:0}");
        table.Row("processor time of an idle node, % of a core", s => $"{s.Idle.ProcessorPercent:0.0}");
        table.Row("**memory** of a node, MB", s => $"{s.Idle.Megabytes:0}");
        table.Row("private memory of its daemon, MB", s => $"{s.Idle.DaemonMegabytes:0}");
        table.Row("**failover time** of each kill, ms", s => string.Join(", ", s.Failovers.Select(Failover)));
        table.Row($"**seeding**: a node joins and copies {Options.Posts:N0} posts, s", s => $"{s.JoinSeconds:0.0}");
        return $"""
            {table}
            - The lag was measured for {Options.During} s with {Lag.Rate} posts per second on the first node. The idle ring was measured for
              as long.
            - The programs do not optimize their code while they run, because that would disturb the larger rings for minutes. So all
              sizes are slower than a ring that has run for a while.
            - All traffic means gossip, health checks, heartbeats and SQL, also between the programs of one node.
            - The memory of a node is proportional (Pss): nodes on one machine share the code of their programs.
            - All nodes share the processors and one disk ({FileSystem}). So a larger ring has less of both for each node, and its times
              are longer than on separate machines. But there is no network delay.
            """;
    }

    private static string Failover(Round round) =>
        round switch
        {
            { ResultMs: null } => "none",
            { SourceProven: true, ServedBefore: true } => $"{round.ResultMs:0}",
            _ => "not valid",
        };
}
