using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Acknowledgement;
using Dapper;
using Level = Connect.Node.Settings.Acknowledgement;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class MariaDbServerTests(TestServers servers) : ServerStories(servers, Engine.MariaDB)
{
    private readonly TestServers _servers = servers;

    [Fact]
    public async Task A_replica_whose_position_was_reset_by_hand_continues_where_it_was()
    {
        var pair = await _servers.StartManyAsync(Engine.MariaDB, 2);
        var (source, replica) = (pair[0], pair[1]);
        await RingStories.PointAsync(replica, source);
        await source.WriteAsync(3);
        await RingStories.EqualAsync(pair);
        await replica.AdminAsync("STOP SLAVE; SET GLOBAL gtid_slave_pos = ''");
        // The source keeps a log that a replica still reads.
        await Eventually.IsTrueAsync(async () =>
        {
            await PurgeAllAsync(source);
            return !(await source.Replication.LogsAsync()).Purged.IsEmpty;
        });
        await source.WriteAsync(1);
        await RingStories.PointAsync(replica, source);
        await RingStories.RunningAsync(replica);
        await RingStories.EqualAsync(pair);
        foreach (var server in pair)
            server.Dispose();
    }
}

[Trait("Run", "all")]
public sealed class MySqlServerTests(TestServers servers) : ServerStories(servers, Engine.MySQL);

