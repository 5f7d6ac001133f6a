using System.Net;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Backup.Restoring;
using Connect.Backup.Sending;
using Connect.Backup.Stores;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Backup;

namespace Connect.RingDaemon.Tests.Cluster.Drills;

/// <summary>Faults of the target and of the only node at random times, under posts and with pruning (docs/internals/nemesis.md).
/// It needs root.
/// </summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class TargetDrillStories
{
    private const string Operator = "ops@example.org";

    private static readonly TimeSpan Promised = TimeSpan.FromSeconds(BackupStatus.PromisedSeconds),
        AlertTakes = TimeSpan.FromMinutes(5);

    private static readonly Passphrase Words = new(TestBackups.Words);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_damaged_target_that_an_alert_has_named_takes_posts_older_than_a_minute()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount a drive.");
        var random = new Random(DrillStories.Variable("CONNECT_DRILL_SEED", 1));
        await using var mail = SmtpSink.Start(
            new(IPAddress.Loopback, TemporaryServer.FreePort()),
            certificate: null,
            authentication: false
        );
        await using var ring = new DrillRing();
        await using var drive = new TargetFaults(ring);
        await drive.MountAsync();
        await ring.UpAsync("--nodes", "1", "--engine", "mariadb");
        string[] server = ["mail:host=127.0.0.1", $"mail:port={mail.Port}", "mail:tls=none", "mail:from=board@example.org"];
        await ring.RunAsync(["settings", "set", "--no-check", .. server, $"alertAddresses={Operator}", "alertAfterSeconds=5"]);
        var id = await ring.ProtectAsync();
        var topic = await DrillTopic.CreateAsync(ring.Ring);
        using var stop = new CancellationTokenSource();
        var posting = topic.PostAsync(ring.Outside, stop.Token);
        // Posts of the last seconds before a crash are in no backup, and the snapshot takes them from the board too.
        HashSet<Guid> taken = [];
        try
        {
            var faults = drive.All(PauseAsync);
            for (var number = 0; number < DrillStories.Variable("CONNECT_DRILLS", 10); number++)
                await DrillAsync(number, faults[(number + DrillStories.Variable("CONNECT_DRILL_FIRST", 1) - 1) % faults.Length]);
        }
        finally
        {
            await stop.CancelAsync();
            await posting;
        }
        Assert.Empty(
            (await topic.MissingOnAsync(ring.Outside, [.. topic.Posts.Where(post => taken.Contains(post.Id))])).Select(post => post.Id)
        );

        Task PauseAsync() => Task.Delay(TimeSpan.FromSeconds(random.Next(8, 20)), Cancel);

        async Task DrillAsync(int number, TargetFault fault)
        {
            await PauseAsync();
            Assert.NotEmpty((await PruneAsync()).Deleted);
            await PauseAsync();
            mail.Mails.Clear();
            drive.CrashedAt = null;
            await fault.Begin();
            var began = DateTimeOffset.UtcNow;
            await Eventually.IsTrueAsync(
                () =>
                    Task.FromResult(
                        mail.To(Operator).Exists(alert => alert.TextBody!.Contains(fault.Alert.Name, StringComparison.Ordinal))
                    ),
                () => $"No alert says \"{fault.Alert.Name}\" after {fault.Story}.",
                TimeSpan.FromSeconds(1),
                AlertTakes
            );
            var alerted = DateTimeOffset.UtcNow - began;
            if (fault.Alert != ProblemKind.PostsUnprotected)
                Assert.Empty((await PruneAsync()).Deleted);
            if (!fault.DamagesTarget)
                await RequireRestorableAsync(began);
            await fault.Mend();
            await ring.Ring.UntilAsync(status => status.Healthy, $"a healthy ring after {fault.Story}", AlertTakes);
            await ring.ProtectedAsync(DateTimeOffset.UtcNow);
            var posts = await RequireRestorableAsync(began);
            Console.WriteLine(
                $"{DateTime.UtcNow:HH:mm:ss} drill {number + 1}: {fault.Story}. Alert after {alerted.TotalSeconds:0} s. "
                    + $"Restored {posts} posts; a crash took {taken.Count}."
            );
        }

        async Task<BackupReport> PruneAsync() =>
            (await ring.ReadAsync("backup", "--keep", "1", "--data", ring.Ring.Folder)).Read<BackupReport>();

        // It requires the posts from before the fault, however young they are, and all that are older than a minute.
        async Task<int> RequireRestorableAsync(DateTimeOffset fault)
        {
            var due = topic
                .Posts.Where(post =>
                    post.Answered < fault.AddSeconds(-RunSender.Every.TotalSeconds * 2) || post.Answered < DateTimeOffset.UtcNow - Promised
                )
                .ToList();
            using var store = new FolderStore(ring.Target);
            using var restore = new ChainRestore(await Chain.OpenAsync(store, id, Words, Cancel), SilentProgress.Instance);
            await restore.OpenAsync(Cancel);
            var board = await RestoredPosts.OfAsync(
                await restore.CombineAsync(TemporaryServers.Local, Engine.MariaDB, Cancel),
                restore.Result!,
                Cancel
            );
            taken.UnionWith(
                topic
                    .Posts.Where(post => !board.Has(post) && post.Answered > drive.CrashedAt - Promised && post.Sent < drive.CrashedAt)
                    .Select(post => post.Id)
            );
            Assert.Empty(due.Where(post => !board.Has(post) && !taken.Contains(post.Id)).Select(post => post.Id));
            return due.Count;
        }
    }

    [Fact]
    public async Task A_quiet_ring_a_target_that_stalls_for_half_a_minute_a_takeover_and_a_restart_are_no_problem_of_the_backup()
    {
        await using var server = await TestBucket.StartAsync();
        await using var ring = new DrillRing(server);
        await ring.UpAsync("--nodes", "2", "--engine", "mariadb");
        await ring.ProtectAsync();
        using var stop = new CancellationTokenSource();
        var watching = WatchAsync();

        await Task.Delay(Promised + Promised, Cancel); // a start excuses a node for this time
        await using (var posts = new SteadyPosts(ring.Ring, postsPerSecond: 2))
        {
            await server.StallAsync(Promised / 2);
            await ring.Ring.KillAsync("n1");
            await ring.ProtectedAsync(DateTimeOffset.UtcNow);
            await ring.Ring.StartAsync("n1");
            Assert.NotEmpty((await ring.ReadAsync("backup", "--keep", "1", "--data", ring.Ring.Folder)).Read<BackupReport>().Deleted);
            await Task.Delay(Promised * 0.6, Cancel); // every sender looks at the target meanwhile
            await posts.StopAsync();
        }
        await ring.ProtectedAsync(DateTimeOffset.UtcNow);
        await stop.CancelAsync();
        Assert.Empty(await watching);

        async Task<HashSet<RingProblem>> WatchAsync()
        {
            HashSet<RingProblem> found = [];
            using var pace = new PeriodicTimer(TimeSpan.FromSeconds(2));
            while (await pace.WaitForNextTickAsync(Cancel) && !stop.IsCancellationRequested)
                found.UnionWith((await ring.Ring.StatusAsync("n2"))?.Problems.Where(p => ProblemKind.Of(p.Problem)!.IsAboutBackups) ?? []);
            return found;
        }
    }
}
