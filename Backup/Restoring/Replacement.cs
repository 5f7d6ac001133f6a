using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node.Settings;

namespace Connect.Backup.Restoring;

/// <summary>The <see cref="Succession"/> of a takeover, before the new ring has its id.</summary>
/// <param name="Rings">Those that it replaces.</param>
internal sealed record Replacement(long Number, IReadOnlyList<string> Rings)
{
    /// <summary>The oldest of so many replaced rings are forgotten. The sender looks at each one.</summary>
    private const int MaxRings = 20;

    /// <summary>The latest decision about the chosen ring; null if there is none.</summary>
    public static async Task<Succession?> LastAsync(
        IBackupStore store,
        RingChoice? choice,
        Passphrase passphrase,
        CancellationToken cancel
    ) => choice is null ? null : (await TakeoverNote.ReadAsync(store, Named(choice), passphrase, cancel)).FirstOrDefault();

    /// <summary>It replaces the restored ring, the one that the operator has named, and those that they have replaced. Other ancestors
    /// stay as they are, because a ring that a plain restore has made can run beside its original.</summary>
    public static Replacement Of(BackupHeader restored, RingChoice? choice, Succession? earlier)
    {
        string[] own = [.. Named(choice).Union([BackupName.RingOf(restored.RingId)])];
        var before = earlier?.Rings.Except(own).TakeLast(MaxRings - own.Length) ?? [];
        return new(Succession.NumberAfter(earlier, DateTimeOffset.UtcNow), [.. before, .. own]);
    }

    public Succession By(Guid ringId)
    {
        var ring = BackupName.RingOf(ringId);
        return new(Number, ring, [.. Rings.Union([ring])]) { Own = ring };
    }

    /// <summary>Tells the replaced rings, in case they return. The sender of the new ring does this too, but it may not start soon, and
    /// may get another target or passphrase.</summary>
    /// <returns>What the operator must do because it has failed; null if it has not.</returns>
    public async Task<string?> TryAnnounceAsync(IBackupStore store, Passphrase passphrase, Guid ringId, CancellationToken cancel)
    {
        try
        {
            foreach (var ring in Rings.Reverse())
                await TakeoverNote.WriteAsync(await Chain.OpenAsync(store, ring, passphrase, cancel), By(ringId), cancel);
            return null;
        }
        catch (Exception e) when (e is BackupException or IOException or UnauthorizedAccessException)
        {
            return $"Make sure that the old board stays off. The takeover could not be noted in {store.Locate("")}: {e.Message}";
        }
    }

    private static IEnumerable<string> Named(RingChoice? choice) => new[] { choice?.Instead, choice?.Ring }.OfType<string>();
}
