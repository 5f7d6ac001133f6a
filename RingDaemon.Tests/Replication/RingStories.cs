using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class MariaDbRingTests(TestServers servers) : RingStories(servers, Engine.MariaDB);

[Trait("Run", "all")]
public sealed class MySqlRingTests(TestServers servers) : RingStories(servers, Engine.MySQL);

/// <summary>Three real servers whose replication sources are changed by hand.</summary>
public abstract class RingStories(TestServers servers, Engine engine)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Three_nodes_converge_bridge_a_failed_one_and_accept_it_again()
    {
        var ring = await servers.StartManyAsync(engine, 3);
        var (a, b, c) = (ring[0], ring[1], ring[2]);
        await Task.WhenAll(PointAsync(b, a), PointAsync(c, b), PointAsync(a, c));
        await RunningAsync(ring);
        foreach (var node in ring)
        {
            await node.WriteAsync(20);
            Assert.Empty(await node.Replication.CheckSettingsAsync());
        }
        await EqualAsync(ring);

        // No transaction circulates: once all nodes are equal, their positions stay the same.
        var positions = await Task.WhenAll(ring.Select(n => n.Replication.PositionAsync()));
        Assert.All(positions, p => Assert.Equal(60, p.Count));
        Assert.All(positions, p => Assert.Equal(positions[0], p));

        // The middle node fails. Its replica connects to the node before it. The early first step leaves a working source alone.
        await c.Own.PrepareChangeAsync(a);
        Assert.True((await c.Replication.StatusAsync()).Running);
        await b.WriteAsync(5);
        b.Kill();
        await c.WriteAsync(5);
        await Eventually.IsTrueAsync(async () => (await c.Replication.StatusAsync()).Connecting);
        await c.Own.PrepareChangeAsync(a);
        Assert.True(await c.Replication.StatusAsync() is { Connecting: false, Applying: true });
        await PointAsync(c, a);
        await RunningAsync(a, c);
        await a.WriteAsync(5);
        await EqualAsync(a, c);

        // It returns with transactions that only it has.
        await b.StartAsync();
        await PointAsync(b, a);
        await PointAsync(c, b);
        await RunningAsync(ring);
        await b.WriteAsync(5);
        await EqualAsync(ring);
        Assert.All(await Task.WhenAll(ring.Select(n => n.Replication.PositionAsync())), p => Assert.Equal(80, p.Count));

        // Changing the source back and forth during writes loses and repeats nothing.
        var writing = a.WriteAsync(300);
        for (var i = 0; i < 10; i++)
        {
            await PointAsync(c, i % 2 == 0 ? a : b);
            await RunningAsync(c);
        }
        await writing;
        await EqualAsync(ring);

        // MySQL changes the source without a restart of its appliers.
        if (engine == Engine.MySQL)
        {
            const string Threads = "FROM information_schema.PROCESSLIST WHERE user = 'system user'";
            var newest = await c.AdminAsync<long>($"SELECT MAX(id) {Threads}");
            await PointAsync(c, a);
            await a.WriteAsync(1);
            await EqualAsync(ring);
            Assert.True(await c.AdminAsync<int>($"SELECT COUNT(*) {Threads} AND id <= {newest}") >= OptionFile.Appliers(engine));
        }

        await c.Replication.StopAsync();
        Assert.Equal(ReplicaStatus.None, await c.Replication.StatusAsync());
        Assert.Equal(await a.Replication.PositionAsync(), await c.Replication.PositionAsync());
        foreach (var node in ring)
            node.Dispose();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_replica_can_leave_a_frozen_source_also_while_it_is_connecting()
    {
        var trio = await servers.StartManyAsync(engine, 3);
        var (frozen, healthy, replica) = (trio[0], trio[1], trio[2]);
        await PointAsync(healthy, frozen);
        await PointAsync(replica, frozen);
        await RunningAsync(healthy, replica);
        await frozen.WriteAsync(10);
        await EqualAsync(trio);
        frozen.Freeze();
        try
        {
            await healthy.WriteAsync(1);
            await PointAsync(replica, healthy);
            await EqualAsync(replica, healthy);
            await PointAsync(replica, frozen);
            await Eventually.IsTrueAsync(async () => (await replica.Replication.StatusAsync()).Connecting);
            await PointAsync(replica, healthy);
            await healthy.WriteAsync(1);
            await EqualAsync(replica, healthy);
        }
        finally
        {
            frozen.Thaw();
        }
        foreach (var server in trio)
            server.Dispose();
    }

    [Fact, Trait("Run", "all")]
    public async Task With_a_second_source_rows_pass_a_frozen_node_until_the_first_source_is_changed()
    {
        var ring = await servers.StartManyAsync(engine, 3);
        var (a, b, c) = (ring[0], ring[1], ring[2]);
        Task<bool> PointSecondAsync(TestServer node, TestServer source) =>
            node.Own.PointSecondAtAsync(source, node.Accounts.Replication, tls: false);
        Assert.False(await PointSecondAsync(c, a)); // a server without a first source may be held back
        await Task.WhenAll(PointAsync(b, a), PointAsync(c, b), PointAsync(a, c));
        await RunningAsync(ring);
        Assert.DoesNotContain(false, await Task.WhenAll(PointSecondAsync(a, b), PointSecondAsync(b, c), PointSecondAsync(c, a)));
        await Task.WhenAll(ring.Select(node => node.WriteAsync(100)));
        await EqualAsync(ring);
        Assert.Equal((b.Address, a.Address), ((await c.Own.StatusAsync()).Source, (await c.Own.SecondStatusAsync()).Source));
        if (engine == Engine.MariaDB)
            Assert.Equal(0, await c.AdminAsync<int>("SELECT @@GLOBAL.slave_parallel_threads"));
        b.Freeze();
        try
        {
            await a.WriteAsync(5);
            await EqualAsync(a, c);
            await PointAsync(c, a);
            Assert.Equal(ReplicaStatus.None, await c.Own.SecondStatusAsync());
            await a.WriteAsync(5);
            await EqualAsync(a, c);
        }
        finally
        {
            b.Thaw();
        }
        await EqualAsync(ring);
        await a.Own.StopAsync();
        await b.Own.FilterAsync(ReplicationFilter.BoardOnly);
        Assert.All(await Task.WhenAll(a.Own.SecondStatusAsync(), b.Own.SecondStatusAsync()), s => Assert.Equal(ReplicaStatus.None, s));
        foreach (var node in ring)
            node.Dispose();
    }

    [Fact, Trait("Run", "all")]
    public async Task Removing_a_busy_second_channel_does_not_block_the_first()
    {
        var trio = await servers.StartManyAsync(engine, 3);
        var (origin, between, replica) = (trio[0], trio[1], trio[2]);
        await Task.WhenAll(PointAsync(between, origin), PointAsync(replica, between));
        await RunningAsync(between, replica);
        for (var i = 0; i < 30; i++)
        {
            Assert.True(await replica.Own.PointSecondAtAsync(origin, replica.Accounts.Replication, tls: false));
            var writing = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => origin.WriteAsync(60)));
            await origin.WriteAsync(20);
            await replica.Own.RemoveSecondAsync();
            await writing;
            await EqualAsync(trio);
        }
        foreach (var node in trio)
            node.Dispose();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_source_that_fails_during_a_transaction_does_not_block_its_replica()
    {
        var trio = await servers.StartManyAsync(engine, 3);
        var (dying, healthy, replica) = (trio[0], trio[1], trio[2]);
        await PointAsync(replica, dying);
        await RunningAsync(replica);
        await dying.WriteAsync(5);
        await EqualAsync(replica, dying);
        await PointAsync(healthy, replica);
        await EqualAsync(healthy, replica);

        await healthy.Replication.StopAsync();
        var before = replica.RelayLogBytes();
        var row =
            "INSERT INTO connect.post (id, node, topic_id, author_id, body) "
            + "VALUES (UNHEX(LEFT(SHA2('{0}', 256), 32)), 1, 'x', 'x', REPEAT('x', 12000000));";
        var writing = dying.AdminAsync(
            $"BEGIN; {string.Concat(Enumerable.Range(0, 5).Select(i => row.Replace("{0}", $"{i}", StringComparison.Ordinal)))} COMMIT"
        );
        while (replica.RelayLogBytes() < before + 1_000_000)
            Assert.False(writing.IsFaulted);
        dying.Kill();
        await writing.ContinueWith(_ => { }, TaskScheduler.Default);

        await PointAsync(replica, healthy);
        await RunningAsync(replica);
        await healthy.WriteAsync(1);
        await Eventually.IsTrueAsync(async () =>
            (await replica.Replication.PositionAsync()).Contains(await healthy.Replication.PositionAsync())
        );
        foreach (var server in trio)
            server.Dispose();
    }

    /// <summary>In IDEMPOTENT mode a replica ignores a change of a row that it does not have yet. The change would be lost there and on
    /// every later server.</summary>
    [Fact, Trait("Run", "all")]
    public async Task Parallel_appliers_keep_the_order_of_an_insert_and_a_later_update()
    {
        var trio = await servers.StartManyAsync(engine, 3);
        var (origin, replica, second) = (trio[0], trio[1], trio[2]);
        await origin.AdminAsync(
            "CREATE USER keeper@'%' IDENTIFIED BY 'Aa1_keeper'; GRANT SELECT, INSERT, UPDATE ON connect.* TO keeper@'%'"
        );
        using (var keeper = origin.Login(new("keeper", "Aa1_keeper"), TestServer.Schema))
        {
            await keeper.RunAsync(
                connection =>
                {
                    var ids = new Uuid7(TimeProvider.System);
                    for (var i = 0; i < 500; i++)
                    {
                        var id = new { id = Uuid7.ToBytes(ids.Next()) };
                        connection.Execute(
                            "INSERT INTO post (id, node, topic_id, author_id, body) VALUES (@id, 1, @id, @id, 'as written')",
                            id
                        );
                        connection.Execute("UPDATE post SET body = 'as changed' WHERE id = @id", id);
                    }
                },
                Soon
            );
        }
        // All rows exist already, so the replica uses as many appliers as the server can run, except if it started them too slowly.
        await PointAsync(replica, origin, lacking: MySqlReplication.Much);
        await RunningAsync(replica);
        await EqualAsync(origin, replica);
        int[] expected = [OptionFile.Appliers(engine), .. engine == Engine.MySQL ? [OptionFile.CatchUpAppliers] : Array.Empty<int>()];
        Assert.Contains(await AppliersAsync(), expected);
        // With file positions MySQL would write an additional row for each transaction.
        if (engine == Engine.MySQL)
            Assert.Equal(1, await replica.AdminAsync<int>("SELECT Gtid_only FROM mysql.slave_master_info"));
        await PointAsync(second, replica); // the replica's own log must have the same order
        await RunningAsync(second);
        await EqualAsync(trio);
        Assert.Equal(500, await second.AdminAsync<int>("SELECT COUNT(*) FROM connect.post WHERE body = 'as changed'"));
        await PointAsync(replica, origin); // a replica that lacks little uses the normal number of appliers
        await RunningAsync(replica);
        Assert.Equal(OptionFile.Appliers(engine), await AppliersAsync());
        foreach (var server in trio)
            server.Dispose();

        Task<int> AppliersAsync() =>
            replica.AdminAsync<int>($"SELECT @@GLOBAL.{(engine == Engine.MySQL ? "replica_parallel_workers" : "slave_parallel_threads")}");
    }

    /// <summary>A kill -9 during a change of source can leave the server's replication files complete, incomplete or missing.</summary>
    [Fact, Trait("Run", "all")]
    public async Task A_server_with_damaged_replication_files_can_be_pointed_at_its_source_again()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        var (source, replica) = (pair[0], pair[1]);
        await PointAsync(replica, source);
        await RunningAsync(replica);
        foreach (
            var note in Directory
                .EnumerateFiles(replica.DataFolder)
                .Select(f => Path.GetFileName(f)!)
                .Where(IsReplicationFile)
                .Order(StringComparer.Ordinal)
                .ToArray()
        )
        {
            foreach (var left in new[] { 0, 12 })
            {
                await source.WriteAsync(2);
                await EqualAsync(source, replica);
                replica.Kill();
                using (var file = File.OpenWrite($"{replica.DataFolder}/{note}"))
                    file.SetLength(left);
                await replica.StartAsync();
                await PointAsync(replica, source);
                await RunningAsync(replica);
                await source.WriteAsync(2);
                await EqualAsync(source, replica);
            }
        }
        foreach (var server in pair)
            server.Dispose();
    }

    /// <summary>These options stay when the source changes, so nothing else would end them.</summary>
    [Fact]
    public async Task Options_that_skip_or_delay_changes_are_reported_and_removed()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        var (source, replica) = (pair[0], pair[1]);
        await PointAsync(replica, source);
        await RunningAsync(replica);
        Assert.Null((await replica.Replication.StatusAsync()).Restrictions);
        await replica.AdminAsync(
            engine == Engine.MySQL
                ? "STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_DELAY=600; "
                    + "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE=(connect.post); START REPLICA"
                : "STOP SLAVE; CHANGE MASTER TO MASTER_DELAY=600, IGNORE_DOMAIN_IDS=(77); "
                    + "SET GLOBAL replicate_ignore_table='connect.post'; START SLAVE"
        );
        var restrictions = (await replica.Replication.StatusAsync()).Restrictions;
        Assert.Contains("SQL_Delay = 600", restrictions, StringComparison.Ordinal);
        Assert.Contains("Replicate_Ignore_Table = connect.post", restrictions, StringComparison.Ordinal);
        await replica.Replication.FilterAsync(ReplicationFilter.Everything);
        Assert.Null((await replica.Replication.StatusAsync()).Restrictions);
        await source.WriteAsync(2);
        await EqualAsync(source, replica);
        foreach (var server in pair)
            server.Dispose();
    }

    private static bool IsReplicationFile(string file) =>
        file is "master.info" or "multi-master.info" || file.StartsWith("relay", StringComparison.Ordinal);

    internal static Task PointAsync(TestServer node, TestServer source, long lacking = 0) =>
        node.Replication.PointAtAsync(
            source.Address,
            node.Accounts.Replication,
            tls: false,
            applyReceived: TimeSpan.FromSeconds(2),
            lacking
        );

    internal static async Task RunningAsync(params TestServer[] nodes)
    {
        foreach (var node in nodes)
        {
            await Eventually.IsTrueAsync(
                async () => (await node.Replication.StatusAsync()).Running,
                async () => $"{node.Port}: {await node.Replication.StatusAsync()}\n{await node.Log()}"
            );
        }
    }

    internal static async Task EqualAsync(params TestServer[] nodes) =>
        await Eventually.IsTrueAsync(
            async () =>
                (await Task.WhenAll(nodes.Select(n => n.DigestAsync()))).Distinct().Count() == 1
                && (await Task.WhenAll(nodes.Select(n => n.Replication.PositionAsync()))).Distinct().Count() == 1,
            async () =>
                string.Join(
                    '\n',
                    await Task.WhenAll(
                        nodes.Select(async n =>
                            $"{n.Port}: {await n.DigestAsync()} {await n.Replication.PositionAsync()} {await n.Replication.StatusAsync()}"
                        )
                    )
                )
        );
}
