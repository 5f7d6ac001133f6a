using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>]
public sealed class MariaDbRingStories(MariaDbRing ring) : RingStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlRingStories(MySqlRing ring) : RingStories(ring);

/// <summary>The one story on MySQL that CI runs.</summary>
[Collection<MySqlRing>, Trait("Run", "slow")]
public sealed class MySqlFailoverStories(MySqlRing ring)
{
    [Fact]
    public Task A_ring_of_MySQL_loses_no_acknowledged_post_in_a_failover() =>
        new MySqlRingStories(ring).A_killed_process_loses_no_acknowledged_post_and_its_node_rejoins(Target.Node);
}

/// <summary>The guarantees for people who post, on real servers. Each story begins and ends with a healthy ring, so their order does not
/// matter.</summary>
public abstract class RingStories(TestRing ring)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(50);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_post_reaches_every_node_and_has_a_second_copy_when_it_is_acknowledged()
    {
        await ring.BeginAsync();
        foreach (var node in ring.Names)
        {
            var (_, copies) = await ring.PostAsync(ring.BoardOf(node), $"written on {node} at {Guid.NewGuid()}", confirmed: true);
            Assert.True(copies >= 1, $"{node} acknowledged with {copies} copies");
        }
        await ring.EverywhereAsync();
        await ring.EqualAsync();
    }

    [Fact]
    public async Task A_post_is_not_acknowledged_while_no_other_node_can_store_it()
    {
        // The servers go on answering and receiving, but the lock on the end of the table keeps new posts out.
        const string Lock = "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ; START TRANSACTION; SELECT * FROM post FOR UPDATE";
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "before the locks", confirmed: true);
        await ring.EverywhereAsync();
        await ring.Administrator("n2").WhileLockedAsync(Lock, () => ring.Administrator("n3").WhileLockedAsync(Lock, PostAsync));
        await ring.WholeAsync();

        async Task PostAsync()
        {
            var (_, copies) = await ring.PostAsync(ring.BoardOf("n1"), "without a copy");
            Assert.Equal((HttpStatusCode.Accepted, 0), (ring.LastStatus, copies));
        }
    }

    /// <summary>The load balancer needs some checks to notice a killed board. Until then it lists the node, as if it had started
    /// already.</summary>
    [Fact, Trait("Run", "all")]
    public async Task The_board_of_a_node_is_ready_when_the_start_of_the_node_ends()
    {
        await ring.BeginAsync();
        for (var i = 0; i < 2; i++)
        {
            await ring.KillAsync("n2", Target.Web);
            await ring.Local.StartAsync("n2", SilentProgress.Instance, TimeSpan.FromSeconds(60), Cancel);
            using var answer = await ring.GetAsync(ring.BoardOf("n2") + "/health/ready");
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
            await ring.HealthyAsync();
        }
    }

    [Theory]
    [InlineData(Target.Node)]
    [InlineData(Target.Mysql, Traits = ["Run", "all"])]
    [InlineData(Target.Web, Traits = ["Run", "all"])]
    [InlineData(Target.Daemon, Traits = ["Run", "all"])]
    public async Task A_killed_process_loses_no_acknowledged_post_and_its_node_rejoins(Target what)
    {
        await ring.BeginAsync();
        var already = ring.AcknowledgedPosts;
        await using var load = new SteadyPosts(ring, postsPerSecond: 20);
        await Eventually.IsTrueAsync(() => ring.AcknowledgedPosts > already + 10, () => "Posts do not go on.");

        await ring.KillAsync("n2", what);
        await ring.UntilAsync(
            s => s.Nodes.Single(n => n.Name == "n2") is { InLoadBalancer: false },
            "n2 is out of the load balancer",
            from: "n1"
        );
        if (what == Target.Web) // its database server is healthy, so it stays in the replication ring
            Assert.True((await ring.StatusAsync("n1"))!.Ring.Closed);
        else
            await ring.UntilAsync(
                s => s.Nodes.Single(n => n.Name == "n3") is { Source: "n1", Replication: ReplicationState.Running },
                "n3 replicates from n1",
                from: "n3"
            );
        var before = ring.AcknowledgedPosts;
        await Eventually.IsTrueAsync(() => ring.AcknowledgedPosts > before + 20, () => "Posts do not go on.");

        // A killed MySQL leaves a lock file with its process id, which another process may have now. Write the id of a running daemon into
        // it. MySQL ignores an id that is its own parent's.
        var left = Path.Combine(ring.Local.Folder.Node("n2").Data, "server.sock.lock");
        var another = ring.Local.Folder.Node("n1").Process(NodePart.Daemon).Running!;
        if (File.Exists(left) && what is Target.Node or Target.Mysql)
            await File.WriteAllTextAsync(left, $"{another.Pid}\n", Cancel);
        await ring.StartAsync("n2");
        await load.StopAsync();
        await ring.EverywhereAsync();
        await ring.HealthyAsync();
        await ring.EqualAsync();
    }

    [Theory, Trait("Run", "slow")]
    [InlineData(Target.Node)]
    [InlineData(Target.Mysql, Traits = ["Run", "all"])]
    public async Task A_frozen_node_is_bridged_and_rejoins_without_lost_posts(Target what)
    {
        await ring.BeginAsync();
        await using var load = new SteadyPosts(ring, postsPerSecond: 20);
        await ring.KillAsync("n3", what, Signal.Stop);
        await ring.UntilAsync(
            s =>
                s.Nodes.Single(n => n.Name == "n1") is { Source: "n2", Replication: ReplicationState.Running }
                && !s.Nodes.Single(n => n.Name == "n3").InLoadBalancer,
            "n1 replicates from n2",
            from: "n1"
        );
        await ring.StartAsync("n3");
        await load.StopAsync();
        await ring.EverywhereAsync();
        await ring.EqualAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_ring_with_a_fourth_node_works_until_one_is_left_recovers_and_lets_a_member_leave()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.Balancer, $"before the newcomer {Guid.NewGuid()}");
        var newcomer = await ring.Local.JoinAsync(new JoinOptions(), SilentProgress.Instance, Cancel);
        await ring.HealthyAsync();
        await ring.EverywhereAsync(); // posts from before the node joined must be there too

        await ring.KillAsync("n2");
        await ring.KillAsync("n3");
        await ring.RingOfAsync("n1", newcomer);
        await ring.PostAsync(ring.Balancer, $"two neighbours dead {Guid.NewGuid()}");
        await ring.KillAsync("n1");
        await ring.RingOfAsync(newcomer);
        var (_, copies) = await ring.PostAsync(ring.Balancer, $"the last one {Guid.NewGuid()}");
        Assert.Equal(0, copies); // the answer says that there is no other copy
        foreach (var node in new[] { "n1", "n2" })
            await ring.Local.StartAsync(node, SilentProgress.Instance, patience: null, Cancel);
        await ring.StartAsync("n3");
        await ring.EverywhereAsync();
        await ring.EqualAsync();

        await ring.PostAsync(ring.BoardOf(newcomer), $"written by who leaves {Guid.NewGuid()}");
        await ring.Local.LeaveAsync(newcomer, dryRun: false, SilentProgress.Instance, Cancel);
        await ring.RingOfAsync("n1", "n2", "n3");
        await ring.EverywhereAsync("n1", "n2", "n3");
        Assert.DoesNotContain((await ring.StatusAsync())!.Nodes, n => n.Name == newcomer);
        var audit = await ring.AskDaemonAsync<MergedAuditReport>(HttpMethod.Get, "n1", "/v1/console/audit");
        Assert.Equal(["n1", "n2", "n3"], audit.Items.Where(e => e.Action == $"remove {newcomer}").Select(e => e.Node).Distinct().Order());
    }

    [Fact, Trait("Run", "all")]
    public async Task A_stopped_ring_closes_again_after_it_is_started_although_servers_have_foreign_schemas()
    {
        await ring.BeginAsync();
        await ring.Administrator("n1")
            .ExecuteAsync(
                """
                CREATE DATABASE percona; CREATE TABLE percona.heartbeat (id INT PRIMARY KEY, ts INT);
                INSERT INTO percona.heartbeat VALUES (1, 1);
                CREATE VIEW percona.latest AS SELECT MAX(ts) FROM percona.heartbeat; CREATE DATABASE `odd ``name'.ü`;
                CREATE TABLE _post_new LIKE post; CREATE TABLE checksums (db CHAR(64) PRIMARY KEY, crc INT);
                CREATE TABLE post_20261217 AS SELECT id FROM post
                """
            );
        await ring.Administrator("n2").ExecuteAsync("SET SESSION sql_log_bin = 0; CREATE DATABASE only_here");
        await ring.PostAsync(ring.BoardOf("n1"), $"before the night {Guid.NewGuid()}");
        await ring.HealthyAsync();

        await ring.Local.DownAsync(wipe: false);
        await ring.UpAsync();
        await ring.HealthyAsync();
        await ring.PostAsync(ring.Balancer, $"after the night {Guid.NewGuid()}");
        await ring.UntilAsync(
            s =>
                s.Warnings.Any(w =>
                    w.Reason.Contains("percona", StringComparison.Ordinal)
                    && w.Reason.Contains("connect._post_new", StringComparison.Ordinal)
                ),
            "a warning that names the foreign data"
        );
        Assert.Equal(ExitCodes.Done, await CommandLine.RunAsync(["status", "--data", ring.Folder], TextWriter.Null, TextWriter.Null));

        // A node that returns alone is checked by the members.
        await ring.KillAsync("n2", Target.Daemon);
        await ring.StartAsync("n2");
        await ring.EverywhereAsync();

        await ring.Administrator("n2").ExecuteAsync("SET SESSION sql_log_bin = 0; DROP DATABASE only_here");
        await ring.Administrator("n1").ExecuteAsync("DROP TABLE _post_new, checksums, post_20261217");
        await ring.Administrator("n1").ExecuteAsync("DROP DATABASE percona; DROP DATABASE `odd ``name'.ü`");
        await ring.HealthyAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_stopped_ring_with_damaged_data_starts_with_reseed_and_the_node_gets_all_rows()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n3"), $"before the damage {Guid.NewGuid()}");
        await ring.EverywhereAsync();
        var old = ring.Local.Description.Node("n3").ServerId;
        var place = ring.Local.Folder.Node("n3");
        await ring.Local.DownAsync(wipe: false);
        File.Delete(Path.Combine(place.Data, "ibdata1"));

        var refusal = await Assert.ThrowsAsync<LocalRingException>(() => ring.UpAsync());
        Assert.Contains("up --reseed", refusal.Message, StringComparison.Ordinal);
        await ring.UpAsync(reseed: true);

        await ring.HealthyAsync();
        Assert.DoesNotContain((await ring.StatusAsync())!.Nodes, n => n.ServerId == old);
        await ring.PostAsync(ring.BoardOf("n3"), $"after the copy {Guid.NewGuid()}");
        await ring.EverywhereAsync();
        await ring.EqualAsync();
        Assert.True(Directory.Exists(Path.Combine(place.DamagedData, "mysql")));
        Directory.Delete(place.DamagedData, recursive: true);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_server_without_a_ring_id_stays_out_and_says_why_until_an_operator_repairs_it()
    {
        await ring.BeginAsync();
        var row = await ring.Administrator("n1")
            .ScalarAsync<string>("SELECT CONCAT('(x', QUOTE(HEX(id)), ', ', node, ', ', QUOTE(name), ')') FROM ring");
        await ring.KillAsync("n2", Target.Daemon);
        await ring.Administrator("n2").ExecuteAsync("SET SESSION sql_log_bin = 0; DELETE FROM ring");

        using var error = new StringWriter();
        Assert.Equal(ExitCodes.Failed, await CommandLine.RunAsync(["start", "n2", "--data", ring.Folder], TextWriter.Null, error));
        Assert.Contains(
            "n2 is started, but it is not let into the ring: its table connect.ring is empty",
            error.ToString(),
            StringComparison.Ordinal
        );
        // A node outside the ring reports the ring's status as the members see it.
        await ring.UntilAsync(
            s => s.Nodes.Count == 3 && s.Nodes.Single(n => n.Name == "n2").Why.Contains("connect.ring is empty", StringComparison.Ordinal),
            "n2 knows the ring and its own fault",
            from: "n2"
        );

        await ring.Administrator("n2").ExecuteAsync($"SET SESSION sql_log_bin = 0; INSERT INTO ring VALUES {row}");
        await ring.RingOfAsync("n1", "n2", "n3");
    }

    [Fact, Trait("Run", "all")]
    public async Task An_unknown_server_with_another_rings_data_stays_out()
    {
        await ring.BeginAsync();
        var id = await ring.Administrator("n2").ScalarAsync<string>("SELECT HEX(id) FROM ring");
        await SetRingAsync("FF" + id![2..]);
        using var error = new StringWriter();
        var exitCode = await CommandLine.RunAsync(["start", "n2", "--data", ring.Folder], TextWriter.Null, error);

        await SetRingAsync(id); // before the assertions, because other stories use this ring
        await ring.Local.StartAsync("n2", SilentProgress.Instance, TimeSpan.FromSeconds(60), Cancel);
        await ring.RingOfAsync("n1", "n2", "n3");
        Assert.Equal(ExitCodes.Failed, exitCode);
        Assert.Contains("holds the data of another ring", error.ToString(), StringComparison.Ordinal);

        async Task SetRingAsync(string to)
        {
            await ring.KillAsync("n2", Target.Daemon);
            File.Delete(Path.Combine(ring.Local.Folder.Node("n2").State, "server.json"));
            await ring.Administrator("n2").ExecuteAsync($"SET SESSION sql_log_bin = 0; UPDATE ring SET id = UNHEX('{to}')");
        }
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_node_that_lost_its_data_returns_with_a_new_identity_and_all_rows()
    {
        await ring.BeginAsync();
        var (_, copies) = await ring.PostAsync(ring.BoardOf("n2"), $"written where the disk dies {Guid.NewGuid()}", confirmed: true);
        Assert.True(copies >= 1);
        var old = (await ring.StatusAsync())!.Nodes.Single(n => n.Name == "n2").ServerId;
        await ring.Administrator("n1")
            .ExecuteAsync(
                """
                CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY, price INT); INSERT INTO shop.item VALUES (1, 1);
                CREATE TABLE checksums (db CHAR(64) PRIMARY KEY, crc INT)
                """
            );
        await ring.KillAsync("n2");
        Directory.Delete(ring.Local.Folder.Node("n2").Data, recursive: true);
        // The server was being repaired when its disk failed. A new data folder ends that repair.
        var note = new ResyncFile(ring.Local.Folder.Node("n2").State);
        note.Write(new(new(DamageKind.LogsPurged, "it had to catch up"), new(ring.Engine, "", old, "gone"), ResyncStep.CatchUp));
        await ring.StartAsync("n2");
        Assert.False(File.Exists(Path.Combine(ring.Local.Folder.Node("n2").State, ResyncFile.File)));
        var status = await ring.StatusAsync();
        Assert.DoesNotContain(status!.Nodes, n => n.ServerId == old); // an identity is never used twice

        // The copy contains the foreign tables too. Without them, the first write to one would stop the node's replication.
        await ring.Administrator("n1").ExecuteAsync("UPDATE shop.item SET price = 2; INSERT INTO checksums VALUES ('connect', 1)");
        await ring.PostAsync(ring.BoardOf("n1"), $"after a write to foreign tables {Guid.NewGuid()}");
        await ring.EverywhereAsync();
        Assert.Equal(2, await ring.Administrator("n2").ScalarAsync<int>("SELECT price FROM shop.item"));
        await ring.Administrator("n1").ExecuteAsync("DROP TABLE checksums; DROP DATABASE shop");
        await ring.EqualAsync();
    }

    [Fact, Trait("Run", "slow")]
    public async Task Maintenance_takes_a_node_out_of_the_ring_and_the_load_balancer_and_back()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n2"), $"before maintenance {Guid.NewGuid()}");
        var on = await ring.AskDaemonAsync<OperatorAnswer>(HttpMethod.Post, "n2", "/v1/maintenance", new { on = true, dryRun = false });
        Assert.True(on.Done, on.Message);
        await ring.RingOfAsync("n1", "n3");
        var status = await ring.StatusAsync("n1");
        Assert.Equal(NodeState.Maintenance, status!.Nodes.Single(n => n.Name == "n2").State);
        Assert.Equal("n1", status.Nodes.Single(n => n.Name == "n2").Source); // a leaf: it stays up to date
        var off = await ring.AskDaemonAsync<OperatorAnswer>(HttpMethod.Post, "n2", "/v1/maintenance", new { on = false, dryRun = false });
        Assert.True(off.Done, off.Message);
        await ring.RingOfAsync("n1", "n2", "n3");
        await ring.EverywhereAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_killed_load_balancer_is_restarted_and_configured_without_an_operator()
    {
        await ring.BeginAsync();
        await ring.AskDaemonAsync<OperatorAnswer>(HttpMethod.Post, "n2", "/v1/maintenance", new { on = true, dryRun = false });
        var killed = ProcessHandle.Find(ring.Local.Folder.HaproxyProcess);
        Assert.NotNull(killed);
        killed.Identity.Send(Signal.Kill);
        await ring.PostAsync(ring.Balancer, $"after the load balancer was killed {Guid.NewGuid()}"); // no command was run
        Assert.NotEqual(killed.Identity, ring.Local.Folder.HaproxyProcess.Running);
        await ring.RingOfAsync("n1", "n3");
        await ring.AskDaemonAsync<OperatorAnswer>(HttpMethod.Post, "n2", "/v1/maintenance", new { on = false, dryRun = false });
        await ring.RingOfAsync("n1", "n2", "n3");
    }

    [Fact, Trait("Run", "slow")]
    public async Task Status_returns_exit_code_3_with_reason_and_fix_while_the_load_balancer_is_frozen()
    {
        await ring.BeginAsync();
        var haproxy = ProcessHandle.Find(ring.Local.Folder.HaproxyProcess);
        Assert.NotNull(haproxy);
        haproxy.Identity.Send(Signal.Stop);
        var status = await ring.UntilAsync(s => !s.LoadBalancer.Up, "status sees that the load balancer is frozen");
        Assert.False(status.Healthy);
        var (code, output) = await ConnectAsync("status");
        Assert.Equal(ExitCodes.Unhealthy, code);
        Assert.Contains("the load balancer does not answer", output, StringComparison.Ordinal);
        Assert.Contains($"Fix: ./connect start haproxy --data {ring.Folder}", output, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Done, (await ConnectAsync("start", "haproxy")).Code);
        await ring.UntilAsync(s => s.Healthy, "a healthy ring");
        Assert.Equal(ExitCodes.Done, (await ConnectAsync("status")).Code);
    }

    private async Task<(int Code, string Output)> ConnectAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        return (await CommandLine.RunAsync([.. arguments, "--data", ring.Folder], output, output), output.ToString());
    }

    /// <summary>Servers look for free space once a minute. An operator who has made room restarts the server and does not wait for
    /// that.</summary>
    [Theory, Trait("Run", "all")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_full_disk_removes_only_its_node_from_the_ring(bool restarted)
    {
        await ring.BeginAsync();
        var data = ring.Local.Folder.Node("n3").Data;
        await ring.KillAsync("n3", Target.Mysql);
        await ring.RingOfAsync("n1", "n2");
        // Give the data folder a small file system of its own.
        var aside = data + ".aside";
        Directory.Move(data, aside);
        Directory.CreateDirectory(data);
        Assert.SkipUnless(
            await Shell.TryAsync("mount", "-t", "tmpfs", "-o", "size=700m", "tmpfs", data),
            "A disk of a certain size can only be made by root (mount -t tmpfs)."
        );
        try
        {
            Assert.True(await Shell.TryAsync("cp", "-a", aside + "/.", data));
            await ring.StartAsync("n3");
            var filler = Path.Combine(data, "filler");
            await Shell.TryAsync("dd", "if=/dev/zero", $"of={filler}", "bs=1M"); // until there is no space left
            await ring.RingOfAsync("n1", "n2");
            Assert.Contains(
                "disk is full",
                (await ring.AskDaemonAsync<NodeReport>(HttpMethod.Get, "n3", "/v1/node")).Why,
                StringComparison.Ordinal
            );
            var (_, copies) = await ring.PostAsync(ring.Balancer, $"while a disk is full {Guid.NewGuid()}", confirmed: true);
            Assert.True(copies >= 1);
            File.Delete(filler);
            if (restarted)
                await ring.KillAsync("n3", Target.Mysql);
            await ring.StartAsync("n3"); // MySQL may have exited
            await ring.EverywhereAsync();
        }
        finally
        {
            await ring.KillAsync("n3", Target.Mysql);
            Directory.Delete(aside, recursive: true);
            await Shell.TryAsync("cp", "-a", data, aside);
            File.Delete(Path.Combine(aside, "filler"));
            await Eventually.IsTrueAsync(() => Shell.TryAsync("umount", data), pause: LookEvery);
            Directory.Delete(data);
            Directory.Move(aside, data);
            await ring.StartAsync("n3");
        }
    }

    [Fact, Trait("Run", "slow")]
    public async Task Packets_that_are_invalid_replayed_or_from_another_cluster_are_dropped_and_counted()
    {
        await ring.BeginAsync();
        var daemon = new Uri(ring.DaemonOf("n1"));
        var before = await CountsAsync();
        using var socket = new UdpClient();
        socket.Connect(daemon.Host, daemon.Port);
        var keys = ClusterKeys.Load(ring.Local.Folder.KeyFile);
        using var stranger = new SealedPackets(keys, "another cluster", "gossip", 1400, TimeProvider.System);
        using var member = new SealedPackets(keys, ring.Local.Description.Cluster, "gossip", 1400, TimeProvider.System);
        var replayed = member.Seal([0xFF, 1, 2, 3]);
        for (var i = 0; i < 10; i++)
        {
            await socket.SendAsync(new byte[100], Cancel);
            await socket.SendAsync(stranger.Seal(new byte[50]), Cancel);
            await socket.SendAsync(replayed, Cancel);
        }
        await Eventually.IsTrueAsync(
            async () =>
            {
                var now = await CountsAsync();
                return now["garbage"] >= before["garbage"] + 10
                    && now["wrong_key"] >= before["wrong_key"] + 10
                    && now["replayed"] >= before["replayed"] + 9;
            },
            pause: LookEvery
        );
        await ring.HealthyAsync();

        async Task<Dictionary<string, double>> CountsAsync()
        {
            using var response = await ring.GetAsync(ring.DaemonOf("n1") + "/metrics");
            var lines = (await response.Content.ReadAsStringAsync(Cancel))
                .Split('\n')
                .Where(l => l.Contains("channel=\"udp\"", StringComparison.Ordinal));
            return lines.ToDictionary(l => l.Split("fate=\"")[1].Split('"')[0], l => double.Parse(l.Split(' ')[^1]));
        }
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_node_that_may_not_join_is_told_why_and_nothing_changes()
    {
        await ring.BeginAsync();
        var before = await ring.StatusAsync();
        var keys = ClusterKeys.Load(ring.Local.Folder.KeyFile);
        var identity = before!.Nodes[0];
        var fine = new JoinRequest("n9", ring.Engine, identity.Engine, 99, "99", "http://127.0.0.1:7999", DateTimeOffset.UtcNow, null)
        {
            SchemaStep = BoardSchema.Steps.Count,
        };

        // about 3600 s off
        Assert.Contains("36", await RefusalAsync(keys, fine with { Clock = DateTimeOffset.UtcNow.AddHours(1) }), StringComparison.Ordinal);
        Assert.Contains(
            "number transactions differently",
            await RefusalAsync(keys, fine with { Engine = ring.Engine == Engine.MySQL ? Engine.MariaDB : Engine.MySQL }),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "another ring",
            await RefusalAsync(keys, fine with { HoldsRing = Guid.NewGuid().ToString() }),
            StringComparison.Ordinal
        );
        Assert.Contains("never used twice", await RefusalAsync(keys, fine with { ServerId = identity.ServerId }), StringComparison.Ordinal);
        await Eventually.IsTrueAsync(async () =>
            (await RefusalAsync(keys, fine with { SchemaStep = 0, ServerId = identity.ServerId })).Contains(
                "later release",
                StringComparison.Ordinal
            )
        );
        Assert.Equal("403", await RefusalAsync(new ClusterKeys([new byte[32]]), fine));
        var wrongEngine = await Assert.ThrowsAsync<LocalRingException>(() =>
            ring.Local.JoinAsync(
                new JoinOptions { Engine = ring.Engine == Engine.MySQL ? Engine.MariaDB : Engine.MySQL },
                SilentProgress.Instance,
                Cancel
            )
        );
        Assert.Contains("cannot replicate", wrongEngine.Message, StringComparison.Ordinal);

        Assert.Equal(before.Nodes.Select(n => n.Name), (await ring.StatusAsync())!.Nodes.Select(n => n.Name));
    }

    /// <summary>A member's answer to a join request: the reason for the refusal, or "403" if it cannot decrypt the request.</summary>
    private async Task<string> RefusalAsync(ClusterKeys keys, JoinRequest request)
    {
        var json = new JsonSerializerOptions(JsonSerializerDefaults.Web);
        using var question = new SealedPackets(keys, ring.Local.Description.Cluster, "join", 64 << 10, TimeProvider.System);
        using var answer = new SealedPackets(keys, ring.Local.Description.Cluster, "join-answer", 64 << 10, TimeProvider.System);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
        using var content = new ByteArrayContent(question.Seal(JsonSerializer.SerializeToUtf8Bytes(request, json)));
        using var response = await http.PostAsync(new Uri(ring.DaemonOf("n1") + "/v1/join"), content, Cancel);
        if (response.StatusCode == HttpStatusCode.Forbidden)
            return "403";
        Assert.True(answer.TryOpen(await response.Content.ReadAsByteArrayAsync(Cancel), out var opened));
        return JsonSerializer.Deserialize<JoinReply>(opened, json)!.Refusal ?? "welcome";
    }
}
