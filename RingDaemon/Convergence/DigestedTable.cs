using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Convergence;

/// <summary>The digests of one table on this node, and the proof that they are current. InnoDB counts every modified row. If this count
/// equals the number of additional rows, rows were only inserted, and only the ranges with more rows are read again. If it equals the sum
/// of additional and missing rows, those ranges are read again. In all other cases the whole table is read. During a flood of new
/// rows, it is only counted, and read afterwards.
/// <para>Only one call at a time, except <see cref="ReadFirstAsync"/>.</para></summary>
public sealed class DigestedTable(string name, IRangeReader reader, TimeProvider time)
{
    /// <summary>The maximum number of prefixes that a count may return.</summary>
    private const int MaxCounts = 4096;

    /// <summary>The number of attempts in one refresh to find a moment without writes.</summary>
    private const int MaxAttempts = 20;

    /// <summary>A quiet moment is unlikely after so many rows were written during the attempts.</summary>
    private const int MaxRowsMeanwhile = 200;

    /// <summary>No further attempt begins after this time. On a busy server each one can take seconds.</summary>
    private static readonly TimeSpan MaxAttemptTime = TimeSpan.FromSeconds(3);

    /// <summary>Keys start with the time of their creation, so new rows have recent keys, apart from clock differences and the time for
    /// replication.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Day = TimeSpan.FromHours(24);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly long _began = time.GetTimestamp();
    private DigestTree _tree = new();
    private TableMark? _mark;
    private UInt128 _next;

    /// <summary>The ranges have the right number of rows as of this time.</summary>
    private DateTimeOffset _countedAt;

    public string Name => name;

    /// <summary>The tables of one server share it.</summary>
    public ReadingPace Pace { get; init; } = new(reader, time);

    public DigestTree Tree => _tree;

    /// <summary>The digests include every change committed before this time. Null before the first reading.</summary>
    public DateTimeOffset? SettledAt { get; private set; }

    /// <summary>False if the table had no quiet moment when it was last read whole. The counters then prove nothing.</summary>
    public bool HasMark => _mark is not null;

    /// <summary>The number of times the whole table was read since the start.</summary>
    public long WholeReads { get; private set; }

    /// <summary>The number of rows read since the start.</summary>
    public long RowsRead { get; private set; }

    /// <summary>When the least recently read range was read; null if there are no rows.</summary>
    public DateTimeOffset? OldestRead => _tree.OldestRead is { } at ? DateTimeOffset.FromUnixTimeSeconds(at) : null;

    private TimeSpan Now => time.GetElapsedTime(_began);

    /// <summary>Updates the digests.</summary>
    /// <param name="counters">Counters of this request, which show whether the table was changed; null to read them here.</param>
    /// <param name="whole">Reads all rows, whatever the counters say.</param>
    /// <param name="cancel">Ends the refresh. The digests stay usable, and <see cref="SettledAt"/> tells their age.</param>
    /// <param name="mayWait">False to read the whole table at once, without waiting up to 2.3 s for a quiet moment.</param>
    /// <param name="age">Of <paramref name="counters"/>. Without it, their old uptime would look like a restart of the server.</param>
    public async Task RefreshAsync(
        ModificationCounters? counters,
        bool whole,
        CancellationToken cancel,
        bool mayWait = true,
        TimeSpan age = default
    )
    {
        var attempts = mayWait ? MaxAttempts : 1;
        var given = counters is not null && MarkOf(counters) is { } mark ? mark with { At = Now - age } : null;
        var read = whole || SettledAt is null;
        if (read)
            await ReadAgainAsync(attempts, cancel);
        var before = read ? null : given;
        var end = Now + MaxAttemptTime;
        TableMark? first = null;
        for (var (look, last) = (1, false); !last; look++)
        {
            before ??= await MarkAsync(cancel);
            first ??= before;
            last = look == MaxAttempts || Now > end || (before is not null && first?.ModificationsUntil(before) > MaxRowsMeanwhile);
            var outcome = await LookAsync(before, ReferenceEquals(before, given) ? age : TimeSpan.Zero, last, cancel);
            // The whole table was read a moment ago. Once per refresh is enough.
            if (outcome == Outcome.Settled || (outcome != Outcome.Busy && read))
                return;
            if (outcome == Outcome.Flooded)
            {
                await RecountAsync(cancel);
                return;
            }
            if (outcome == Outcome.Unexplained)
                await ReadAgainAsync(attempts, cancel);
            else
                await Task.Delay(Pause, time, cancel);
            read |= outcome == Outcome.Unexplained;
            before = null;
        }
    }

