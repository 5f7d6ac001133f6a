using System.Diagnostics;
using Connect.Cli.Local;
using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Two zones with delay and loss between them. It needs root, and wirefilter.</summary>
[Collection("rings with wires"), Trait("Run", "all"), Trait("Part", "networks")]
public sealed class FarApartStories
{
    private const int Rows = 300;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task Joining_gossip_heartbeats_locks_and_repair_work_between_zones_that_are_far_apart(Engine engine)
    {
        await using var ring = new WiredRing(engine, nodes: 2);
        await ring.UpAsync();
        await ring.HealthyAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "before n3 joins", confirmed: true);
        // The new node is far away from its first packet on, so its namespace must exist before it.
        await RingNetwork.MakeAsync(ring.Local.Description.WithNewNode(), Cancel);
        await using var link = await DelayedLink.StartAsync(RingUnderTest.Open(ring.Folder), ["n1", "n2"], ["n3"], Cancel);

        await ring.Local.JoinAsync(new() { Zone = "remote" }, SilentProgress.Instance, Cancel);
        await ring.RingOfAsync("n1", "n2", "n3");
        await ring.EverywhereAsync();
        var sent = Stopwatch.GetTimestamp();
        await ring.PostAsync(ring.BoardOf("n3"), "from far away", confirmed: true);
        Assert.True(Stopwatch.GetElapsedTime(sent).TotalMilliseconds >= 2 * DelayedLink.DelayMilliseconds, "The link has no delay.");

        foreach (var asked in ring.Names)
            await ring.UntilAsync(
                s => s.Healthy && s.Nodes.All(n => n is { State: NodeState.Alive, Behind.Count: 2, LagSeconds: 0 }),
                $"{asked} sees all members, and all have each other's heartbeats",
                from: asked
            );

        using var counter = await SharedCounter.CreateAsync(ring, requireMajority: true);
        await Task.WhenAll(ring.Names.Select(node => AddAsync(counter, ring.BoardOf(node))));
        Assert.Distinct(counter.Acknowledged.Select(change => change.Value));
        Assert.InRange(await counter.EverywhereAsync(ring, atLeast: 9), 9, counter.Acknowledged.Count + counter.Uncertain);

        var post = $"0x{Guid.Parse((await ring.PostAsync(ring.BoardOf("n1"), "liked", confirmed: true)).Id):N}";
        var likes = Enumerable.Range(0, Rows).Select(_ => $"(0x{Guid.CreateVersion7():N}, 1, {post}, {post}, 'like', 1)");
        await ring.Administrator("n1").ExecuteAsync($"SET sql_log_bin = 0; INSERT INTO reaction VALUES {string.Join(", ", likes)}");
        Assert.False((await ring.CompareAsync("n3")).Equal);
        await ring.RunAsync("repair");
        Assert.Equal(Rows, await ring.Administrator("n3").ScalarAsync<int>("SELECT COUNT(*) FROM reaction"));
        await ring.WholeAsync();

        await ring.KillAsync("n3", Target.Node, Signal.Stop);
        await ring.UntilAsync(s => s.Ring.Closed && s.Nodes[^1].State == NodeState.Unreachable, "gossip finds a frozen node", from: "n1");
        await ring.StartAsync("n3");
    }

    private static async Task AddAsync(SharedCounter counter, string board)
    {
        for (var i = 0; i < 3; i++)
            await Eventually.IsTrueAsync(async () => (await counter.TryAddAsync(board)).Status == 200, () => $"{board} gets no lock.");
    }
}
