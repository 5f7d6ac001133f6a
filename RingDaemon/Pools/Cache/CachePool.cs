using Connect.Node.Pools;
using Connect.Node.Security;
using Connect.RingDaemon.Audit;

namespace Connect.RingDaemon.Pools.Cache;

/// <summary>Keeps the wanted number of cache nodes running. A new size takes effect in this order: missing nodes start, boards get the new
/// layout, keys move, surplus nodes end.</summary>
public sealed class CachePool(ICacheHost host, IClusterKeys keys, IAudit audit, TimeProvider time) : IPool, IDisposable
{
    /// <summary>A node that has answered before is replaced if it is silent for this time. 5 s.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(5);

    /// <summary>The pause after a node could not be started. 10 s.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);

    /// <summary>Boards have a new layout after this time: a step of the controller, and a report of the board. 2.5 s.</summary>
    private static readonly TimeSpan LayoutDelay = TimeSpan.FromSeconds(2.5);

    /// <summary>Keys that have not moved after this time become misses. One minute.</summary>
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromMinutes(1);

    private readonly CacheConnections _connections = new(keys, isDaemon: true);
    private readonly List<Watched> _nodes = [];
    private Task _moving = Task.CompletedTask;
    private (string Reason, long At)? _failure;
    private Usage _usage = Usage.None;

    public PoolKind Kind => PoolKind.Cache;

    public string? WhyImpossible => null;

    public int FixedNodes => 0;

    /// <summary>Where boards look for keys.</summary>
    public CacheLayout Layout { get; private set; } = CacheLayout.None;

    public async Task<PoolState> StepAsync(PoolSettings settings, CancellationToken cancel)
    {
        var wanted = settings.Cache.Mode == PoolMode.Off ? 0 : settings.Cache.Size;
        var size = Layout.Nodes.Count;
        await LookAsync(settings, cancel);
        foreach (var node in _nodes.ToList())
            if (WhyEnd(node, Math.Max(size, wanted)) is { } why)
                await EndAsync(node, why, cancel);
        await StartMissingAsync(wanted, cancel);

        var isComplete = Enumerable.Range(1, wanted).All(number => Find(number)?.State is not null);
        // Without a layout there is nothing to keep, so one node that cannot start does not leave the others unused.
        var isUsable = isComplete || (size == 0 && _failure is not null && _nodes.Exists(n => n.State is not null));
        var next = isUsable && _moving.IsCompleted ? wanted : size;
        Layout = new([.. Enumerable.Range(1, next).Select(n => Find(n) is { State: not null } node ? node.Server.Address : null)]);
        if (next != size)
            _moving = MoveAsync([.. Addresses], Layout, size, cancel);
        var isSettled = isComplete && next == wanted && _moving.IsCompleted && _nodes.Count == wanted;
        _failure = isComplete ? null : _failure;
        return new(next, isSettled, [.. _nodes.OrderBy(n => n.Server.Number).Select(n => n.Describe(wanted))], _failure?.Reason);
    }

    public async Task KillAsync(string name, CancellationToken cancel)
    {
        foreach (var node in _nodes.Where(n => n.Server.Name == name))
            await host.KillAsync(node.Server, cancel);
    }

    public Usage TakeUsage(Usage boards)
    {
        (var usage, _usage) = (_usage, Usage.None);
        return usage with { Reads = boards.Lookups, Hits = boards.Hits, Misses = boards.Misses };
    }

    /// <summary>Estimates how many nodes the items would fill that were used within this many seconds.</summary>
    public async Task<double> BusyNodesAsync(PoolSettings settings, int seconds)
    {
        try
        {
            var bytes = await Task.WhenAll(Servers.Select(server => server.BusyBytesAsync(seconds)));
            return bytes.Sum() / ((long)settings.CapacityMegabytes << 20);
        }
        catch (Exception e) when (CacheConnections.IsFailure(e))
        {
            return _nodes.Count;
        }
    }

    /// <summary>Removes all items, and returns the number of nodes.</summary>
    /// <exception cref="WorkerException">A node did not answer.</exception>
    public async Task<int> ClearAsync()
    {
        try
        {
            var cleared = Servers.Select(server => server.ClearAsync()).ToList();
            await Task.WhenAll(cleared);
            return cleared.Count;
        }
        catch (Exception e) when (CacheConnections.IsFailure(e))
        {
            throw new WorkerException("A cache node did not answer, so it may still have items. The pool replaces it in a few seconds.", e);
        }
    }

    public void Release()
    {
        host.Release();
        _nodes.Clear();
        _connections.Dispose();
        (Layout, _failure) = (CacheLayout.None, null);
    }

    public void Dispose() => Release();

    private IEnumerable<CacheAddress> Addresses => _nodes.Select(n => n.Server.Address).OfType<CacheAddress>();

    private IEnumerable<RedisServer> Servers => Addresses.Select(ServerAt).OfType<RedisServer>();

    private RedisServer? ServerAt(CacheAddress? address) => _connections.Find(address) is { } connection ? new(connection) : null;

    private Watched? Find(int number) => _nodes.Find(n => n.Server.Number == number);

