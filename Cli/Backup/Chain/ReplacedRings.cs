using System.Security.Cryptography;
using System.Text;
using Connect.Node.Database;
using Dapper;

namespace Connect.Cli.Backup;

/// <summary>Deletes the files of lost rings that this board has replaced, because they keep words that were erased since. <para>A complete
/// restore leaves a <i>mark</i> of the chain's end in the id of the token that it makes. So no passphrase is needed, and the mark stops
/// fitting when the old ring writes anything more, as after a restore for a test.</para></summary>
internal sealed class ReplacedRings(IBackupStore store)
{
    /// <summary>It replaces the last bytes of an id, which are random.</summary>
    private const int MarkBytes = 7;

    /// <summary>A ring that lives writes something in this time.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromDays(7);

    /// <summary>The mark, and the files of runs that it depends on. An idle ring changes only its heads.</summary>
    public async Task<(byte[] Mark, List<string> Files)> EndOfAsync(BackupName newest, IEnumerable<Run> runs, CancellationToken cancel)
    {
        using var text = new MemoryStream();
        List<string> files = [];
        foreach (var run in runs)
        {
            var names = await store.ListAsync(run.Folder, cancel);
            files.AddRange(run.At(Run.FileOf(Run.LastOf(names))), run.At(Run.Head));
            await using var head = names.Contains(Run.Head) ? await store.OpenAsync(run.At(Run.Head), cancel) : Stream.Null;
            await head.CopyToAsync(text, cancel);
        }
        return (SHA256.HashData([.. text.ToArray(), .. Encoding.UTF8.GetBytes(newest.Text + string.Concat(files))])[..MarkBytes], files);
    }

    public static Guid Marked(Guid id, byte[]? mark) => mark is null ? id : Uuid7.FromBytes([.. Uuid7.ToBytes(id)[..^MarkBytes], .. mark]);

    /// <param name="backup">A backup of this board that is in the store.</param>
    /// <returns>The full backups of the replaced rings.</returns>
    public async Task<List<BackupName>> PruneAsync(BoardServer board, BackupHeader backup, bool dryRun, CancellationToken cancel)
    {
        const string Sql = "SELECT id FROM api_token WHERE node = 0 AND id < @before";
        var before = Uuid7.ToBytes(Uuid7.LowestAt(backup.CreatedAt - Silence));
        var tokens = await board.RunAsync(connection => connection.Query<byte[]>(Sql, new { before }).AsList(), cancel);
        List<BackupName> deleted = [];
        foreach (var ring in tokens.Count == 0 ? [] : await BackupStores.RingsAsync(store, cancel))
        {
            if (ring == BackupName.RingOf(backup.RingId) || await Chain.FullsAsync(store, ring, cancel) is not [var newest, ..] fulls)
                continue;
            var runs = await Run.AllAsync(store, ring, cancel);
            var (mark, ends) = await EndOfAsync(newest, runs, cancel);
            if (!tokens.Exists(id => id.AsSpan().EndsWith(mark)))
                continue;
            if (!dryRun)
                await DeleteAsync(fulls, runs, ends, cancel);
            deleted.AddRange(fulls);
        }
        return deleted;
    }

    /// <summary>The files of the mark go last, so that the next backup continues after an interruption.</summary>
    private async Task DeleteAsync(List<BackupName> fulls, List<Run> runs, List<string> last, CancellationToken cancel)
    {
        string[] folders = [.. runs.Select(run => run.Folder), Run.FolderOf(fulls[0].Ring), BackupObjects.FolderPrefix + fulls[0].Ring];
        await AllAsync(fulls.Select(full => full.Text).Skip(1));
        foreach (var folder in folders)
            await AllAsync((await store.ListAsync(folder, cancel)).Select(file => $"{folder}/{file}").Except(last));
        await store.DeleteAsync(fulls[0].Text, cancel);
        await AllAsync(last);

        Task AllAsync(IEnumerable<string> files) =>
            ObjectCopies.ForEachAsync(files, (file, stop) => new(store.DeleteAsync(file, stop)), cancel);
    }
}
