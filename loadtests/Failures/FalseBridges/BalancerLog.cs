using System.Collections.Concurrent;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.FalseBridges;

/// <summary>A node started or stopped getting traffic.</summary>
public sealed record BalancerChange(DateTimeOffset At, string Node, bool Serves);

/// <summary>Asks HAProxy every 50 ms which nodes get traffic, and records each change.</summary>
internal sealed class BalancerLog : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly BalancerSocket _socket;
    private readonly PacedThread _thread;
    private readonly ConcurrentQueue<BalancerChange> _changes = [];
    private IReadOnlySet<string>? _serving;

    public BalancerLog(BalancerSocket socket)
    {
        _socket = socket;
        _thread = new("balancer log", Interval, Sample);
        _thread.Start();
    }

    public IReadOnlyList<BalancerChange> Changes => _changes.ToArray();

    public void Dispose() => _thread.Dispose();

    private void Sample()
    {
        if (_socket.Serving() is not { } serving)
            return;
        var before = _serving ?? serving;
        _serving = serving;
        foreach (var node in before.Except(serving).Concat(serving.Except(before)))
            _changes.Enqueue(new(DateTimeOffset.UtcNow, node, serving.Contains(node)));
    }
}
