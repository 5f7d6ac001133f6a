using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class UdpCheckTests
{
    [Fact]
    public async Task A_blocked_udp_port_is_a_warning_with_the_nodes_and_the_port()
    {
        var none = new PacketStats(0, 0, 0, 0, 0, 0);
        var stats = new MembershipStats(none, none, 0, 0, 0, 0, ["n2"]);
        var membership = new NoMembership { Current = new(1, [new(SimulatedNode.FactsOf("n2"), 1, Liveness.Alive)]) };
        var check = new UdpCheck(
            new()
            {
                Name = "n1",
                Daemon = new() { Url = "http://n1:7000" },
            },
            membership,
            () => stats
        );
        var warning = Assert.Single((await check.RunAsync(TestContext.Current.CancellationToken)).Warnings);
        Assert.Equal(("n1", "allow UDP port 7000 between the nodes"), (warning.Node, warning.Fix));
        Assert.StartsWith("n2 can be reached over TCP", warning.Reason, StringComparison.Ordinal);
        stats = stats with { OnlyByTcp = [] };
        Assert.Equal(CheckResult.Passed, await check.RunAsync(TestContext.Current.CancellationToken));
    }
}
