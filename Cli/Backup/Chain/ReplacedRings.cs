using System.Security.Cryptography;
using System.Text;
using Connect.Node.Database;
using Dapper;

namespace Connect.Cli.Backup;

/// <summary>Deletes the files of lost rings that this board has replaced, because they keep words that were erased since. <para>A complete
/// restore leaves a <i>mark</i> of the chain's end in the id of the token that it makes. So no passphrase is needed, and the mark stops
/// fitting when the old ring writes a further piece or full backup, as after a restore for a test.</para></summary>
internal sealed class ReplacedRings(IBackupStore store)
{
    /// <summary>It replaces the last bytes of an id, which are random.</summary>
    private const int MarkBytes = 7;

    /// <summary>A ring that lives writes something in this time.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromDays(7);

    /// <param name="ends">The runs of the newest full backup, each with the number of its last piece.</param>
    public static byte[] MarkOf(BackupName newest, IEnumerable<(Run Run, int Last)> ends)
    {
        var text = newest.Text + string.Concat(ends.Select(end => end.Run.At(Run.FileOf(end.Last))));
        return SHA256.HashData(Encoding.UTF8.GetBytes(text))[..MarkBytes];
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
            List<(Run Run, int Last)> ends = [];
            foreach (var run in runs.Where(run => !newest.Follows(run.Full)))
                ends.Add((run, Run.LastOf(await store.ListAsync(run.Folder, cancel))));
            var mark = MarkOf(newest, ends);
            if (!tokens.Exists(id => id.AsSpan().EndsWith(mark)))
                continue;
            if (!dryRun)
                await DeleteAsync(fulls, runs, ends, cancel);
            deleted.AddRange(fulls);
        }
        return deleted;
    }

    /// <summary>The files of the mark go last, so that the next backup continues after an interruption.</summary>
    private async Task DeleteAsync(List<BackupName> fulls, List<Run> runs, List<(Run Run, int Last)> ends, CancellationToken cancel)
    {
        string[] last = [fulls[0].Text, .. ends.SelectMany(end => new[] { end.Run.At(Run.FileOf(end.Last)), end.Run.At(Run.Head) })];
        string[] folders = [.. runs.Select(run => run.Folder), Run.FolderOf(fulls[0].Ring), BackupObjects.FolderPrefix + fulls[0].Ring];
        await AllAsync(fulls.Select(full => full.Text).Except(last));
        foreach (var folder in folders)
            await AllAsync((await store.ListAsync(folder, cancel)).Select(file => $"{folder}/{file}").Except(last));
        await AllAsync(last);

        Task AllAsync(IEnumerable<string> files) => ObjectCopies.ForEachAsync(files, (file, stop) => new(store.DeleteAsync(file, stop)), cancel);
    }
}
