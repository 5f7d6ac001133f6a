using Connect.Backup.BinaryLogs;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Backup.Objects;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.Backup;

/// <summary>The options of a <see cref="ChainRestore"/>.</summary>
internal sealed record RestorePoint(DateTimeOffset? Until = null, bool AllowGaps = false, bool DropLaterRestrictions = false)
{
    public bool KeepsRestrictions => Until is not null && !DropLaterRestrictions;
}

/// <summary>Makes one backup from the files in a place, and restores or verifies it. Disposing deletes its temporary files.</summary>
internal sealed class RestoreRun(BackupTarget source, Passphrase passphrase, ITemporaryServers servers, IRingProgress progress)
    : IDisposable
{
    private readonly IBackupStore _store = source.Open(progress);
    private ChainRestore? _pieces;

    /// <summary>The name of one full backup; null for the latest state in the place.</summary>
    public string? File { get; init; }

    /// <summary>Null for the only ring in the place.</summary>
    public string? Ring { get; init; }

    /// <summary>That of temporary servers; null for the installed one.</summary>
    public Engine? Engine { get; init; }

    public RestorePoint Point { get; init; } = new();

    /// <summary>Takes the place of the pieces.</summary>
    public LogReplay? Logs { get; init; }

    public RestoreKind Kind { get; init; }

    /// <summary>Takes <see cref="Ring"/> itself, also if a newer ring was restored from it.</summary>
    public bool IgnoresNewer { get; init; }

    /// <summary>How long a takeover makes sure that the old ring does not write.</summary>
    public TimeSpan Watch { get; init; } = RingActivity.Sure;

    /// <summary>Restores into a temporary server, and reads all copies of objects.</summary>
    public async Task<BackupReport> VerifyAsync(CancellationToken cancel)
    {
        var choice = await ChooseAsync(null, cancel);
        var backup = await CombineAsync(await OpenAsync(choice, cancel), cancel);
        await TrialRestore.RunAsync(backup, servers, Engine, progress, cancel);
        if (ObjectCopies.Of(backup) is { } copies)
        {
            progress.Doing("Reading all copies of objects");
            await copies.CheckAllAsync(cancel);
        }
        return ReportOf(backup, NotesOf(choice, backup)) with { Verified = true, DryRun = true };
    }

    public async Task<BackupReport> RestoreAsync(IRestoreTarget target, bool dryRun, CancellationToken cancel)
    {
        var choice = await ChooseAsync(target, cancel);
        var earlier = await Replacement.LastAsync(_store, Kind == RestoreKind.TakeOver ? choice : null, passphrase, cancel);
        var suspects = await RingsToWatchAsync(choice, earlier, cancel);
        var watched = await Task.WhenAll(suspects.Select(ring => RingActivity.BeginAsync(_store, ring, cancel)));
        var backup = await OpenAsync(choice, cancel);
        // A refusal should come before the long work. Afterwards, the pieces can have brought files, server ids and settings.
        await target.CheckAsync(backup, (await SettingsAsync(backup, cancel)).Settings, cancel);
        backup = await CombineAsync(backup, cancel);
        var receivers = Receivers.In(backup, cancel);
        var watch = Kind == RestoreKind.TakeOver && !dryRun ? Watch : TimeSpan.Zero;
        var living = await RingActivity.FindWritingAsync(watched, watch, progress, cancel);
        var writes = living is not null;
        if (writes && Kind == RestoreKind.TakeOver)
            throw new BackupException(
                $"Nothing was restored: the ring {living} still writes to {_store.Locate("")}, so its board is not lost. "
                    + "Stop all its nodes first. For a second board that sends nothing, use --copy instead."
            );
        var (taken, toDo) = await SettingsAsync(backup, cancel);
        var kind = writes ? RestoreKind.Copy : Kind;
        var replaced = Kind == RestoreKind.TakeOver ? Replacement.Of(backup.Header, choice, earlier) : null;
        var settings = taken.For(backup.Header, kind) with { Replaces = replaced };
        if (earlier is not null && File is null && !choice!.Ancestors.ContainsKey(earlier.GoesOn))
            toDo.Insert(0, $"The ring {earlier.GoesOn} took over before, and has no backup here. Look for a newer backup elsewhere.");
        await target.CheckAsync(backup, settings, cancel);
        var notes = NotesOf(choice, backup) with
        {
            OldRingWrites = writes,
            Silent = kind != RestoreKind.TakeOver,
            Receivers = receivers,
            Settings = Kind == RestoreKind.TakeOver ? [.. taken.Groups.Keys.Where(name => RingSettingName.In(name).Any())] : null,
            ToDo = toDo,
        };
        if (dryRun)
            return ReportOf(backup, notes) with { DryRun = true };
        var board = await target.RestoreAsync(backup, settings, cancel);
        if (replaced is not null && await replaced.TryAnnounceAsync(_store, passphrase, target.RingId, cancel) is { } fault)
            notes = notes with { ToDo = [fault, .. toDo] };
        return ReportOf(backup, notes) with { Board = board, Verified = true, TokenFile = target.TokenFile };
    }

    public void Dispose()
    {
        _pieces?.Dispose();
        _store.Dispose();
    }

    private static RestoreNotes NotesOf(RingChoice? choice, BackupFile backup) =>
        new(BackupName.RingOf(backup.Header.RingId))
        {
            NewerRings = [.. choice?.Newer.Except(choice.PassedOver) ?? []],
            Instead = choice?.Instead,
            PassedOver = choice?.PassedOver ?? [],
        };

    /// <summary>A board that has replaced the ring must be gone too. One that was replaced, and knows it, sends nothing and may run. With
    /// one file, a user may have no right to look at the others.</summary>
    /// <param name="earlier">The decision of the last takeover; null if there was none, or if this is none.</param>
    private async Task<List<string>> RingsToWatchAsync(RingChoice? choice, Succession? earlier, CancellationToken cancel)
    {
        if (choice is null || Kind == RestoreKind.Copy || (File is not null && Kind == RestoreKind.Plain))
            return [];
        var rings = choice.Line.Union(earlier?.Rings.Where(choice.Ancestors.ContainsKey) ?? []).ToList();
        foreach (var ring in earlier?.Rings.Where(ring => ring != earlier.GoesOn && ring != choice.Ring) ?? [])
            if (TakeoverNote.HasYielded(ring, await TakeoverNote.ListAsync(_store, ring, cancel)))
                rings.Remove(ring);
        return rings;
    }

    private BackupReport ReportOf(BackupFile backup, RestoreNotes notes) =>
        BackupReport.Of(backup) with
        {
            FromLogs = Logs?.Result,
            FromPieces = _pieces?.Result,
            Restore = notes,
        };

    /// <returns>Null for one file whose name is not that of a backup.</returns>
    private async Task<RingChoice?> ChooseAsync(IRestoreTarget? target, CancellationToken cancel)
    {
        if (File is not null)
            return BackupName.In([File]) is [var name] ? new(name.Ring, new Dictionary<string, string[]>()) : null;
        var named = await RingChoice.OfAsync(_store, Ring, OwnRingsAsync, follows: !IgnoresNewer, cancel);
        var choice = IgnoresNewer ? named : await named.FollowAsync(_store, passphrase, cancel);
        if (choice.IsGone)
            throw new BackupException(
                $"{_store.Locate("")} has no backup of this ring. {RestoreNotes.AboutNewer(choice.Ring, choice.Newer)}"
            );
        // A copy is the way to read the posts that a replaced ring took beside its successor.
        if (Kind == RestoreKind.Copy && Ring is not null && choice.PassedOver.Contains(named.Ring))
            return named;
        // Also before an error, like a time that only the older ring reaches.
        if (choice.Instead is not null)
            progress.Doing($"Taking the ring {choice.Ring}, which has replaced {choice.Instead}. For the older one, use --ignore-newer");
        return choice;

        async Task<IEnumerable<string>> OwnRingsAsync() =>
            target is null ? [] : (await target.OwnRingsAsync(cancel)).Select(BackupName.RingOf);
    }

    private async Task<BackupFile> OpenAsync(RingChoice? choice, CancellationToken cancel)
    {
        if (File is null && Logs is null)
        {
            _pieces = new(await Chain.OpenAsync(_store, choice!.Ring, passphrase, cancel), progress)
            {
                Until = Point.Until,
                AllowGaps = Point.AllowGaps,
                DropLaterRestrictions = Point.DropLaterRestrictions,
            };
            return await _pieces.OpenAsync(cancel);
        }
        var name = File ?? await StoredRings.NewestAsync(_store, choice!.Ring, cancel);
        progress.Doing($"Checking {_store.Locate(name)}");
        var backup = BackupFile.Open(await _store.FetchAsync(name, cancel), _store.Locate(name), passphrase, cancel) with
        {
            Store = _store,
        };
        await (ObjectCopies.Of(backup)?.RequireAllAsync(cancel) ?? Task.CompletedTask);
        return backup;
    }

    private async Task<BackupFile> CombineAsync(BackupFile backup, CancellationToken cancel)
    {
        if (_pieces is not null)
            return await _pieces.CombineAsync(servers, Engine, cancel);
        return Logs is null ? backup : await Logs.ExtendAsync(backup, passphrase, servers, progress, cancel);
    }

    private async Task<(RestoredSettings Settings, List<string> ToDo)> SettingsAsync(BackupFile backup, CancellationToken cancel) =>
        Kind == RestoreKind.TakeOver
            ? await new TakeOver(source, passphrase).PlanAsync(backup.Header, files => ObjectRestore.RequireBucketAsync(files, cancel))
            : (RestoredSettings.None, []);
}
