using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Connect.Backup.Full;
using Connect.Backup.Restoring;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Backup;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Cluster;

[Trait("Run", "slow")]
public sealed class MariaDbBackupStories() : BackupStories(Engine.MariaDB);

[Trait("Run", "all")]
public sealed class MySqlBackupStories() : BackupStories(Engine.MySQL);

/// <summary>Each story has its own ring, because it deletes it.</summary>
[Trait("Part", "operations")]
public abstract class BackupStories(Engine engine) : IDisposable
{
    /// <summary>A restore adds a row to each of these tables.</summary>
    private static readonly string[] Extended = ["api_token", "data_protection_key"];

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private readonly TemporaryFolder _temporary = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Backups => _temporary.At("backups");

    public void Dispose()
    {
        _temporary.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_backup_under_posts_gives_the_same_board_on_a_new_ring()
    {
        await using var ring = new OwnRing(engine, nodes: 2);
        await ring.UpAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "on the first node", confirmed: true);
        await ring.PostAsync(ring.BoardOf("n2"), "before the backup", confirmed: true);
        using var ann = new Visitor();
        await ann.SignUpAsync(ring.BoardOf("n1"), "Annabel");
        using var program = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors())
        {
            BaseAddress = new(ring.Balancer),
        };
        program.DefaultRequestHeaders.Authorization = new("Bearer", SecretFile.Read(ring.Local.Folder.TokenFile).Trim());
        var text = RandomNumberGenerator.GetHexString(150_000);
        using var upload = await program.PostAsync("/api/v1/files?name=notes.txt", new StringContent(text), Cancel);
        var file = (string)(await upload.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(Cancel))!["address"]!;

        await TestBackups.RunAsync(["backup", Backups, "--data", ring.Folder, "--max-age", "48", "--passphrase-file", _temporary.At("no")]);
        await ring.UntilAsync(HasFailedBackup, "a warning about the backup");

        BackupReport backup;
        await using (var posts = new SteadyPosts(ring, postsPerSecond: 10))
        {
            backup = await RunAsync("backup", Backups, "--data", ring.Folder, "--verify", "--max-age", "48");
            await posts.StopAsync();
        }
        await ring.UntilAsync(status => !HasFailedBackup(status), "the end of the warning");
        await ring.EverywhereAsync();
        await ring.HealthyAsync();
        var planned = await RunAsync("backup", Backups, "--data", ring.Folder, "--keep", "1", "--dry-run");
        Assert.Equal([backup.File], planned.Deleted);
        Assert.Equal([backup.File], Directory.GetFiles(Backups));
        var old = await ring.CompareAsync("n1");
        AssertDigests(planned, old, except: []);

        string[] restore = ["restore", Backups, "--data", ring.Folder, "--nodes", "2", "--port", $"{ring.Local.Description.Port}"];
        var refused = await TestBackups.RunAsync([.. restore, .. TestBackups.PassphraseOptions(_temporary.Path)]);
        Assert.Contains("already contains a board", refused.Error, StringComparison.Ordinal);
        var (oldIds, oldKey) = (ServerIds(await ring.StatusAsync()), await File.ReadAllTextAsync(ring.Local.Folder.KeyFile, Cancel));
        await ring.Local.DownAsync(wipe: true);
        await RunAsync([.. restore, "--engine", engine.ToString().ToLowerInvariant()]);