    private async Task LookAsync(PoolSettings settings, CancellationToken cancel)
    {
        var listed = await host.ListAsync(cancel);
        foreach (var ended in _nodes.Where(n => listed.All(s => s.Id != n.Server.Id)))
            audit.Add($"remove {ended.Server.Name}", $"{ended.Server.Id} has ended", "its keys are misses until it is replaced");
        var known = _nodes.ToDictionary(n => n.Server.Id);
        _nodes.Clear();
        foreach (var server in listed)
        {
            _nodes.Add(known.GetValueOrDefault(server.Id) ?? new(server) { Since = time.GetTimestamp() });
            _nodes[^1].Server = server;
        }
        _connections.Use([.. Addresses]);
        foreach (var usage in await Task.WhenAll(_nodes.Select(node => CheckAsync(node, settings))))
            _usage = _usage.Plus(usage);
    }

    /// <summary>Returns the node's work since its last answer.</summary>
    private async Task<Usage> CheckAsync(Watched node, PoolSettings settings)
    {
        try
        {
            node.State = ServerAt(node.Server.Address) is { } server ? await server.CheckAsync(settings) : null;
        }
        catch (Exception e) when (CacheConnections.IsFailure(e))
        {
            node.State = null;
        }
        if (node.State is not { Total: var total })
            return Usage.None;
        var usage = total.Minus(node.Total ?? total) with { Seconds = time.GetElapsedTime(node.Since).TotalSeconds };
        (node.Total, node.Since) = (total, time.GetTimestamp());
        return usage;
    }

    private string? WhyEnd(Watched node, int needed)
    {
        var limit = node.Total is null ? host.StartTimeout : MaxSilence;
        if (node.State is null && time.GetElapsedTime(node.Since) > limit)
            return $"it has not answered for {limit.TotalSeconds:0} s";
        if (Find(node.Server.Number) != node)
            return "an older node has the same name";
        return node.Server.Number > needed && _moving.IsCompleted ? $"the pool needs {needed} nodes" : null;
    }

    private async Task EndAsync(Watched node, string why, CancellationToken cancel)
    {
        await host.KillAsync(node.Server, cancel);
        _nodes.Remove(node);
        audit.Add($"remove {node.Server.Name}", why, $"{node.Server.Id} was ended");
        if (node.Total is null && time.GetElapsedTime(node.Since) > host.StartTimeout)
            _failure = ($"{node.Server.Name} was started at {node.Server.Address}, but {why}", time.GetTimestamp());
    }

    private async Task StartMissingAsync(int wanted, CancellationToken cancel)
    {
        foreach (var number in Enumerable.Range(1, wanted).Where(number => Find(number) is null))
        {
            if (_failure is var (_, at) && time.GetElapsedTime(at) < RetryAfter)
                return;
            var (action, reason) = ($"start {CacheServer.NameOf(number)}", $"the pool needs {wanted} nodes");
            try
            {
                await host.StartAsync(number, cancel);
                audit.Add(action, reason, "started");
            }
            catch (WorkerException e)
            {
                _failure = ($"{CacheServer.NameOf(number)} cannot be started: {e.Message}", time.GetTimestamp());
                audit.AddFailure(action, reason, $"failed: {e.Message}");
            }
        }
    }

    private async Task MoveAsync(IReadOnlyList<CacheAddress> nodes, CacheLayout layout, int before, CancellationToken cancel)
    {
        await Task.Delay(LayoutDelay, time, cancel);
        using var late = new CancellationTokenSource(MoveTimeout, time);
        string outcome;
        try
        {
            var moved = await Task.WhenAll(
                nodes.Select(node =>
                    ServerAt(node)?.MoveAsync(key => layout.NodeOf(key) is var owner && owner != node ? ServerAt(owner) : null, late.Token)
                    ?? Task.FromResult(0)
                )
            );
            outcome = $"{moved.Sum()} items moved";
        }
        catch (Exception e) when (e is OperationCanceledException || CacheConnections.IsFailure(e))
        {
            outcome = "not all items moved, because a node failed or was too slow; boards read the rest from the database";
        }
        audit.Add($"use {layout.Nodes.Count} cache nodes", $"the pool had {before}", outcome);
    }

    /// <summary>A server with its last answer.</summary>
    private sealed class Watched(CacheServer server)
    {
        public CacheServer Server { get; set; } = server;

        /// <summary>Null if it did not answer the last check.</summary>
        public RedisState? State { get; set; }

        /// <summary>Null if it has never answered.</summary>
        public Usage? Total { get; set; }

        /// <summary>The time of its last answer, or when it was first listed.</summary>
        public long Since { get; set; }

        public Worker Describe(int wanted) =>
            new(
                Server.Name,
                this switch
                {
                    _ when Server.Number > wanted => WorkerState.Draining,
                    { State: not null } => WorkerState.Ready,
                    { Total: null } => WorkerState.Starting,
                    _ => WorkerState.Failed,
                },
                $"{Server.Address}",
                Server.Id,
                State?.Items,
                State?.Bytes
            );
    }
}
