using System.Globalization;
using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>The services of a node. They belong to systemd, or to the supervisor of <c>connect run</c>.</summary>
internal static class Services
{
    /// <summary>Longer than a database server may take to stop (config/systemd).</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromMinutes(6);

    /// <summary>The services with a process, in the order of their start.</summary>
    public static IReadOnlyList<string> Programs { get; } =
    [Installation.DatabaseService, Installation.BalancerService, Installation.DaemonService, Installation.BoardService];

    /// <summary><see cref="Programs"/>, and those that run only on request.</summary>
    public static IReadOnlyList<string> Supervised { get; } = [Installation.DnsService, .. Programs];

    /// <inheritdoc cref="Installation.RunFolder"/>
    public static string RunFolder => Installation.RunFolder;

    /// <summary>The units that wait for requests of the daemon, or for their time.</summary>
    private static readonly string[] Watches =
    [
        "connect-renew.path",
        "connect-install.path",
        "connect-settings.path",
        "connect-upkeep.path",
        "connect-upkeep.timer",
        "connect-files.timer",
    ];

    /// <summary>The last sentence of an error of the set-up.</summary>
    public static string TryAgain =>
        Installation.IsForeground ? "Fix the cause, then start connect run again." : "Fix the cause, then run: connect init";

    public static async Task<bool> IsActiveAsync(string unit, CancellationToken cancel) =>
        Installation.IsForeground
            ? new SupervisedService(unit).IsActive
            : await PropertyAsync(unit, "ActiveState", cancel) is "active" or "activating" or "reloading";

    /// <summary>Whether a service has a process now. One that waits for its restart is active, but has none.</summary>
    public static async Task<bool> IsRunningAsync(string unit, CancellationToken cancel) =>
        Installation.IsForeground ? new SupervisedService(unit).IsRunning : await PropertyAsync(unit, "SubState", cancel) == "running";

    /// <summary>How often a service was restarted because it ended.</summary>
    public static async Task<int> RestartsAsync(string unit, CancellationToken cancel) =>
        Installation.IsForeground
            ? new SupervisedService(unit).Restarts
            : int.Parse(await PropertyAsync(unit, "NRestarts", cancel), CultureInfo.InvariantCulture);

    /// <summary>Notes that a service must read its files again. The note is a file, which outlives an interrupted command.</summary>
    public static void MarkOutdated(string unit) => File.WriteAllText(MarkOf(unit), "");

    public static bool IsOutdated(string unit) => File.Exists(MarkOf(unit));

    /// <summary>Starts services that do not run. It does not wait until they answer.</summary>
    /// <exception cref="SettingsException"><c>connect run</c> does not run.</exception>
    public static async Task StartAsync(string[] units, CancellationToken cancel)
    {
        if (!Installation.IsForeground)
        {
            await RunAsync(["systemctl", "start", .. units], cancel);
            return;
        }
        foreach (var unit in Supervised.Intersect(units))
            await new SupervisedService(unit).StartAsync(cancel);
    }

    /// <summary>Stops services, the board first, and waits until they have ended. They stay stopped.</summary>
    public static async Task StopAsync(string[] units, CancellationToken cancel)
    {
        if (!Installation.IsForeground)
        {
            await RunAsync(["systemctl", "stop", .. units], cancel);
            return;
        }
        foreach (var unit in Supervised.Intersect(units).Reverse())
            await new SupervisedService(unit).StopAsync(cancel);
    }

    /// <summary>Enables and starts all services, and restarts the outdated ones. HAProxy is only reloaded.</summary>
    public static async Task StartAsync(MachinePlan plan, MachineChanges changes, CancellationToken cancel)
    {
        foreach (var unit in plan.Programs.Concat(Installation.IsForeground ? [] : Watches))
            await StartAsync(unit, changes, cancel);
    }

    /// <summary>The same for one service.</summary>
    public static async Task StartAsync(string unit, MachineChanges changes, CancellationToken cancel)
    {
        if (!Installation.IsForeground && await PropertyAsync(unit, "UnitFileState", cancel) != "enabled")
            await changes.DoAsync($"Enable {unit}", () => RunAsync(["systemctl", "enable", unit], cancel));
        if (!await IsActiveAsync(unit, cancel))
            await changes.DoAsync($"Start {unit}", () => StartAsync([unit], cancel));
        else if (IsOutdated(unit) || changes.Outdated.Contains(unit))
            await changes.DoAsync($"Apply the changes to {unit}", () => ReloadAsync(unit, cancel));
        if (!changes.IsDryRun)
            File.Delete(MarkOf(unit));
    }

    /// <summary>Reloads a service that is outdated, unless it is stopped.</summary>
    public static async Task ReloadIfOutdatedAsync(string unit, CancellationToken cancel)
    {
        if (!IsOutdated(unit))
            return;
        await ReloadAsync(unit, cancel);
        File.Delete(MarkOf(unit));
    }

    /// <summary>The last lines that a service has logged.</summary>
    public static async Task<string> LogAsync(string unit, CancellationToken cancel) =>
        Installation.IsForeground
            ? string.Join('\n', LogTail.Lines(new SupervisedService(unit).LogFile, 15))
            : (await Tool.RunAsync(["journalctl", "--unit", unit, "--lines", "15", "--output", "cat"], Deadline, cancel)).Output.Trim();

    /// <summary>Runs a program of the system.</summary>
    /// <returns>Its output.</returns>
    /// <exception cref="ToolException">It failed.</exception>
    public static async Task<string> RunAsync(string[] command, CancellationToken cancel)
    {
        var result = await Tool.RunAsync(command, Deadline, cancel);
        return result.ExitCode == 0
            ? result.Output.Trim()
            : throw new ToolException($"'{string.Join(' ', command)}' failed:\n{result.Output.Trim()}\n{TryAgain}");
    }

    private static Task ReloadAsync(string unit, CancellationToken cancel) =>
        Installation.IsForeground
            ? new SupervisedService(unit).ReloadAsync(cancel)
            : RunAsync(["systemctl", "try-reload-or-restart", unit], cancel);

    private static Task<string> PropertyAsync(string unit, string property, CancellationToken cancel) =>
        RunAsync(["systemctl", "show", "--value", "--property", property, unit], cancel);

    private static string MarkOf(string unit) => Path.Combine(RunFolder, unit + ".outdated");
}
