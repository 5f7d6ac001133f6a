using System.Globalization;
using Connect.Node.Pools;
using StackExchange.Redis;

namespace Connect.RingDaemon.Pools.Cache;

/// <summary>The state of a cache node.</summary>
/// <param name="Bytes">The memory for its items.</param>
/// <param name="Total">Its work since its start, without the time.</param>
public sealed record RedisState(long Items, long Bytes, Usage Total);

/// <summary>The daemon's commands for one cache node. Each has the deadline of its connection, and can fail as
/// <see cref="CacheConnections.IsFailure"/> describes.</summary>
internal sealed class RedisServer(IConnectionMultiplexer connection)
{
    /// <summary>An empty server with its connections needs about this much, which is added to the capacity. 2 MiB.</summary>
    private const long OwnBytes = 2 << 20;

    /// <summary>The number of random keys from which the use of all keys is estimated. The standard error is at most 5 %.</summary>
    private const int SampledKeys = 100;

    private readonly IDatabase _items = connection.GetDatabase();
    private readonly IServer _server = connection.GetServers()[0];

    /// <summary>Reads the state, and corrects capacity and eviction if they differ from the settings.</summary>
    public async Task<RedisState> CheckAsync(PoolSettings settings)
    {
        var info = (await _server.InfoAsync()).SelectMany(section => section).ToLookup(pair => pair.Key, pair => pair.Value);
        var memory = ((long)settings.CapacityMegabytes << 20) + OwnBytes;
        var eviction = settings.Eviction == Eviction.Random ? "allkeys-random" : "allkeys-lru";
        if (info["maxmemory_policy"].FirstOrDefault() != eviction)
            await _server.ConfigSetAsync("maxmemory-policy", eviction);
        if (Number("maxmemory") != memory)
            await _server.ConfigSetAsync("maxmemory", memory);
        var items = await _server.DatabaseSizeAsync();
        return new(
            items,
            items == 0 ? 0 : (long)Number("used_memory_dataset"),
            new()
            {
                ReceivedBytes = (long)Number("total_net_input_bytes"),
                ProcessorSeconds = Number("used_cpu_sys") + Number("used_cpu_user"),
                Evictions = (long)Number("evicted_keys"),
            }
        );

        double Number(string name) => double.TryParse(info[name].FirstOrDefault(), CultureInfo.InvariantCulture, out var value) ? value : 0;
    }

    /// <summary>Estimates the size of the items that were used within this many seconds, in bytes.</summary>
    public async Task<double> BusyBytesAsync(int seconds)
    {
        var sizes = await Task.WhenAll(Enumerable.Range(0, SampledKeys).Select(_ => SampleAsync()));
        return sizes.Average() * await _server.DatabaseSizeAsync();

        // These commands do not count as a use of the key.
        async Task<long> SampleAsync() =>
            (string?)await _items.KeyRandomAsync() is { } key
            && await _items.KeyIdleTimeAsync(key) is { } idle
            && idle.TotalSeconds < seconds
                ? (long?)await _items.ExecuteAsync("MEMORY", "USAGE", key) ?? 0
                : 0;
    }

    public Task ClearAsync() => _server.FlushAllDatabasesAsync();

    /// <summary>Moves all items that belong to other nodes there. An item never changes, so boards can use both nodes meanwhile.</summary>
    /// <param name="ownerOf">The node for a key; null if the key stays.</param>
    /// <returns>The number of moved items.</returns>
    public async Task<int> MoveAsync(Func<string, RedisServer?> ownerOf, CancellationToken cancel)
    {
        var moved = 0;
        await foreach (var key in _server.KeysAsync().WithCancellation(cancel))
        {
            cancel.ThrowIfCancellationRequested();
            if (ownerOf(key!) is not { } owner || await _items.StringGetWithExpiryAsync(key) is not { Value.HasValue: true } item)
                continue;
            await owner._items.StringSetAsync(key, item.Value, item.Expiry, When.NotExists);
            await _items.KeyDeleteAsync(key);
            moved++;
        }
        return moved;
    }
}
