using Connect.Node.Pools;

namespace Connect.RingDaemon.Pools.Cache;

/// <summary>A Redis server of the pool. It may not answer.</summary>
/// <param name="Number">Its place in the layout, from 1.</param>
/// <param name="Id">The process or instance, like <c>process 812</c>.</param>
/// <param name="Address">Null while it has none.</param>
public sealed record CacheServer(int Number, string Id, CacheAddress? Address)
{
    public string Name => NameOf(Number);

    public static string NameOf(int number) => $"cache-{number}";
}

/// <summary>Runs Redis servers. All asynchronous methods throw <see cref="WorkerException"/> if they fail.</summary>
public interface ICacheHost
{
    /// <summary>How long a new server can take until it answers.</summary>
    TimeSpan StartTimeout { get; }

    /// <summary>The servers that have not ended, oldest first.</summary>
    Task<IReadOnlyList<CacheServer>> ListAsync(CancellationToken cancel);

    Task StartAsync(int number, CancellationToken cancel);

    /// <summary>Ends a server at once. It has nothing to save.</summary>
    Task KillAsync(CacheServer server, CancellationToken cancel);

    /// <summary>Ends the servers that the next controller cannot take over.</summary>
    void Release();
}
