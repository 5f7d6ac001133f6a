using Connect.Cli.Local;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Upgrades;

/// <summary>Replaces the programs of the nodes of a local ring. Releases need no signature, because they run as the user who names
/// them.</summary>
internal sealed class LocalInstaller(RingFolder folder) : INodeInstaller
{
    private static readonly string Format = Installation.Architecture + Installation.ArchiveEnding;

    /// <summary>For unpacking a release, and for starting a node. Both take seconds.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(5);

    /// <summary>A program that has not ended after this time is killed.</summary>
    private static readonly TimeSpan ToStop = TimeSpan.FromSeconds(60);

    /// <summary>All nodes share one copy of a release.</summary>
    private Release? _prepared;

    public Task<string?> ObstacleAsync(UpgradeReport node, Release release, CancellationToken cancel)
    {
        string? obstacle = null;
        if (!Has(node.Version))
            obstacle = $"{node.Name} could not go back to {node.Version}. Use the same connect command that has started the ring.";
        else if (release.Programs is { } programs)
            obstacle = MissingIn(programs);
        else if (release.FileFor(Format) is null && !Has(release.Version))
            obstacle = $"{release.NameFor(Format)} was not found. Name this file, or its folder with --from.";
        return Task.FromResult(obstacle);
    }

    public string? ProgramsOf(Release release) =>
        release.Programs ?? (release.Version == ReleaseVersion.Current ? AppContext.BaseDirectory : folder.Release(release.Version));

    public async Task PrepareAsync(UpgradeReport node, Release release, CancellationToken cancel)
    {
        var used = folder.NodeNames().Select(name => folder.Node(name).Release).ToHashSet();
        var archive = release.FileFor(Format);
        if (_prepared == release || used.Contains(release.Version) || (release.Programs ?? archive) is null)
            return;
        var unpacked = folder.Release("new");
        RingFolder.DeleteFolder(unpacked);
        Directory.CreateDirectory(unpacked);
        // A local ring uses the .NET runtime of this machine.
        string[] unpack = ["tar", "-xzf", archive!, "-C", unpacked, "--strip-components=2", "--exclude=opt/connect/dotnet", "opt/connect"];
        var result = await Tool.RunAsync(archive is null ? ["cp", "-r", $"{release.Programs}/.", unpacked] : unpack, Deadline, cancel);
        if (result.ExitCode != 0)
            throw new UpgradeException($"{archive ?? release.Programs} cannot be read:\n{result.Output.Trim()}");
        if (ReleaseVersion.In(unpacked) != release.Version || MissingIn(unpacked) is not null)
            throw new UpgradeException($"{archive ?? release.Programs} does not contain the programs of {release.Version}.");
        var needed = used.OfType<string>().Select(folder.Release).Append(unpacked);
        foreach (var old in Directory.GetDirectories(folder.ReleasesFolder).Except(needed))
            RingFolder.DeleteFolder(old);
        Directory.Move(unpacked, folder.Release(release.Version));
        _prepared = release;
    }

    public Task InstallAsync(string node, string version, CancellationToken cancel)
    {
        var place = folder.Node(node);
        SecretFile.Write(place.TrialFile, place.Release ?? "");
        return SwitchAsync(node, Directory.Exists(folder.Release(version)) ? version : null, cancel);
    }

    public Task<string?> FaultAsync(string node, CancellationToken cancel)
    {
        var place = folder.Node(node);
        // The daemon restarts the database server in a resync, so only these two must run all the time.
        NodePart[] parts = [NodePart.Daemon, NodePart.Web];
        return Task.FromResult(
            parts
                .Where(part => place.Process(part).Running is null)
                .Select(part => $"its {(part == NodePart.Web ? "board" : "daemon")} has ended. {LogTail.Of(place.Log(part), 5)}")
                .FirstOrDefault()
        );
    }

    public Task<bool> IsOnTrialAsync(string node, CancellationToken cancel) => Task.FromResult(File.Exists(folder.Node(node).TrialFile));

    public Task KeepAsync(string node, CancellationToken cancel)
    {
        File.Delete(folder.Node(node).TrialFile);
        return Task.CompletedTask;
    }

    public async Task UndoAsync(string node, CancellationToken cancel)
    {
        var trial = folder.Node(node).TrialFile;
        if (!File.Exists(trial))
            return;
        await SwitchAsync(node, await File.ReadAllTextAsync(trial, cancel) is { Length: > 0 } before ? before : null, cancel);
        File.Delete(trial);
    }

    /// <summary>Stops a node, and starts it with the same programs.</summary>
    public Task RestartAsync(string node, CancellationToken cancel) => SwitchAsync(node, folder.Node(node).Release, cancel);

    /// <param name="version">Null for the programs of this command.</param>
    private async Task SwitchAsync(string node, string? version, CancellationToken cancel)
    {
        var place = folder.Node(node);
        using (await FolderLock.TakeAsync(folder, cancel))
        {
            foreach (var part in (NodePart[])[NodePart.Web, NodePart.Daemon, NodePart.Mysql])
            {
                if (ProcessHandle.Find(place.Process(part)) is { } process)
                    await process.StopAsync(ToStop);
            }
            place.Release = version;
        }
        // Only the command line of a version has its schema steps. It is not cancelled, because that would kill the node too.
        var programs = Programs.OfNode(folder, node) ?? Programs.Find();
        string[] start = ["dotnet", programs.Cli, "start", node, "--no-wait", "--data", folder.Path];
        if (await Tool.RunAsync(start, Deadline, CancellationToken.None) is { ExitCode: not 0 } failed)
            throw new UpgradeException($"it could not be started:\n{failed.Output.Trim()}");
    }

    private bool Has(string version) => version == ReleaseVersion.Current || Directory.Exists(folder.Release(version));

    private static string? MissingIn(string release) =>
        Programs.In(release) is var (cli, daemon, board) && Array.Find([cli, daemon, board], f => !File.Exists(f)) is { } file
            ? $"{file} is missing."
            : null;
}