    /// <summary>Reads the next ranges again, in rotation. This finds changes that no counter shows.</summary>
    /// <param name="rows">The approximate number of rows.</param>
    /// <param name="cancel">Ends the reading.</param>
    /// <returns>True if the end of the table was reached. The next call then starts at the beginning.</returns>
    public async Task<bool> RereadAsync(int rows, CancellationToken cancel)
    {
        var from = _tree.IndexOf(_next);
        // Also read the ranges between leaves, in which the tree has no rows.
        var first = from == 0 ? 0 : _tree.Leaves[from - 1].Prefix.Last + 1;
        var last = _tree.LastOfRows(first, rows);
        var atEnd = last == UInt128.MaxValue;
        await ReadRangeAsync(first, last, cancel);
        _tree.Compact();
        _next = atEnd ? 0 : last + 1;
        return atEnd;
    }

    /// <summary>Reads a range again. Another member's digest differs, but the rows do not.</summary>
    public async Task RereadAsync(KeyPrefix prefix, CancellationToken cancel)
    {
        var unit = _tree.Covering(prefix)?.Prefix ?? prefix;
        await ReadRangeAsync(unit.First, unit.Last, cancel);
        _tree.Compact();
    }

    /// <summary>Takes the digests of all rows, which were read together with other tables.</summary>
    public void Reread(List<PrefixDigest> parts)
    {
        _tree.Replace(0, UInt128.MaxValue, parts, Seconds);
        _tree.Compact();
        _next = 0;
        RowsRead += _tree.Total.Rows;
    }

    /// <summary>Takes such digests as the first reading, if the counters before and after it show that nobody wrote meanwhile.</summary>
    public void ReadFirst(List<PrefixDigest> parts, DateTimeOffset began, ModificationCounters before, ModificationCounters after)
    {
        if (MarkOf(before) is not { InFlight: 0 } first || MarkOf(after) is not { } mark || !first.SameAs(mark))
            return;
        Reread(parts);
        Settle(mark with { Rows = _tree.Total.Rows }, began);
        WholeReads++;
    }

    private enum Outcome
    {
        Settled,

        /// <summary>Rows were written meanwhile, so check again.</summary>
        Busy,

        /// <summary>So many rows keep arriving that a proof is unlikely.</summary>
        Flooded,

        /// <summary>There were modifications other than inserted rows, or the counter cannot rule them out.</summary>
        Unexplained,
    }

    private async Task<Outcome> LookAsync(TableMark? before, TimeSpan age, bool last, CancellationToken cancel)
    {
        var began = time.GetUtcNow();
        if (_mark is null || before is null)
        {
            if (await IsFloodedAsync(cancel))
                return Outcome.Flooded;
            await FollowAsync(0, cancel);
            return Outcome.Settled;
        }
        if (_mark.ModificationsUntil(before) is not { } modified)
            return Outcome.Unexplained;
        if (modified == 0 && _mark.Rows == _tree.Total.Rows)
            return Settle(before with { Rows = _mark.Rows }, began - age);
        // If an earlier attempt updated digests without a new mark, differences in single ranges prove nothing.
        var (matched, seen) = (_tree.Total.Rows == _mark.Rows, 0L);
        foreach (var start in new[] { KeyPrefix.KeyOf(_countedAt - Recent), KeyPrefix.KeyOf(_countedAt - Day), UInt128.Zero })
        {
            var from = StartOfLeaf(start);
            var compared = await CompareCountsAsync(from, cancel);
            var rows = (from == 0 ? 0 : _tree.Of(0, from - 1).Rows) + compared.Rows;
            seen += compared.More + compared.Fewer;
            var after = await MarkAsync(cancel);
            await ReadChangedAsync(compared.Changed, cancel);
            if (after is null || _mark.ModificationsUntil(after) is not { } until)
                return Outcome.Unexplained;
            var quiet = before.SameAs(after);
            if (quiet && rows - _mark.Rows == until)
                return Settle(after with { Rows = rows }, began);
            if (quiet && from == 0 && matched && seen == until)
                return Settle(after with { Rows = rows }, began);
            if (!quiet && !last)
                return Outcome.Busy;
            if (!quiet && await IsFloodedAsync(cancel))
                return Outcome.Flooded;
            if (from != 0)
                continue;
            if (!quiet)
                return Outcome.Busy;
            // Nobody writes, but the numbers do not match. A transaction may be committing at this moment.
            await Task.Delay(ModificationCounters.InFlightIsFreshAfter, time, cancel);
            return await MarkAsync(cancel) is { } still && after.SameAs(still) && still.InFlight == 0 ? Outcome.Unexplained : Outcome.Busy;
        }
        return Outcome.Busy;
    }

