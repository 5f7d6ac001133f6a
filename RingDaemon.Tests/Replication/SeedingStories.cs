using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class MariaDbSeedingTests(TestServers servers, ITestOutputHelper output) : SeedingStories(servers, output, Engine.MariaDB)
{
    [Fact]
    public async Task A_foreign_table_that_cannot_be_read_is_reported_and_does_not_stop_the_copy()
    {
        var donor = await Servers.StartAsync(Engine.MariaDB);
        var newcomer = await Servers.StartAsync(Engine.MariaDB);
        await donor.AdminAsync(
            """
            INSERT INTO connect.ring VALUES (UNHEX('0190000000007000800000000000000A'), 1, 'test'); CREATE DATABASE shop;
            CREATE TABLE shop.a (i INT) ENGINE=MyISAM; CREATE TABLE shop.b (i INT) ENGINE=MERGE UNION=(shop.a); DROP TABLE shop.a;
            CREATE TABLE shop.c (i INT)
            """
        );
        var result = await SeedAsync(newcomer, donor);
        Assert.StartsWith("shop.b: ", Assert.Single(result.NotCopied), StringComparison.Ordinal);
        Assert.Equal(0, await newcomer.AdminAsync<int>("SELECT COUNT(*) FROM shop.c"));
        foreach (var server in new[] { donor, newcomer })
            server.Dispose();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_donor_may_have_more_columns()
    {
        using var donor = await Servers.StartAsync(Engine.MariaDB);
        using var newcomer = await Servers.StartAsync(Engine.MariaDB);
        await donor.WriteAsync(3);
        await donor.AdminAsync(
            """
            USE connect; INSERT INTO ring VALUES (UNHEX('0190000000007000800000000000000A'), 1, 'test');
            INSERT INTO heartbeat VALUES (7, 'n7', 1, 0); ALTER TABLE heartbeat ADD note INT NULL;
            ALTER TABLE post ADD note VARCHAR(20) NULL, ADD length INT AS (LENGTH(body)) STORED, ADD hidden INT NULL INVISIBLE
            """
        );
        await SeedAsync(newcomer, donor);
        Assert.Equal(await donor.DigestAsync(), await newcomer.DigestAsync());
        Assert.Equal(1, await newcomer.AdminAsync<int>("SELECT COUNT(*) FROM connect.heartbeat"));
    }

    [Fact]
    public async Task A_donor_may_lack_only_the_tables_of_later_schema_steps()
    {
        var donor = await Servers.StartAsync(Engine.MariaDB);
        var newcomer = await Servers.StartAsync(Engine.MariaDB);
        await donor.AdminAsync(
            "INSERT INTO connect.ring VALUES (UNHEX('0190000000007000800000000000000A'), 1, 'test'); DROP TABLE connect.draft"
        );
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => SeedAsync(newcomer, donor));
        Assert.Contains("draft", refusal.Message, StringComparison.Ordinal);

        await donor.AdminAsync($"ALTER SQL SECURITY INVOKER VIEW connect.{BoardSchema.StepView} AS SELECT 3 AS step");
        Assert.Equal(SeedOutcome.Done, (await SeedAsync(newcomer, donor)).Outcome);
        foreach (var server in new[] { donor, newcomer })
            server.Dispose();
    }

    [Fact]
    public async Task A_schema_called_test_is_dropped_only_if_the_installation_created_it()
    {
        var server = await Servers.StartAsync(Engine.MariaDB);
        await server.AdminAsync("CREATE DATABASE test");
        await RestartAsync();
        Assert.Equal(1, await TestsAsync()); // an operator created it on every node, so this node must keep it
        await server.AdminAsync("DROP DATABASE connect");
        await RestartAsync();
        Assert.Equal(0, await TestsAsync());
        await server.AdminAsync("DROP DATABASE connect; CREATE DATABASE test; CREATE TABLE test.precious (i INT)");
        await RestartAsync();
        Assert.Equal(1, await TestsAsync());
        server.Dispose();

        Task<int> TestsAsync() => server.AdminAsync<int>("SELECT COUNT(*) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'test'");

        Task RestartAsync()
        {
            server.Kill();
            return server.StartAsync();
        }
    }
}

