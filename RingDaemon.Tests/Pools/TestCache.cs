using Connect.Node.Pools;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Pools.Cache;
using StackExchange.Redis;

namespace Connect.RingDaemon.Tests.Pools;

/// <summary>A pool of real Redis servers, with a client as a board has it. The test takes the steps of the controller.</summary>
internal sealed class TestCache : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cache-");
    private readonly CacheConnections _board;

    /// <param name="host">Null for local processes.</param>
    public TestCache(Action<NodeSettings>? change = null, ICacheHost? host = null)
    {
        var node = new NodeSettings { Name = "n1", StateFolder = _folder.FullName };
        change?.Invoke(node);
        Audit = new(_folder.FullName, node.Name, TimeProvider.System);
        Pool = new(host ?? new LocalRedis(node, Keys, TimeProvider.System), Keys, Audit, TimeProvider.System);
        _board = new(Keys, isDaemon: true);
    }

    public static ClusterKeys Keys { get; } = new([ClusterKey.New(DateTimeOffset.UtcNow)]);

    public CachePool Pool { get; }

    public AuditLog Audit { get; }

    public PoolSettings Settings { get; set; } = PoolSettings.Default;

    /// <summary>Takes steps until the pool has this size, or until its state is as wanted.</summary>
    public async Task<PoolState> ResizeAsync(int size, Func<PoolState, bool>? until = null)
    {
        Settings = Settings with { Cache = Settings.Cache with { Mode = size == 0 ? PoolMode.Off : PoolMode.Manual, Size = size } };
        var state = PoolState.Empty;
        await Eventually.IsTrueAsync(
            async () => (until ?? (s => s.IsSettled))(state = await Pool.StepAsync(Settings, TestContext.Current.CancellationToken)),
            () => $"{state} {string.Join(' ', state.Workers)}"
        );
        return state;
    }

    /// <summary>The connection to the node that has a key by the current layout.</summary>
    public async Task<IDatabase> NodeOfAsync(string key)
    {
        _board.Use([.. Pool.Layout.Nodes.OfType<CacheAddress>()]);
        IConnectionMultiplexer? found = null;
        await Eventually.IsTrueAsync(() => Task.FromResult((found = _board.Find(Pool.Layout.NodeOf(key))) is not null));
        return found!.GetDatabase();
    }

    public void Dispose()
    {
        _board.Dispose();
        Pool.Dispose();
        _folder.Delete(recursive: true);
    }
}
