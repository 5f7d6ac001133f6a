using System.Text.Json;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>The files through which the daemon and the watcher, which restarts programs, tell each other something.</summary>
public static class WatcherFiles
{
    /// <summary>More than the restarts of all programs that can count at one time.</summary>
    public const int MaxRestarts = 32;

    /// <summary>On a machine, the daemon creates this while no program has a symptom. <c>connect-watch.service</c> deletes it twice a
    /// minute, and starts the watcher only if it was missing.</summary>
    public static string Calm => Installation.StateFolder + "/calm";

    /// <summary>The watcher's latest restarts. A reboot, or a new start of <c>connect run</c>, forgets them. On a machine, the watcher is
    /// root, so it must not write in a folder of the daemon's user.</summary>
    public static string Restarts => (Installation.IsForeground ? Installation.RunFolder : "/run/connect-watch") + "/restarts.json";

    /// <returns>The latest last; none if the file is missing or damaged.</returns>
    public static ProgramRestart[] ReadRestarts()
    {
        try
        {
            var text = File.Exists(Restarts) ? File.ReadAllText(Restarts) : null;
            return text is null ? [] : JsonSerializer.Deserialize<ProgramRestart[]>(text, DaemonJson.Options) ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
