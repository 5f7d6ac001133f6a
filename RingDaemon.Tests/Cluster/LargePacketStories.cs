using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A ring in network namespaces for a single story.</summary>
internal sealed class WiredRing(Engine engine, int nodes, int? zones = null) : TestRing(engine, nodes, namespaces: true, zones: zones);

/// <summary>A wrong MTU between n2 and the other nodes. It needs root for network namespaces.</summary>
[Collection("rings with wires"), Trait("Run", "all"), Trait("Part", "networks")]
public sealed class LargePacketStories
{
    private static readonly string[] Others = ["n1", "n3"];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task A_node_whose_links_lose_large_packets_is_left_out_and_named_until_they_work_again(Engine engine)
    {
        await using var ring = new WiredRing(engine, nodes: 3);
        await ring.UpAsync();
        await ring.HealthyAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "before", confirmed: true);
        await ring.EverywhereAsync();
        var wires = new Wires(RingUnderTest.Open(ring.Folder));

        foreach (var other in Others)
        {
            await wires.DropLargeAsync("n2", other, bytes: 1400, Cancel);
            await wires.DropLargeAsync(other, "n2", bytes: 1400, Cancel);
        }
        await LeavesOutN2Async(ring, writer: "n2");
        foreach (var asked in ring.Names)
        {
            var (member, from) = asked == "n2" ? ("n1", "n2") : ("n2", "n3");
            var status = await ring.UntilAsync(s => s.Problems.Any(p => IsMtu(p, member, from)), $"{asked} names the link", from: asked);
            Assert.False(status.Healthy);
            Assert.All(status.Nodes, node => Assert.True(node.Daemon.Up, $"{asked} calls the daemon of {node.Name} down"));
            Assert.DoesNotContain(status.Problems, p => ProblemKind.Of(p.Problem) == ProblemKind.ProgramDown);
        }
        await HealsAsync(ring, wires);
        Assert.Single(await ring.AuditAsync("n3"), entry => entry.Action == "cannot reach n2");

        foreach (var other in Others)
            await wires.DropLargeAsync(other, "n2", bytes: 1280, Cancel);
        await LeavesOutN2Async(ring, writer: "n1");
        await ring.UntilAsync(s => s.Problems.Any(p => IsMtu(p, "n1", "n2")), "n3 names the link", from: "n3");
        await HealsAsync(ring, wires);
    }

    private static async Task LeavesOutN2Async(TestRing ring, string writer)
    {
        await ring.PostAsync(ring.BoardOf(writer), LongText());
        await ring.UntilAsync(
            s =>
                s.Nodes.All(n =>
                    n.Name == "n2"
                        ? !n.InLoadBalancer
                        : n is { State: NodeState.Alive, InLoadBalancer: true, Replication: ReplicationState.Running, Source: not "n2" }
                ),
            "a ring of n1 and n3 that gets all traffic",
            from: "n1"
        );
        foreach (var node in Others)
            Assert.NotEqual(0, (await ring.PostAsync(ring.BoardOf(node), LongText(), confirmed: true)).Copies);
    }

    private static async Task HealsAsync(TestRing ring, Wires wires)
    {
        await wires.MendAsync(Cancel);
        await ring.UntilAsync(
            s => s.Healthy && !s.Warnings.Any(IsLink) && string.Join(' ', s.Nodes.Select(n => n.Source)) == "n3 n1 n2",
            "the normal order"
        );
        await ring.WholeAsync();
    }

    private static string LongText() => string.Join(' ', Enumerable.Range(0, 200).Select(_ => Guid.NewGuid()));

    private static bool IsLink(RingProblem found) => ProblemKind.Of(found.Problem) == ProblemKind.NotReached;

    private static bool IsMtu(RingProblem found, string member, string from) =>
        (found.Node, found.Problem) == (member, $"cannot be reached from {from}") && found.Fix.Contains("MTU", StringComparison.Ordinal);
}
