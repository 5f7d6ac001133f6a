using Connect.Cli.Daemons;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Backup;

/// <summary>Tells a node's daemon how a backup ended, so that <c>status</c> can warn about it.</summary>
/// <param name="node">The node whose daemon is told.</param>
/// <param name="maxAgeHours">The next backup must end within this time.</param>
/// <param name="messages">Gets a line if the daemon does not answer. That does not change the result of the backup.</param>
internal sealed class ScheduledBackup(NodeSettings node, int maxAgeHours, TextWriter messages)
{
    /// <summary>The service <c>connect-backup</c> has temporary folders of its own, which are deleted when it ends.</summary>
    /// <exception cref="BackupException">The target is in such a folder.</exception>
    public static void RequireLastingTarget(string target)
    {
        var folder = Path.GetFullPath(target) + "/";
        if (
            Installation.HasThisProgram
            && Array.Exists(["/tmp/", "/var/tmp/"], temporary => folder.StartsWith(temporary, StringComparison.Ordinal))
        )
            throw new BackupException($"A scheduled backup in {target} would be deleted. Use a folder like /var/backups/connect.");
    }

    /// <summary>Runs the backup. Its exceptions are passed on.</summary>
    public async Task<BackupReport> RunAsync(Func<Task<BackupReport>> backup)
    {
        BackupReport report;
        try
        {
            report = await backup();
        }
        catch (Exception e)
        {
            await TellAsync(e.Message);
            throw;
        }
        await TellAsync(fault: null);
        return report;
    }

    private async Task TellAsync(string? fault)
    {
        try
        {
            var outcome = DaemonJson.Write(new BackupOutcome(fault, maxAgeHours));
            await BackupSource.DaemonOf(node).PostAsync("/v1/backups", outcome, CancellationToken.None, DaemonClient.Deadline);
        }
        catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException or SettingsException)
        {
            await messages.WriteLineAsync($"connect: status will not show the result of this backup: {e.Message}");
        }
    }
}
