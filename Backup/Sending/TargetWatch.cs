using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Objects;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Backup.Sending;

/// <summary>Notices when files vanish that the ring has put into its target: the drive was unmounted, or the target was emptied or replaced
/// by an older copy. One caller uses it, but <see cref="Memory"/> is thread-safe.</summary>
/// <param name="start">What earlier senders have noted.</param>
internal sealed class TargetWatch(NodeSettings node, IBackupStore store, Passphrase passphrase, TargetMemory start, TimeProvider time)
{
    /// <summary>The last file of the previous look, and all later ones. Any of them can be the first that an older copy lacks.</summary>
    private List<TargetMark> _marks = start.Last is { } last ? [last] : [];
    private volatile TargetMemory _memory = start;
    private volatile List<string> _oldRings = [];

    public TargetMemory Memory => _memory;

    /// <summary>The <see cref="StoredRings.Old"/> of the last look. Thread-safe.</summary>
    public IReadOnlyList<string> OldRings => _oldRings;

    /// <summary>A run begins after this full backup.</summary>
    public void Begin(BackupName full, Checkpoint index)
    {
        if (_marks.LastOrDefault()?.Full != full.Text)
            Add(new(full.Text) { Series = index.Series });
    }

    /// <summary>A run has written this piece.</summary>
    public void Wrote(Run run, int piece, string? series) => Add(new(run.Full.Text) { Piece = run.At(Run.FileOf(piece)), Series = series });

    /// <summary>Keeps the first finding, because the files after it have gone to whatever has taken the target's place.</summary>
    public void Miss(TargetMark mark, bool isSeriesGone = false)
    {
        var found = new VanishedBackup(mark, time.GetUtcNow(), AcceptedLosses.In(RingSettingsFile.Of(node)))
        {
            IsSeriesGone = isSeriesGone,
        };
        _memory = _memory with { Vanished = _memory.Vanished ?? found };
    }

    /// <returns>The full backups, and whether the target is not the one of the previous look, so that the run must end.</returns>
    public async Task<(List<BackupName> Fulls, bool HasChanged)> LookAsync(string ring, CancellationToken cancel)
    {
        _marks.RemoveAll(mark => NameOf(mark)?.Ring != ring);
        if (
            _memory.Vanished is { } old
            && (NameOf(old.Mark)?.Ring != ring || old.Acceptance < AcceptedLosses.In(RingSettingsFile.Of(node)))
        )
            _memory = _memory with { Vanished = null };
        // Pieces come before the list, because pruning deletes them after their full backup.
        var gone = _memory.Vanished?.Mark;
        var absent = await AbsentAsync(gone is null ? _marks : [gone, .. _marks], cancel);
        var all = BackupName.In(await store.ListAsync(cancel));
        var fulls = all.FindAll(full => full.Ring == ring);
        _oldRings = StoredRings.Old(all, ring, RingSettingsFile.Of(node), time.GetUtcNow());
        if (_memory.Vanished is { } vanished && await IsBackAsync(vanished))
        {
            // The drive hides what was written in its place.
            _marks = [];
            _memory = new();
            return (fulls, true);
        }
        foreach (var mark in _marks)
        {
            var isListed = fulls.Contains(NameOf(mark)!);
            if (isListed && !absent.Contains(mark))
                continue;
            var newest = isListed ? null : await NewestAsync(ring, cancel);
            // A backup that another command or node has pruned has a successor of the same series, or one of an unknown series.
            var isOfSeries = newest is not null && (newest.Series ?? mark.Series) == mark.Series;
            if (isOfSeries && NameOf(newest!)!.Follows(NameOf(mark)!))
                continue;
            Miss(isListed ? mark : mark with { Piece = null }, isSeriesGone: !isListed && !isOfSeries);
            _marks = [];
            _memory = _memory with { Last = null };
            return (fulls, true);
        }
        _marks = [.. _marks.TakeLast(1)];
        return (fulls, false);

        async Task<bool> IsBackAsync(VanishedBackup found) =>
            fulls.Contains(NameOf(found.Mark)!)
                ? !absent.Contains(found.Mark)
                : found.IsSeriesGone && await NewestAsync(ring, cancel) is { } newest && newest.Series == found.Mark.Series;
    }

    private static BackupName? NameOf(TargetMark mark) => BackupName.In([mark.Full]).FirstOrDefault();

    private void Add(TargetMark mark)
    {
        _marks.Add(mark);
        _memory = _memory with { Last = mark };
    }

    private async Task<HashSet<TargetMark>> AbsentAsync(List<TargetMark> marks, CancellationToken cancel)
    {
        HashSet<TargetMark> absent = [];
        foreach (var some in marks.Where(mark => mark.Piece is not null).Chunk(ObjectCopies.AtOnce))
            absent.UnionWith((await Task.WhenAll(some.Select(UnlessPresentAsync))).OfType<TargetMark>());
        return absent;

        async Task<TargetMark?> UnlessPresentAsync(TargetMark mark)
        {
            try
            {
                await store.ReadAsync(mark.Piece!, 0, 1, cancel);
                return null;
            }
            catch (BackupException e) when (e.IsNotFound)
            {
                return mark;
            }
        }
    }

    /// <summary>The newest full backup; null if there is none, or if it was taken while the target had no runs.</summary>
    private async Task<TargetMark?> NewestAsync(string ring, CancellationToken cancel)
    {
        var chain = await Chain.OpenAsync(store, ring, passphrase, cancel);
        return chain.Fulls is [var newest, ..] && chain.Indexes.Exists(index => index.Full == newest)
            ? new(newest.Text) { Series = (await chain.IndexAsync(newest, cancel))?.Series }
            : null;
    }
}
