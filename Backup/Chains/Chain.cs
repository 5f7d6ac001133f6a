using Connect.Backup.Format;
using Connect.Backup.Objects;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.Backup.Chains;

/// <summary>The full backups and runs of one ring in a target, as they were listed at one moment.</summary>
internal sealed class Chain(IBackupStore store, string ring, Passphrase passphrase)
{
    private const string Index = ".index";

    private ChainKey? _key;

    public IBackupStore Store => store;

    public string Ring => ring;

    /// <summary>The newest first.</summary>
    public List<BackupName> Fulls { get; private init; } = [];

    /// <summary>With any passphrase, the oldest first.</summary>
    public List<Run> AllRuns { get; private init; } = [];

    /// <summary>Those that this passphrase opens.</summary>
    public IEnumerable<Run> Runs => AllRuns.Where(run => run.Tag == Key.Tag);

    /// <summary>The files with the <see cref="Checkpoint"/> of a full backup.</summary>
    public List<(BackupName Full, string Path)> Indexes { get; } = [];

    /// <summary>The files with a <see cref="LossNote"/>.</summary>
    public List<LossNote.Name> LossNotes { get; } = [];

    /// <summary>With any passphrase, the latest first.</summary>
    public List<TakeoverNote> TakeoverNotes { get; } = [];

    public ChainKey Key =>
        _key ??= ChainKey.Of(ring, passphrase).MaxBy(key => AllRuns.FindLastIndex(run => run.Tag == key.Tag))
            ?? throw new InvalidOperationException("A passphrase has at least one key.");

    /// <summary>The full backups that are gone, although their runs are newer than all others.</summary>
    public IEnumerable<BackupName> LostFulls => AllRuns.Select(run => run.Full).Distinct().Where(full => Fulls.TrueForAll(full.Follows));

    /// <summary>The full backup that a run adds to. A sender writes on for a while after its own one was pruned.</summary>
    public BackupName? BaseOf(Run run) => Fulls.FindLast(full => full == run.Full || full.Follows(run.Full));

    public static async Task<Chain> OpenAsync(IBackupStore store, string ring, Passphrase passphrase, CancellationToken cancel)
    {
        // In this order, each run's full backup is listed too.
        var runs = await Run.AllAsync(store, ring, cancel);
        var chain = new Chain(store, ring, passphrase) { AllRuns = runs, Fulls = await FullsAsync(store, ring, cancel) };
        var files = await store.ListAsync(Run.FolderOf(ring), cancel);
        chain.TakeoverNotes.AddRange(TakeoverNote.In(files));
        foreach (var file in files)
        {
            if (file.EndsWith(Index, StringComparison.Ordinal) && BackupName.OfStem(file.Split('_')[0]) is { } full)
                chain.Indexes.Add((full, $"{Run.FolderOf(ring)}/{file}"));
            else if (LossNote.Name.Parse(file) is { } note)
                chain.LossNotes.Add(note);
        }
        return chain;
    }

    public static async Task<List<BackupName>> FullsAsync(IBackupStore store, string ring, CancellationToken cancel) =>
        BackupName.In(await store.ListAsync(cancel)).FindAll(name => name.Ring == ring);

    /// <summary>Joins the ranges that touch each other.</summary>
    public static List<TimeRange> Join(IEnumerable<TimeRange> ranges)
    {
        List<TimeRange> joined = [];
        foreach (var range in ranges.OrderBy(range => range.From))
        {
            if (joined.Count == 0 || joined[^1].Until < range.From)
                joined.Add(range);
            else if (joined[^1].Until < range.Until)
                joined[^1] = joined[^1] with { Until = range.Until };
        }
        return joined;
    }

    /// <summary>The times that a full backup and the runs with these heads can give.</summary>
    public static TimeRange ReachOf(BackupName full, IEnumerable<RunHead?> heads)
    {
        var whole = Believed(heads);
        // The clock was ahead at the full backup.
        if (whole is [.., var last] && last.Through < full.Time && last.Since <= last.Through)
            return new(whole.Min(head => head.Since), last.Through.Value);
        return new(full.Time, whole.Select(head => head.Through!.Value).Append(full.Time).Max());
    }

    /// <summary>The heads that have reached a time. That of a sender which ended while its clock was ahead is never corrected.</summary>
    public static List<RunHead> Believed(IEnumerable<RunHead?> heads)
    {
        var whole = heads.OfType<RunHead>().Where(head => head.Through is not null).ToList();
        var doubted = whole.SelectMany(head => head.Doubted).ToHashSet();
        return whole.FindAll(head => !IsAhead(head.Through) && !doubted.Contains(head.Through!.Value)) is [_, ..] right ? right : whole;
    }

    /// <summary>Whether a time has not come yet on this machine.</summary>
    public static bool IsAhead(DateTimeOffset? time) => time > DateTimeOffset.UtcNow + Uuid7.MaxDrift;

    /// <summary>As <c>--until</c> takes it.</summary>
    public static string Text(DateTimeOffset time) => $"{time.UtcDateTime:s}{(time.Millisecond == 0 ? "" : $".{time.Millisecond:D3}")}Z";