    /// <summary>Always false for a table of one slice, because reading it takes less time than finding out.</summary>
    private async Task<bool> IsFloodedAsync(CancellationToken cancel) =>
        _tree.Total.Rows > RangeReader.SliceRows && await Pace.IsFloodedAsync(name, cancel);

    /// <summary>Counts all rows in slices, which finds missing and additional rows. It cannot find updates, so the mark and <see
    /// cref="SettledAt"/> stay as they are.</summary>
    private async Task RecountAsync(CancellationToken cancel)
    {
        var began = time.GetUtcNow();
        var end = StartOfLeaf(KeyPrefix.KeyOf(_countedAt - Recent));
        for (UInt128 first = 0; first < end; )
        {
            var (started, last) = (time.GetTimestamp(), UInt128.Min(_tree.LastOfRows(first, RangeReader.SliceRows), end - 1));
            if (await reader.CountBetweenAsync(name, first, last, cancel) != _tree.Of(first, last).Rows)
                await ReadRangeAsync(first, last, cancel);
            first = last + 1;
            await Pace.PauseAsync(name, started, cancel);
        }
        await FollowAsync(end, cancel);
        _countedAt = began;
    }

    /// <summary>Updates the digests for rows that were added or removed, without a proof that nothing else changed.</summary>
    private async Task FollowAsync(UInt128 from, CancellationToken cancel) =>
        await ReadChangedAsync((await CompareCountsAsync(from, cancel)).Changed, cancel);

    private async Task<CountComparison> CompareCountsAsync(UInt128 from, CancellationToken cancel)
    {
        var digits = CountComparison.Digits(_tree, from, MaxCounts);
        return CountComparison.Of(_tree, from, digits, await reader.CountAsync(name, from, digits, cancel));
    }

    /// <summary>The key itself if it is in no leaf.</summary>
    private UInt128 StartOfLeaf(UInt128 key) => _tree.Covering(KeyPrefix.Of(key, KeyPrefix.MaxDigits))?.Prefix.First ?? key;

    private Outcome Settle(TableMark mark, DateTimeOffset at)
    {
        (_mark, _countedAt, SettledAt) = (mark, at, at);
        return Outcome.Settled;
    }

    /// <summary>Reads all rows for the first time, slowly. It may run in parallel with other calls. If one of them reads the whole table
    /// first, that result is used.</summary>
    /// <param name="pause">The pause between two slices.</param>
    /// <param name="cancel">Ends the reading.</param>
    /// <param name="mayWait">As for <see cref="RefreshAsync"/>.</param>
    public async Task ReadFirstAsync(TimeSpan pause, CancellationToken cancel, bool mayWait = true)
    {
        if (SettledAt is null)
            await ReadWholeAsync(mayWait ? MaxAttempts : 1, _ => Task.Delay(pause, time, cancel), cancel);
    }

    private Task ReadAgainAsync(int attempts, CancellationToken cancel) =>
        ReadWholeAsync(attempts, began => Pace.PauseAsync(name, began, cancel), cancel);

    /// <summary>Reads all rows. The digests then include everything committed before the start, and the mark shows later
    /// modifications.</summary>
    /// <param name="attempts">The number of attempts to take that mark.</param>
    /// <param name="pauseAsync">Runs between two slices, and gets the timestamp at which the first of them began.</param>
    /// <param name="cancel">Ends the reading.</param>
    private async Task ReadWholeAsync(int attempts, Func<long, Task> pauseAsync, CancellationToken cancel)
    {
        var (began, readsBefore) = (time.GetUtcNow(), WholeReads);
        var mark = await CleanMarkAsync(attempts, cancel);
        var tree = new DigestTree();
        UInt128 from = 0;
        while (await reader.SliceAsync(name, from, cancel) is { } slice)
        {
            var started = time.GetTimestamp();
            foreach (var part in await DigestAsync(from, slice.Last, slice.Digits, cancel))
                tree.Append(part, Seconds);
            if (slice.Last == UInt128.MaxValue)
                break;
            from = slice.Last + 1;
            await pauseAsync(started);
        }
        tree.Compact();
        if (WholeReads != readsBefore)
            return; // another call has read the whole table
        (_tree, _mark, _next, SettledAt) = (tree, mark, 0, began);
        _countedAt = began;
        WholeReads++;
    }

