using System.Data.Common;
using System.Text.RegularExpressions;
using Connect.Backup.Format;
using Connect.Backup.Objects;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Tables;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Logs;

namespace Connect.Backup.BinaryLogs;

/// <summary>Makes a newer backup from a backup and the binary logs of an old node. Disposing deletes the newer backup.</summary>
/// <param name="folder">The folder with the files <c>binlog.NNNNNN</c>.</param>
internal sealed partial class LogReplay(string folder) : IDisposable
{
    private DirectoryInfo? _temporary;

    /// <summary>Only transactions that were written before this time are applied; null applies all.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>Missing transactions are only reported.</summary>
    public bool AllowGaps { get; init; }

    public bool DropLaterRestrictions { get; init; }

    /// <summary>Null until <see cref="ExtendAsync"/> has succeeded.</summary>
    public ReplayResult? Result { get; private set; }

    /// <returns>A temporary file with the rows of the backup and the newer rows of the logs.</returns>
    /// <exception cref="BackupException">The logs cannot be read, do not continue this backup, or end before the time.</exception>
    public async Task<BackupFile> ExtendAsync(
        BackupFile backup,
        Passphrase passphrase,
        ITemporaryServers servers,
        IRingProgress progress,
        CancellationToken cancel
    )
    {
        if (backup.Header.Position is not { } position)
            throw new BackupException($"{backup.Name} is from an older version and has no position. Restore it without --binary-logs.");
        if (Until < backup.Header.CreatedAt)
            throw new BackupException($"{backup.Name} was taken after the time of --until. Name an older backup.");
        var events = Files().SelectMany(LogFile.Events);
        progress.Doing($"Reading the binary logs in {folder}");
        var part = new LogsUntil(events, backup.Header, Until, AllowGaps, cancel);
        var binaries = await servers.FindAsync(position.Engine, progress, cancel);
        var path = Path.Combine((_temporary ??= ScratchFolder.Create("connect-replay-")).FullName, "extended.age");

        void Combine(DbConnection connection, string server)
        {
            RestoredBoard.InsertRows(connection, server, backup, cancel);
            var applier = new InsertApplier(connection, position, BoardSchema.Tables.Except([CoreTables.Ring.Name]));
            progress.Doing($"Applying the binary logs in {folder}");
            Apply(part.Events(cancel), applier, cancel);
            CheckComplete(applier);
            var (kept, aboutKept) = Until is null || DropLaterRestrictions ? (0, []) : KeepLater(connection, position, part, cancel);
            var (saved, contents) = (backup.Header.Objects, BucketContent.On(connection));
            var header = backup.Header with
            {
                CreatedAt = part.Time ?? (applier.LastTime > backup.Header.CreatedAt ? applier.LastTime : backup.Header.CreatedAt),
                SchemaStep = BoardSchema.Steps.Count,
                Position = null,
                ServerIds = [.. backup.Header.ServerIds.Union(applier.ServerIds)],
                Tables = BoardSnapshot.Digests(connection, BoardSchema.Steps.Count),
                // The logs have the rows of later objects, but not their bytes.
                Objects = BucketContent.ObjectsOf(contents, () => saved?.Key ?? "", c => saved?.Sizes.ContainsKey(c.Id) == true),
            };
            BackupWriter.Write(path, passphrase, header, table => BoardSnapshot.Rows(connection, table, cancel));
            Result = new(header.Rows - backup.Header.Rows, applier.Missing)
            {
                KeptRestrictions = kept,
                RestrictionWarnings = aboutKept,
                Warnings = part.Warnings,
            };
        }

        progress.Doing($"Restoring the backup into a temporary {binaries.Engine} server");
        await servers.RunAsync(binaries, server => server.RunAsync(c => Combine(c, server.Name), cancel), cancel);
        return BackupFile.Open(path, backup.Name, passphrase, cancel) with { Store = backup.Store };
    }

    /// <summary>Applies all inserts of the logs to an empty server. A damaged file is read as far as possible.</summary>
    /// <param name="schema">The name of the board's schema in the logs.</param>
    /// <returns>The errors of damaged files.</returns>
    public List<string> ApplyAll(DbConnection connection, ServerBinaries binaries, string schema, CancellationToken cancel)
    {
        var (start, errors) = (new BackupPosition(binaries.Engine, schema, Executed: ""), new List<string>());
        foreach (var file in Files())
        {
            try
            {
                Apply(LogFile.Events(file), new(connection, start, BoardSchema.Tables), cancel);
            }
            catch (Exception e) when (e is BackupException or DbException or IOException)
            {
                errors.Add($"{Path.GetFileName(file)}: {e.Message}");
            }
        }
        return errors;
    }

    public void Dispose() => _temporary?.Delete(recursive: true);

    [GeneratedRegex(@"^binlog\.[0-9]{6,}$")]
    private static partial Regex LogName();

    private string[] Files()
    {
        if (!Path.Exists(folder))
            throw new BackupException($"The folder {folder} does not exist. Check its name, and that its drive is mounted.");
        var all = Directory.Exists(folder) ? Directory.GetFiles(Path.GetFullPath(folder)) : [];
        string[] logs = [.. all.Where(f => LogName().IsMatch(Path.GetFileName(f))).OrderBy(f => f.Length).ThenBy(f => f)];
        return logs.Length > 0
            ? logs
            : throw new BackupException(
                $"{folder} has no files like binlog.000001. Name the data folder of an old node's database server, or a copy of its logs."
            );
    }

    private static void Apply(IEnumerable<LogEvent> events, InsertApplier applier, CancellationToken cancel)
    {
        foreach (var next in events)
        {
            cancel.ThrowIfCancellationRequested();
            applier.Take(next);
        }
    }

    /// <inheritdoc cref="LaterRestrictions.Keep"/>
    private static (long Rows, string[] Warnings) KeepLater(
        DbConnection connection,
        BackupPosition position,
        LogsUntil part,
        CancellationToken cancel
    )
    {
        var later = new LaterRestrictions(connection);
        var applier = new InsertApplier(connection, position, LaterRestrictions.Tables);
        later.Receive(() => Apply(part.Readable(), applier, cancel));
        later.Settle();
        var (rows, warnings) = later.Keep();
        var gap = part.Damage ?? (applier.Missing > 0 ? "The logs are not complete." : null);
        return (rows, gap is null ? warnings : [.. warnings, $"{gap} Later restrictions and erasures can be missing. Repeat them."]);
    }

    private void CheckComplete(InsertApplier applier)
    {
        if (!applier.HasKnownOrigin && !AllowGaps)
            throw new BackupException(
                $"The logs in {folder} do not continue this backup: they have no transaction of a server that it knows. "
                    + "Nothing was restored. Name the logs of a node of the old ring, not those of the new one."
            );
        if (applier.Missing > 0 && !AllowGaps)
            throw new BackupException(
                $"{applier.Missing:N0} transactions after the backup are missing in the logs in {folder}. Nothing was restored. "
                    + "Use the logs of another node of the same ring, a newer backup, or --allow-gaps."
            );
    }
}
