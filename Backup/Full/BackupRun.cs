using System.Data.Common;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Losses;
using Connect.Backup.Objects;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Backup.Full;

/// <summary>Takes one backup: writes it under a temporary name, copies its objects, reads it back, publishes it, and only then deletes old
/// ones.</summary>
/// <param name="node">The node to read.</param>
internal sealed class BackupRun(NodeSettings node, IBackupStore store, Passphrase passphrase, IRingProgress progress)
{
    /// <summary>A further snapshot is needed only if an object that the store lacks was deleted since the last one.</summary>
    private const int MaxSnapshots = 5;

    /// <summary>The number of this ring's backups that remain; null keeps all.</summary>
    public int? Keep { get; init; }

    /// <summary>Also restores the backup into one of these; null does not.</summary>
    public ITemporaryServers? VerifyWith { get; init; }

    /// <summary>The time of the ring, if it is known.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Also writes its <see cref="Checkpoint"/> if the ring has no continuous backup yet.</summary>
    public bool BeginsChain { get; init; }

    /// <summary>With it, the board is compared with the earlier backups, and none is deleted after a loss. Null does neither.</summary>
    public IRingWitness? Ring { get; init; }

    /// <summary>Reads the digests, but writes and deletes nothing.</summary>
    public async Task<BackupReport> DryRunAsync(CancellationToken cancel)
    {
        var earlier = await EarlierAsync(cancel);
        progress.Doing($"Reading the board of {node.Name}");
        var header = await BoardServer.Of(node).RunAsync(c => WithObjects(Snapshot(c, cancel), BucketContent.On(c), _ => true), cancel);
        var name = BackupName.Of(header, earlier);
        var report = BackupReport.Of(header, store.Locate(name.Text), 0) with { DryRun = true, OtherRings = OtherRings(name, earlier) };
        return await PruneAsync(report, name, header, await SearchAsync(name.Ring, dryRun: true, cancel), cancel);
    }

    /// <exception cref="BackupException">A step failed. No old backup was deleted before all other steps succeeded.</exception>
    public async Task<BackupReport> RunAsync(CancellationToken cancel)
    {
        progress.Doing($"Checking {store.Locate("")}");
        var earlier = await EarlierAsync(cancel);
        var temporary = store.NewTemporaryFile();
        var objects = new ObjectBackup(node, store, rereads: VerifyWith is not null, progress);
        var name = await WriteAsync(temporary, earlier, objects, cancel);

        progress.Doing("Reading it back");
        var backup = BackupFile.Open(temporary, temporary, passphrase, cancel);
        // Before it is published, so that no restore takes it for complete.
        var search = await SearchAsync(name.Ring, dryRun: false, cancel);
        await Lineage.WriteAsync(store, backup.Header, cancel);
        var chain = await Chain.OpenAsync(store, name.Ring, passphrase, cancel);
        if (BeginsChain || chain.AllRuns.Count > 0)
            await chain.WriteIndexAsync(name, backup, cancel);
        progress.Doing($"Storing {store.Locate(name.Text)}");
        backup = backup with { Path = await store.PublishAsync(temporary, name.Text, cancel), Name = store.Locate(name.Text) };
        if (VerifyWith is { } servers)
            await VerifyAsync(backup, servers, cancel);
        await RequireCompleteAsync(backup, cancel);

        var report = BackupReport.Of(backup) with
        {
            Verified = VerifyWith is not null,
            OtherRings = OtherRings(name, earlier),
            CopiedObjects = objects.Copied,
            RereadObjects = objects.Reread,
        };
        return await PruneAsync(report, name, backup.Header, search, cancel);
    }

    /// <summary>Only deletes old backups, after it has read the newest one.</summary>
    /// <exception cref="BackupException">That one cannot be restored.</exception>
    public async Task<BackupReport> PruneAsync(string ring, bool dryRun, CancellationToken cancel)
    {
        store.RequireExisting();
        var chain = await Chain.OpenAsync(store, ring, passphrase, cancel);
        if (chain.Fulls is not [var newest, ..])
            throw new BackupException($"{store.Locate("")} has no full backup of this board, whose ring is {ring}. Nothing was deleted.");
        progress.Doing($"Checking {store.Locate(newest.Text)}");
        var backup = await chain.FetchAsync(newest, cancel);
        await (ObjectCopies.Of(backup)?.RequireAllAsync(cancel) ?? Task.CompletedTask);
        await RequireCompleteAsync(backup, cancel);
        var report = BackupReport.Of(backup) with { DryRun = dryRun, OtherRings = OtherRings(newest, await EarlierAsync(cancel)) };
        return await PruneAsync(report, newest, backup.Header, await SearchAsync(ring, dryRun, cancel), cancel);
    }

    /// <summary>A search that fails must not prevent the backup.</summary>
    private async Task<Search> SearchAsync(string ring, bool dryRun, CancellationToken cancel)
    {
        if (Ring is null)
            return new(null, null);
        var search = new LossSearch(node, await Chain.OpenAsync(store, ring, passphrase, cancel), Ring);
        try
        {
            progress.Doing("Comparing the board with the earlier backups");
            return new(await search.RunAsync(dryRun, cancel), null);
        }
        catch (Exception e)
            when (e is BackupException or DaemonUnreachableException or DaemonRefusedException or IOException or UnauthorizedAccessException
            )
        {
            await (dryRun ? Task.CompletedTask : search.PostponeAsync(cancel));
            return new(null, e);
        }
    }

