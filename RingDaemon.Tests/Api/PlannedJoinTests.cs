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
    public void A_planned_join_is_a_warning_and_hides_no_open_ring(NodeState state)
    {
        var ring = Reports.Ring(3);
        var n4 = ring.Nodes[0] with { Name = "n4", State = state, InLoadBalancer = false, JoinsAsPlanned = true };
        ring = ring with { Ring = ring.Ring with { Closed = false }, Nodes = [.. ring.Nodes, n4] };
        var report = ring.Judged(null, Commands);
        Assert.True(report.Healthy);
        Assert.Equal([("n4", ProblemKind.NotInRing.Name)], report.Warnings.Select(warning => (warning.Node, warning.Problem)));

        var broken = ring with { Nodes = [ring.Nodes[0] with { Source = null }, .. ring.Nodes.Skip(1)] };
        Assert.Equal([ProblemKind.RingOpen.Name], broken.Judged(null, Commands).Problems.Select(problem => problem.Problem));
    }
}