[Trait("Run", "all")]
public sealed class MySqlSeedingTests(TestServers servers, ITestOutputHelper output) : SeedingStories(servers, output, Engine.MySQL)
{
    [Fact, Trait("Run", "all")]
    public async Task A_crash_after_a_clone_restores_no_page_of_the_replaced_data()
    {
        using var donor = await Servers.StartAsync(Engine.MySQL);
        using var newcomer = await Servers.StartAsync(Engine.MySQL);
        foreach (var server in new[] { donor, newcomer })
            await server.AdminAsync("INSERT INTO connect.ring VALUES (UNHEX('0190000000007000800000000000000A'), 1, 'test')");
        // The newcomer's redo log gets ahead of the donor's, and its doublewrite files get pages of posts.
        await newcomer.AdminAsync(
            "CREATE DATABASE other; CREATE TABLE other.t (b LONGBLOB); INSERT INTO other.t VALUES (REPEAT('x', 4000000)); "
                + "DROP DATABASE other"
        );
        await FillAsync(newcomer, 2000);
        await newcomer.AdminAsync("FLUSH TABLES connect.post FOR EXPORT; UNLOCK TABLES");
        await SeedAsync(newcomer, donor);
        await FillAsync(newcomer, 1000);
        var committed = await newcomer.DigestAsync();

        newcomer.Kill();
        await newcomer.StartAsync();

        Assert.Equal(committed, await newcomer.DigestAsync());
        Assert.Equal("OK", (await newcomer.AdminRowAsync("CHECK TABLE connect.post"))["Msg_text"]);
    }
}