    /// <summary>A mark without uncommitted rows; null if there was no such moment, or there are no counters.</summary>
    private async Task<TableMark?> CleanMarkAsync(int attempts, CancellationToken cancel)
    {
        var from = KeyPrefix.KeyOf(time.GetUtcNow() - Recent);
        var old = await reader.CountBeforeAsync(name, from, cancel);
        var end = Now + MaxAttemptTime;
        for (var look = 0; look < attempts && Now <= end; look++)
        {
            if (look > 0)
                await Task.Delay(ModificationCounters.InFlightIsFreshAfter, time, cancel);
            if (await MarkAsync(cancel) is not { } before)
                return null;
            // If the counter is still that of the last mark, the open transactions have changed other tables.
            if (before.InFlight > 0 && _mark?.SameAs(before) != true)
                continue;
            var rows = old + (await reader.CountAsync(name, from, 1, cancel)).Sum(c => c.Rows);
            if (await MarkAsync(cancel) is { } after && before.SameAs(after))
                return after with { Rows = rows };
        }
        return null;
    }

    private async Task<TableMark?> MarkAsync(CancellationToken cancel) =>
        await reader.CountersAsync(cancel, name) is { } counters ? MarkOf(counters) : null;

    private TableMark? MarkOf(ModificationCounters counters) =>
        counters.Tables.FirstOrDefault(t => t.Table == name) is { } own
            ? new(own, counters.Now, counters.Uptime, counters.Flushes, counters.InFlight, Now, Rows: 0)
            : null;

    /// <summary>Reads ranges whose number of rows changed. Ranges close together are read in one statement.</summary>
    private async Task ReadChangedAsync(IReadOnlyList<PrefixCount> changed, CancellationToken cancel)
    {
        for (var i = 0; i < changed.Count; )
        {
            var (first, last, rows) = (changed[i].Prefix.First, changed[i].Prefix.Last, changed[i].Rows);
            for (i++; i < changed.Count && rows + _tree.Of(first, changed[i].Prefix.Last).Rows <= RangeReader.SliceRows / 2; i++)
                (last, rows) = (changed[i].Prefix.Last, rows + changed[i].Rows);
            var started = time.GetTimestamp();
            await ReadRangeAsync(first, last, cancel);
            if (i < changed.Count)
                await Pace.PauseAsync(name, started, cancel);
        }
        if (changed.Count > 0)
            _tree.Compact();
    }

    private async Task ReadRangeAsync(UInt128 first, UInt128 last, CancellationToken cancel)
    {
        // Use as many digits as the leaves have, and enough to start and end exactly at the range.
        var digits = Math.Max(1, Math.Max(KeyPrefix.Alignment(first), last == UInt128.MaxValue ? 0 : KeyPrefix.Alignment(last + 1)));
        for (var i = _tree.IndexOf(first); i < _tree.Leaves.Count && _tree.Leaves[i].Prefix.First <= last; i++)
            digits = Math.Max(digits, _tree.Leaves[i].Prefix.Digits);
        _tree.Replace(first, last, await DigestAsync(first, last, digits, cancel), Seconds);
    }

    /// <summary>The digests of a range. Leaves with too many rows are split.</summary>
    private async Task<List<PrefixDigest>> DigestAsync(UInt128 first, UInt128 last, int digits, CancellationToken cancel)
    {
        var parts = new List<PrefixDigest>();
        foreach (var part in await reader.DigestAsync(name, first, last, digits, cancel))
        {
            RowsRead += part.Sum.Rows;
            if (part.Sum.Rows <= DigestTree.MaxRows || digits == KeyPrefix.MaxDigits)
                parts.Add(part);
            else
                parts.AddRange(await DigestAsync(part.Prefix.First, part.Prefix.Last, digits + 1, cancel));
        }
        return parts;
    }

    private long Seconds => time.GetUtcNow().ToUnixTimeSeconds();
}