        var restored = await ring.CompareAsync("n1");
        AssertDigests(backup, restored, except: Extended);
        Assert.NotEqual(
            old.Tables.Single(t => t.Table == "ring").Digests["n1"],
            restored.Tables.Single(t => t.Table == "ring").Digests["n1"]
        );
        Assert.NotEqual(oldKey, await File.ReadAllTextAsync(ring.Local.Folder.KeyFile, Cancel));
        Assert.Empty(ServerIds(await ring.StatusAsync()).Intersect(oldIds));
        Assert.True(await ann.IsSignedInAsync(ring.BoardOf("n2")), "The keys for cookies were not restored.");
        using var otherBrowser = new Visitor();
        await otherBrowser.SignInAsync(ring.BoardOf("n1"), "Annabel");
        Assert.Equal(text, await program.GetStringAsync(file, Cancel));
        Assert.Contains("founder", await program.GetStringAsync("/api/v1/tokens", Cancel), StringComparison.Ordinal);
        await ring.PostAsync(ring.BoardOf("n1"), "after the restore", confirmed: true);
        await Eventually.RowsAsync(
            async () => (await ring.PostsOnAsync("n2")).ContainsValue("after the restore"),
            () => "n2 lacks the post"
        );
        Assert.Contains("before the backup", (await ring.PostsOnAsync("n2")).Values);
        await ring.UntilAsync(status => status.Healthy, "a healthy ring");
    }

    [Fact, Trait("Run", "all")]
    public async Task A_restore_on_a_new_first_node_can_be_repeated_after_failures_and_other_nodes_can_join()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can sign in as the superuser of a database server.");
        await using var ring = new OwnRing(engine, nodes: 1);
        await ring.UpAsync();
        await ring.PostAsync(ring.Balancer, "before the backup");
        var settings = ring.Local.Folder.Node("n1").SettingsFile;
        var report = await RunAsync("backup", Backups, "--settings", settings);
        var backup = TestBackups.Open(report.File);
        var services = new LocalServices(ring.Local);
        Task<string?> RestoreAsync(BackupFile file) =>
            new MachineRestore(NodeSettings.Load(settings), services, SilentProgress.Instance).RestoreAsync(
                file,
                RestoredSettings.None,
                Cancel
            );
        async Task AssertFailsAsync(BackupFile file, string reason) =>
            Assert.Contains(
                reason,
                (await Assert.ThrowsAsync<BackupException>(() => RestoreAsync(file))).Message,
                StringComparison.Ordinal
            );
        await AssertFailsAsync(backup, "has the cluster key of the ring");

        var port = ring.Local.Description.Port;
        await ring.Local.DownAsync(wipe: true);
        await LocalRing.UpAsync(
            new(ring.Folder)
            {
                Engine = engine,
                Port = port,
                Nodes = 1,
                FirstServerId = 77,
                Detach = true,
            },
            SilentProgress.Instance,
            Cancel
        );
        Assert.Equal([1u], backup.Header.ServerIds);
        await AssertFailsAsync(backup with { Header = backup.Header with { ServerIds = [77] } }, "the old ring used its server id");
        await AssertFailsAsync(TestBackups.WithWrongDigest(backup, "post"), "was not restored correctly");
        services.CanStart = false;
        await AssertFailsAsync(backup, "cannot start");
        services.CanStart = true;
        await RestoreAsync(backup);
        await AssertFailsAsync(backup, "its board has posts");

        File.Copy(NodeSettings.Load(settings).Resolve("token"), ring.Local.Folder.TokenFile, overwrite: true);
        await ring.Local.JoinAsync(new(), SilentProgress.Instance, Cancel);
        AssertDigests(report, await ring.CompareAsync("n1"), except: Extended);
        await ring.PostAsync(ring.BoardOf("n2"), "after the restore", confirmed: true);
        await ring.EverywhereAsync();
    }

    private static bool HasFailedBackup(RingReport status) => status.Warnings.Any(w => w.Problem == ProblemKind.BackupFailed.Name);

    private static uint[] ServerIds(RingReport? status) => [.. status!.Nodes.Select(node => node.ServerId)];

    private static void AssertDigests(BackupReport backup, ChecksumReport ring, string[] except)
    {
        Assert.True(ring.Equal);
        var saved = backup.Tables.ToDictionary(table => table.Table);
        Assert.All(ring.Tables.Where(table => table.Table != "ring"), table =>
        {
            if (except.Contains(table.Table))
                Assert.Equal(saved[table.Table].Rows + 1, table.Rows["n1"]);
            else
                Assert.Equal((saved[table.Table].Rows, saved[table.Table].Digest), (table.Rows["n1"], table.Digests["n1"]));
        });
    }

    private async Task<BackupReport> RunAsync(params string[] arguments)
    {
        var (code, output, error) = await TestBackups.RunAsync([.. arguments, "--json", .. TestBackups.PassphraseOptions(_temporary.Path)]);
        Assert.True(code == ExitCodes.Done, error);
        return JsonNode.Parse(output)!.Read<BackupReport>();
    }

    /// <summary>The processes of a local node in place of the units of a machine.</summary>
    private sealed class LocalServices(LocalRing ring) : INodeServices
    {
        public bool CanStart { get; set; } = true;

        public Task StopAsync(CancellationToken cancel) =>
            Task.WhenAll(
                new[] { NodePart.Web, NodePart.Daemon }.Select(part =>
                    ProcessHandle.Find(ring.Folder.Node("n1").Process(part))?.StopAsync(Deadline) ?? Task.CompletedTask
                )
            );

        public Task StartAsync(CancellationToken cancel) =>
            CanStart ? ring.StartAsync("n1", SilentProgress.Instance, patience: null, cancel) : throw new BackupException("cannot start");
    }
}

/// <summary>A ring for one story.</summary>
internal sealed class OwnRing(Engine engine, int nodes) : TestRing(engine, nodes);