/// <summary>A new node copies the data of a member that receives writes.</summary>
public abstract class SeedingStories(TestServers servers, ITestOutputHelper output, Engine engine)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    protected TestServers Servers => servers;

    [Fact, Trait("Run", "all")]
    public async Task A_copy_waits_for_a_slow_server_and_does_not_begin_again()
    {
        using var donor = await servers.StartAsync(engine);
        using var newcomer = await servers.StartAsync(engine);
        await donor.AdminAsync("INSERT INTO connect.ring VALUES (UNHEX('0190000000007000800000000000000A'), 1, 'test')");
        using var seeding = Seeding.For(newcomer.Settings, newcomer.Accounts);
        newcomer.Freeze();
        var copy = seeding.SeedAsync(donor, donor.Accounts.Seed, Soon);
        await Task.Delay(TimeSpan.FromSeconds(7));
        newcomer.Thaw();
        Assert.Equal(engine == Engine.MariaDB ? SeedOutcome.Done : SeedOutcome.RestartServer, (await copy).Outcome);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_new_node_copies_a_busy_donor_without_missing_or_repeated_rows()
    {
        var donor = await servers.StartAsync(engine);
        var newcomer = await servers.StartAsync(engine);
        await donor.AdminAsync("INSERT INTO connect.ring VALUES (UNHEX('0190000000007000800000000000000A'), 1, 'test')");
        await donor.AdminAsync("INSERT INTO connect.draft VALUES (UNHEX('0190000000007000800000000000000B'), 1, '', '', 1, '', '', '')");
        await donor.AdminAsync("INSERT INTO connect.heartbeat VALUES (7, 'n7', 1, 0)");
        await FillAsync(donor, rows: 3000);
        await ServerStories.PurgeAllAsync(donor); // the first rows can be received only by copying

        using var stop = new CancellationTokenSource();
        var writing = Task.Run(async () =>
        {
            var ids = new Uuid7(TimeProvider.System);
            // A steady rate, because the test is not about how fast a node catches up.
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
            while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync())
                await donor.WriteAsync(10, ids);
        });
        var before = await donor.Replication.PositionAsync();
        var result = await SeedAsync(newcomer, donor);
        var seeded = await newcomer.Replication.PositionAsync();
        output.WriteLine($"{engine}: seeded {result.Rows} rows; donor stood at {before}, the copy at {seeded}");
        Assert.True(seeded.Contains(before));
        Assert.Equal(1, await newcomer.AdminAsync<int>("SELECT COUNT(*) FROM connect.draft"));
        // Without this row, MariaDB would ignore the heartbeats of n7 and not send them to its own replicas.
        Assert.Equal(1, await newcomer.AdminAsync<int>("SELECT COUNT(*) FROM connect.heartbeat WHERE node = 7"));
        Assert.Equal(seeded, (await newcomer.Replication.LogsAsync()).Purged); // it has these transactions but cannot send them
        Assert.Equal(ReplicaStatus.None, await newcomer.Replication.StatusAsync());

        await RingStories.PointAsync(newcomer, donor);
        await RingStories.PointAsync(donor, newcomer);
        await RingStories.RunningAsync(newcomer, donor);
        await newcomer.WriteAsync(10);
        await stop.CancelAsync();
        await writing;
        await RingStories.EqualAsync(donor, newcomer);

        // The new node's own accounts work again, and it belongs to the ring.
        using var seeding = Seeding.For(newcomer.Settings, newcomer.Accounts);
        Assert.Equal(
            (Ownership.Ring, "test"),
            await DataOwnerAsync(seeding) switch
            {
                var b => (b.Ownership, b.Ring),
            }
        );
        Assert.Empty(await newcomer.Replication.CheckSettingsAsync());
        Assert.NotEqual(await donor.Replication.IdentityAsync(), await newcomer.Replication.IdentityAsync());

        // An empty third server is refused as a replica, by SourceCheck and by the server. After it is seeded from the new node, it can
        // replicate from it.
        var third = await servers.StartAsync(engine);
        using var peer = new PeerServer(engine, newcomer, newcomer.Accounts.Peer, TestServer.Schema, tls: false);
        var position = await Eventually.AnsweredAsync(() => peer.PositionAsync(Soon));
        var judgement = SourceCheck.Judge(await third.Replication.IdentityAsync(), await third.Replication.PositionAsync(), position);
        Assert.Equal(SourceFitness.NeedsPurgedLogs, judgement.Fitness);
        Assert.Equal(seeded, judgement.Missing);
        await RingStories.PointAsync(third, newcomer);
        await Eventually.IsTrueAsync(
            async () => (await third.Replication.StatusAsync()).LastErrorNumber is 1236 or 13114,
            async () => $"{await third.Replication.StatusAsync()}"
        );
        await third.Replication.StopAsync();
        await SeedAsync(third, newcomer);
        Assert.True(SourceCheck.Judge(await third.Replication.IdentityAsync(), await third.Replication.PositionAsync(), position).IsFit);
        await RingStories.PointAsync(third, newcomer);
        await donor.WriteAsync(5);
        await newcomer.WriteAsync(5);
        await RingStories.EqualAsync(donor, newcomer, third);
        foreach (var server in new[] { donor, newcomer, third })
            server.Dispose();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_new_node_also_copies_foreign_tables_and_applies_later_writes_to_them()
    {
        var donor = await servers.StartAsync(engine);
        var newcomer = await servers.StartAsync(engine);
        await donor.AdminAsync(
            """
            INSERT INTO connect.ring VALUES (UNHEX('0190000000007000800000000000000A'), 1, 'test');
            CREATE TABLE connect._post_new LIKE connect.post;
            CREATE DATABASE percona; CREATE TABLE percona.heartbeat (ts INT); INSERT INTO percona.heartbeat VALUES (1), (1);
            CREATE VIEW percona.`latest.ts` AS SELECT MAX(ts) FROM percona.heartbeat;
            CREATE DATABASE `odd ``name'` CHARACTER SET latin1;
            CREATE TABLE `odd ``name'`.`täble "1"` (a BIT(5), b DECIMAL(60,5), c DATETIME(6), d CHAR(5), e BLOB, f DOUBLE, g ENUM('x', 'y'),
              h GEOMETRY, i JSON, `j``@k` INT, l INT AS (`j``@k` + 1) STORED);
            INSERT INTO `odd ``name'`.`täble "1"` (a, b, c, d, e, f, g, h, i, `j``@k`) VALUES
              (b'10101', 123456789012345678901234567890.12345, '2026-12-17 01:02:03.456789', 'é', x'00ff27', 1.1e-300, 'y',
              POINT(1, 2), '{"a":1}', 7),
              (NULL, NULL, NULL, '', NULL, NULL, NULL, NULL, NULL, NULL)
            """
        );
        Assert.Empty((await SeedAsync(newcomer, donor)).NotCopied);
        await RingStories.PointAsync(newcomer, donor);
        await donor.AdminAsync(
            """
            UPDATE percona.heartbeat SET ts = 2;
            INSERT INTO connect._post_new (id, node, topic_id, author_id, body) VALUES (1, 1, 1, 1, '')
            """
        );
        await donor.WriteAsync(1);
        await RingStories.EqualAsync(donor, newcomer);
        foreach (var table in new[] { "percona.heartbeat", "connect._post_new", """`odd ``name'`.`täble "1"`""" })
            Assert.Equal(await ChecksumAsync(donor, table), await ChecksumAsync(newcomer, table));
        Assert.Equal(4, await newcomer.AdminAsync<int>("SELECT SUM(ts) FROM percona.heartbeat"));
        foreach (var server in new[] { donor, newcomer })
            server.Dispose();

        static async Task<object> ChecksumAsync(TestServer server, string table) =>
            (await server.AdminRowAsync($"CHECKSUM TABLE {table}"))["Checksum"];
    }

    [Fact]
    public async Task A_server_with_this_rings_id_is_a_member_whatever_other_data_it_has()
    {
        var server = await servers.StartAsync(engine);
        using var seeding = Seeding.For(server.Settings, server.Accounts);
        await server.WriteAsync(1);
        var id = new Uuid7(TimeProvider.System).Next();
        await server.AdminAsync($"INSERT INTO connect.ring VALUES (0x{Convert.ToHexString(Uuid7.ToBytes(id))}, 1, 'connect')");
        Assert.Equal(ForeignData.None.Names, (await Eventually.AnsweredAsync(() => seeding.ForeignDataAsync())).Names);

        await server.AdminAsync(
            """
            CREATE DATABASE percona; CREATE DATABASE `odd ``name'.ü`; CREATE TABLE percona.heartbeat (ts INT);
            CREATE TABLE connect._post_old LIKE connect.post; CREATE TABLE connect.`post 2026` LIKE connect.post;
            CREATE VIEW connect.broken AS SELECT * FROM percona.heartbeat; DROP TABLE percona.heartbeat;
            INSERT INTO connect.ring VALUES (REPEAT(CHAR(255), 16), 1, 'x')
            """
        );
        Directory.CreateDirectory(Path.Combine(server.DataFolder, "lost+found")); // exists if the data folder is a disk of its own
        Assert.Equal(
            (Ownership.Ring, "connect", id),
            await DataOwnerAsync(seeding) switch
            {
                var b => (b.Ownership, b.Ring, b.RingId),
            }
        );
        string[] foreign =
        [
            "`odd ``name'.ü`",
            "connect._post_old",
            "connect.`post 2026`",
            "connect.broken",
            "connect.ring (a row of the ring x)",
            "percona",
        ];
        Assert.Equal(foreign, (await Eventually.AnsweredAsync(() => seeding.ForeignDataAsync())).Names);
        server.Dispose();
    }

    [Fact]
    public async Task The_owner_of_a_servers_data_is_reported_and_foreign_data_is_not_overwritten()
    {
        var server = await servers.StartAsync(engine);
        using var seeding = Seeding.For(server.Settings, server.Accounts);
        Assert.Equal(Ownership.Empty, (await DataOwnerAsync(seeding)).Ownership);

        await server.WriteAsync(1);
        var rows = await DataOwnerAsync(seeding);
        Assert.Equal(Ownership.Foreign, rows.Ownership);
        Assert.Contains("post", rows.What, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(() => SeedAsync(server, server));

        var id = new Uuid7(TimeProvider.System).Next();
        await server.AdminAsync($"INSERT INTO connect.ring VALUES (0x{Convert.ToHexString(Uuid7.ToBytes(id))}, 1, 'mine')");
        Assert.Equal(new DataOwner(Ownership.Ring, "mine", id, "it belongs to the ring mine."), await DataOwnerAsync(seeding));

        await server.AdminAsync("INSERT INTO connect.ring VALUES (1, 1, 'other')");
        var two = await DataOwnerAsync(seeding);
        Assert.Equal(Ownership.Foreign, two.Ownership);
        Assert.Contains("names 2 rings: mine ", two.What, StringComparison.Ordinal);
        Assert.Contains("Delete the wrong rows", two.What, StringComparison.Ordinal);

        await server.AdminAsync("DELETE FROM connect.ring; DELETE FROM connect.post; CREATE DATABASE shop");
        var foreign = await DataOwnerAsync(seeding);
        Assert.Equal(Ownership.Foreign, foreign.Ownership);
        Assert.Contains("other data: shop.", foreign.What, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(() => SeedAsync(server, server));
        server.Dispose();
    }

    [Fact]
    public async Task A_server_that_is_being_initialised_is_never_reported_as_foreign()
    {
        var server = await servers.StartAsync(engine);
        using var seeding = Seeding.For(server.Settings, server.Accounts);
        var ids = new Uuid7(TimeProvider.System);
        string Hex() => $"0x{Convert.ToHexString(Uuid7.ToBytes(ids.Next()))}";
        for (var round = 0; round < 20; round++)
        {
            // The account rows are inserted long before the ring's row, in the same transaction.
            var founding = server.AdminAsync(
                $"START TRANSACTION; INSERT INTO connect.account VALUES ({Hex()}, 1, 'a{round}', 'a{round}'); "
                    + $"INSERT INTO connect.ring VALUES ({Hex()}, 1, 'mine'); COMMIT"
            );
            DataOwner seen;
            do
            {
                seen = await DataOwnerAsync(seeding);
                Assert.NotEqual(Ownership.Foreign, seen.Ownership);
            } while (seen.Ownership != Ownership.Ring);
            await founding;
            await server.AdminAsync("DELETE FROM connect.ring; DELETE FROM connect.account");
        }
        server.Dispose();
    }

    private static Task<DataOwner> DataOwnerAsync(Seeding seeding) => Eventually.AnsweredAsync(() => seeding.DataOwnerAsync());

    protected static async Task<SeedResult> SeedAsync(TestServer newcomer, TestServer donor)
    {
        using var seeding = Seeding.For(newcomer.Settings, newcomer.Accounts);
        var result = await Eventually.AnsweredAsync(() => seeding.SeedAsync(donor, donor.Accounts.Seed, Soon));
        if (result.Outcome == SeedOutcome.RestartServer)
        {
            await newcomer.ExitedAsync(Soon);
            DataFolder.ForgetReplacedPages(newcomer.DataFolder);
            await newcomer.StartAsync();
        }
        var position = await Eventually.AnsweredAsync(() => seeding.AfterRestartAsync());
        return result with { Position = position };
    }

    /// <summary>Inserts many rows in few transactions, as the board's batches do, with all kinds of values.</summary>
    protected static Task FillAsync(TestServer donor, int rows) =>
        donor.AdminAsync(
            $"""
            USE connect; INSERT INTO connect.post (id, node, topic_id, author_id, in_reply_to, body, request_key)
            WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000),
              m (j) AS (SELECT 1 UNION ALL SELECT j + 1 FROM m WHERE j < {rows / 1000})
            SELECT UNHEX(LEFT(SHA2(CONCAT(i, '-', j), 256), 32)), {donor.ServerId}, UNHEX(LEFT(SHA2(i, 256), 32)),
              UNHEX(LEFT(SHA2(j, 256), 32)), IF(i % 2, NULL, UNHEX(LEFT(SHA2(i, 256), 32))),
              CONCAT('Grüße 🌍 \'quoted\' \\ @name ', REPEAT('x', i % 50)), IF(i % 3, NULL, UNHEX(SHA2(i, 256))) FROM n, m
            """
        );
}
