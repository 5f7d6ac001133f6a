using System.Net.Sockets;

namespace Connect.RingDaemon.LoadBalancing;

/// <summary>How a load balancer treats a node.</summary>
public enum TrafficState
{
    /// <summary>Sends traffic to the node.</summary>
    Ready,

    /// <summary>Sends no new readers to the node. Current readers stay.</summary>
    Drain,

    /// <summary>Sends no new requests to the node.</summary>
    Maintenance,
}

/// <summary>A node as the load balancer knows it.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Host">The host of its board.</param>
/// <param name="Port">The port of its board.</param>
/// <param name="State">The state that was set.</param>
/// <param name="Up">Whether the load balancer's own health check succeeds. A node gets traffic if it is up and <see
/// cref="TrafficState.Ready"/>.</param>
public sealed record Backend(string Node, string Host, int Port, TrafficState State, bool Up)
{
    /// <summary>Whether new readers are sent to the node.</summary>
    public bool TakesTraffic => Up && State == TrafficState.Ready;

    /// <summary>Why the node gets no traffic, if the load balancer says so; otherwise empty.</summary>
    public string Why { get; init; } = "";

    /// <summary>The last health check failed. If the node is still up, the next failure removes it.</summary>
    public bool FailedLastCheck { get; init; }

    /// <summary>Its share of new readers, relative to that of the other nodes.</summary>
    public int Weight { get; init; } = ZonePreference.Usual;
}

/// <summary>The load balancer in front of the boards. Each daemon registers its own node and sets its state. All calls can be
/// repeated.</summary>
public interface ILoadBalancer
{
    /// <summary>Registers the node with this address. Its state stays the same; a new node starts in maintenance.</summary>
    /// <exception cref="LoadBalancerException">The load balancer cannot be reached, or refuses.</exception>
    Task RegisterAsync(string node, string host, int port, CancellationToken cancel = default);

    /// <summary>Sets the state of a node.</summary>
    /// <returns>False if the change is not made now. The caller asks again while it is wanted.</returns>
    /// <exception cref="LoadBalancerException">The load balancer cannot be reached, or does not know the node.</exception>
    Task<bool> SetStateAsync(string node, TrafficState state, CancellationToken cancel = default);

    /// <summary>Sets the <see cref="Backend.Weight"/> of a node. A load balancer without weights does nothing.</summary>
    /// <exception cref="LoadBalancerException">The load balancer cannot be reached.</exception>
    Task SetWeightAsync(string node, int weight, CancellationToken cancel = default) => Task.CompletedTask;

    /// <summary>Lets people read on this node while no node can save posts. A load balancer that has no place for such nodes does
    /// nothing.</summary>
    /// <exception cref="LoadBalancerException">The load balancer cannot be reached.</exception>
    Task LetReadAsync(string node, string host, int port, CancellationToken cancel = default);

    /// <summary>Closes connections to nodes that get no traffic. Their requests might never get an answer.</summary>
    /// <param name="limit">How long a node may still answer requests that it had before. If it does not answer the load balancer's health
    /// check and another node is ready, its connections are closed at once, apart from
    /// <see cref="HaproxyRuntime.WaitsForSlowNodes"/>.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <exception cref="LoadBalancerException">The load balancer cannot be reached.</exception>
    Task CutAsync(TimeSpan limit, CancellationToken cancel = default);

    /// <inheritdoc cref="CutAsync(TimeSpan, CancellationToken)"/>
    /// <param name="limit">As there.</param>
    /// <param name="isSilent">Asks the board of a node in maintenance, which the load balancer does not check.</param>
    /// <param name="cancel">Ends the call.</param>
    Task CutAsync(TimeSpan limit, Func<string, Task<bool>> isSilent, CancellationToken cancel = default) => CutAsync(limit, cancel);

    /// <summary>All registered nodes. After a restart of the load balancer there may be none, and nodes must register again.</summary>
    /// <exception cref="LoadBalancerException">The load balancer cannot be reached.</exception>
    Task<IReadOnlyList<Backend>> StatesAsync(CancellationToken cancel = default);
}

/// <summary>The load balancer cannot be reached, took too long, or refused.</summary>
public sealed class LoadBalancerException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether the load balancer has ended: no process listens on its socket, or the socket is missing. A frozen process still
    /// listens.</summary>
    public bool HasEnded =>
        InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.AddressNotAvailable };
}
