using Connect.Backup.Format;
using Connect.Backup.Settings;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>The way back for a ring of <c>connect run</c>, and the commands on such nodes.</summary>
[Trait("Run", "all")]
public sealed class ForegroundBackupStory
{
    private const string Secret = "a passphrase that is long enough";

    [Fact]
    public async Task An_automatic_backup_becomes_a_new_ring_whose_nodes_can_be_rebuilt_and_removed()
    {
        await using var old = new ForegroundNode();
        await using var first = new ForegroundNode(new string('x', 100)); // too long for the path of a socket
        await using var second = new ForegroundNode();
        var backups = Path.Combine(old.Root, "backups");
        foreach (var node in new[] { old, first, second })
            node.Variables[Passphrase.Variable] = Secret;
        old.Variables[EnvironmentFile.Target] = "../backups"; // from the node's folder, wherever a command starts
        old.Start();
        await old.ReadyAsync();
        var topic = await old.TopicAsync(old.Token);

        await BackupsRunByThemselvesAsync(old, backups);
        await StatusShowsFailedBackupAsync(old);
        var post = await old.PostAsync(topic, old.Token);
        Assert.Equal(0, await old.StopAsync()); // the last rows are sent first
        old.Variables[EnvironmentFile.Target] = null;
        old.Start();
        await old.ReadyAsync();
        await LaterSchemaStepRefusesStartAsync(old);
        await InterruptedRestoreIsNeverServedAsync(second, backups);

        await RunAsync(first, 0, "Start connect run", "restore", backups, "--for-run");
        await RunAsync(first, 1, "has a node", "restore", backups);
        first.Start(first.Among(first, second));
        second.Start(second.Among(first, second));
        await first.ReadyAsync();
        await second.ReadyAsync();
        await second.RingAsync(nodes: 2);
        await second.UntilAsync(async () => (await second.PostsAsync(topic, first.Token)).Contains(post), "the post of the backup");
        var later = await second.PostAsync(topic, first.Token);
        await RunAsync(first, 1, "never overwritten", "restore", backups);

        await RunAsync(second, 0, "is rebuilt", "rebuild");
        await second.RingAsync(nodes: 2);
        await RunAsync(second, 0, "", "leave", "--yes");
        await second.SaysAsync("has left the ring");
        await RunAsync(second, 1, "Stop it first", "wipe", "--yes");
        Assert.Equal(0, await second.StopAsync());
        await RunAsync(second, 0, "no node any more", "wipe", "--yes");
        Assert.Equal(Installation.LockName, Path.GetFileName(Assert.Single(Directory.GetFileSystemEntries(second.Folder))));
        await first.UntilAsync(
            async () => (await first.PostsAsync(topic, first.Token)).Contains(later),
            "the post of the node that has left"
        );
    }

    private static async Task BackupsRunByThemselvesAsync(ForegroundNode node, string backups)
    {
        await node.SaysAsync("The trial restore has ended");
        Assert.Contains((await node.RingAsync(nodes: 1)).Warnings, w => w.Problem == ProblemKind.BackupOnOwnDisk.Name);
        await RunAsync(node, 0, $"Wrote {backups}/connect-", "backup");
    }

    private static async Task StatusShowsFailedBackupAsync(ForegroundNode node)
    {
        node.Variables[Passphrase.Variable] = "short";
        await RunAsync(node, 2, "at least 16 characters", "backup");
        RingProblem? warning = null;
        await node.UntilAsync(
            async () =>
            {
                warning = (await node.RingAsync(nodes: 1)).Warnings.FirstOrDefault(w => w.Problem == ProblemKind.BackupFailed.Name);
                return warning is not null;
            },
            "the warning about the backup"
        );
        Assert.Equal($"on n1: ./connect backup --data {node.Folder}", warning!.Fix);
        await RunAsync(node, 0, "daemon |", "logs");
        await RunAsync(node, 2, "This is n1", "logs", "n2");
        await RunAsync(node, 1, "changing its image or its programs", "upgrade");
    }

    private static async Task LaterSchemaStepRefusesStartAsync(ForegroundNode node)
    {
        var settings = new NodeSettings { StateFolder = Path.Combine(node.Folder, "state") };
        var saved = new NeededRelease(ReleaseVersion.Current, BoardSchema.Steps.Count);
        await node.UntilAsync(() => Task.FromResult(new NeededReleaseFile(settings).Current == saved), "the saved schema step");
        Assert.Equal(0, await node.StopAsync());
        new NeededReleaseFile(settings).Write(new("0.9.1", BoardSchema.Steps.Count + 1));
        node.Start();
        Assert.Equal(1, await node.EndedAsync());
        Assert.Contains("Use 0.9.1 or a later release", node.Output, StringComparison.Ordinal);
    }

    /// <summary>The folder is empty again afterwards.</summary>
    private static async Task InterruptedRestoreIsNeverServedAsync(ForegroundNode node, string backups)
    {
        SecretFile.Write(Path.Combine(node.Folder, Installation.LockName), "");
        SecretFile.Write(Path.Combine(node.Folder, "restore.unfinished"), "");
        node.Start();
        Assert.Equal(1, await node.EndedAsync());
        Assert.Contains("Run connect restore again", node.Output, StringComparison.Ordinal);
        await RunAsync(node, 0, "All digests are equal", "restore", backups);
        await RunAsync(node, 1, "only copy", "wipe", "--yes");
        await RunAsync(node, 0, "no node any more", "wipe", "--yes", "--force");
    }

    private static async Task RunAsync(ForegroundNode node, int exitCode, string says, params string[] command)
    {
        var result = await node.CommandAsync(command);
        Assert.True(
            result.ExitCode == exitCode && result.Output.Contains(says, StringComparison.Ordinal),
            $"{string.Join(' ', command)} ended with {result.ExitCode}:\n{result.Output}\nThe node:\n{node.Output}"
        );
    }
}
