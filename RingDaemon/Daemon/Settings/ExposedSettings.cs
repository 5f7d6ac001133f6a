using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>The secrets in the settings of the ring, after somebody else has controlled a member. The ring replaces those that it has made
/// for its own use. Only the owner can replace the others.</summary>
public sealed class ExposedSettings(RingSettingsKeeper keeper, RingSettingsExchange exchange, TimeProvider time)
{
    /// <summary>Call it after the cluster's key was replaced, because that key encrypts the settings on their way.</summary>
    public async Task ReplaceAsync(CancellationToken cancel)
    {
        await exchange.WithAllAsync(cancel); // the new versions must be later than all others
        foreach (var (group, values) in Replacements(keeper.Current, time.GetUtcNow()))
            keeper.Set(group, values);
        await exchange.WithAllAsync(cancel);
    }

    /// <summary>What the owner must do about the other secrets.</summary>
    public IEnumerable<string> Advice => AdviceFor(keeper.Current);

    internal static IEnumerable<string> AdviceFor(RingSettings ring)
    {
        var secrets = ring.Names()
            .SelectMany(RingSettingName.In)
            .Where(name => name.IsSecret && ring.ValuesOf(name.Group).ContainsKey(name.Key!))
            .ToList();
        if (secrets.Count > 0)
            yield return $"Replace these secrets, also at the services that accept them: {string.Join(", ", secrets)}.";
        if (BackupSettings.In(ring).IsSetUp)
            yield return "Until backup:passphrase is new, the old one opens all new backups. Change it at /admin/backups.";
    }

    /// <returns>The new values by group. A group without values is removed.</returns>
    internal static IEnumerable<(string Group, Dictionary<string, string> Values)> Replacements(RingSettings ring, DateTimeOffset now)
    {
        if (ring.ValuesOf(RingSettings.Inbox) is { IsEmpty: false } inbox)
            yield return (RingSettings.Inbox, InboxEdit.WithNewKey(inbox, now));
        // HAProxy shows the old certificate until the ring has a new one. Without acme, none would follow.
        if (AcmeSettings.In(ring) is not null && !ring.ValuesOf(RingCertificate.Group).IsEmpty)
            yield return (RingCertificate.Group, []);
        if (!ring.ValuesOf(OperatorCode.Group).IsEmpty)
            yield return (OperatorCode.Group, []);
    }
}
