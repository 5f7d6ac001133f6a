using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Backup;

/// <summary>Stops and starts the daemon and the web server of a node.</summary>
internal interface INodeServices
{
    /// <summary>Returns when both have ended.</summary>
    Task StopAsync(CancellationToken cancel);

    Task StartAsync(CancellationToken cancel);
}

/// <summary>The units in <c>config/systemd</c>.</summary>
internal sealed class SystemdServices : INodeServices
{
    /// <summary>Each unit has 15 s to stop.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    public Task StopAsync(CancellationToken cancel) => RunAsync("stop", cancel);

    public Task StartAsync(CancellationToken cancel) => RunAsync("start", cancel);

    private static async Task RunAsync(string verb, CancellationToken cancel)
    {
        string[] command = ["systemctl", verb, Installation.BoardService, Installation.DaemonService];
        var result = await Tool.RunAsync(command, Deadline, cancel);
        if (result.ExitCode != 0)
            throw new BackupException($"'{string.Join(' ', command)}' failed. Fix this, then restore again: {result.Output.Trim()}");
    }
}
