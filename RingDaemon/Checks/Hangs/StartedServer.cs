using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Remembers the last process of the database server that has answered a statement. A later one may still recover from a crash,
/// or run a schema step: it is silent then, and must not be restarted.</summary>
/// <param name="note">Lets the next daemon know it, if the server hangs at its start.</param>
public sealed class StartedServer(NodeSettings settings, OwnServerWatch own, StoredNote<string> note)
{
    /// <summary>The name of the file in the state folder.</summary>
    public const string File = "server-process.json";

    private ServerIdentity? _noted;

    /// <summary>Its <see cref="ProcessSample.Identity"/>; null if none is known.</summary>
    public string? Process => note.Current;

    public void Look()
    {
        // Each server that returns is asked for its identity again.
        var identity = own.Identity;
        if (ReferenceEquals(identity, _noted) || ReadProcess() is not { } process || own.FaultBesidesTables is not null)
            return;
        note.Write(process);
        _noted = identity;
    }

    private string? ReadProcess()
    {
        try
        {
            return settings.Database.DataFolder is { } folder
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
