using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Remembers the last process of the database server that has sent a greeting. A later one may still recover from a crash,
/// or run a schema step: it is silent then, and must not be restarted.</summary>
/// <param name="note">Lets the next daemon know it, if the server hangs at its start.</param>
public sealed class StartedServer(NodeSettings settings, StoredNote<string> note)
{
    /// <summary>The name of the file in the state folder.</summary>
    public const string File = "server-process.json";

    /// <summary>Begins the note, because a process of the next boot can get the same id and start time.</summary>
    private static readonly string Boot = System.IO.File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim() + " ";

    /// <summary>Its <see cref="ProcessSample.Identity"/>; null if none is known.</summary>
    public string? Process => note.Current is { } text && text.StartsWith(Boot, StringComparison.Ordinal) ? text[Boot.Length..] : null;

    /// <param name="process">What <see cref="ReadProcess"/> returned before the server sent its greeting.</param>
    public void Note(string process) => note.Write(Boot + process);

    /// <summary>The process that the server has named in its data folder; null if there is none.</summary>
    public string? ReadProcess()
    {
        try
        {
            return
                settings.Database.DataFolder is { } folder
                && int.TryParse(System.IO.File.ReadAllText(Path.Combine(settings.Resolve(folder), OptionFile.ProcessFile)), out var id)
                ? ProcessSample.Of(id)?.Identity
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
