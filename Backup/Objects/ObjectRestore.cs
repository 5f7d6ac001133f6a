using System.Collections.Concurrent;
using System.Data.Common;
using System.Text;
using Connect.Backup.Format;
using Connect.Backup.Snapshots;
using Connect.Backup.Support;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.Backup.Objects;

/// <summary>Gives the contents that the old ring had in its bucket a place in the new one: its database, or objects under its own id. The
/// ids of the rows are derived, so all servers get equal ones.</summary>
/// <param name="ring">The id of the new ring.</param>
/// <param name="bucket">Null for the database. The servers that one object fills share its uploads.</param>
internal sealed class ObjectRestore(ObjectCopies copies, Guid ring, FileSettings? bucket)
{
    /// <summary>What InnoDB needs for each byte of a part, with some reserve.</summary>
    private const double Overhead = 1.3;

    private static readonly BackupTable Parts = TableOf(CoreTables.FilePart),
        Places = TableOf(CoreTables.ContentPlace),
        Removed = TableOf(CoreTables.RemovedObject);

    /// <summary>No member has written these rows.</summary>
    private static readonly byte[] Origin = Text(0);

    private readonly ConcurrentDictionary<Guid, string> _keys = new();
    private readonly Lock _gate = new();
    private Task? _upload;

    /// <summary>Refuses a restore into the database for which a disk is too small.</summary>
    /// <param name="folder">It need not exist.</param>
    /// <param name="servers">The number of servers that store their data there.</param>
    public static void RequireSpace(BackupHeader header, string folder, int servers)
    {
        var needed = (long)((header.Objects?.Sizes.Values.Sum() ?? 0) * servers * Overhead);
        if (needed == 0)
            return;
        while (!Directory.Exists(folder))
            folder = Path.GetDirectoryName(folder)!;
        if (new DriveInfo(folder).AvailableFreeSpace is var free && free < needed)
            throw new BackupException(
                $"Nothing was restored: the files from the bucket need {needed >> 20:N0} MiB in the database, but {folder} has "
                    + $"{free >> 20:N0} MiB. Free some space, or restore on the first node of a ring that has a bucket "
                    + "(docs/operate/backup.md)."
            );
    }

    /// <summary>Refuses a bucket that takes no upload. It leaves nothing there.</summary>
    public static async Task RequireBucketAsync(FileSettings settings, CancellationToken cancel)
    {
        using var client = new Bucket(settings);
        var nobody = Guid.NewGuid();
        var key = Bucket.NewKey(nobody, nobody);
        try
        {
            await client.DeleteAsync(nobody, key, await client.BeginAsync(key, cancel), cancel);
        }
        catch (BucketException e)
        {
            throw new BackupException($"Nothing was restored: the bucket {settings.Bucket} takes no files: {e.Message}. Check it.", e);
        }
    }

    /// <summary>It blocks. A content that the backup lacks keeps its row, because the old bucket may still have it.</summary>
    /// <param name="connection">To a server with the rows of the backup.</param>
    public void Fill(DbConnection connection, CancellationToken cancel)
    {
        var contents = BucketContent.On(connection).FindAll(content => content.IsErased || copies.Has(content.Id));
        var (kept, rows) = (contents.FindAll(content => !content.IsErased), new RowInserter(connection));

        connection.Execute("SET SESSION wait_timeout = 7 * 24 * 3600"); // the session is idle during transfers
        if (bucket is null)
            kept.ForEach(content => InsertParts(rows, content, cancel));
        else
            UploadOnceAsync(bucket, kept, cancel).GetAwaiter().GetResult();
        foreach (var content in contents)
        {
            var key = Encoding.ASCII.GetBytes(_keys.GetValueOrDefault(content.Id, ""));
            rows.Add(Places, [IdOf(content, "place"), Origin, Uuid7.ToBytes(content.Id), key, Text(content.Size), null]);
        }
        // Otherwise the new ring would wait for a bucket in which it could delete the old objects, although they are not its own.
        foreach (var content in contents)
            rows.Add(Removed, [IdOf(content, "removed"), Origin, Uuid7.ToBytes(content.Id), Encoding.ASCII.GetBytes(content.Key)]);
        rows.Flush();
    }

    private static BackupTable TableOf(Table table) => new(table.Name, ["id", "node", .. table.Columns.Select(c => c.Name)], 0, "");

    private static byte[] Text(long number) => Encoding.ASCII.GetBytes(FormattableString.Invariant($"{number}"));

    /// <summary>It follows all rows of the content, also if the clock of the old ring was ahead.</summary>
    private byte[] IdOf(BucketContent content, string row)
    {
        var time = Uuid7.TimeOf(content.After > ring ? content.After : ring).AddMilliseconds(1);
        return Uuid7.ToBytes(NamedId.Of(time, "restored", $"{ring:N} {content.Id:N} {row}"));
    }

    private void InsertParts(RowInserter rows, BucketContent content, CancellationToken cancel)
    {
        Task Insert(Stream plain)
        {
            for (var number = 0; number < FileRules.PartsOf(content.Size); number++)
            {
                cancel.ThrowIfCancellationRequested();
                var part = new byte[Math.Min(FileRules.PartBytes, content.Size - ((long)number * FileRules.PartBytes))];
                plain.ReadExactly(part);
                rows.Add(Parts, [IdOf(content, $"{number}"), Origin, Uuid7.ToBytes(content.Id), Text(number), part]);
            }
            return Task.CompletedTask;
        }

        copies.ReadAsync(content.Id, Insert, cancel).GetAwaiter().GetResult();
    }

    private Task UploadOnceAsync(FileSettings settings, List<BucketContent> contents, CancellationToken cancel)
    {
        lock (_gate)
            return _upload ??= UploadAsync(settings, contents, cancel);
    }

    private async Task UploadAsync(FileSettings settings, List<BucketContent> contents, CancellationToken cancel)
    {
        using var client = new Bucket(settings);
        try
        {
            await ObjectCopies.ForEachAsync(contents, (c, stop) => new(ObjectBackup.RepeatAsync(() => PutAsync(c, stop), stop)), cancel);
        }
        catch (BucketException e)
        {
            throw new BackupException($"The bucket {settings.Bucket} has failed: {e.Message}. Check it, then restore again.", e);
        }

        async Task PutAsync(BucketContent content, CancellationToken stop)
        {
            var key = Bucket.NewKey(ring, content.Id);
            var upload = await client.BeginAsync(key, stop);
            await copies.ReadAsync(content.Id, WriteAsync, stop);
            if (await client.CompleteAsync(key, upload, content.Size, stop) is not null)
                throw new BucketException("it has lost a piece of an upload");
            _keys[content.Id] = key;

            async Task WriteAsync(Stream plain)
            {
                for (var at = 0L; at < content.Size; at += Bucket.PieceBytes)
                    await client.WriteAsync(key, upload, at, (int)Math.Min(Bucket.PieceBytes, content.Size - at), plain, stop);
            }
        }
    }
}
