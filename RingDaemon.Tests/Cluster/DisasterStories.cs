using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>]
public sealed class MariaDbDisasterStories(MariaDbRing ring) : DisasterStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlDisasterStories(MySqlRing ring) : DisasterStories(ring);

/// <summary>Damages to the data of one node. No acknowledged post is lost, no GTID is used twice, and the node repairs itself.</summary>
[Trait("Part", "repairs")]
public abstract class DisasterStories(TestRing ring)
{
    /// <summary>For statements on a server. It only ends a test that hangs.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(90);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, Trait("Run", "all")]
    public async Task A_restored_backup_is_merged_and_gets_a_new_identity_before_it_replicates()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n1"), $"before the backup {Guid.NewGuid()}");
        await InsertAsync("n1", "only-on-n1"); // not replicated, but in the backup
        var backup = await BackupAsync("n1");
        for (var i = 0; i < 5; i++)
            await ring.PostAsync(ring.BoardOf("n1"), $"after the backup {Guid.NewGuid()}", confirmed: true);
        var retired = ring.Local.Description.Node("n1").ServerId;
        await ring.KillAsync("n1", Target.Mysql);
        Restore("n1", backup);
        await ring.StartAsync("n1");

        await ring.WholeAsync();
        Assert.NotEqual(retired, ring.Local.Description.Node("n1").ServerId);
        var audit = await ring.AuditAsync("n1");
        var repaired = audit.ToList().FindIndex(e => e.Action == "repair this server"); // newest first
        Assert.Contains("1 rows that only this server had were sent", audit[repaired].Outcome, StringComparison.Ordinal);
        Assert.DoesNotContain(audit.Skip(repaired).TakeWhile(e => e.Action != "become joining"), e =>
            e.Action.StartsWith("replicate from", StringComparison.Ordinal)
        );
        foreach (var node in ring.Names)
            Assert.True(await HasChannelAsync(node, "only-on-n1"), $"{node} lacks the row that only n1 had");
    }

    /// <summary>Many guides recommend this statement "to fix replication". The next posts then reuse GTIDs that the other servers have
    /// seen, and the other servers skip them.</summary>
    [Fact, Trait("Run", "all")]
    public async Task A_server_whose_binary_log_is_reset_while_people_post_is_repaired_and_loses_no_posts()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n2"), $"before the reset {Guid.NewGuid()}");
        await InsertAsync("n2", "never-sent"); // like a row whose binary log is deleted before another server has read it
        var retired = ring.Local.Description.Node("n2").ServerId;
        var posted = ring.AcknowledgedPosts;
        await using (var everywhere = new SteadyPosts(ring, postsPerSecond: 10))
        await using (var onN2 = new SteadyPosts(ring, postsPerSecond: 20, "n2"))
        {
            await Eventually.IsTrueAsync(() => Task.FromResult(ring.AcknowledgedPosts > posted + 30));
            await ring.Administrator("n2").ExecuteAsync(ring.Engine == Engine.MariaDB ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS");
            await ring.UntilAsync(_ => ring.Local.Description.Node("n2").ServerId != retired, "n2 has a new identity", from: "n1");
            await onN2.StopAsync();
            await everywhere.StopAsync();
        }
        await ring.WholeAsync();
        foreach (var node in ring.Names)
            Assert.True(await HasChannelAsync(node, "never-sent"), $"{node} lacks the row that only n2 had");
    }

    [Fact, Trait("Run", "all")]
    public async Task A_node_whose_missing_logs_are_purged_everywhere_catches_up_by_copying_rows()
    {
        await ring.BeginAsync();
        await ring.KillAsync("n2");
        await ring.RingOfAsync("n1", "n3");
        for (var i = 0; i < 5; i++)
            await ring.PostAsync(ring.Balancer, $"while n2 is away {Guid.NewGuid()}");
        foreach (var node in (string[])["n1", "n3"])
            await ring.PurgeAsync(node);
        await ring.StartAsync("n2");
        await ring.WholeAsync();
        Assert.Contains(await ring.AuditAsync("n2"), e =>
            e.Action == "repair this server" && e.Evidence.Contains("purged", StringComparison.Ordinal)
        );
    }

    [Fact, Trait("Run", "all")]
    public async Task A_source_that_has_purged_the_needed_logs_is_skipped_without_an_attempt()
    {
        await ring.BeginAsync();
        // If an earlier story repaired n1, n1 measures n3's absence from its old position until its next check, which comes every ten
        // seconds.
        await Eventually.IsTrueAsync(
            async () =>
                !(await ring.AuditAsync("n1")).Any(e =>
                    e.Action == "repair this server" && e.At > DateTimeOffset.UtcNow - TimeSpan.FromSeconds(15)
                ),
            pause: TimeSpan.FromMilliseconds(500)
        );
        await ring.KillAsync("n3");
        await ring.RingOfAsync("n1", "n2");
        for (var i = 0; i < 5; i++)
            await ring.PostAsync(ring.Balancer, $"while n3 is away {Guid.NewGuid()}");
        await ring.EverywhereAsync("n1", "n2");
        var logged = await LoggedAsync("n2");
        await ring.PurgeAsync("n2");
        // n2 announces its purged logs to the others; n3 learns it when it returns.
        await Eventually.IsTrueAsync(
            async () =>
                (await ring.AskDaemonAsync<MembersReport>(HttpMethod.Get, "n1", "/v1/members")).Members.Single(m => m.Name == "n2").Floor
                    is { } floor
                && GtidSet.Parse(ring.Engine, floor).Contains(logged),
            () => "n1 does not know what n2 has purged",
            pause: TimeSpan.FromMilliseconds(100)
        );
        var away = (
            await ring.UntilAsync(
                s => s.Nodes.Single(n => n.Name == "n3").Logs is { AwaySince: not null },
                "n1 counts how long n3 is away",
                from: "n1"
            )
        )
            .Nodes.Single(n => n.Name == "n3")
            .Logs!;
        Assert.Equal(LogsLeft.Enough, away.Left);
        Assert.InRange(away.SecondsLeft ?? 0, 600_000, 604_800);

        var began = DateTimeOffset.UtcNow;
        await ring.StartAsync("n3");
        await ring.WholeAsync();
        await ring.UntilAsync(
            s => s.Nodes.Single(n => n.Name == "n3") is { Source: "n2", Replication: ReplicationState.Running },
            "n3 is back at n2",
            from: "n3"
        );
        var since = (await ring.AuditAsync("n3")).Where(e => e.At >= began).Reverse().ToArray();
        var first = since.First(e => e.Action.StartsWith("replicate from", StringComparison.Ordinal));
        Assert.Equal("replicate from n1", first.Action);
        Assert.Contains("n2 was skipped: its logs no longer contain", first.Evidence, StringComparison.Ordinal);
        Assert.DoesNotContain(since, e =>
            e.Outcome.StartsWith("not done", StringComparison.Ordinal) || e.Outcome.StartsWith("failed", StringComparison.Ordinal)
        );
        Assert.DoesNotContain(since, e => e.Action == "repair this server");
        await ring.UntilAsync(s => s.Nodes.Single(n => n.Name == "n3").Logs is { AwaySince: null }, "n1 counts n3 as there", from: "n1");
        // The status leaves out a node that has just returned. The next story on this ring needs the absence itself to have ended.
        var absences = Path.Combine(ring.Local.Folder.Node("n1").State, RetentionWatch.File);
        await Eventually.IsTrueAsync(() => !File.ReadAllText(absences).Contains("\"n3\"", StringComparison.Ordinal));
    }

    [Fact, Trait("Run", "all")]
    public Task A_daemon_killed_while_it_repairs_a_restored_backup_completes_the_repair_after_its_start() =>
        CompletesAfterKillAsync(ResyncStep.NewIdentity, "n2");

    [Theory, Trait("Run", "all")]
    [InlineData(ResyncStep.Save, "n3")]
    [InlineData(ResyncStep.SetPosition, "n1")]
    public Task A_daemon_killed_at_another_step_of_a_repair_also_completes_it(ResyncStep step, string node) =>
        CompletesAfterKillAsync(step, node);

    /// <summary>Kills the daemon at the step, or as soon after it as the signal arrives. ResyncTests covers the
    /// moments between steps.</summary>
    private async Task CompletesAfterKillAsync(ResyncStep step, string node)
    {
        await ring.BeginAsync();
        var backup = await BackupAsync(node);
        for (var i = 0; i < 3; i++)
            await ring.PostAsync(ring.BoardOf(node), $"lost by {node} {Guid.NewGuid()}", confirmed: true);
        await ring.KillAsync(node);
        Restore(node, backup);
        await ring.Local.StartAsync(node, SilentProgress.Instance, patience: null, Cancel);
        var note = Path.Combine(ring.Local.Folder.Node(node).State, ResyncFile.File);
        var begun = false;
        await Eventually.IsTrueAsync(
            () =>
            {
                var now = Step();
                begun |= now is not null;
                return Task.FromResult(now >= step || (begun && now is null));
            },
            () => $"{node} did not come to {step}",
            pause: TimeSpan.FromMilliseconds(1)
        );
        await ring.KillAsync(node, Target.Daemon);
        // Setting a position takes a few milliseconds, so the daemon may finish this step before the signal arrives.
        if (step < ResyncStep.SetPosition)
            Assert.True(Step() >= step, "it was done before it could be killed");
        await ring.StartAsync(node);
        await ring.WholeAsync();
        Assert.False(File.Exists(note));

        ResyncStep? Step()
        {
            try
            {
                return new ResyncFile(ring.Local.Folder.Node(node).State).Current?.At;
            }
            catch (IOException)
            {
                return null; // it was deleted while we read it
            }
        }
    }

    /// <summary>The program that renews an identity outlives a killed daemon. Two of them can run one after the other.</summary>
    [Fact, Trait("Run", "all")]
    public async Task A_second_renewal_does_not_change_an_identity_that_is_already_new()
    {
        await ring.BeginAsync();
        var id = ring.Local.Description.Node("n1").ServerId;
        Assert.Equal(
            id,
            await new NodeRenewal(ring.Local.Folder, SilentProgress.Instance).RunAsync("n1", retired: id + 1000, offered: null, Cancel)
        );
        Assert.Equal(id, ring.Local.Description.Node("n1").ServerId);
        await ring.HealthyAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_server_that_starts_with_another_servers_identity_gets_a_new_one()
    {
        await ring.BeginAsync();
        await ring.KillAsync("n3");
        await ring.RingOfAsync("n1", "n2");
        await ring.PostAsync(ring.BoardOf("n2"), $"written by the true owner {Guid.NewGuid()}");
        var options = ring.Local.Folder.Node("n3").OptionFile;
        var (mine, theirs) = (ring.Local.Description.Node("n3").ServerId, ring.Local.Description.Node("n2").ServerId);
        await File.WriteAllTextAsync(
            options,
            (await File.ReadAllTextAsync(options, Cancel))
                .Replace($"server_id = {mine}\n", $"server_id = {theirs}\n", StringComparison.Ordinal)
                .Replace($"gtid_domain_id = {mine}\n", $"gtid_domain_id = {theirs}\n", StringComparison.Ordinal),
            Cancel
        );
        await ring.StartAsync("n3");
        await ring.WholeAsync();
        Assert.DoesNotContain(ring.Local.Description.Node("n3").ServerId, (uint[])[mine, theirs]);
        await ring.PostAsync(ring.BoardOf("n2"), $"written by the true owner again {Guid.NewGuid()}");
        await ring.WholeAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_server_that_returns_refuses_writes_until_its_daemon_has_checked_it()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n2"), $"before it ended {Guid.NewGuid()}");
        await ring.KillAsync("n2", Target.Mysql);
        await ring.KillAsync("n2", Target.Daemon);
        await ring.Local.StartAsync("n2", SilentProgress.Instance, patience: null, Cancel);
        await ring.KillAsync("n2", Target.Daemon);
        using var board = Server("n2", a => a.Board);
        var refusal = await Assert.ThrowsAnyAsync<System.Data.Common.DbException>(async () =>
        {
            while (true)
            {
                try
                {
                    await board.RunAsync(
                        c =>
                            c.Execute(
                                """
                                INSERT INTO channel (id, node, author_id, slug, title)
                                VALUES (UNHEX(REPLACE(UUID(), '-', '')), 2, '', 'x', 'x')
                                """
                            ),
                        Deadline,
                        Cancel
                    );
                    Assert.Fail("it took a write");
                }
                catch (DatabaseUnavailableException)
                {
                    await Task.Delay(50, Cancel); // the server is still starting
                }
            }
        });
        Assert.Contains("read-only", refusal.Message, StringComparison.OrdinalIgnoreCase);
        await ring.StartAsync("n2");
        await ring.WholeAsync();
    }

    /// <summary>Stops the server cleanly, copies its data folder and starts the server again, as an operator does. Does not wait for a
    /// healthy ring, because the continuous check can find a row that only this server has.</summary>
    private async Task<string> BackupAsync(string node)
    {
        await ring.KillAsync(node, Target.Mysql, Signal.Term);
        var backup = Path.Combine(ring.Local.Folder.Path, $"{node}.backup");
        Copy(ring.Local.Folder.Node(node).Data, backup);
        await ring.Local.StartAsync(node, SilentProgress.Instance, TimeSpan.FromMinutes(2), Cancel);
        return backup;
    }

    private void Restore(string node, string backup)
    {
        Directory.Delete(ring.Local.Folder.Node(node).Data, recursive: true);
        Directory.Move(backup, ring.Local.Folder.Node(node).Data);
    }

    private static void Copy(string from, string to)
    {
        if (Directory.Exists(to))
            Directory.Delete(to, recursive: true);
        foreach (var folder in Directory.EnumerateDirectories(from, "*", SearchOption.AllDirectories).Prepend(from))
            Directory.CreateDirectory(to + folder[from.Length..]);
        foreach (
            var file in Directory
                .EnumerateFiles(from, "*", SearchOption.AllDirectories)
                .Where(f => new FileInfo(f).UnixFileMode != 0 && !f.EndsWith(".sock", StringComparison.Ordinal))
        )
            File.Copy(file, to + file[from.Length..]);
    }

    /// <summary>The transactions in the binary log of a node.</summary>
    private async Task<GtidSet> LoggedAsync(string node)
    {
        using var server = Server(node, a => a.Daemon);
        var variable = ring.Engine == Engine.MariaDB ? "gtid_binlog_pos" : "gtid_executed";
        return GtidSet.Parse(
            ring.Engine,
            await server.RunAsync(c => c.ExecuteScalar<string>($"SELECT @@GLOBAL.{variable}"), Deadline, Cancel)
        );
    }

    private async Task InsertAsync(string node, string slug)
    {
        using var server = Server(node, a => a.Daemon);
        await server.RunAsync(
            c =>
                c.Execute(
                    "SET SESSION sql_log_bin = 0; INSERT INTO channel (id, node, author_id, slug, title) "
                        + "VALUES (@id, 1, @id, @slug, @slug); SET SESSION sql_log_bin = 1",
                    new { id = Guid.CreateVersion7().ToByteArray(bigEndian: true), slug }
                ),
            Deadline,
            Cancel
        );
    }

    private async Task<bool> HasChannelAsync(string node, string slug)
    {
        using var server = Server(node, a => a.Daemon);
        return await server.RunAsync(
            c => c.ExecuteScalar<long>("SELECT COUNT(*) FROM channel WHERE slug = @slug", new { slug }) == 1,
            Deadline,
            Cancel
        );
    }

    private Database Server(string node, Func<DatabaseAccounts, Account> account) =>
        new(
            new ServerAddress("127.0.0.1", ring.Local.Description.PortsOf(ring.Local.Description.Node(node)).Mysql),
            account(DatabaseAccounts.Load(ring.Local.Folder.Node(node).AccountsFile)),
            new DatabaseSettings().Schema,
            tls: false,
            maxThreads: 1,
            driverSeconds: 5
        );
}