/// <summary>One or two real servers: positions, purged logs, lost transactions, frozen servers, privileges and settings.</summary>
public abstract class ServerStories(TestServers servers, Engine engine)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    [Fact, Trait("Run", "all")]
    public async Task Replication_continues_after_its_system_tables_were_dropped_on_all_servers()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        using var first = pair[0];
        using var second = pair[1];
        await Task.WhenAll(RingStories.PointAsync(first, second), RingStories.PointAsync(second, first));
        await second.WriteAsync(2);
        await RingStories.EqualAsync(pair);

        await first.AdminAsync(
            engine == Engine.MariaDB
                ? "DROP TABLE mysql.gtid_slave_pos"
                : "DROP TABLE mysql.slave_master_info, mysql.slave_relay_log_info, mysql.slave_worker_info"
        );
        await Task.WhenAll(first.WriteAsync(2), second.WriteAsync(2));

        // Like the daemon, this repeats a change of the source until it works.
        async Task<bool> ReplicatesAsync(TestServer replica, TestServer source)
        {
            try
            {
                await RingStories.PointAsync(replica, source);
                await source.WriteAsync(1);
                return await replica.Replication.WaitForAsync(await source.Replication.PositionAsync(), TimeSpan.FromSeconds(1));
            }
            catch (Exception e) when (e is DbException or DatabaseUnavailableException)
            {
                return false;
            }
        }
        // The second time, the server has certainly executed the statement.
        foreach (var (replica, source) in new[] { (second, first), (first, second), (second, first) })
            await Eventually.IsTrueAsync(() => ReplicatesAsync(replica, source), async () => await replica.Log());
        await RingStories.EqualAsync(pair);
    }

    [Fact]
    public async Task Global_settings_that_somebody_changed_do_not_change_what_new_sessions_read_and_write()
    {
        using var server = await servers.StartAsync(engine);
        await server.AdminAsync(
            "SET GLOBAL sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'; "
                + "SET GLOBAL autocommit = 0, GLOBAL sql_select_limit = 1, GLOBAL max_join_size = 1; SET GLOBAL TRANSACTION READ ONLY"
        );
        string[] slugs = ["a\\b'c\"d", "plain"];
        using (var writer = server.Login(server.Accounts.Board, TestServer.Schema))
            await writer.RunAsync(
                connection =>
                    connection.Execute(
                        "INSERT INTO channel (id, node, author_id, slug, title) VALUES (@id, 1, @id, @slug, \"a title\")",
                        slugs.Select((slug, i) => new { id = Enumerable.Repeat((byte)(0x5C + i), 16).ToArray(), slug })
                    ),
                Soon
            );
        using var reader = server.Login(server.Accounts.Board, TestServer.Schema);
        Assert.Equal(slugs, await reader.RunAsync(c => c.Query<string>("SELECT slug FROM channel ORDER BY id").ToArray(), Soon));
    }

    [Fact]
    public async Task A_position_includes_own_writes_survives_a_restart_and_reports_purged_logs()
    {
        var server = await servers.StartAsync(engine);
        var origin = (await server.Replication.IdentityAsync()).Origin;
        Assert.True((await server.Replication.PositionAsync()).IsEmpty); // schema and accounts are not in the binary log
        Assert.True((await server.Replication.LogsAsync()).Purged.IsEmpty);

        await server.WriteAsync(3);
        var position = await server.Replication.PositionAsync();
        Assert.Equal([new GtidSet.Range(1, 3)], position[origin]);
        server.Kill();
        await server.StartAsync();
        Assert.Equal(position, await server.Replication.PositionAsync());
        Assert.True(await server.Replication.WaitForAsync(position, TimeSpan.FromSeconds(1)));
        Assert.False(await server.Replication.WaitForAsync(OneMore(position), TimeSpan.FromMilliseconds(300)));

        await PurgeAllAsync(server);
        await server.WriteAsync(1);
        Assert.Equal(position, (await server.Replication.LogsAsync()).Purged);
        using var peer = Peer(server);
        var seen = await Eventually.AnsweredAsync(() => peer.PositionAsync(Soon));
        Assert.Equal(position, seen.Purged);
        Assert.Equal(await server.Replication.PositionAsync(), seen.Executed);
        // The schema step is read only by the server's own daemon.
        Assert.Equal(await server.Replication.IdentityAsync() with { SchemaStep = seen.Identity.SchemaStep }, seen.Identity);

        var newcomer = await servers.StartAsync(engine);
        var judgement = SourceCheck.Judge(await newcomer.Replication.IdentityAsync(), await newcomer.Replication.PositionAsync(), seen);
        Assert.Equal((SourceFitness.NeedsPurgedLogs, position), (judgement.Fitness, judgement.Missing));
        await RingStories.PointAsync(newcomer, server);
        await Eventually.IsTrueAsync(
            async () => (await newcomer.Replication.StatusAsync()).LastErrorNumber is 1236 or 13114,
            async () => $"{await newcomer.Replication.StatusAsync()}"
        ); // the server agrees
        server.Dispose();
        newcomer.Dispose();
    }

    [Fact]
    public async Task A_peer_that_lost_its_latest_transactions_is_detected()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        var (source, replica) = (pair[0], pair[1]);
        await RingStories.PointAsync(replica, source);
        await source.WriteAsync(4);
        await RingStories.EqualAsync(pair);
        var origin = (await source.Replication.IdentityAsync()).Origin;
        var held = await replica.Replication.PositionAsync();

        // After a crash without sync_binlog or a restored backup, the log is shorter than what was already sent.
        await replica.Replication.StopAsync();
        await source.AdminAsync(engine == Engine.MariaDB ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS");
        await source.WriteAsync(1);
        using var peer = Peer(source);
        var seen = await Eventually.AnsweredAsync(() => peer.PositionAsync(Soon));
        var judgement = SourceCheck.Judge(await replica.Replication.IdentityAsync(), held, seen);
        Assert.Equal(SourceFitness.LostItsTail, judgement.Fitness);
        Assert.Equal([new GtidSet.Range(2, 4)], judgement.Missing[origin]);
        foreach (var server in pair)
            server.Dispose();
    }

    [Fact]
    public async Task A_binary_log_goes_back_only_when_it_is_reset()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        var (server, other) = (pair[0], pair[1]);
        await RingStories.PointAsync(server, other);
        await other.WriteAsync(1);
        await server.WriteAsync(2);
        Assert.True(await server.Replication.WaitForAsync(await other.Replication.PositionAsync(), Soon));
        var replica = engine == Engine.MariaDB ? "SLAVE" : "REPLICA";
        string[] harmless =
        [
            "FLUSH BINARY LOGS",
            $"PURGE BINARY LOGS TO '{await server.NewestLogAsync()}'",
            $"STOP {replica}",
            $"RESET {replica} ALL",
            engine == Engine.MariaDB
                ? "SET GLOBAL gtid_slave_pos = ''"
                : "SET GLOBAL gtid_purged = '+00000000-0000-0000-0000-000000000001:1-5'",
        ];
        var before = await server.Replication.LogEndAsync();
        Assert.Equal(2, before.Written);
        Assert.Equal(engine == Engine.MySQL ? (await server.Replication.PositionAsync()).Count : 0, before.FromFirst);
        async Task NotBackAsync(string what)
        {
            var now = await server.Replication.LogEndAsync();
            Assert.False(now.IsBefore(before), $"{what}: from {before} to {now}");
            before = now;
        }
        foreach (var statement in harmless)
        {
            await server.AdminAsync(statement);
            await NotBackAsync(statement);
        }
        server.Kill();
        await server.StartAsync();
        await NotBackAsync("a crash");
        await server.WriteAsync(1);
        await NotBackAsync("a write");

        var reset = engine == Engine.MariaDB ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS";
        await server.AdminAsync(reset);
        Assert.True((await server.Replication.LogEndAsync()).IsBefore(before));
        await server.WriteAsync(1);
        before = await server.Replication.LogEndAsync();
        await server.AdminAsync($"{reset} TO 1000");
        Assert.True((await server.Replication.LogEndAsync()).IsBefore(before));

        // A log that a resync has just begun is shorter than the one after the reset.
        var others = engine == Engine.MariaDB ? "77-77-5" : "00000000-0000-0000-0000-000000000001:1-5";
        await server.Replication.AdoptAsync(GtidSet.Parse(engine, others));
        before = await server.Replication.LogEndAsync();
        await server.AdminAsync(reset);
        await server.WriteAsync(1);
        Assert.True((await server.Replication.LogEndAsync()).IsBefore(before));
        foreach (var each in pair)
            each.Dispose();
    }

    [Fact]
    public async Task Calls_to_a_frozen_server_end_at_their_deadline_and_succeed_again_afterwards()
    {
        var server = await servers.StartAsync(engine);
        var position = await server.Replication.PositionAsync();
        using var peer = Peer(server);
        await Eventually.AnsweredAsync(() => peer.PositionAsync(Soon));
        server.Freeze();
        try
        {
            var calls = new Func<Task>[]
            {
                () => server.Own.IdentityAsync(),
                () => server.Own.PositionAsync(),
                () => server.Own.LogsAsync(),
                () => server.Own.StatusAsync(),
                () => server.Own.CheckSettingsAsync(),
                () => server.Own.WaitForAsync(position, TimeSpan.FromSeconds(1)),
                () => server.Own.PointAtAsync(server, server.Accounts.Replication, false, TimeSpan.FromMilliseconds(100)),
                () => peer.PositionAsync(TimeSpan.FromMilliseconds(300)),
                () => peer.WaitForAsync(OneMore(position), TimeSpan.FromMilliseconds(300)),
            };
            await Task.WhenAll(calls.Select(call => Assert.ThrowsAsync<DatabaseUnavailableException>(call)))
                .WaitAsync(TimeSpan.FromMinutes(2));
        }
        finally
        {
            server.Thaw();
        }
        Assert.Equal(position, await server.Replication.PositionAsync());
        Assert.Equal(position, (await Eventually.AnsweredAsync(() => peer.PositionAsync(Soon))).Executed);
        server.Dispose();
    }

    [Fact]
    public async Task Writes_are_acknowledged_and_a_frozen_peer_does_not_delay_other_copies()
    {
        var trio = await servers.StartManyAsync(engine, 3);
        var (writer, near, far) = (trio[0], trio[1], trio[2]);
        await RingStories.PointAsync(near, writer);
        await RingStories.PointAsync(far, writer);
        await RingStories.RunningAsync(near, far);
        await using var acknowledgements = new Acknowledgements(engine, peer => new PeerServer(
            engine,
            peer.Server,
            writer.Accounts.Peer,
            TestServer.Schema,
            tls: false
        ));
        var peers = new[] { new AckPeer("near", near, "1"), new AckPeer("far", far, "2") };
        acknowledgements.SetAlive(peers, alone: false);

        await writer.WriteAsync(1);
        var all = await acknowledgements.WaitAsync(await writer.Replication.PositionAsync(), Level.All, Soon);
        Assert.Equal((true, 2, 2), (all.Satisfied, all.Copies, all.Wanted));
        Assert.Equal(["far", "near"], all.Holders);

        far.Freeze();
        try
        {
            for (var i = 0; i < 20; i++)
            {
                await writer.WriteAsync(1);
                var one = await acknowledgements.WaitAsync(await writer.Replication.PositionAsync(), Level.One, Soon);
                Assert.True(one.Satisfied);
                Assert.Equal(["near"], one.Holders);
            }
            var position = await writer.Replication.PositionAsync();
            var pending = await acknowledgements.WaitAsync(position, Level.All, TimeSpan.FromMilliseconds(300));
            Assert.Equal((false, 1, 2), (pending.Satisfied, pending.Copies, pending.Wanted));

            var waiting = acknowledgements.WaitAsync(position, Level.All, Soon);
            acknowledgements.SetAlive([peers[0]], alone: false); // gossip reports the frozen peer as dead, so the wait ends without it
            Assert.Equal(
                (true, 1, 1),
                (await waiting) switch
                {
                    var r => (r.Satisfied, r.Copies, r.Wanted),
                }
            );
        }
        finally
        {
            far.Thaw();
        }
        foreach (var server in trio)
            server.Dispose();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_name_that_leads_to_another_server_gives_no_copy_and_no_position()
    {
        using var writer = (await servers.StartManyAsync(engine, 1))[0];
        await writer.WriteAsync(1);
        var (position, own) = (await writer.Replication.PositionAsync(), (await writer.Replication.IdentityAsync()).Origin);
        using var right = new PeerServer(engine, writer, writer.Accounts.Peer, TestServer.Schema, tls: false) { ExpectedOrigin = own };
        using var wrong = new PeerServer(engine, writer, writer.Accounts.Peer, TestServer.Schema, tls: false) { ExpectedOrigin = "other" };

        Assert.True((await Eventually.AnsweredAsync(() => right.CopiesAsync(position, [], Soon))).Executed.Contains(position));
        await Assert.ThrowsAsync<DatabaseUnavailableException>(() => wrong.CopiesAsync(position, [], Soon));
        await Assert.ThrowsAsync<DatabaseUnavailableException>(() => wrong.WaitForAsync(position, Soon));
        var error = await Assert.ThrowsAsync<DatabaseUnavailableException>(() => wrong.PositionAsync(Soon));
        Assert.Contains($"the origin {own}", error.Message, StringComparison.Ordinal);
    }

    /// <summary>After a reset of the binary log, the peer has executed the same number with another row.</summary>
    [Fact, Trait("Run", "all")]
    public async Task A_peer_reports_the_rows_it_has_independently_of_its_position()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        var (writer, reader) = (pair[0], pair[1]);
        await RingStories.PointAsync(reader, writer);
        var sent = new RowKey("post", (await writer.WriteAsync(1))[0]);
        await RingStories.EqualAsync(pair);
        await writer.AdminAsync(engine == Engine.MariaDB ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS");
        var unsent = new RowKey("post", (await writer.WriteAsync(1))[0]);
        var position = (await writer.Replication.PositionAsync()).Only((await writer.Replication.IdentityAsync()).Origin);
        using var peer = new PeerServer(engine, reader, writer.Accounts.Peer, TestServer.Schema, tls: false);
        RowKey[] rows = [sent, unsent, new("topic", sent.Id)];
        var copies = await Eventually.AnsweredAsync(() => peer.CopiesAsync(position, rows, Soon));
        Assert.True(copies.Executed.Contains(position));
        Assert.Equal([sent.Id], copies.Rows!);

        // Somebody removes this right.
        await reader.AdminAsync(
            "SET SESSION sql_log_bin = 0; REVOKE ALL PRIVILEGES, GRANT OPTION FROM 'connect_peer'@'%'; FLUSH PRIVILEGES"
        );
        using var later = new PeerServer(engine, reader, writer.Accounts.Peer, TestServer.Schema, tls: false);
        copies = await Eventually.AnsweredAsync(() => later.CopiesAsync(position, rows, Soon));
        Assert.True(copies.Executed.Contains(position));
        Assert.Null(copies.Rows);
        foreach (var each in pair)
            each.Dispose();
    }

    [Fact]
    public async Task Accounts_can_do_their_work_and_nothing_else()
    {
        var server = await servers.StartAsync(engine);
        await server.WriteAsync(1);
        var purge = "PURGE BINARY LOGS BEFORE NOW()";
        var accounts = server.Accounts;
        var forbidden = new (Account Account, string[] Statements)[]
        {
            (
                accounts.Board,
                [
                    "UPDATE connect.post SET body = ''",
                    "DELETE FROM connect.post",
                    "DROP TABLE connect.post",
                    "CREATE TABLE connect.x (id INT)",
                    "SET GLOBAL read_only = 1",
                    "SELECT * FROM mysql.user",
                    "SET SESSION sql_log_bin = 0",
                    "SHOW BINARY LOGS",
                ]
            ),
            (
                accounts.Daemon,
                [
                    "DELETE FROM connect.post",
                    "DROP TABLE connect.post",
                    "CREATE USER x",
                    "SELECT * FROM mysql.user",
                    "SHUTDOWN /* Dapper takes a single word for a procedure */",
                ]
            ),
            (
                accounts.Replication,
                [
                    "SELECT * FROM connect.post",
                    "SHOW DATABASES LIKE 'connect'",
                    "STOP " + (engine == Engine.MariaDB ? "SLAVE" : "REPLICA"),
                    "SET GLOBAL read_only = 1",
                ]
            ),
            (accounts.Peer, ["SELECT * FROM connect.post", "SHOW BINARY LOGS", "SHOW BINLOG EVENTS", "SET GLOBAL read_only = 1", purge]),
            (accounts.Seed, ["INSERT INTO connect.ring VALUES ('', 1, '')", "DELETE FROM connect.post", "SET GLOBAL read_only = 1", purge]),
        };
        foreach (var (account, statements) in forbidden)
        {
            using var database = server.Login(account);
            foreach (var statement in statements)
            {
                if (statement.StartsWith("SHOW DATABASES", StringComparison.Ordinal))
                {
                    Assert.Null(await database.RunAsync(c => c.ExecuteScalar<string>(statement), Soon));
                    continue;
                }
                try
                {
                    await database.RunAsync(
                        c =>
                        {
                            c.Execute(statement);
                        },
                        Soon
                    );
                    Assert.Fail($"{account} may: {statement}");
                }
                catch (DbException e)
                {
                    Assert.True(Database.ErrorNumber(e) is 1142 or 1227 or 1044 or 1045 or 1370, $"{account}: {statement}: {e.Message}");
                }
            }
        }
        foreach (var user in new[] { "root", "" })
        {
            using var stranger = server.Login(new(user, ""));
            await Assert.ThrowsAsync<DatabaseUnavailableException>(() => stranger.RunAsync(c => c.ExecuteScalar<int>("SELECT 1"), Soon));
        }
        Assert.Equal(0, await server.AdminAsync<int>("SELECT COUNT(*) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'test'"));
        server.Dispose();
    }

    [Fact]
    public async Task Each_wrong_setting_is_reported_with_the_statement_that_repairs_it()
    {
        var maria = engine == Engine.MariaDB;
        var wrong = new Dictionary<string, string>
        {
            ["sync_binlog"] = "0",
            ["innodb_flush_log_at_trx_commit"] = "2",
            ["relay_log_recovery"] = "OFF",
            ["binlog_row_image"] = "MINIMAL",
            ["max_allowed_packet"] = "1048576",
            ["max_binlog_cache_size"] = "4096",
            [maria ? "slave_max_allowed_packet" : "replica_max_allowed_packet"] = "1024",
            [maria ? "slave_exec_mode" : "replica_exec_mode"] = "STRICT",
            [maria ? "log_slave_updates" : "log_replica_updates"] = "OFF",
            [maria ? "slave_net_timeout" : "replica_net_timeout"] = "60",
            [maria ? "gtid_ignore_duplicates" : "replica_preserve_commit_order"] = "OFF",
        };
        if (maria)
        {
            (wrong["gtid_domain_id"], wrong["gtid_strict_mode"], wrong["binlog_format"]) = ("7", "ON", "MIXED");
            (wrong["init_connect"], wrong["read_binlog_speed_limit"]) = ("", "1");
        }
        var server = await servers.StartAsync(engine, [.. wrong.Select(w => $"{w.Key} = {w.Value}")]);
        var faults = await server.Replication.CheckSettingsAsync();
        Assert.Equal(wrong.Keys.Order(), faults.Select(f => f.Variable).Order());
        Assert.All(faults, f => Assert.Equal(wrong[f.Variable], f.Found));

        // It replicates, because some settings cannot be changed meanwhile.
        await server.Replication.PointAtAsync(new("127.0.0.1", 1), server.Accounts.Replication, tls: false, TimeSpan.Zero);
        foreach (var sql in faults.Select(f => f.Sql).OfType<string>())
            await server.AdminAsync(sql);
        Assert.Equal(
            maria ? ["gtid_domain_id", "log_slave_updates", "relay_log_recovery"] : ["log_replica_updates", "relay_log_recovery"],
            (await server.Replication.CheckSettingsAsync()).Select(f => f.Variable).Order()
        );
        server.Dispose();
    }

    [Fact]
    public async Task A_server_that_refuses_connections_without_TLS_is_reported_if_the_ring_has_none()
    {
        using var server = await servers.StartAsync(engine);
        using var administrator = server.LoginAsAdmin();
        // Only a session from before the change can see it. The daemon closes its session after a slow answer, so all steps are repeated.
        var faults = await Eventually.AnsweredAsync(async () =>
        {
            await ExecuteAsync("SET GLOBAL require_secure_transport = OFF");
            Assert.Empty(await server.Own.CheckSettingsAsync());
            await ExecuteAsync("SET GLOBAL require_secure_transport = ON");
            return await server.Own.CheckSettingsAsync();
        });
        var fault = Assert.Single(faults);
        Assert.True(fault.KeepsNodesOut);
        await ExecuteAsync(fault.Sql!);
        Assert.Empty(await server.Replication.CheckSettingsAsync());

        Task ExecuteAsync(string sql) => administrator.RunAsync(connection => connection.Execute(sql), TimeSpan.FromMinutes(2));
    }

    internal static async Task PurgeAllAsync(TestServer server)
    {
        await server.AdminAsync("FLUSH BINARY LOGS");
        var newest = await server.NewestLogAsync();
        await server.AdminAsync($"PURGE BINARY LOGS TO '{newest}'");
    }

    private PeerServer Peer(TestServer server) => new(engine, server, server.Accounts.Peer, TestServer.Schema, tls: false);

    private GtidSet OneMore(GtidSet position) =>
        position.Union(
            engine == Engine.MariaDB
                ? GtidSet.Parse(engine, "4000000-4000000-1")
                : GtidSet.Parse(engine, "ffffffff-0000-0000-0000-000000000001:1")
        );
}
