using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Node.Settings;

namespace Connect.Backup.Chains;

/// <summary>From which rings a ring was restored. Its settings name them, and so do empty files in its target, because a later ring can
/// have another passphrase.</summary>
internal static class Lineage
{
    public const string Group = "restoredFrom";

    private const string Ending = ".origin";

    /// <summary>The key under which a copy has its ancestors. They count when it is no longer silent, because it then replaces them.
    /// </summary>
    private const string CopyOf = "copyOf";

    /// <summary>The oldest of so many ancestors are forgotten.</summary>
    private const int MaxAncestors = 50;

    /// <summary>The values of <see cref="Group"/> for a ring that is restored from this backup.</summary>
    public static Dictionary<string, string> After(BackupHeader header, bool isCopy)
    {
        var rings = Ancestors(header.Settings).Append(BackupName.RingOf(header.RingId)).TakeLast(MaxAncestors);
        return new() { [isCopy ? CopyOf : RingSettings.OnlyValue] = string.Join(',', rings) };
    }

    public static async Task WriteAsync(IBackupStore store, BackupHeader header, CancellationToken cancel)
    {
        if (Ancestors(header.Settings) is not [_, ..] ancestors)
            return;
        var folder = Run.FolderOf(BackupName.RingOf(header.RingId));
        foreach (var file in ancestors.Select(ring => ring + Ending).Except(await store.ListAsync(folder, cancel)))
            await store.PutAsync($"{folder}/{file}", _ => Task.CompletedTask, cancel);
    }

    /// <summary>The ancestors of each of these rings.</summary>
    public static async Task<Dictionary<string, string[]>> OfAsync(IBackupStore store, IEnumerable<string> rings, CancellationToken cancel)
    {
        Dictionary<string, string[]> all = [];
        foreach (var ring in rings)
        {
            var files = (await store.ListAsync(Run.FolderOf(ring), cancel)).Where(file => file.EndsWith(Ending, StringComparison.Ordinal));
            all[ring] = [.. files.Select(file => file[..^Ending.Length])];
        }
        return all;
    }

    /// <summary>The rings from which the ring with these settings came, and in whose place it goes on.</summary>
    public static string[] Ancestors(RingSettings? settings)
    {
        var values = (settings ??= RingSettings.Empty).ValuesOf(Group);
        var ofCopy = settings.SaysSilent() ? null : values.GetValueOrDefault(CopyOf);
        return RingSettings.Items(values.GetValueOrDefault(RingSettings.OnlyValue) ?? ofCopy);
    }
}
