using System.Collections.Concurrent;
using Connect.Node;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Daemon;
using Connect.Simulator.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Connect.RingDaemon.Tests.LoadBalancing;

/// <summary>n3 sees no other member. It sets the states in a load balancer that sends traffic to n1 and n2.</summary>
public sealed class LoadBalancerUpdaterTests : IDisposable
{
    private readonly MemoryBalancer _balancer = new();
    private readonly TinyBoard _board = new("n3");

    public void Dispose() => _board.Dispose();

    [Fact]
    public async Task A_node_removes_the_unreachable_members()
    {
        using var keeper = await StartAsync();
        await UntilAsync(() =>
            (_balancer["n1"], _balancer["n2"], _balancer["n3"]) == (TrafficState.Maintenance, TrafficState.Maintenance, TrafficState.Ready)
        );
    }

    private async Task<LoadBalancerUpdater> StartAsync()
    {
        var keeper = new LoadBalancerUpdater(
            _balancer,
            new(new(), new NoMembership(), new FakeAudit(), TimeProvider.System, NullLogger<LoadBalancerStarter>.Instance),
            new HttpClient(new SocketsHttpHandler().WrapSocketErrors()),
            "n3",
            NullLogger<LoadBalancerUpdater>.Instance
        );
        Member[] members = [MemberOf("n1", Liveness.Unreachable), MemberOf("n2", Liveness.Unreachable), MemberOf("n3", Liveness.Alive)];
        keeper.Want(
            new Dictionary<string, TrafficState>
            {
                ["n1"] = TrafficState.Maintenance,
                ["n2"] = TrafficState.Maintenance,
                ["n3"] = TrafficState.Ready,
            },
            new(1, [.. members])
        );
        await keeper.StartAsync(TestContext.Current.CancellationToken);
        return keeper;
    }

    private Member MemberOf(string name, Liveness liveness) =>
        new(SimulatedNode.FactsOf(name) with { WebUrl = $"http://127.0.0.1:{_board.Port}" }, 1, liveness);

    private static async Task UntilAsync(Func<bool> condition) => await Eventually.IsTrueAsync(condition);

    private sealed class MemoryBalancer : ILoadBalancer
    {
        private readonly ConcurrentDictionary<string, TrafficState> _states = new()
        {
            ["n1"] = TrafficState.Ready,
            ["n2"] = TrafficState.Ready,
            ["n3"] = TrafficState.Maintenance,
        };

        public TrafficState this[string node] => _states[node];

        public Task RegisterAsync(string node, string host, int port, CancellationToken cancel = default) => Task.CompletedTask;

        public Task<bool> SetStateAsync(string node, TrafficState state, CancellationToken cancel = default)
        {
            _states[node] = state;
            return Task.FromResult(true);
        }

        public Task LetReadAsync(string node, string host, int port, CancellationToken cancel = default) => Task.CompletedTask;

        public Task CutAsync(TimeSpan limit, CancellationToken cancel = default) => Task.CompletedTask;

        public Task<IReadOnlyList<Backend>> StatesAsync(CancellationToken cancel = default) =>
            Task.FromResult<IReadOnlyList<Backend>>([.. _states.Select(s => new Backend(s.Key, "127.0.0.1", 1, s.Value, Up: true))]);
    }
}
