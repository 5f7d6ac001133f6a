using System.Collections.Immutable;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;
using FsCheck;
using FsCheck.Fluent;
using Xunit;

namespace Connect.RingDaemon.Tests.Ring;

public class RingPlannerTests
{
    private static readonly ImmutableSortedDictionary<string, string> NoObjections = ImmutableSortedDictionary<string, string>.Empty;

    [Theory]
    [InlineData("n1 n2 n3", "n1", "n3")]
    [InlineData("n1 n2 n3", "n2", "n1")]
    [InlineData("n1 n2 n3", "n3", "n2")]
    [InlineData("n1 n2? n3", "n3", "n2")] // a suspicion alone changes no source
    [InlineData("n1 n2! n3", "n3", "n1")]
    [InlineData("n1 n2- n3", "n3", "n1")]
    [InlineData("n1 n2= n3", "n3", "n1")]
    [InlineData("n1 n2~ n3", "n3", "n1")]
    [InlineData("n1 n2! n3! n4", "n4", "n1")] // two adjacent
    [InlineData("n1! n2 n3 n4", "n2", "n4")]
    [InlineData("n1! n2! n3", "n3", null)]
    [InlineData("n1", "n1", null)]
    [InlineData("n1~ n2~ n3~", "n3", "n2")] // a whole ring is starting, so some node has to be first
    [InlineData("n1 n2= n3", "n2", "n1")] // a node in maintenance keeps replicating
    public void The_source_is_the_nearest_usable_predecessor(string view, string me, string? source) =>
        Assert.Equal(source, RingPlanner.Plan(Members.View(view), me, current: null, NoObjections).Source);

    [Fact]
    public void A_source_that_is_catching_up_is_kept_by_its_replica() =>
        Assert.Equal("n2", RingPlanner.Plan(Members.View("n1 n2~ n3"), "n3", current: "n2", NoObjections).Source);

    [Fact]
    public void A_nodes_own_findings_about_a_member_affect_the_plan_and_are_explained()
    {
        var plan = RingPlanner.Plan(Members.View("n1 n2 n3"), "n3", "n2", NoObjections.Add("n2", "its MySQL refuses connections"));
        Assert.Equal("n1", plan.Source);
        Assert.Equal(
            ["n2: its MySQL refuses connections", "n1: the nearest usable predecessor"],
            plan.Considered.Select(c => $"{c.Name}: {c.Why}")
        );
    }

    [Fact]
    public void Members_of_one_zone_are_neighbours()
    {
        var view = Members.View("n1 n2 n3 n4");
        var zoned = view with
        {
            Members = [.. view.Members.Select(m => m with { Facts = m.Facts with { Zone = m.Name is "n1" or "n3" ? "east" : "west" } })],
        };
        Assert.Equal(["n1", "n3", "n2", "n4"], RingPlanner.Plan(zoned, "n1", null, NoObjections).Order);
    }

    [Fact, Trait("Run", "slow")]
    public void The_usable_members_of_a_view_form_exactly_one_ring()
    {
        var marks = Gen.Elements("", "?", "!", "-", "=", "~");
        var views =
            from n in Gen.Choose(1, 12)
            from m in marks.ArrayOf(n)
            select string.Join(' ', m.Select((mark, i) => $"n{i + 1:00}{mark}"));
        Prop.ForAll(views.ToArbitrary(), text =>
            {
                var view = Members.View(text);
                var usable = view
                    .Members.Where(m =>
                        m is { Liveness: Liveness.Alive or Liveness.Suspect, Facts: { MysqlUp: true, Phase: Phase.Serving } }
                    )
                    .Select(m => m.Name)
                    .ToArray();
                if (usable.Length < 2)
                    return true;
                var visited = new HashSet<string>();
                for (var at = usable[0]; visited.Add(at); )
                    at = RingPlanner.Plan(view, at, null, NoObjections).Source!;
                return visited.SetEquals(usable);
            })
            .QuickCheckThrowOnFailure();
    }
}