    /// <summary>The last whole second up to a time that is in a range, if there is one.</summary>
    public static DateTimeOffset LastIn(TimeRange range, DateTimeOffset limit)
    {
        var second = DateTimeOffset.FromUnixTimeSeconds((limit < range.Until ? limit : range.Until).ToUnixTimeSeconds());
        return second > range.From ? second : range.From;
    }

    /// <exception cref="BackupException">It cannot be fetched or restored.</exception>
    public async Task<BackupFile> FetchAsync(BackupName full, CancellationToken cancel) =>
        BackupFile.Open(await store.FetchAsync(full.Text, cancel), store.Locate(full.Text), passphrase, cancel) with
        {
            Store = store,
        };

    /// <returns>Null if there is none that this passphrase opens.</returns>
    public async Task<Checkpoint?> IndexAsync(BackupName full, CancellationToken cancel) =>
        Indexes.Count > 0 && Indexes.Contains((full, IndexOf(full))) ? await ReadAsync<Checkpoint>(IndexOf(full), cancel) : null;

    /// <summary>The position of a full backup that can have rows which a newer one lacks. Without an index, it is fetched only if it had
    /// one, or if the order is in doubt: earlier releases name backups by the clock alone.</summary>
    public async Task<Watermarks> PositionAsync(BackupName older, BackupName newer, CancellationToken cancel)
    {
        if (await IndexAsync(older, cancel) is { } index)
            return Watermarks.Of(index.Position);
        var isInDoubt = older.Time > newer.Time || (IsAhead(newer.Time) && older == Fulls.Find(full => !IsAhead(full.Time)));
        try
        {
            return Watermarks.Of(
                isInDoubt || Runs.Any(run => run.Full == older) ? (await FetchAsync(older, cancel)).Header.Position : null
            );
        }
        catch (BackupException e) when (e.IsUnreadable || e.IsNotFound)
        {
            return Watermarks.None;
        }
    }

    public async Task<Checkpoint> WriteIndexAsync(BackupName full, BackupFile backup, CancellationToken cancel)
    {
        var series = Fulls.Find(full.Follows) is { } previous ? (await IndexAsync(previous, cancel))?.Series : full.Stem;
        var index = Checkpoint.Of(backup, cancel) with { Series = series };
        await PutAsync(IndexOf(full), Key.Seal(IndexOf(full), index), cancel);
        return index;
    }

    public Task PutAsync(string path, byte[] bytes, CancellationToken cancel) =>
        store.PutAsync(path, file => file.WriteAsync(bytes, cancel).AsTask(), cancel);

    /// <returns>Null if it is missing or damaged.</returns>
    /// <exception cref="BackupException">The target has failed.</exception>
    public Task<T?> ReadAsync<T>(string path, CancellationToken cancel)
        where T : class => ReadAsync<T>(path, null, cancel);

    /// <inheritdoc cref="ReadAsync{T}(string, CancellationToken)"/>
    public async Task<T?> ReadAsync<T>(string path, Action<T, BinaryReader>? rest, CancellationToken cancel)
        where T : class
    {
        try
        {
            await using var file = await store.OpenAsync(path, cancel);
            return Key.Open(path, file, rest);
        }
        catch (BackupException e) when (e.IsNotFound)
        {
            return null;
        }
    }

    public async Task<List<StoredRun>> OpenRunsAsync(Func<Run, bool> isWanted, CancellationToken cancel)
    {
        List<StoredRun> stored = [];
        foreach (var some in Runs.Where(isWanted).Chunk(ObjectCopies.AtOnce))
            stored.AddRange(await Task.WhenAll(some.Select(run => StoredRun.OpenAsync(this, run, cancel))));
        return stored;
    }

    /// <summary>The pieces that are missing in the runs of one full backup. It reads none of the others.</summary>
    public async Task<List<Loss>> HolesAsync(IReadOnlyList<StoredRun> runs, CancellationToken cancel)
    {
        var holes = LostParents(runs).ToList();
        foreach (var run in runs)
        {
            foreach (var piece in run.Missing)
                holes.Add(await LossAsync(run, piece, cancel));
        }
        return holes;
    }

    public async Task<Loss> LossAsync(StoredRun run, int piece, CancellationToken cancel) =>
        new(
            $"{store.Locate(run.Run.At(Run.FileOf(piece)))} is {(run.Has(Run.FileOf(piece)) ? "damaged" : "missing")}.",
            await run.SafeBeforeAsync(piece, cancel)
        );

    /// <summary>The runs that others continue, and whose ends are gone together with their heads.</summary>
    public IEnumerable<Loss> LostParents(IReadOnlyList<StoredRun> runs) =>
        from run in runs
        where run.Head is { Parent: { } parent } head && !runs.Any(other => other.Run.Name == parent && other.Pieces >= head.ParentPieces)
        select new Loss($"Pieces in {store.Locate($"{Run.FolderOf(ring)}/{run.Head!.Parent}")} are missing.", run.Run.Start(run.Head));

    private string IndexOf(BackupName full) => $"{Run.FolderOf(ring)}/{full.Stem}_{Key.Tag}{Index}";
}

/// <summary>A part of a chain that cannot be read.</summary>
/// <param name="What">A sentence.</param>
/// <param name="SafeBefore">A restore to this time does not need its rows.</param>
internal sealed record Loss(string What, DateTimeOffset SafeBefore);
