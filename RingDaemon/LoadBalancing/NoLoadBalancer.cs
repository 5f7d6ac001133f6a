namespace Connect.RingDaemon.LoadBalancing;

/// <summary>Used if there is no load balancer. People then use a node's own address.</summary>
public sealed class NoLoadBalancer : ILoadBalancer
{
    /// <summary>The name in the settings.</summary>
    public const string Kind = "none";

    public Task RegisterAsync(string node, string host, int port, CancellationToken cancel = default) => Task.CompletedTask;

    public Task<bool> SetStateAsync(string node, TrafficState state, CancellationToken cancel = default) => Task.FromResult(true);

    public Task LetReadAsync(string node, string host, int port, CancellationToken cancel = default) => Task.CompletedTask;

    public Task CutAsync(TimeSpan limit, CancellationToken cancel = default) => Task.CompletedTask;

    public Task<IReadOnlyList<Backend>> StatesAsync(CancellationToken cancel = default) => Task.FromResult<IReadOnlyList<Backend>>([]);
}
