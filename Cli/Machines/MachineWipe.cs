using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Cli.Targets;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Machines;

/// <summary>Deletes this machine's node: its settings, its keys and everything with words of posts. Backups and what opens them
/// stay.</summary>
internal static class MachineWipe
{
    private static string DatabaseFolder => Path.GetDirectoryName(Installation.DataFolder)!;

    private static string BackupSettings => File.Exists(ScheduledBackup.SettingsFile) ? File.ReadAllText(ScheduledBackup.SettingsFile) : "";

    /// <summary>Units that start others come first.</summary>
    private static readonly string[] Units =
    [
        "connect-*.timer",
        "connect-*.path",
        "connect-backup.service",
        "connect-upgrade.service",
        "connect-ec2-invite.service",
        "connect-install.service",
        "connect-renew.service",
        "connect-settings.service",
        "connect-upkeep.service",
        "connect-files.service",
        "connect-watch.service",
        $"{Installation.FloatingAddressService}.service",
        .. Services.Supervised.Reverse().Select(service => $"{service}.service"),
    ];

    /// <summary>Whether the machine has data that the ring may lack. A node leaves only after another one has all its data.</summary>
    public static bool MayHaveOnlyCopy =>
        !new OperatorRequestStore(Installation.StateFolder).Current.HasLeft
        && Directory.Exists(DatabaseFolder)
        && Directory.EnumerateDirectories(DatabaseFolder, "data*").Any(folder => Directory.EnumerateFileSystemEntries(folder).Any());

    /// <summary>Whether its binary logs may have rows that all nodes have lost. The loss can be noticed while the node leaves.</summary>
    public static bool MayHaveLostRows => File.Exists(Path.Combine(Installation.StateFolder, RowLoss.File));

    /// <summary>The files and folders that exist and would be deleted. The state says that the node has left, so it comes after the data.
    /// </summary>
    public static string[] Places()
    {
        if (Installation.IsForeground)
            return [.. PlacesInHome().Append(ForegroundRestore.Mark).Where(Path.Exists)];
        string[] all =
        [
            Installation.DataFolder, // it can be a link to another disk
            DatabaseFolder,
            .. SearchFiles(),
            "/var/cache/connect-board",
            "/var/cache/connect-backup",
            .. Directory.GetDirectories("/var/lib", "connect.old-*"),
            "/var/lib/connect-ec2",
            Installation.InstallerFolder,
            Installation.StateFolder,
            Installation.SettingsFolder,
        ];
        return [.. all.Where(Path.Exists)];
    }

    /// <summary>Stops and disables the services, and deletes <see cref="Places"/> and temporary copies.</summary>
    /// <returns>The files that were kept.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancel)
    {
        if (Installation.IsForeground)
        {
            var kept = DeleteHome();
            File.Delete(ForegroundRestore.Mark);
            return kept;
        }
        using var turn = MachineSetup.TakeTurn(cancel: cancel);
        var units = await Services.RunAsync(["systemctl", "list-unit-files", "--no-legend", .. Units], cancel);
        await Services.RunAsync(["systemctl", "disable", "--now", .. units.Split('\n').Select(line => line.Split(' ')[0])], cancel);
        // A backup or a restore leaves them after a power failure. All users can write there, so rm is safer than our own code.
        string[] temporary =
        [
            .. from folder in new[] { "/tmp", "/var/tmp", Path.GetTempPath() }.Where(Directory.Exists)
            from pattern in (string[])["connect-verify-*", "connect-replay-*", "connect-chain-*", "systemd-private-*-connect-*.service-*"]
            from found in Directory.GetDirectories(folder, pattern)
            select found,
        ];
        await Services.RunAsync(["rm", "--recursive", "--force", "--one-file-system", .. temporary], cancel);
        await Services.RunAsync(["rm", "--force", WatcherFiles.Restarts], cancel); // the next node would report them
        await Services.RunAsync(["rm", "--force", NeedRestartRule.File], cancel);
        AppArmorRules.Remove();
        return Delete(Places(), BackupSettings);
    }

    /// <summary>Deletes the node in the folder of <c>connect run</c>. Other files in it stay.</summary>
    /// <returns>The files that were kept.</returns>
    /// <exception cref="SettingsException">The node runs.</exception>
    public static IReadOnlyList<string> DeleteHome() =>
        NodeHome.IsInUse
            ? throw new SettingsException($"Nothing was deleted, because connect run uses {Installation.Home}. Stop it first.")
            : Delete(PlacesInHome().Where(Path.Exists), BackupSettings);

    /// <summary>Deletes files and folders. A folder that is a link or a mount point is emptied. Links inside are not followed.</summary>
    /// <param name="backupSettings">The text of <c>backup.env</c>. Files that it names, like that of the passphrase, are kept.</param>
    /// <returns>The files that were kept.</returns>
    internal static IReadOnlyList<string> Delete(IEnumerable<string> places, string backupSettings)
    {
        var named = backupSettings.Split([' ', '\t', '\r', '\n', '=', '"', '\'']).ToHashSet(StringComparer.Ordinal);
        var kept = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var place in places)
            DeleteAll(Directory.Exists(place) ? new DirectoryInfo(place) : new FileInfo(place), followsLink: true);
        return [.. kept];

        void DeleteAll(FileSystemInfo entry, bool followsLink)
        {
            if (entry is DirectoryInfo folder && (followsLink || folder.LinkTarget is null))
            {
                foreach (var child in folder.GetFileSystemInfos())
                    DeleteAll(child, followsLink: false);
                if (folder.LinkTarget is null)
                    DeleteIfUnused(folder);
            }
            else if (IsForBackups(entry) || named.Contains(entry.FullName))
                kept.Add(entry.FullName);
            else
                File.Delete(entry.FullName);
        }
    }

    private static string[] PlacesInHome() =>
        [
            Installation.DataFolder,
            DatabaseFolder,
            .. SearchFiles(),
            Installation.CacheFolder,
            Installation.TemporaryFolder,
            Installation.RunFolder,
            Path.GetDirectoryName(new SupervisedService(Installation.DaemonService).LogFile)!,
            .. Directory.GetDirectories(Installation.Home!, $"{Path.GetFileName(Installation.StateFolder)}.old-*"),
            Installation.TokenFile,
            Installation.StateFolder,
            Installation.SettingsFolder,
        ];

    private static bool IsForBackups(FileSystemInfo file) =>
        file.Extension == BackupName.Extension || file.Name == "backup.env" || file.Name.Contains("passphrase", StringComparison.Ordinal);

    private static void DeleteIfUnused(DirectoryInfo folder)
    {
        try
        {
            folder.Delete();
        }
        catch (IOException)
        {
            // It has a file that is kept, or it is a mount point.
        }
    }

    /// <summary>The search index and the indexes of documents with SQLite's own files, wherever the settings have put them.</summary>
    private static string[] SearchFiles()
    {
        try
        {
            if (!InstalledNode.Exists)
                return [];
            var settings = NodeSettings.Load(Installation.SettingsFile);
            var file = settings.Resolve(settings.Web.SearchFile);
            return file.StartsWith(Installation.CacheFolder + "/", StringComparison.Ordinal)
                ? []
                : [.. new[] { file, $"{file}.documents" }.SelectMany(f => new[] { f, $"{f}-wal", $"{f}-shm", $"{f}-journal" })];
        }
        catch (SettingsException)
        {
            return []; // a node with damaged settings can be deleted too
        }
    }
}