    private async Task<BackupReport> PruneAsync(
        BackupReport report,
        BackupName newest,
        BackupHeader header,
        Search search,
        CancellationToken cancel
    )
    {
        report = report with { Lacked = search.Findings?.Lacked, PruningStopped = search.Findings?.Obstacle };
        if (Keep is not { } keep || report.PruningStopped is not null)
            return report;
        if (search.Failure is { } failure)
            throw new BackupException(
                $"No old backup was deleted, because the board could not be compared with them. {failure.Message}",
                failure
            );
        var pruning = new ChainPruning(await Chain.OpenAsync(store, newest.Ring, passphrase, cancel), newest, header, keep);
        if (search.Findings?.Open is [_, ..] open && (await pruning.ExpiredAsync(cancel)).Exists(open.Contains))
            return report with { PruningStopped = LossFindings.AboutOpen };
        var expired = (await (report.DryRun ? pruning.ExpiredAsync(cancel) : pruning.RunAsync(cancel))).ConvertAll(old => old.Text);
        report = report with { Deleted = [.. expired.Select(store.Locate)] };
        if (report.DryRun)
            return report;
        var objects = await new ObjectLists(store, header.RingId, progress).PruneAsync(expired, header.CreatedAt, cancel);
        await store.DeleteVersionsAsync(pruning.HasUnneededVersions(), cancel);
        return report with { DeletedObjects = objects, VersionsStay = store.KeepsVersions };
    }

    private static List<string> OtherRings(BackupName own, List<BackupName> all) => [.. all.Select(one => one.Ring).Except([own.Ring])];

    /// <summary>Objects are copied after the snapshot has ended, because that can take hours.</summary>
    private async Task<BackupName> WriteAsync(string path, List<BackupName> earlier, ObjectBackup objects, CancellationToken cancel)
    {
        for (var attempt = 0; attempt < MaxSnapshots; attempt++)
        {
            progress.Doing($"Writing the board of {node.Name}");
            var (header, contents) = await BoardServer.Of(node).RunAsync(c => Write(c, path, objects, cancel), cancel);
            var name = BackupName.Of(header, earlier);
            if (await objects.TryCopyAsync(name, header, contents, cancel))
                return name;
            File.Delete(path);
        }
        throw new BackupException($"No backup was taken, because files left the bucket during {MaxSnapshots} attempts. Try again later.");
    }

    /// <summary>The backup is kept, because a lost file must not leave the board without any.</summary>
    private async Task RequireCompleteAsync(BackupFile backup, CancellationToken cancel)
    {
        if (backup.Header.Objects is not { Missing: [_, ..] missing })
            return;
        var lost = await BoardServer.Of(node).RunAsync(connection => BucketContent.Describe(connection, missing), cancel);
        // The list comes last, because status cuts a long message.
        throw new BackupException(
            $"{backup.Name} was written, but lacks {missing.Count:N0} objects that are not in the bucket. No old backup was deleted. "
                + "Check the bucket's settings, or upload each object again. For one that is lost for good, follow "
                + $"docs/runbook/backups.md. {(lost.Count < missing.Count ? "The first ones" : "Missing")}: {string.Join(", ", lost)}"
        );
    }

    private BackupHeader WithObjects(BoardSnapshot snapshot, List<BucketContent> contents, Func<BucketContent, bool> has) =>
        snapshot.Header with
        {
            Objects = BucketContent.ObjectsOf(contents, () => BackupObjects.KeyOf(snapshot.Header.RingId, passphrase), has),
        };

    private BoardSnapshot Snapshot(DbConnection connection, CancellationToken cancel) =>
        new(connection, node.Name, node.Database.Engine, ClusterKeys.Load(node.Resolve(node.KeyFile)), Clock, cancel);

    private (BackupHeader, List<BucketContent>) Write(DbConnection connection, string path, ObjectBackup objects, CancellationToken cancel)
    {
        var ring = RingSettingsFile.Of(node);
        var snapshot = Snapshot(connection, cancel);
        var contents = BucketContent.On(connection);
        var header = WithObjects(snapshot, contents, objects.MayHave) with
        {
            Settings = SavedSettings.Of(ring, store.SecretKey),
            Acceptance = AcceptedLosses.In(ring),
        };
        try
        {
            BackupWriter.Write(path, passphrase, header, snapshot.Rows);
            return (header, contents);
        }
        catch (IOException e) // otherwise it would count as a failure of the database server
        {
            throw new BackupException($"The backup could not be written: {e.Message.TrimEnd('.')}. Check the free disk space.", e);
        }
    }

    /// <summary>The backup is kept after a failure, because the reason can be this machine, for example its disk space.</summary>
    private async Task VerifyAsync(BackupFile backup, ITemporaryServers servers, CancellationToken cancel)
    {
        try
        {
            await TrialRestore.RunAsync(backup, servers, node.Database.Engine, progress, cancel);
        }
        catch (Exception e) when (e is BackupException or ToolException or IOException)
        {
            throw new BackupException($"{backup.Name} was written, but could not be verified. No old backup was deleted. {e.Message}", e);
        }
    }

    /// <summary>Also the backups that were deleted by hand, if their pieces are left.</summary>
    private async Task<List<BackupName>> EarlierAsync(CancellationToken cancel)
    {
        var names = BackupName.In(await store.ListAsync(cancel));
        foreach (var ring in await StoredRings.AllAsync(store, cancel))
            names.AddRange((await Run.AllAsync(store, ring, cancel)).Select(run => run.Full));
        return names;
    }

    private sealed record Search(LossFindings? Findings, Exception? Failure);
}
