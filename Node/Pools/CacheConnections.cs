using System.Collections.Concurrent;
using System.Security.Cryptography;
using Connect.Node.Security;
using StackExchange.Redis;

namespace Connect.Node.Pools;

/// <summary>One connection to each cache node. A broken connection is opened again in the background, and calls fail at once until then.
/// Thread-safe.</summary>
/// <param name="isDaemon">Allows the commands that configure and clear a server.</param>
public sealed class CacheConnections(IClusterKeys keys, bool isDaemon) : IDisposable
{
    /// <summary>The deadline of a connection attempt and of a command, in milliseconds. Boards stop waiting earlier.</summary>
    private const int TimeoutMilliseconds = 2000;

    /// <summary>The time between two connection attempts, in milliseconds.</summary>
    private const int RetryMilliseconds = 500;

    private readonly ConcurrentDictionary<CacheAddress, (string KeyId, Task<ConnectionMultiplexer> Connection)> _open = new();
    private readonly Lock _changing = new();

    /// <summary>The password of all cache nodes. It changes with the cluster's key, and the pool then replaces them.</summary>
    public static string PasswordOf(ClusterKeys keys) => Convert.ToHexStringLower(ClusterKeys.Derive(keys.Primary, "cache"));

    /// <summary>Whether a command failed because of its server or the network.</summary>
    public static bool IsFailure(Exception e) => e is RedisException or TimeoutException or ObjectDisposedException;

    /// <summary>Connects to these nodes in the background, and closes all other connections.</summary>
    public void Use(IReadOnlyCollection<CacheAddress> nodes)
    {
        var current = keys.Current;
        lock (_changing)
        {
            foreach (var (node, open) in _open)
                if (!nodes.Contains(node) || open.KeyId != current.Keys[0].Id || open.Connection.IsFaulted)
                    Close(node);
            foreach (var node in nodes.Where(node => !_open.ContainsKey(node)))
                _open[node] = (current.Keys[0].Id, Task.Run(() => ConnectionMultiplexer.ConnectAsync(OptionsOf(node, current))));
        }
    }

    /// <summary>The connection to a node; null if it is not open at the moment.</summary>
    public IConnectionMultiplexer? Find(CacheAddress? node) =>
        node is not null
        && _open.TryGetValue(node, out var open)
        && open.Connection is { IsCompletedSuccessfully: true, Result.IsConnected: true }
            ? open.Connection.Result
            : null;

    public void Dispose()
    {
        lock (_changing)
            foreach (var node in _open.Keys)
                Close(node);
    }

    private void Close(CacheAddress node)
    {
        if (_open.TryRemove(node, out var open))
            _ = open.Connection.ContinueWith(
                opened => opened.Result.Close(allowCommandsToComplete: false),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion,
                TaskScheduler.Default
            );
    }

    private ConfigurationOptions OptionsOf(CacheAddress node, ClusterKeys current)
    {
        var options = new ConfigurationOptions
        {
            EndPoints = { { node.Host, node.Port } },
            Password = PasswordOf(current),
            Ssl = node.Certificate is not null,
            AllowAdmin = isDaemon,
            AbortOnConnectFail = false,
            BacklogPolicy = BacklogPolicy.FailFast,
            ConnectRetry = 1,
            ConnectTimeout = TimeoutMilliseconds,
            AsyncTimeout = TimeoutMilliseconds,
            ReconnectRetryPolicy = new LinearRetry(RetryMilliseconds),
            // The servers are independent, so nothing needs to be negotiated.
            TieBreaker = "",
            ConfigurationChannel = "",
            CommandMap = CommandMap.Create(["SUBSCRIBE", "CLUSTER", "SENTINEL"], available: false),
        };
        options.CertificateValidation += (_, certificate, _, _) =>
            certificate is not null && certificate.GetCertHashString(HashAlgorithmName.SHA256) == node.Certificate;
        return options;
    }
}
