using Connect.Cli.Local;
using Connect.Node.Ring;
using Connect.RingDaemon.Tests.Cli;

namespace Connect.RingDaemon.Tests.Local;

public sealed class RingReadinessTests
{
    [Theory]
    [InlineData(NodeState.Joining, false, false, "it is joining")]
    [InlineData(NodeState.Alive, false, true, "the ring is not closed")]
    [InlineData(NodeState.Maintenance, false, false, "the ring is not closed")]
    [InlineData(NodeState.Alive, true, false, "it is not in the load balancer")]
    public void A_start_names_what_it_waits_for(NodeState state, bool isRingClosed, bool inLoadBalancer, string missing)
    {
        var node = Reports.Ring(3).Nodes[0] with { State = state, InLoadBalancer = inLoadBalancer };
        Assert.StartsWith(missing, RingReadiness.WhyNotBack(node, isRingClosed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(NodeState.Alive, true)]
    [InlineData(NodeState.Maintenance, false)]
    public void A_node_is_back_if_the_ring_is_closed_and_it_serves_or_is_in_maintenance(NodeState state, bool inLoadBalancer)
    {
        var node = Reports.Ring(3).Nodes[0] with { State = state, InLoadBalancer = inLoadBalancer };
        Assert.Null(RingReadiness.WhyNotBack(node, isRingClosed: true));
    }
}
