using Connect.Cli.Output;
using Connect.Cli.Verbs;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Tests.Cli;

namespace Connect.RingDaemon.Tests.Api;

/// <summary>What <c>status</c> and <c>topology</c> say about zones.</summary>
public sealed class ZoneReportTests
{
    [Theory]
    [InlineData("a a b b", MinorityPolicy.ReadOnly, "the loss of zone a would stop the ring")]
    [InlineData("a b b", MinorityPolicy.ReadOnly, "the loss of zone b would stop the ring")]
    [InlineData("a a b c", MinorityPolicy.ReadOnly, "the loss of zone a would stop the ring")]
    [InlineData("a b b c", MinorityPolicy.ReadOnly, "")]
    [InlineData("a b c", MinorityPolicy.ReadOnly, "")]
    [InlineData("a a pool", MinorityPolicy.ReadOnly, "")]
    [InlineData("a a b b", MinorityPolicy.Writable, "")]
    [InlineData("a b default pool", MinorityPolicy.Writable, "n3 has no zone")]
    [InlineData("a default", MinorityPolicy.Writable, "")]
    public void Status_warns_of_a_zone_that_would_stop_the_ring_and_of_a_node_without_one(
        string zones,
        MinorityPolicy minority,
        string expected
    )
    {
        var report = Ring(zones, n => n with { Minority = minority }).Judged(null, RingCommands.InFolder("/r"));
        Assert.True(report.Healthy);
        Assert.Equal(expected, string.Join(", ", report.Warnings.Select(w => $"{w.Node} {w.Problem}".Trim())));
    }

    [Fact]
    public void Status_names_the_zones_and_the_nodes_that_ignore_them()
    {
        Acknowledgement?[] levels = [Acknowledgement.Zone, Acknowledgement.One, Acknowledgement.All, null];
        using var output = new StringWriter();
        StatusVerb.Write(output, Terminal.Plain, Ring("a a b b", n => n with { Acknowledge = levels[n.ServerId - 1] }));
        Assert.EndsWith(
            """
            Zones: a (n1, n2), b (n3, n4)
            Posts through n2 do not wait for another zone (posts:acknowledge is one).

            """,
            output.ToString(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Topology_names_the_zone_of_each_node_that_has_one()
    {
        var report = Ring("a a b default", n => n);
        Assert.Equal("""{"a":["n1","n2"],"b":["n3"]}""", TopologyVerb.Links(report)["zones"]!.ToJsonString());
        var drawing = string.Join('\n', TopologyDrawing.Lines(report, Terminal.Plain));
        Assert.Contains("n3  alive, zone b, MariaDB", drawing, StringComparison.Ordinal);
        Assert.Contains("n4  alive, MariaDB", drawing, StringComparison.Ordinal);
    }

    private static RingReport Ring(string zones, Func<NodeStatus, NodeStatus> change)
    {
        var ring = Reports.Ring(zones.Split(' ').Length);
        return ring with { Nodes = [.. ring.Nodes.Zip(zones.Split(' '), (node, zone) => change(node with { Zone = zone }))] };
    }
}
