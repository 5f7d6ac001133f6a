using System.Globalization;
using Connect.Cli.Local;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>A service of <c>connect run</c>, as any process sees and controls it. Orders and state are files in the run folder, because
/// a socket's path is limited. They count only while a supervisor has the folder.</summary>
internal sealed class SupervisedService(string unit)
{
    /// <summary>How often either side looks at the files.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>An order: the supervisor keeps the program running while this file exists.</summary>
    public string WantedFile { get; } = FileOf(unit, "wanted");

    /// <summary>An order: the program must read its files again. The supervisor deletes it.</summary>
    public string ReloadFile { get; } = FileOf(unit, "reload");

    /// <summary>Exists from before the first start until the last process has ended.</summary>
    public string ActiveFile { get; } = FileOf(unit, "active");

    public string RestartsFile { get; } = FileOf(unit, "restarts");

    /// <summary>Exists while the program has a process.</summary>
    public ProcessFile Process { get; } = new(FileOf(unit, "pid"));

    /// <summary>The latest output, also of earlier runs.</summary>
    public string LogFile { get; } = $"{Installation.Home}/log/{unit}.log";

    public bool IsActive => File.Exists(ActiveFile) && NodeHome.IsInUse;

    public bool IsRunning => File.Exists(Process.Path) && NodeHome.IsInUse;

    public int Restarts =>
        File.Exists(RestartsFile) && int.TryParse(File.ReadAllText(RestartsFile), CultureInfo.InvariantCulture, out var count) ? count : 0;

    /// <exception cref="SettingsException">There is no supervisor.</exception>
    public async Task StartAsync(CancellationToken cancel)
    {
        if (NodeHome.IsInUse)
            await File.WriteAllTextAsync(WantedFile, "", cancel);
        await UntilAsync(() => File.Exists(ActiveFile), "start", cancel);
        if (!NodeHome.IsInUse)
            throw new SettingsException($"{unit} cannot be started, because connect run does not run with {Installation.Home}. Start it.");
    }

    public async Task StopAsync(CancellationToken cancel)
    {
        if (File.Exists(WantedFile))
            File.Delete(WantedFile);
        await UntilAsync(() => !File.Exists(ActiveFile), "stop", cancel);
    }

    /// <summary>Reloads HAProxy or gdnsd, or restarts another program. A stopped one stays stopped.</summary>
    public async Task ReloadAsync(CancellationToken cancel)
    {
        if (!IsActive)
            return;
        await File.WriteAllTextAsync(ReloadFile, "", cancel);
        await UntilAsync(() => !File.Exists(ReloadFile) || !File.Exists(ActiveFile), "reload", cancel);
    }

    private static string FileOf(string unit, string kind) => $"{Installation.RunFolder}/{unit}.{kind}";

    private async Task UntilAsync(Func<bool> isDone, string verb, CancellationToken cancel)
    {
        if (!await Eventually.TrueAsync(_ => Task.FromResult(isDone() || !NodeHome.IsInUse), Services.Deadline, Pause, cancel))
            throw new SettingsException($"connect run did not {verb} {unit} within {Services.Deadline.TotalMinutes:0} minutes.");
    }
}
