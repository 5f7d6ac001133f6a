using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Dapper;
using static Connect.RingDaemon.Tests.Replication.RingStories;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class MariaDbReturnTests(TestServers servers) : ReturnTests(servers, Engine.MariaDB)
{
    [Fact]
    public Task After_returns_under_a_flood_the_second_channel_alone_carries_a_post() => ReturnAsync(times: 4);

    /// <summary>The channel that comes second to a transaction waits for the other, and the server gives no status of it.</summary>
    [Fact]
    public async Task A_server_whose_channels_wait_for_a_locked_table_still_has_a_status()
    {
        var (origin, between, node) = await StartAsync();
        await AddSecondAsync(node, origin);
        using var holder = node.LoginAsAdmin();
        await holder.RunAsync(connection => connection.Execute("LOCK TABLES connect.post READ"), Soon);
        await origin.WriteAsync(1);
        const string Waiting = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for other master%'";
        await Eventually.IsTrueAsync(async () => await node.AdminAsync<int>(Waiting) > 0);
        Assert.True((await node.Replication.StatusAsync()).Running);
        Assert.True(await Eventually.AnsweredAsync(() => node.Own.SecondStatusAsync()) is { Running: true, IsHeldUp: true });
        await holder.RunAsync(connection => connection.Execute("UNLOCK TABLES"), Soon);
        await EqualAsync(origin, between, node);
        Assert.False((await Eventually.AnsweredAsync(() => node.Own.SecondStatusAsync())).IsHeldUp);
        End(origin, between, node);
    }
}

[Trait("Run", "all")]
public sealed class MariaDbLongReturnTests(TestServers servers) : ReturnTests(servers, Engine.MariaDB)
{
    [Fact]
    public Task After_each_of_100_returns_under_a_flood_the_second_channel_alone_carries_a_post() => ReturnAsync(times: 100);
}

[Trait("Run", "all")]
public sealed class MySqlReturnTests(TestServers servers) : ReturnTests(servers, Engine.MySQL)
{
    [Fact]
    public Task After_returns_under_a_flood_the_second_channel_alone_carries_a_post() => ReturnAsync(times: 8);
}

/// <summary>A server returns as its daemon lets it: it catches up from its first source, and then gets a second one.</summary>
public abstract class ReturnTests(TestServers servers, Engine engine)
{
    protected static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    /// <summary>The posts that the server misses each time, besides the flood.</summary>
    private const int Missed = 200;

    /// <summary>What the server is told that it lacks. MariaDB then catches up in parallel, and MySQL with its usual appliers.</summary>
    private const int Lacking = 1000;

    private bool IsMariaDb => engine == Engine.MariaDB;

    protected static void End(params TestServer[] all) => Array.ForEach(all, server => server.Dispose());

    internal static async Task AddSecondAsync(TestServer node, TestServer source)
    {
        await Eventually.IsTrueAsync(() =>
            Eventually.AnsweredAsync(() => node.Own.PointSecondAtAsync(source, node.Accounts.Replication, tls: false))
        );
        await Eventually.IsTrueAsync(async () => (await Eventually.AnsweredAsync(() => node.Own.SecondStatusAsync())).Running);
        await RunningAsync(node);
    }

    protected async Task<(TestServer Origin, TestServer Between, TestServer Node)> StartAsync()
    {
        var trio = await servers.StartManyAsync(engine, 3);
        trio[2].Settings.Database.SecondSource = true;
        await Task.WhenAll(PointAsync(trio[1], trio[0]), PointAsync(trio[2], trio[1]));
        await RunningAsync(trio[1], trio[2]);
        return (trio[0], trio[1], trio[2]);
    }

    /// <summary>Of four returns, the first is plain. In the second, the source changes while the appliers are busy, and in the third an
    /// administrator stops them. Both can leave a domain taken, so the third needs a rejoin. The fourth follows a crash.</summary>
    protected async Task ReturnAsync(int times)
    {
        var (origin, between, node) = await StartAsync();
        await AddSecondAsync(node, origin);
        using var end = new CancellationTokenSource();
        var flood = Task.WhenAll(FloodAsync(origin, end.Token), FloodAsync(between, end.Token));
        try
        {
            for (var turn = 0; turn < times; turn++)
            {
                await LeaveAsync(node, crashes: turn % 4 == 3);
                await origin.WriteAsync(Missed);
                await CatchUpAsync(node, between, origin, turn % 4);
                await AddSecondAsync(node, origin);
                await SecondAloneCarriesAsync(origin, between, node);
            }
        }
        finally
        {
            await end.CancelAsync();
            await flood;
        }
        await EqualAsync(between, node);
        End(origin, between, node);
    }

    private static async Task FloodAsync(TestServer server, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            await server.WriteAsync(5);
            await Task.Delay(TimeSpan.FromMilliseconds(20), CancellationToken.None); // a busy machine must be able to catch up
        }
    }

    private static async Task LeaveAsync(TestServer node, bool crashes)
    {
        if (crashes)
        {
            node.Kill();
            await node.StartAsync();
            return;
        }
        await node.Replication.StopAsync();
    }

    private async Task CatchUpAsync(TestServer node, TestServer source, TestServer origin, int kind)
    {
        var before = await node.Replication.PositionAsync();
        await node.Replication.OpenAsync(false);
        await PointAsync(node, source, Lacking);
        if (IsMariaDb)
            Assert.Equal(OptionFile.Appliers(engine), await node.AdminAsync<int>("SELECT @@GLOBAL.slave_parallel_threads"));
        if (kind is 1 or 2)
            Assert.True(await node.Replication.WaitForAsync(before.WithOneMoreOf(before.Origins.First()), Soon));
        if (kind == 1)
            await node.Replication.PointAtAsync(source, node.Accounts.Replication, tls: false, applyReceived: TimeSpan.Zero, Lacking);
        if (kind == 2 && IsMariaDb)
            await node.AdminAsync("STOP SLAVE; START SLAVE");
        Assert.True(await node.Replication.WaitForAsync(await source.Replication.PositionAsync(), Soon));
        if (kind == 2 && IsMariaDb)
        {
            await Eventually.IsTrueAsync(() => RefusesSecondAsync(node, origin));
            await node.Replication.StopAsync();
            await PointAsync(node, source);
        }
        await node.Replication.OpenAsync(true);
    }

    private static Task<bool> RefusesSecondAsync(TestServer node, TestServer source) =>
        Eventually.AnsweredAsync(async () =>
        {
            try
            {
                Assert.False(await node.Own.PointSecondAtAsync(source, node.Accounts.Replication, tls: false));
                return false;
            }
            catch (UnsafeStopException)
            {
                return true;
            }
        });

    /// <summary>The first source gets nothing meanwhile, so it cannot pass the post on.</summary>
    private async Task SecondAloneCarriesAsync(TestServer origin, TestServer between, TestServer node)
    {
        await between.AdminAsync("STOP REPLICA IO_THREAD");
        var id = Convert.ToHexString(Uuid7.ToBytes((await origin.WriteAsync(1))[0]));
        var post = $"SELECT COUNT(*) FROM connect.post WHERE id = x'{id}'";
        await Eventually.RowsAsync(async () => await node.AdminAsync<int>(post) == 1, () => $"The second channel of {engine} is blocked.");
        Assert.Equal(0, await between.AdminAsync<int>(post));
        await between.AdminAsync("START REPLICA IO_THREAD");
    }
}
