using System.Net.Sockets;
using Connect.Node.Pools;
using Connect.RingDaemon.Tests.Cluster;
using StackExchange.Redis;

namespace Connect.RingDaemon.Tests.Pools;

/// <summary>The pool of cache nodes, with real Redis servers.</summary>
[Trait("Run", "slow")]
public sealed class CachePoolTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 100).Select(i => $"key{i}")];

    [Fact, Trait("Run", "all")]
    public async Task Keys_move_to_their_new_nodes_when_the_pool_grows_and_shrinks()
    {
        using var cache = new TestCache();
        await cache.ResizeAsync(2);
        foreach (var key in Keys)
            await (await cache.NodeOfAsync(key)).StringSetAsync(key, key, TimeSpan.FromDays(1));
        foreach (var size in new[] { 3, 1 })
        {
            await cache.ResizeAsync(size);
            var state = await cache.ResizeAsync(size);
            Assert.Equal((size, Keys.Length), (state.Workers.Count, state.Workers.Sum(w => w.Items)));
            foreach (var key in Keys)
                Assert.True(
                    await (await cache.NodeOfAsync(key)).StringGetWithExpiryAsync(key) is { Expiry: not null } item && item.Value == key
                );
        }
        Assert.Equal(1, await cache.Pool.ClearAsync());
        Assert.Equal(0, (await cache.ResizeAsync(1)).Workers[0].Items);
        Assert.Empty((await cache.ResizeAsync(0)).Workers);
    }

    [Theory]
    [InlineData("-KILL", "has ended")]
    [InlineData("-STOP", "has not answered for 5 s", Traits = ["Run", "all"])]
    public async Task A_node_that_fails_is_replaced_and_no_other_key_moves(string signal, string reason)
    {
        using var cache = new TestCache();
        var failing = (await cache.ResizeAsync(2)).Workers[0].Host;
        var other = cache.Pool.Layout.Nodes[1];
        Assert.True(await Shell.TryAsync("kill", signal, failing["process ".Length..]));
        await cache.ResizeAsync(2, state => state.IsSettled && state.Workers[0].Host != failing);
        Assert.Equal(other, cache.Pool.Layout.Nodes[1]);
        Assert.Contains(cache.Audit.Newest(5), entry =>
            entry.Action == "remove cache-1" && entry.Evidence.EndsWith(reason, StringComparison.Ordinal)
        );
        Assert.False(Directory.Exists($"/proc/{failing["process ".Length..]}"));
    }

    [Theory]
    [InlineData(Eviction.Lru)]
    [InlineData(Eviction.Random, Traits = ["Run", "all"])]
    public async Task Capacity_and_eviction_change_without_a_restart(Eviction eviction)
    {
        using var cache = new TestCache();
        var process = (await cache.ResizeAsync(1)).Workers[0].Host;
        cache.Settings = cache.Settings with { CapacityMegabytes = 2, Eviction = eviction };
        await cache.ResizeAsync(1);
        var node = await cache.NodeOfAsync("");
        foreach (var key in Keys)
            await node.StringSetAsync(key, new byte[100_000]);
        var worker = (await cache.ResizeAsync(1)).Workers[0];
        Assert.Equal(process, worker.Host);
        Assert.InRange(worker.Items!.Value, 15, 30);
        Assert.InRange(cache.Pool.TakeUsage(Usage.None).Evictions, 70, 85);
        Assert.InRange(await cache.Pool.BusyNodesAsync(cache.Settings, seconds: 600), 0.8, 1.6);
        Assert.Equal(0, await cache.Pool.BusyNodesAsync(cache.Settings, seconds: 0));
        var policy = (await node.Multiplexer.GetServers()[0].ConfigGetAsync("maxmemory-policy"))[0].Value;
        Assert.Equal(eviction == Eviction.Lru ? "allkeys-lru" : "allkeys-random", policy);
    }

    [Fact]
    public async Task A_node_that_other_machines_can_reach_needs_TLS_and_the_password_and_runs_no_scripts()
    {
        using var cache = new TestCache(node => node.Daemon.Listen = "0.0.0.0:7081");
        await cache.ResizeAsync(1);
        var (address, node) = (cache.Pool.Layout.Nodes[0]!, await cache.NodeOfAsync(""));
        Assert.NotNull(address.Certificate);
        await Assert.ThrowsAsync<RedisServerException>(() => node.ScriptEvaluateAsync("return 1"));

        using var client = new TcpClient(address.Host, address.Port);
        await using var tls = new System.Net.Security.SslStream(client.GetStream(), false, (_, sent, _, _) =>
            sent?.Subject == "CN=connect-cache"
        );
        await tls.AuthenticateAsClientAsync("cache");
        await tls.WriteAsync("GET key\r\n"u8.ToArray(), TestContext.Current.CancellationToken);
        using var answer = new StreamReader(tls);
        Assert.StartsWith("-NOAUTH", await answer.ReadLineAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_program_is_reported_once_with_the_command_that_installs_it()
    {
        using var cache = new TestCache(node => node.Workers.RedisServer = "no-redis-server");
        var state = await cache.ResizeAsync(2, s => s.Fault is not null);
        Assert.EndsWith("is not installed on n1. Run there: apt-get install redis-server", state.Fault, StringComparison.Ordinal);
        Assert.Equal((0, false), (state.Size, state.IsSettled));
        await cache.ResizeAsync(2, _ => true);
        Assert.Single(cache.Audit.Newest(5));
        Assert.Null((await cache.ResizeAsync(0)).Fault);
    }
}
