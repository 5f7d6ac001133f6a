using Connect.Node.Ring;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Tests.Cli;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>What <c>status</c> says about a ring behind Elastic Load Balancing.</summary>
public sealed class ElbHealthTests
{
    private const string Initial = "its target is initial";

    private static readonly RingCommands Commands = RingCommands.InFolder("/r");

    [Fact]
    public void Targets_that_cannot_be_read_are_no_problem_while_the_public_address_answers()
    {
        var report = WithoutTraffic(new(LoadBalancerKind.Elbv2, true) { Stale = true }).Judged(null, Commands);
        Assert.Empty(report.Problems.Concat(report.Warnings));
    }

    [Fact]
    public void A_public_address_that_does_not_answer_is_a_problem_that_no_restart_fixes()
    {
        var report = WithoutTraffic(new(LoadBalancerKind.ElbClassic, false) { Stale = true }).Judged("no answer", Commands);
        Assert.Equal([new("", "the load balancer does not answer", "no answer", RingCommands.CheckElb)], report.Problems);
    }

    [Fact]
    public void A_node_without_traffic_is_reported_with_the_state_of_its_target()
    {
        var report = WithoutTraffic(new(LoadBalancerKind.Elbv2, true)).Judged(null, Commands);
        Assert.Equal("the load balancer has no node to send people to", Assert.Single(report.Problems).Problem);
        Assert.Equal([Initial, Initial, Initial], report.Warnings.Select(w => w.Reason));
    }

    private static RingReport WithoutTraffic(LoadBalancerStatus balancer) =>
        Reports.Ring(3) with
        {
            LoadBalancer = balancer,
            Nodes = [.. Reports.Ring(3).Nodes.Select(n => n with { InLoadBalancer = false, WhyNoTraffic = Initial })],
        };
}
