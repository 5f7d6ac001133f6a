using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node.Settings;

namespace Connect.Backup.Chains;

/// <summary>The rings whose backups share a place.</summary>
internal static class StoredRings
{
    /// <summary>The rings in a place, also those whose full backups are gone. That with the newest backup is first.</summary>
    public static async Task<List<string>> AllAsync(IBackupStore store, CancellationToken cancel)
    {
        var rings = BackupName
            .In(await store.ListAsync(cancel))
            .OrderByDescending(name => name.Time)
            .Select(name => name.Ring)
            .Distinct()
            .ToList();
        var prefix = Run.FolderOf("");
        foreach (var folder in (await store.FoldersAsync("", cancel)).Where(folder => folder.StartsWith(prefix, StringComparison.Ordinal)))
        {
            if (folder[prefix.Length..] is var ring && !rings.Contains(ring) && (await Run.AllAsync(store, ring, cancel)).Count > 0)
                rings.Add(ring);
        }
        return rings;
    }

    /// <summary>The other rings whose backups nobody deletes: those that a ring has replaced, and those that have stopped backing up.
    /// A silent board names none, because its original can be the real one.</summary>
    /// <param name="fulls">The full backups of all rings in the place.</param>
    /// <param name="settings">Those of <paramref name="own"/>.</param>
    public static List<string> Old(IEnumerable<BackupName> fulls, string own, RingSettings settings, DateTimeOffset now)
    {
        if (settings.SaysSilent())
            return [];
        string[] replaced = [.. Lineage.Ancestors(settings), .. Succession.In(settings)?.Rings ?? []];
        var stopped = now.AddDays(-BackupSettings.DefaultKeep);
        var old = fulls.GroupBy(full => full.Ring).Where(ring => replaced.Contains(ring.Key) || ring.All(full => full.Time < stopped));
        return [.. old.Select(ring => ring.Key).Except([own]).Order(StringComparer.Ordinal)];
    }

    /// <summary>The newest ring is never taken by itself: it can be an empty node, or a copy that somebody has restored for a test.
    /// </summary>
    /// <param name="wanted">Null for the only one.</param>
    /// <exception cref="BackupException">There is no such ring, or there are several.</exception>
    public static async Task<string> ChooseAsync(IBackupStore store, string? wanted, CancellationToken cancel)
    {
        store.RequireExisting();
        var rings = await AllAsync(store, cancel);
        if (rings.Count == 0)
            throw new BackupException($"{store.Locate("")} contains no backup. Name a backup's file, or the folder with it.");
        if (rings.FindAll(ring => wanted is null || ring == wanted) is [var only])
            return only;
        var backups = BackupName.In(await store.ListAsync(cancel));
        var newest = rings.Select(ring =>
            $"\n  {ring}  {store.Locate(backups.Find(name => name.Ring == ring)?.Text ?? Run.FolderOf(ring))}"
        );
        throw new BackupException(
            $"{store.Locate("")} contains {(wanted is null ? $"backups of {rings.Count} rings" : $"no backup of the ring {wanted}")}. "
                + "Choose one with --ring ID; backup --list shows their posts and times. The newest backup of each ring:"
                + string.Concat(newest)
        );
    }

    /// <summary>The name of the newest full backup.</summary>
    /// <exception cref="BackupException">There is none, or there are backups of several rings.</exception>
    public static Task<string> NewestAsync(IBackupStore store, CancellationToken cancel) => NewestAsync(store, null, cancel);

    /// <inheritdoc cref="NewestAsync(IBackupStore, CancellationToken)"/>
    public static async Task<string> NewestAsync(IBackupStore store, string? ring, CancellationToken cancel) =>
        (await Chain.FullsAsync(store, await ChooseAsync(store, ring, cancel), cancel)).FirstOrDefault()?.Text
        ?? throw new BackupException($"{store.Locate("")} contains no full backup of this ring.");
}
