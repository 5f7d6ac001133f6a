using System.Collections.Immutable;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Backup.Restoring;

/// <summary>Chooses the settings of a lost ring that work on new machines, and lists what is left to do.</summary>
/// <param name="source">Where the backup was found. The new ring continues there, with the credentials that opened it.</param>
internal sealed class TakeOver(BackupTarget source, Passphrase passphrase)
{
    /// <summary>They belong to the old machines, or to the old ring itself.</summary>
    private static readonly string[] NotApplied = [RingSettings.Acme, DnsSettings.Group, RingSettings.Silent, Lineage.Group];

    /// <param name="tryBucket">Throws if a bucket for files takes no upload.</param>
    public async Task<(RestoredSettings Settings, List<string> ToDo)> PlanAsync(BackupHeader header, Func<FileSettings, Task> tryBucket)
    {
        var old = header.Settings ?? RingSettings.Empty;
        var groups = old.Names()
            .Except(NotApplied)
            .ToDictionary(name => name, IReadOnlyDictionary<string, string> (name) => old.ValuesOf(name));
        List<string> toDo = [];
        if (header.Settings is null)
            toDo.Add(
                "Set up email, the mailbox, sign-in providers and the bucket for files, if you had them. This backup has no settings."
            );
        var backup = BackupValues(old);
        if (!new BackupSettings(backup).Faults().Any())
        {
            groups[RingSettings.Backup] = backup;
            if (BackupSettings.In(old).Target.TrimEnd('/') is var before && before != backup["target"])
                toDo.Add(
                    $"Backups now go to {backup["target"]}{(before.Length > 0 ? $", and no longer to {before}" : "")}. "
                        + "Check at /admin/backups that this works, and choose another place if that was only a copy."
                );
        }
        else
        {
            groups.Remove(RingSettings.Backup);
            toDo.Add("Set up backups at /admin/backups. That needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for a bucket.");
        }
        if (!source.IsBucket && Installation.HasThisProgram && !Installation.IsForeground)
            toDo.Add(
                $"Backups run as the user connect, whose id can differ here. Run: chown -R connect {RingCommands.Quoted(backup["target"])}"
            );
        if (groups.Remove(RingSettings.Files) && await FilesAsync(old, tryBucket, toDo) is { } files)
            groups[RingSettings.Files] = files;
        toDo.Add(
            "Point the board's name in DNS at the new machine. If it has no certificate yet, run connect init again there, "
                + $"or {RingCommands.RunAgain}."
        );
        if (DnsSettings.In(old) is { } dns)
            toDo.Add($"The old nodes answered for {dns.Name}. Run connect dns on, and change the delegation at your registrar.");
        if (groups.ContainsKey(RingSettings.TrustedProxies))
            toDo.Add("Check trustedProxies with connect settings: a proxy can have a new address.");
        if (groups.ContainsKey(RingSettings.Mail))
            toDo.Add("If your mail server or bucket admits only certain addresses, add those of the new machines.");
        toDo.Add("Repeat what was in node.json or in variables of the old nodes, and add the other machines.");
        return (new(groups), toDo);
    }

    private Dictionary<string, string> BackupValues(RingSettings old)
    {
        var server = source.IsBucket ? source.Keys() : new() { Region = "" };
        var values = new Dictionary<string, string>
        {
            ["target"] = source.IsBucket
                ? source.Address.TrimEnd('/')
                : Path.TrimEndingDirectorySeparator(Path.GetFullPath(source.Address)),
            ["passphrase"] = passphrase.Text,
            ["keep"] = old.ValuesOf(RingSettings.Backup).GetValueOrDefault("keep", ""),
            ["endpoint"] = server.Endpoint,
            ["region"] = server.Region,
            ["accessKey"] = server.AccessKey,
            ["secretKey"] = server.SecretKey,
        };
        return values.Where(value => value.Value.Length > 0).ToDictionary();
    }

    /// <summary>A bucket that is lost too must not prevent the restore, so its files then go into the database.</summary>
    private async Task<ImmutableDictionary<string, string>?> FilesAsync(
        RingSettings old,
        Func<FileSettings, Task> tryBucket,
        List<string> toDo
    )
    {
        const string Again = "The files are in the database. To use a bucket again, set it at /admin/files/store, and move them there.";
        var (values, keys) = (old.ValuesOf(RingSettings.Files), source.Keys());
        // It had the key of the target. No other server than that of the target gets it.
        if (
            !values.ContainsKey("secretKey")
            && source.IsBucket
            && values.GetValueOrDefault("endpoint", "").TrimEnd('/') == keys.Endpoint.TrimEnd('/')
        )
            values = values.SetItem("accessKey", keys.AccessKey).SetItem("secretKey", keys.SecretKey);
        var parts = OptionalSettings.Of(RingSettings.Empty.With(RingSettings.Files, values, "", DateTimeOffset.UtcNow));
        try
        {
            if (parts.Faults is [var fault, ..])
                throw new BackupException($"{fault.Reason}.");
            if (parts.Files.IsSetUp)
            {
                await tryBucket(parts.Files);
                toDo.Add("Later, delete the old ring's folder in the bucket for files. It keeps what people erase from now on.");
            }
            return values;
        }
        catch (BackupException e)
        {
            toDo.Add($"The bucket for files does not work: {(e.InnerException ?? e).Message.TrimEnd('.')}. {Again}");
            return null;
        }
    }
}
