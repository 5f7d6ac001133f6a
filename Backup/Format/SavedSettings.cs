using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.Backup.Format;

/// <summary>The settings of the ring as backups hold them.</summary>
internal static class SavedSettings
{
    /// <summary>They open the target or the ring, are renewed by themselves, or hold only for this ring.</summary>
    private static readonly string[] LeftOut =
    [
        SheetConfirmation.Group,
        OperatorCode.Group,
        RingCertificate.Group,
        RenewalState.Group,
        AcceptedLosses.Group,
        Succession.Group,
    ];

    /// <summary>Somebody who can read a backup must not be able to delete all others with it. So the target's secret key is left out, also
    /// where the bucket for files uses the same one.</summary>
    /// <param name="targetKey">The secret key of a target that is not in the settings; null if there is none.</param>
    /// <returns>Null if there is nothing to save.</returns>
    public static RingSettings? Of(RingSettings ring, string? targetKey)
    {
        var backup = BackupSettings.In(ring);
        string?[] secrets = [backup.Bucket.SecretKey, backup.Passphrase, targetKey];
        var groups = ring.Groups.RemoveRange(LeftOut);
        foreach (var name in (string[])[RingSettings.Backup, RingSettings.Files])
        {
            if (groups.GetValueOrDefault(name) is not { Values: var values } group)
                continue;
            var hidden = values.Keys.Where(key => new RingSettingName(name, key).IsSecret && secrets.Contains(values[key]));
            groups = groups.SetItem(name, group with { Values = values.RemoveRange(hidden) });
        }
        return groups.IsEmpty ? null : new(groups);
    }

    /// <summary>The latest version of each group of both.</summary>
    public static RingSettings? Merge(RingSettings? one, RingSettings? other) => other is null ? one : one?.Merge(other) ?? other;
}
