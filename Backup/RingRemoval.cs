using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Objects;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;

namespace Connect.Backup;

/// <summary>Deletes all backups of a ring that is lost. It needs no passphrase, because that can be lost too.</summary>
internal sealed class RingRemoval(IBackupStore store, string ring, IRingProgress progress)
{
    /// <summary>How long it makes sure that the ring does not write.</summary>
    public TimeSpan Watch { get; init; } = RingActivity.Sure;

    /// <returns>The full backups of the ring.</returns>
    /// <exception cref="BackupException">The target has no such ring, or the ring still writes.</exception>
    public async Task<List<string>> RunAsync(bool dryRun, CancellationToken cancel)
    {
        await StoredRings.ChooseAsync(store, ring, cancel);
        var fulls = (await Chain.FullsAsync(store, ring, cancel)).ConvertAll(full => full.Text);
        if (dryRun)
            return fulls.ConvertAll(store.Locate);
        var activity = await RingActivity.BeginAsync(store, ring, cancel);
        if (activity.HasRuns && await activity.WritesAsync(Watch, progress, cancel))
            throw new BackupException(
                $"Nothing was deleted: the ring {ring} still writes to {store.Locate("")}. Turn its backups off first."
            );
        progress.Doing($"Deleting the backups of the ring {ring}");
        string[] folders = [BackupObjects.FolderPrefix + ring, Run.FolderOf(ring)];
        // The full backups go last, so that the ring is still listed after an interruption.
        // The notes of takeovers stay, so that the ring learns of them if it ever returns.
        foreach (var folder in (await Run.AllAsync(store, ring, cancel)).Select(run => run.Folder).Concat(folders))
            await ObjectCopies.ForEachAsync(
                (await store.ListAsync(folder, cancel)).Where(file => TakeoverNote.In([file]) is []),
                (file, stop) => new(store.DeleteAsync($"{folder}/{file}", stop)),
                cancel
            );
        foreach (var full in fulls)
            await store.DeleteAsync(full, cancel);
        await store.DeleteVersionsAsync(
            path => folders.Contains(path.Split('/')[0]) || BackupName.In([path]).Any(full => full.Ring == ring),
            cancel
        );
        return fulls.ConvertAll(store.Locate);
    }
}
