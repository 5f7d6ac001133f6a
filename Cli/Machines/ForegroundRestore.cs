using Connect.Backup.Objects;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>Fills an empty folder of <c>connect run</c> from a backup. That command creates a new node there, alone and on a port that
/// nobody knows. The node gets the backup as on a machine, and is stopped. Until then, a mark keeps the folder from being served.</summary>
/// <param name="engine">Null for the installed one.</param>
internal sealed class ForegroundRestore(Engine? engine, IRingProgress progress) : IRestoreTarget
{
    /// <summary>Set for the <c>connect run</c> of the restore itself.</summary>
    private const string Variable = "CONNECT_RESTORING";

    /// <summary>All other variables of Connect are for the later start. With them, the new node would look for peers, or take
    /// backups.</summary>
    private static readonly string[] PassedOn = ["CONNECT_ENGINE", "CONNECT_PROGRAMS", "CONNECT_MYSQL_PREFIX"];

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10),
        Pause = TimeSpan.FromMilliseconds(250);

    public static string Mark => Installation.RestoreMark!;

    public static bool IsUnfinished => Installation.IsRestoring;

    public string Name => Installation.Home!;

    public string TokenFile => Installation.TokenFile;

    public Guid RingId { get; private set; }

    /// <exception cref="SettingsException">The folder has an empty board, or a part of the backup.</exception>
    public static void RequireFinished()
    {
        if (IsUnfinished && Environment.GetEnvironmentVariable(Variable) is null)
            throw new SettingsException($"The restore into {Installation.Home} has not finished. Run connect restore again.");
    }

    public Task CheckAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel)
    {
        if (IsUnfinished)
            return Task.CompletedTask;
        if (InstalledNode.Exists || MachineDatabase.HasFiles)
            throw new BackupException($"Nothing was restored: {Name} has a node. Use an empty folder or volume.");
        if (!Installation.IsHome(Name) && Directory.Exists(Name) && Directory.GetFileSystemEntries(Name).Any(IsForeign))
            throw new BackupException($"Nothing was restored: {Name} has other files. Use an empty folder or volume.");
        if (!settings.HasBucket)
            ObjectRestore.RequireSpace(backup.Header, Name, servers: 1);
        return Task.CompletedTask;
    }

    public async Task<string?> RestoreAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel)
    {
        if (IsUnfinished)
            MachineWipe.DeleteHome();
        Directory.CreateDirectory(Name, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        if (!Installation.IsHome(Name))
            await File.WriteAllTextAsync(Path.Combine(Name, Installation.LockName), "", cancel);
        SecretFile.Write(Mark, "");
        var scratch = ScratchFolder.Create("connect-restore-");
        try
        {
            await FillAsync(backup, settings, scratch.FullName, cancel);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
        File.Delete(Mark);
        return null;
    }

    /// <summary>File systems put the others into a new volume.</summary>
    private static bool IsForeign(string entry) => Path.GetFileName(entry) is not ("lost+found" or ['.', ..]);

    private async Task FillAsync(BackupFile backup, RestoredSettings settings, string scratch, CancellationToken cancel)
    {
        progress.Doing("Creating a new node");
        var log = Path.Combine(scratch, "run.log");
        var run = ProcessHandle.Start(new(Command(), log, scratch), new(Path.Combine(scratch, "run.pid")));
        using var guard = Guard.Start(["sh", "-c", "kill \"$0\"", $"{run.Identity.Pid}"], "/dev/null");
        try
        {
            if (!await Eventually.TrueAsync(async c => !run.IsAlive || await ServesAsync(c), StartTimeout, Pause, cancel) || !run.IsAlive)
                throw new BackupException($"The new node did not start. Fix the cause, then restore again. {LogTail.Of(log)}");
            var target = new MachineRestore(InstalledNode.Settings(), new NodeServices(), progress);
            await target.CheckAsync(backup, settings, cancel);
            await target.RestoreAsync(backup, settings, cancel);
            RingId = target.RingId;
            progress.Doing("Stopping the node");
        }
        finally
        {
            await run.StopAsync(Services.Deadline);
            guard.Dismiss();
        }
    }

    /// <summary>The set-up has its turn until the node is ready.</summary>
    private static async Task<bool> ServesAsync(CancellationToken cancel)
    {
        if (!InstalledNode.Exists || NodeSettings.Load(Installation.SettingsFile) is not { Daemon.Founder: false } node)
            return false;
        if (await BackupSource.WhyNotAsync(node, cancel) is not null)
            return false;
        using var turn = MachineSetup.TakeTurn(StartTimeout, cancel);
        return true;
    }

    private string[] Command()
    {
        var withheld = Environment
            .GetEnvironmentVariables()
            .Keys.Cast<string>()
            .Where(name => name.StartsWith("CONNECT_", StringComparison.Ordinal))
            .Where(name => !name.StartsWith("CONNECT__", StringComparison.Ordinal)) // settings of the node, which this command reads too
            .Append(ProcessTable.Mark)
            .Except(PassedOn);
        string[] run = [Programs.Runtime, Programs.Find().Cli, "run", "--data", Name, "--port", $"{TemporaryServer.FreePort()}"];
        string[] server = engine is null ? [] : ["--engine", engine == Engine.MySQL ? "mysql" : "mariadb"];
        return ["env", .. withheld.Select(name => $"--unset={name}"), $"{Variable}=1", .. run, .. server];
    }
}
