using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Ring;

namespace Connect.RingDaemon.Tests.Daemon;

/// <summary>n1 has its own load balancer, and is out of service itself.</summary>
public sealed class MemberTrafficTests
{
    [Theory]
    [InlineData("n1 n2 n3", "n2 n3")]
    [InlineData("n1 n2? n3", "n2 n3")]
    [InlineData("n1 n2! n3", "n3")]
    [InlineData("n1 n2- n3", "n3")]
    [InlineData("n1 n2~ n3", "n3")]
    [InlineData("n1 n2= n3", "n3")]
    public void All_members_that_serve_get_traffic(string members, string ready) =>
        Assert.Equal(ready, Ready(Replicating(members, ("n1", "n3"), ("n3", "n2"))));

    [Fact]
    public void A_member_without_a_replica_gets_no_traffic() =>
        Assert.Equal("n3", Ready(Replicating("n1 n2 n3", ("n1", "n3"), ("n3", "n1"))));

    private static string Ready(View view)
    {
        var wanted = new MemberTraffic("n1").Judge(TimeSpan.FromMinutes(1), view, TrafficState.Maintenance);
        Assert.Equal(["n1", "n2", "n3"], wanted.Keys);
        return string.Join(' ', wanted.Where(w => w.Value == TrafficState.Ready).Select(w => w.Key));
    }

    private static View Replicating(string members, params (string Replica, string Source)[] links)
    {
        var sources = links.ToDictionary(link => link.Replica, link => link.Source);
        var linked = Members
            .View(members)
            .Members.Select(m => m with { Facts = m.Facts with { Source = sources.GetValueOrDefault(m.Name), SourceRunning = true } });
        return new(1, [.. linked]);
    }
}
