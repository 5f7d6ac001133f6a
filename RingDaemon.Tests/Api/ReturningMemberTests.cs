using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.RingDaemon.Tests.Api;

/// <param name="daemon">The daemon of n1, which waits for its database server.</param>
public sealed class ReturningMemberTests(DaemonAlone daemon) : IClassFixture<DaemonAlone>
{
    [Fact, Trait("Run", "slow")]
    public async Task A_member_whose_daemon_waits_for_its_server_is_not_dead() =>
        Assert.StartsWith("n1 is not dead", await FindAsync("n1", daemon.Port), StringComparison.Ordinal);

    [Fact]
    public async Task A_member_is_dead_if_another_node_has_its_address() => Assert.Null(await FindAsync("n2", daemon.Port));

    [Fact]
    public async Task A_member_without_a_daemon_is_dead() => Assert.Null(await FindAsync("n1", FreePorts.Next()));

    private async Task<string?> FindAsync(string name, int port)
    {
        var facts = SimulatedNode.FactsOf(name) with { DaemonUrl = $"http://127.0.0.1:{port}" };
        var membership = new NoMembership { Current = new(1, [new(facts, 1, Liveness.Unreachable)]) };
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
        var members = new MemberClient(http, daemon.Services.GetRequiredService<IClusterKeys>(), new NodeSettings());
        // Other tests can stall this process for longer than the usual timeout.
        var returning = new ReturningMember(membership, members, new()) { CallTimeout = TimeSpan.FromMinutes(2) };
        return await returning.FindAsync(name, waits: true, default);
    }
}
