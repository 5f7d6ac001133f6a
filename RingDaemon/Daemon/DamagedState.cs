using System.Text.Json;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Handles the files of a state folder that cannot be read (docs/reference/stored-state.md). Often there are several.</summary>
public static class DamagedState
{
    /// <summary>Added to the name of a file that is set aside.</summary>
    public const string Ending = ".damaged";

    /// <summary>The node finds their contents again, or does without them.</summary>
    private static readonly string[] Disposable =
    [
        "away.json",
        "backup.json",
        "backup-target.json",
        "copy.json",
        "corruption.json",
        "history.json",
        "invitations.json",
        "log-expiry.json",
        "pools.json",
        "restarts.json",
        "rows-version.json",
        "server-process.json",
        "server-start.json",
        "table-ids.json",
        "upgrade.json",
    ];

    /// <summary>These protect data or readers, so only an operator may give them up. Each with what happens without it.</summary>
    private static readonly Dictionary<string, string> Needed = new()
    {
        ["deletions.json"] = "rows that were deleted by hand can come back",
        ["earlier-providers.json"] = "a sign-in provider that was added to node.json can get the links of another one",
        ["held-rows.json"] = "rows that are held back are lost",
        ["log.json"] = "changes by hand on this server can reach the other nodes",
        ["lost-rows.json"] = "binary logs with lost rows expire",
        ["mending.json"] = "a server with an unfinished resync can serve",
        ["peer-secrets.json"] = "only other members know of a lock-out",
        ["restrictions.json"] = "an older release may open the data and ignore restrictions",
        ["ring-id.json"] = "only other members can recognize the data of another ring",
        ["server.json"] = "only other members can recognize an old copy of the data",
        ["wishes.json"] = "a node that is in maintenance or has left serves again",
    };

    /// <summary>On a machine, these lie in the state folder too. The node cannot start without them.</summary>
    private static readonly string[] Secrets = ["accounts.json", "cluster.key"];

    /// <summary>Sets the damaged files aside that are disposable.</summary>
    /// <param name="unreadable">The name of a file that is known to be damaged.</param>
    /// <exception cref="SettingsException">Others are damaged. The message names all of them.</exception>
    public static void Review(string folder, string? unreadable = null)
    {
        var damaged = Disposable
            .Concat(Needed.Keys)
            .Concat(Secrets)
            .Where(name => IsDamaged(Path.Combine(folder, name)))
            .Union(unreadable is null ? [] : [unreadable])
            .ToList();
        foreach (var file in damaged.Intersect(Disposable).Select(name => Path.Combine(folder, name)))
        {
            File.Move(file, file + Ending, overwrite: true);
            Console.Error.WriteLine($"connect: {file} is damaged, and was set aside. The node works without it.");
        }
        // A pause of the logs' expiry is forgotten now. Without this file, the daemon sets the expiry again.
        if (damaged.Contains("log-expiry.json"))
            File.Delete(Path.Combine(folder, "server-start.json"));
        if (damaged.Except(Disposable).ToList() is not [_, ..] rest)
            return;
        var lines = rest.Select(name => Needed.TryGetValue(name, out var risk) ? $"  {name}: without it, {risk}\n" : $"  {name}\n");
        var then = rest.Intersect(Secrets).Any()
            ? "and get the secrets from another member (connect invite, or connect run --peers). A single node needs a backup instead"
            : "and start the node again";
        throw new SettingsException(
            $"These files in {folder} are damaged and cannot be read:\n{string.Concat(lines)}"
                + $"Restore them. Or, if you accept the risks, delete them {then}: "
                + $"(cd '{folder.Replace("'", @"'\''", StringComparison.Ordinal)}' && rm {string.Join(' ', rest)})"
        );
    }

    private static bool IsDamaged(string file)
    {
        try
        {
            if (!File.Exists(file))
                return false;
            var text = File.ReadAllText(file);
            if (Path.GetExtension(file) == ".json")
                JsonDocument.Parse(text).Dispose();
            return string.IsNullOrWhiteSpace(text.Trim('\0'));
        }
        catch (JsonException)
        {
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // its reader reports that, if it needs the file
        }
    }
}
