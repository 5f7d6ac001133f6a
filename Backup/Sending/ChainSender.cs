using System.Security.Cryptography;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Backup.Losses;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Backup.Sending;

/// <summary>Keeps a run going after the newest full backup of its ring, and takes one if the target has none that it can continue. All it
/// needs for a start is in the target, so a restart and a takeover are the same.</summary>
/// <param name="requireCurrent">Throws if the node's data is not good enough for a full backup.</param>
internal sealed class ChainSender(
    NodeSettings node,
    IBackupStore store,
    Passphrase passphrase,
    NodeView view,
    Func<CancellationToken, Task> requireCurrent,
    IRingProgress progress
) : IAsyncDisposable
{
    /// <summary>Between two looks for a new full backup, and for missing pieces.</summary>
    private static readonly TimeSpan FullsEvery = TimeSpan.FromSeconds(30),
        HolesEvery = TimeSpan.FromMinutes(10);

    /// <summary>After a full backup that failed, the next one waits so many times as long as that one took.</summary>
    private const int FullPause = 4;

    /// <summary>The pieces that one look reads: more than are written between two.</summary>
    private const int ReadBackPieces = 160;

    /// <summary>New rows wait while old pieces are read, so on a slow line a look ends earlier.</summary>
    private static readonly TimeSpan ReadBackTime = TimeSpan.FromSeconds(15);

    /// <summary>A new run compares its clock with so many before it.</summary>
    private const int ComparedRuns = 8;

    private Database? _server;
    private volatile Current? _current;
    private volatile Overview? _overview;
    private volatile string? _ownRing;
    private List<BackupName> _fulls = [];
    private (long At, TimeSpan Took, string Fault)? _failedFull;
    private long _fullsAt,
        _holesAt;
    private long? _completeAt;
    private TargetWatch? _watch;
    private int _samples,
        _doubts;
    private bool _targetFailed;
    private bool _foundNone;
    private string? _foreign;

    /// <summary>The full backup that was found damaged, or one of whose pieces was.</summary>
    private BackupName? _broken;

    /// <summary>What earlier senders have put into the target.</summary>
    public TargetMemory Memory { get; init; } = new();

    /// <inheritdoc cref="BackupRun.Ring"/>
    public IRingWitness? Ring { get; init; }

    /// <summary>Rises whenever the board may have lost rows: its server has started, or a table has shrunk. Thread-safe.</summary>
    public int Doubts => Volatile.Read(ref _doubts);

    /// <summary>The ring of the node's data, also before the target has a backup of it; null until it is known. Thread-safe.</summary>
    public string? OwnRing => _ownRing;

    private TargetWatch Watch => LazyInitializer.EnsureInitialized(ref _watch, () => new(node, store, passphrase, Memory, view));

    /// <summary>Thread-safe.</summary>
    public SenderReport Report()
    {
        var (current, overview) = (_current, _overview);
        var rows = _completeAt is { } at ? view.GetElapsedTime(at) : (TimeSpan?)null;
        var files = current?.Sender.Objects.Delay;
        TimeRange[] own = current is null ? [] : [Chain.ReachOf(current.Run.Full, [current.Sender.Head])];
        return new()
        {
            Ring = current?.Run.Full.Ring ?? "",
            UnprotectedSeconds = (files > rows ? files : rows)?.TotalSeconds,
            FoundNone = _foundNone,
            Since = _fulls.LastOrDefault()?.Time,
            LastFull = _fulls.FirstOrDefault()?.Time,
            FullBackups = _fulls.Count,
            Reachable = Chain.Join([.. overview?.Reachable ?? [], .. own]),
            Bytes = (overview?.OtherBytes ?? 0) + (current?.Sender.Head.Bytes ?? 0),
            Fault = _foreign ?? current?.Sender.Objects.Fault,
            Memory = Watch.Memory,
            OldRings = Watch.OldRings,
            KeepsVersions = store.KeepsVersions,
        };
    }

    /// <summary>Sends all that is new. It can be repeated after any failure.</summary>
    public async Task StepAsync(CancellationToken cancel)
    {
        var ring = await RingAsync(cancel);
        _ownRing = BackupName.RingOf(ring);
        try
        {
            if (_current is { } other && other.Ring != ring)
                await EndAsync();
            if (_current is null || _targetFailed || view.GetElapsedTime(_fullsAt) >= FullsEvery)
                await FollowAsync(ring, cancel);
            var sender = _current!.Sender;
            await sender.StepAsync(isLast: false, cancel);
            _completeAt = sender.CompleteAt;
            _targetFailed = false;
            NotePieces();
            if (_overview is null)
            {
                var listing = await RingListing.OfAsync(await OpenAsync(ring, cancel), cancel);
                _overview = new(listing.Reachable, listing.Bytes - sender.Head.Bytes);
            }
        }
        catch (Exception e) when (e is BackupException or IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            _targetFailed = true;
            throw;
        }
    }

    /// <summary>Sends the last rows before a stop.</summary>
    public async Task FinishAsync(CancellationToken cancel)
    {
        if (_current is { } current && !_targetFailed && await RingAsync(cancel) == current.Ring)
            await current.Sender.StepAsync(isLast: true, cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _server?.Dispose();
    }

    private async Task EndAsync()
    {
        var ended = _current;
        _current = null;
        if (ended is not null)
            await ended.Sender.DisposeAsync();
    }

    private void NotePieces()
    {
        while (_current is { } current && current.Noted < current.Sender.Head.Pieces)
            Watch.Wrote(current.Run, ++current.Noted, current.Index.Series);
    }

    private Task<Chain> OpenAsync(Guid ring, CancellationToken cancel) =>
        Chain.OpenAsync(store, BackupName.RingOf(ring), passphrase, cancel);

    private async Task<Guid> RingAsync(CancellationToken cancel)
    {
        if (view.Report?.HoldsOtherRing == true)
            throw new BackupException($"The database server of {node.Name} has the data of another ring.");
        try
        {
            _server ??= BoardServer.Of(node).Open();
            var rings = await _server.RunAsync(c => DataOwnerQuery.Rings(c, c.Database), RunWriter.Deadline, cancel);
            return rings is [var ring]
                ? Uuid7.FromBytes(ring.Id)
                : throw new BackupException($"The table ring of {node.Name} must have exactly one row.");
        }
        catch (DatabaseUnavailableException)
        {
            // The server may return with other data or passwords, so nothing of it is remembered.
            if (_current is { Sender.CompleteAt: not null } current && !_targetFailed)
                await current.Sender.SendLogAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await DisposeAsync();
            _server = null;
            Interlocked.Increment(ref _doubts);
            throw;
        }
    }

    /// <summary>Afterwards, there is a run whose full backup exists.</summary>
    private async Task FollowAsync(Guid ring, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(RunWriter.Deadline);
        NotePieces();
        var (fulls, hasChanged) = await Watch.LookAsync(BackupName.RingOf(ring), limit.Token);
        if (!fulls.SequenceEqual(_fulls))
            _overview = null;
        if (_current is { } current && (hasChanged || !await GoesOnAsync(current, fulls, cancel)))
            await EndAsync();
        _fulls = fulls;
        if (_current is null && !await TryBeginAsync(ring, needsLogs: _targetFailed, cancel))
        {
            await TakeFullAsync(cancel);
            if (!await TryBeginAsync(ring, needsLogs: false, cancel))
                throw new BackupException($"{store.Locate("")} does not show the backup that was just written. Check it.");
        }
        _fullsAt = view.GetTimestamp();
    }

    private async Task<bool> GoesOnAsync(Current current, List<BackupName> fulls, CancellationToken cancel)
    {
        var full = current.Run.Full;
        if (!fulls.Contains(full) || (_targetFailed && current.Sender.CompleteAt is not null && !await current.Sender.SeekAsync(cancel)))
            return false;
        if (fulls[0] == full)
        {
            _foreign = null;
        }
        else if (_foreign is null || fulls[0] != _fulls[0])
        {
            if (await IndexAsync(await OpenAsync(current.Ring, cancel), fulls[0], cancel) is not null)
            {
                await current.Sender.StepAsync(isLast: true, cancel);
                return false;
            }
            // Two senders with different passphrases must not answer each other with full backups.
            _foreign = $"The newest backup, {fulls[0].Text}, cannot be read, or has another passphrase. Use the same one on all nodes.";
        }
        if (!_targetFailed && view.GetElapsedTime(_holesAt) < HolesEvery)
            return true;
        var runs = await WholeRunsAsync(await OpenAsync(current.Ring, cancel), full, cancel);
        var own = runs?.Find(run => run.Run == current.Run);
        if (runs is not null && !_targetFailed && !await IsIntactAsync(current, runs, cancel))
            _broken = full;
        return runs is not null && full != _broken && (own?.Pieces ?? 0) >= current.Sender.Head.Pieces;
    }

    /// <summary>Reads a further part of the full backup and of its pieces.</summary>
    private async Task<bool> IsIntactAsync(Current current, List<StoredRun> runs, CancellationToken cancel)
    {
        if (!await BlockHashes.MatchAsync(store, current.Run.Full, current.Index.Blocks, ++_samples, cancel))
            return false;
        var done = current.ReadBack;
        var unread =
            from run in Enumerable.Reverse(runs)
            from piece in Enumerable.Range(1, run.Pieces).Skip(done.GetValueOrDefault(run.Run))
            select (run, piece);
        var began = view.GetTimestamp();
        foreach (var (run, piece) in unread.Take(ReadBackPieces).TakeWhile(_ => view.GetElapsedTime(began) < ReadBackTime))
        {
            if (await run.ReadAsync(piece, cancel) is null)
                return false;
            done[run.Run] = piece;
        }
        return true;
    }

    /// <returns>Null if a piece is missing.</returns>
    private async Task<List<StoredRun>?> WholeRunsAsync(Chain chain, BackupName full, CancellationToken cancel)
    {
        var runs = await chain.OpenRunsAsync(run => run.Full == full, cancel);
        _holesAt = view.GetTimestamp();
        // Pruning deletes the full backup first.
        if (runs.Find(run => run.Missing.Any()) is { } broken && (await Chain.FullsAsync(store, full.Ring, cancel)).Contains(full))
            Watch.Miss(new(full.Text) { Piece = broken.Run.At(Run.FileOf(broken.Missing.First())) });
        return runs.Exists(run => run.Missing.Any()) || chain.LostParents(runs).Any() ? null : runs;
    }

    private async Task<bool> TryBeginAsync(Guid ring, bool needsLogs, CancellationToken cancel)
    {
        var chain = await OpenAsync(ring, cancel);
        if (
            chain.Fulls is not [var full, ..]
            || full == _broken
            || chain.LostFulls.Any()
            || await IndexAsync(chain, full, cancel) is not { } index
            || !await BlockHashes.MatchAsync(store, full, index.Blocks, turn: 0, cancel)
            || await WholeRunsAsync(chain, full, cancel) is not { } runs
        )
        {
            _completeAt = null;
            _foundNone = true;
            return false;
        }
        var (start, head) = (index, new RunHead(node.Name) { Passed = await PassedAsync(chain, cancel), Since = view.GetUtcNow() });
        var ends = runs.Select(run => run.Head?.Through).OfType<DateTimeOffset>();
        head = head with { Doubted = [.. ends.Where(end => end > head.Since + RunSender.Every)] };
        foreach (var earlier in Enumerable.Reverse(runs).Where(run => run.Has(Run.State)))
        {
            if (await chain.ReadAsync<Checkpoint>(earlier.Run.At(Run.State), cancel) is not { } state || state.Pieces > earlier.Pieces)
                continue;
            start = state;
            head = head with { Parent = earlier.Run.Name, ParentPieces = state.Pieces };
            break;
        }
        var age = (view.GetUtcNow() - Chain.ReachOf(full, runs.Select(run => run.Head)).Until).Duration();
        _completeAt ??= view.GetTimestamp() - (long)(age.TotalSeconds * view.TimestampFrequency);
        var next = new Run(full, chain.Key.Tag, $"{runs.Count + 1:D6}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}");
        var objects = new ObjectSender(node, chain, next, ring, new(() => index.ObjectsKey ?? BackupObjects.KeyOf(ring, passphrase)))
        {
            Missing = [.. index.MissingObjects],
        };
        var writer = new RunWriter(node, chain, next, head, new(view, head.Passed)) { SettingsVersion = start.SettingsVersion };
        var sender = new RunSender(node, _server!, view, start, writer, objects) { OnShrunk = () => Interlocked.Increment(ref _doubts) };
        // A node that was copied lately has no old logs either, so only a real outage counts.
        if (!await sender.SeekAsync(cancel) && needsLogs && runs.Exists(run => run.Head?.Node == node.Name))
        {
            await sender.DisposeAsync();
            return false;
        }
        progress.Doing($"Sending new rows to {store.Locate(next.Folder)}");
        _current = new(ring, next, sender, index);
        Watch.Begin(full, index);
        _foundNone = false;
        _fulls = chain.Fulls;
        _overview = null;
        _foreign = null;
        return true;
    }

    /// <inheritdoc cref="RunHead.Passed"/>
    private async Task<List<ClockSpan>> PassedAsync(Chain chain, CancellationToken cancel)
    {
        var heads = await Task.WhenAll(chain.Runs.TakeLast(ComparedRuns).Select(run => chain.ReadAsync<RunHead>(run.At(Run.Head), cancel)));
        var spans = heads.SelectMany(head => head?.Clock ?? []).Where(span => span.Shift < ClockSpan.LeastJump);
        return [.. spans.Where(span => span.Until > view.GetUtcNow() + ClockSpan.LeastJump)];
    }

    /// <returns>Null if the backup is damaged, or has another passphrase.</returns>
    private async Task<Checkpoint?> IndexAsync(Chain chain, BackupName full, CancellationToken cancel)
    {
        try
        {
            return await chain.IndexAsync(full, cancel) ?? await chain.WriteIndexAsync(full, await chain.FetchAsync(full, cancel), cancel);
        }
        catch (Exception e) when (e is BackupException { IsUnreadable: true } or UnauthorizedAccessException)
        {
            return null;
        }
        finally
        {
            store.DeleteTemporaryFiles();
        }
    }

    private async Task TakeFullAsync(CancellationToken cancel)
    {
        if (_failedFull is var (at, took, fault) && view.GetElapsedTime(at) < took * FullPause)
            throw new BackupException(fault);
        await using var turn = await ScheduledBackup.TakeTurnAsync(node, cancel);
        await requireCurrent(cancel);
        var began = view.GetTimestamp();
        try
        {
            await new BackupRun(node, store, passphrase, progress)
            {
                Clock = view,
                BeginsChain = true,
                Ring = Ring,
            }.RunAsync(cancel);
            _failedFull = null;
        }
        catch (Exception e)
        {
            _failedFull = (view.GetTimestamp(), view.GetElapsedTime(began), e.Message);
            throw;
        }
        finally
        {
            store.DeleteTemporaryFiles();
        }
    }

    private sealed record Current(Guid Ring, Run Run, RunSender Sender, Checkpoint Index)
    {
        /// <summary>The number of its pieces that the <see cref="TargetWatch"/> knows.</summary>
        public int Noted { get; set; }

        /// <summary>The number of pieces of each run that were read again.</summary>
        public Dictionary<Run, int> ReadBack { get; } = [];
    }

    /// <param name="OtherBytes">Without those of the current run.</param>
    private sealed record Overview(IReadOnlyList<TimeRange> Reachable, long OtherBytes);
}
