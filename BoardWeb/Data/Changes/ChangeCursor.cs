using System.Collections.Immutable;
using System.Data.Common;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>
/// A position in the rows of some tables. An origin commits its ids in order, so one watermark for each origin tells what is new. But a
/// row with an id ahead of the clock would hide all rows until then. So a watermark stays behind the present of its origin (<see
/// cref="OriginClocks"/>), and the few rows above it are remembered one by one (docs/internals/change-feed.md). One call at a time.
/// </summary>
/// <param name="start">A stored <see cref="Settled"/>.</param>
public sealed class ChangeCursor(
    BoardDatabase database,
    ChangeQueries queries,
    IEnumerable<Table> tables,
    Watermarks start,
    TimeProvider time
)
{
    /// <summary>The maximum number of rows of a table in one query.</summary>
    public const int RowsAtOnce = 2000;

    /// <summary>If more rows are a little ahead of this node's clock, they are no strays, but show the clock of their origin.</summary>
    private const int MaxStrays = WriteOrder.MaxStrays;

    /// <summary>If a clock jumps ahead over more known rows of one table and origin, a <see cref="Reset"/> replaces them.</summary>
    public const int MaxReadAgain = 500;

    /// <summary>The time from the creation of an id to its commit, with reserve.</summary>
    private static readonly TimeSpan CommitTime = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Table, Watermarks> _settled = tables.ToDictionary(t => t, _ => start);

    /// <summary>The rows from the horizon of their origin up to these marks are known, and are not read until it reaches them.</summary>
    private readonly Dictionary<Table, Watermarks> _passed = [];

    /// <summary>The rows above the watermarks that were handed on, and whether they were beyond the horizon then.</summary>
    private readonly Dictionary<(Table Table, long Origin), Dictionary<Guid, bool>> _recent = [];

    private readonly OriginClocks _clocks = new();

    /// <summary>The present of each origin at the last read.</summary>
    private readonly Dictionary<long, DateTimeOffset> _presents = [];

    private Dictionary<Table, Watermarks> _seen = [];

    /// <summary>Rows were skipped, and <see cref="Reset"/> has not succeeded since.</summary>
    private bool _owesReset;

    /// <summary>Makes the consumer read its state again. When a clock that was a month behind is corrected, new rows can lie among all
    /// rows of that month. With this, the cursor skips them. Without it, it hands them on again.</summary>
    public Func<Task>? Reset { get; init; }

    /// <summary>All rows up to here were handed on, and no further ones will come, unless a clock is set back. It is about two seconds
    /// behind, and stays so for a node that has failed.</summary>
    public Watermarks Settled { get; private set; } = start;

    /// <summary>The latest rows that were handed on, without those that are ahead of the clock.</summary>
    public Watermarks Seen { get; private set; } = start;

    /// <summary>For each time that a clock was set back, the id from which rows can be new again.</summary>
    public ImmutableList<Guid> Rewinds { get; private set; } = [];

    /// <summary>True if one of these origins can have written this id after its last heartbeat that has arrived.</summary>
    public bool MayArrive(Guid id, IEnumerable<long> origins) =>
        id.Version == 7
        && id <= Uuid7.Horizon(time.GetUtcNow())
        && origins.Any(origin => Uuid7.TimeOf(id) >= _clocks.HeartbeatOf(origin) - CommitTime);

    /// <summary>Goes to the latest settled rows.</summary>
    /// <param name="onlyBack">Skips no row. After a repair, rows that the server has lost can arrive again.</param>
    public async Task SeekAsync(bool onlyBack, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        foreach (var table in _settled.Keys.Where(queries.Has).ToList())
        {
            var (newest, passed) = await database.ReadAsync(c => Ends(c, table, now), cancel);
            _settled[table] = onlyBack ? _settled[table].AtMost(newest) : newest;
            _passed[table] = onlyBack ? PassedOf(table).AtMost(passed) : passed;
        }
        _recent.Clear();
        Publish(now);
    }

    /// <summary>Hands on all new rows, in parts. If <paramref name="apply"/> fails, its rows come again with the next call.</summary>
    /// <param name="quick">Reads only beyond <see cref="Seen"/>, and settles nothing.</param>
    public Task ReadAsync(Func<IReadOnlyList<RowChange>, Task> apply, bool quick, CancellationToken cancel) =>
        ReadAsync(apply, quick, () => false, cancel);

    /// <inheritdoc cref="ReadAsync(Func{IReadOnlyList{RowChange}, Task}, bool, CancellationToken)"/>
    /// <param name="stops">Is asked before each further part.</param>
    /// <returns>False if it has stopped early.</returns>
    public async Task<bool> ReadAsync(Func<IReadOnlyList<RowChange>, Task> apply, bool quick, Func<bool> stops, CancellationToken cancel)
    {
        var after = new Dictionary<Table, Watermarks>(quick ? _seen : _settled);
        var unsettled = new Dictionary<long, int>();
        await ResetIfOwedAsync();
        for (var hasMore = true; hasMore; )
        {
            var now = time.GetUtcNow();
            var gaps = OriginsWithGaps().ToDictionary(origin => origin, origin => BeforeJump(origin, now));
            var news = await queries.BeyondAsync(after, (table, origin) => GapOf(table, origin, now), RowsAtOnce, cancel);
            _clocks.Note(news.Heartbeats, news.Restarts);
            // New rows can lie in a gap that was left out, if the present of its origin has jumped.
            var jumps = gaps.Where(gap => _clocks.PresentOf(gap.Key, now) > gap.Value + Uuid7.MaxDrift).ToList();
            if (Reset is not null && jumps.Count > 0)
                await SkipAsync(jumps, news.Rows, apply, now, cancel);
            if (await GoBackAsync(now, cancel) || jumps.Count > 0)
            {
                after = new(_settled);
                continue;
            }
            hasMore = news.HasMore;
            if (news.Rows.FindAll(row => WasAhead(row) is null) is { Count: > 0 } fresh)
                await apply(fresh);
            foreach (var origin in news.Rows.GroupBy(row => row.Origin))
            {
                var present = _clocks.PresentOf(origin.Key, now);
                var (limit, horizon) = (Uuid7.LowestAt(present - CommitTime), Uuid7.Horizon(present));
                var near = origin.Where(row => row.Id >= limit && row.Id <= horizon && WasAhead(row) != true).ToList();
                // Reading so many rows again and again would cost too much. Strays are among the last ones.
                if (
                    !gaps.ContainsKey(origin.Key)
                    && (unsettled[origin.Key] = unsettled.GetValueOrDefault(origin.Key) + near.Count) >= RowsAtOnce
                )
                    limit = new[]
                    {
                        Uuid7.LowestAt(new[] { _clocks.HeartbeatOf(origin.Key) ?? now, now }.Max() + Uuid7.MaxDrift),
                        near.SkipLast(MaxStrays).LastOrDefault()?.Id ?? limit,
                    }.Min();
                foreach (var table in origin.GroupBy(row => row.Table))
                {
                    after[table.Key] = after[table.Key].With(origin.Key, table.Last().Id);
                    Remember(table.Key, origin.Key, table, quick ? null : limit, horizon);
                }
            }
            Publish(now);
            if (hasMore && stops())
                return false;
        }
        return true;
    }

    /// <summary>Moves the watermarks over the parts of gaps that lie in the past now, where these have many rows.</summary>
    /// <param name="jumps">Origins, with their present before the jump.</param>
    /// <param name="read">The new rows outside of the gaps. The last ones from before the jump are handed on here.</param>
    private async Task SkipAsync(
        List<KeyValuePair<long, DateTimeOffset>> jumps,
        List<RowChange> read,
        Func<IReadOnlyList<RowChange>, Task> apply,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var skipped = new Dictionary<(Table Table, long Origin), Guid>();
        foreach (var (origin, before) in jumps)
        foreach (var table in _passed.Keys)
        {
            var from = new[] { _settled[table][origin], Uuid7.Horizon(before) }.Max();
            var to = new[] { _passed[table][origin], Uuid7.LowestAt(_clocks.PresentOf(origin, now) - Uuid7.MaxDrift) }.Min();
            if (to > from && await database.ReadAsync(c => ChangeQueries.HasMore(c, table, origin, from, to, MaxReadAgain), cancel))
                skipped[(table, origin)] = to;
        }
        if (skipped.Count == 0)
            return;
        var last = read.FindAll(row => row.Id <= skipped.GetValueOrDefault((row.Table, row.Origin)) && WasAhead(row) is null);
        foreach (var ((table, origin), to) in skipped)
        {
            _settled[table] = _settled[table].With(origin, to);
            if (_recent.TryGetValue((table, origin), out var ids))
                _recent[(table, origin)] = ids.Where(id => id.Key > to).ToDictionary();
        }
        Publish(now);
        _owesReset = true;
        await ResetIfOwedAsync();
        if (last.Count > 0)
            await apply(last);
    }

    private async Task ResetIfOwedAsync()
    {
        if (_owesReset)
            await Reset!();
        _owesReset = false;
    }

    /// <summary>The settled rows of a table, and those beyond the horizon that need not be handed on.</summary>
    private static (Watermarks Newest, Watermarks Passed) Ends(DbConnection connection, Table table, DateTimeOffset now)
    {
        var (highest, last) = (ChangeQueries.Newest(connection, table, ValidId.Last), Uuid7.LowestAt(now - CommitTime));
        var passed = highest
            .Origins.Where(origin => table.ChangedAt is null && origin.Value > Uuid7.Horizon(now))
            .Aggregate(Watermarks.None, (marks, origin) => marks.With(origin.Key, WriteOrder.BelowStrays(connection, table, origin.Key)));
        var newest = highest.Origins.All(origin => origin.Value <= last) ? highest : ChangeQueries.Newest(connection, table, last);
        return (passed.Origins.Aggregate(newest, (marks, origin) => marks.With(origin.Key, ValidId.First)), passed);
    }

    private Watermarks PassedOf(Table table) => _passed.GetValueOrDefault(table, Watermarks.None);

    /// <summary>The ids that a query leaves out: above the first, up to the second.</summary>
    private (Guid From, Guid To)? GapOf(Table table, long origin, DateTimeOffset now) =>
        (From: Uuid7.Horizon(BeforeJump(origin, now)), To: PassedOf(table)[origin]) is var gap && gap.To > gap.From ? gap : null;

    /// <summary>The present of an origin, or about that of the last read if it has jumped ahead since.</summary>
    private DateTimeOffset BeforeJump(long origin, DateTimeOffset now) =>
        new[] { _clocks.PresentOf(origin, now), _presents.GetValueOrDefault(origin, now) + Uuid7.MaxDrift }.Min();

    private HashSet<long> OriginsWithGaps() =>
        [.. _passed.SelectMany(table => table.Value.Origins.Where(o => o.Value > _settled[table.Key][o.Key])).Select(o => o.Key)];

    /// <summary>Null if the row is new.</summary>
    private bool? WasAhead(RowChange row) =>
        _recent.TryGetValue((row.Table, row.Origin), out var ids) && ids.TryGetValue(row.Id, out var wasAhead) ? wasAhead : null;

    /// <param name="limit">Rows below this id are settled. Null if the query may have skipped rows.</param>
    private void Remember(Table table, long origin, IEnumerable<RowChange> rows, Guid? limit, Guid horizon)
    {
        var settled = rows.LastOrDefault(row => row.Id < limit)?.Id ?? Guid.Empty;
        // A gap needs a watermark, or its origin would count as unknown.
        _settled[table] = _settled[table].With(origin, settled).With(origin, ValidId.First);
        var ids = _recent[(table, origin)] = _recent.GetValueOrDefault((table, origin)) ?? [];
        foreach (var id in ids.Keys.Where(id => id <= settled))
            ids.Remove(id);
        foreach (var row in rows.Where(row => row.Id > settled))
            ids.TryAdd(row.Id, row.Id > horizon);
        if (limit is null || ids.Keys.Where(id => id > horizon).OrderDescending().Skip(MaxStrays).ToList() is not [var last, ..] passed)
            return;
        _passed[table] = PassedOf(table).With(origin, last);
        passed.ForEach(id => ids.Remove(id));
    }

    /// <summary>True if watermarks had to go back, because a clock was set back, or is behind the assumed one.</summary>
    private async Task<bool> GoBackAsync(DateTimeOffset now, CancellationToken cancel)
    {
        var left = new List<(Table Table, long Origin, Guid Mark)>();
        var origins = _settled.Values.SelectMany(marks => marks.Origins).Select(o => o.Key).Union(_presents.Keys).ToList();
        var wentBack = false;
        foreach (var origin in origins)
        {
            var (present, isKnown) = (_clocks.PresentOf(origin, now), _presents.TryGetValue(origin, out var before));
            _presents[origin] = present;
            if (isKnown && present + CommitTime >= before)
                continue;
            var to = new[] { Uuid7.LowestAt(present - (isKnown ? Uuid7.MaxDrift : CommitTime)), ValidId.First }.Max();
            if (isKnown && before - present > Uuid7.MaxDrift)
                Rewinds = Rewinds.Add(to);
            foreach (var (table, marks) in _settled.Where(s => s.Value[origin] > to).ToList())
            {
                (_settled[table], wentBack) = (Watermarks.Of(marks.Origins.Where(o => o.Key != origin)).With(origin, to), true);
                if (marks[origin] > Uuid7.Horizon(present))
                    left.Add((table, origin, marks[origin]));
            }
        }
        if (wentBack)
            Publish(now);
        // The rows that are now far ahead were handed on before.
        foreach (var (table, origin, mark) in left)
        {
            var below = table.ChangedAt is null ? await database.ReadAsync(c => WriteOrder.BelowStrays(c, table, origin), cancel) : mark;
            _passed[table] = PassedOf(table).With(origin, below < mark ? below : mark);
        }
        return wentBack;
    }

    private void Publish(DateTimeOffset now)
    {
        _seen = new(_settled);
        var withGaps = OriginsWithGaps();
        foreach (var ((table, origin), ids) in _recent.Where(recent => recent.Value.Count > 0))
        {
            // An origin whose clock is far behind writes below its earlier rows.
            var present = _clocks.PresentOf(origin, now);
            var isBehind = Uuid7.Horizon(present) < Uuid7.LowestAt(now);
            var end = Uuid7.LowestAt(isBehind ? present + CommitTime : now.AddMilliseconds(1));
            var ahead = ids.Keys.Where(id => id >= end && !ids[id] && !isBehind && !withGaps.Contains(origin));
            var highest = ids.Keys.Where(id => id < end).Append(ahead.OrderDescending().ElementAtOrDefault(MaxStrays)).Max();
            _seen[table] = _seen[table].With(origin, highest);
        }
        (Settled, Seen) = (Highest(_settled), Highest(_seen));
    }

    private static Watermarks Highest(Dictionary<Table, Watermarks> marks) =>
        marks
            .Where(table => table.Key.ChangedAt is null)
            .SelectMany(table => table.Value.Origins)
            .Aggregate(Watermarks.None, (highest, origin) => highest.With(origin.Key, origin.Value));
}
