using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Tests.Cli;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.RingDaemon.Tests.Api;

public sealed class PlannedJoinTests
{
    private static readonly NodeReport Joining = new() { Phase = NodePhase.Joining, MysqlUp = true };

    private static readonly RingCommands Commands = RingCommands.InFolder("/r");

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void The_join_of_a_new_node_is_planned_for_a_minute_unless_its_server_fails()
    {
        var join = new PlannedJoin(_time);
        Assert.False(join.Judge(Joining, isAdmitted: false));
        Assert.True(join.Judge(Joining, isAdmitted: true));
        Assert.False(join.Judge(Joining with { MysqlUp = false }, isAdmitted: true));
        Assert.False(join.Judge(Joining with { Phase = NodePhase.Resyncing }, isAdmitted: true));
        _time.Advance(PlannedJoin.Limit);
        Assert.False(join.Judge(Joining, isAdmitted: true));
    }

    [Fact]
    public void The_return_from_maintenance_is_planned_until_the_node_has_served()
    {
        var join = new PlannedJoin(_time);
        Assert.False(join.Judge(Joining with { Phase = NodePhase.Maintenance }, isAdmitted: false));
        Assert.True(join.Judge(Joining, isAdmitted: false));
        Assert.False(join.Judge(Joining with { Phase = NodePhase.Serving, Serving = true, WebUp = true }, isAdmitted: false));
        Assert.False(join.Judge(Joining, isAdmitted: false));
    }

    [Theory]
    [InlineData(NodeState.Joining)]
    [InlineData(NodeState.Alive)]
    public void The_ring_is_not_healthy_during_a_planned_join_whose_problems_are_marked(NodeState state)
    {
        var report = WithNewNode(state).Judged(null, Commands);
        Assert.False(report.Healthy);
        Assert.Contains(report.Problems, problem => problem.Problem == ProblemKind.RingOpen.Name);
        Assert.All(report.Problems, problem => Assert.True(problem.IsPlanned));
    }

    [Fact]
    public void A_planned_join_explains_neither_a_broken_link_of_other_nodes_nor_a_wrong_clock()
    {
        var ring = WithNewNode(NodeState.Joining);
        var broken = ring with
        {
            Nodes = [ring.Nodes[0] with { Source = null }, .. ring.Nodes.Skip(1)],
            Problems = [new("n4", ProblemKind.WrongClock, "", "")],
        };
        var isPlanned = broken.Judged(null, Commands).Problems.ToLookup(problem => problem.IsPlanned, problem => problem.Problem);
        Assert.Equal([ProblemKind.NotInRing.Name], isPlanned[true]);
        Assert.Equal([ProblemKind.WrongClock.Name, ProblemKind.RingOpen.Name], isPlanned[false]);
    }

    private static RingReport WithNewNode(NodeState state)
    {
        var ring = Reports.Ring(3);
        var n4 = ring.Nodes[0] with { Name = "n4", State = state, InLoadBalancer = false, JoinsAsPlanned = true };
        return ring with { Ring = ring.Ring with { Closed = false }, Nodes = [.. ring.Nodes, n4] };
    }
}
