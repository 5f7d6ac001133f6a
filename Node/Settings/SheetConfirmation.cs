using System.Globalization;

namespace Connect.Node.Settings;

/// <summary>Somebody has typed the passphrase of the backups. It is a group of the <see cref="RingSettings"/> of its own, so that it
/// cannot replace a change of the target.</summary>
public sealed record SheetConfirmation(Guid Account, DateTimeOffset At)
{
    public const string Group = "backupSheet";

    /// <summary>Null if nobody has confirmed the current target and passphrase.</summary>
    public static SheetConfirmation? In(RingSettings ring) =>
        ring.ValuesOf(Group) is var values
        && values.GetValueOrDefault("sheet") == BackupSettings.In(ring).Sheet
        && Guid.TryParse(values.GetValueOrDefault("account"), out var account)
        && DateTimeOffset.TryParse(values.GetValueOrDefault("at"), CultureInfo.InvariantCulture, out var at)
            ? new(account, at)
            : null;

    public Dictionary<string, string> Values(BackupSettings backup) =>
        new()
        {
            ["sheet"] = backup.Sheet,
            ["account"] = $"{Account}",
            ["at"] = $"{At:O}",
        };
}
