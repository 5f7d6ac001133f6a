using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>
/// A position in the rows of some tables. An origin commits its ids in order, so one watermark for each origin tells what is new. But a
/// row with an id ahead of the clock would hide all rows until then. So a watermark stays behind the origin's last heartbeat, which
/// arrives in order with its rows, and the few rows above it are remembered one by one (docs/change-feed.md). One call at a time.
/// </summary>
/// <param name="start">A stored <see cref="Settled"/>.</param>
public sealed class ChangeCursor(BoardDatabase database, ChangeQueries queries, IEnumerable<Table> tables, Watermarks start)
{
    /// <summary>The maximum number of rows of a table in one query.</summary>
    public const int RowsAtOnce = 2000;

    /// <summary>If more rows are ahead of this node's clock, they are no strays, but show the clock of their origin.</summary>
    private const int MaxStrays = 100;

    /// <summary>The time from the creation of an id to its commit, with reserve.</summary>
    private static readonly TimeSpan CommitTime = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Table, Watermarks> _settled = tables.ToDictionary(t => t, _ => start);

    /// <summary>The rows above the watermarks that were handed on, and whether their time had not come yet.</summary>
    private readonly Dictionary<(Table Table, long Origin), Dictionary<Guid, bool>> _recent = [];

    private Dictionary<Table, Watermarks> _seen = [];

    /// <summary>For each origin, the time of the last heartbeat that has arrived, by its own clock.</summary>
    private volatile Dictionary<long, DateTimeOffset> _clocks = [];

    /// <summary>All rows up to here were handed on, and no further ones will come. It is about two seconds behind, and stays so
    /// for a node that has failed.</summary>
    public Watermarks Settled { get; private set; } = start;

    /// <summary>The latest rows that were handed on, without those that are ahead of the clock.</summary>
    public Watermarks Seen { get; private set; } = start;

    /// <summary>True if one of these origins can have written this id after its last heartbeat that has arrived.</summary>
    public bool MayArrive(Guid id, IEnumerable<long> origins) =>
        id.Version == 7
        && id <= Ids.Of(ValidId.LastArrived)
        && origins.Any(origin => _clocks.TryGetValue(origin, out var clock) && Uuid7.TimeOf(id) >= clock - CommitTime);

    /// <summary>Goes to the latest settled rows.</summary>
    /// <param name="onlyBack">Skips no row. After a repair, rows that the server has lost can arrive again.</param>
    public async Task SeekAsync(bool onlyBack, CancellationToken cancel)
    {
        var last = Uuid7.LowestAt(DateTimeOffset.UtcNow - CommitTime);
        foreach (var table in _settled.Keys.Where(queries.Has).ToList())
        {
            var newest = await database.ReadAsync(c => ChangeQueries.Newest(c, table, last), cancel);
            _settled[table] = onlyBack ? _settled[table].AtMost(newest) : newest;
        }
        _recent.Clear();
        Publish();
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
        for (var hasMore = true; hasMore; )
        {
            var (now, arrived) = (DateTimeOffset.UtcNow, Ids.Of(ValidId.LastArrived));
            (var rows, hasMore, var clocks) = await queries.BeyondAsync(after, quick ? arrived : Ids.Of(ValidId.Last), RowsAtOnce, cancel);
            if (NoteClocks(clocks))
            {
                (after, hasMore) = (new(_settled), true);
                continue;
            }
            if (rows.FindAll(row => IsNew(row, arrived)) is { Count: > 0 } fresh)
                await apply(fresh);
            foreach (var origin in rows.GroupBy(row => row.Origin))
            {
                DateTimeOffset[] both = [clocks.GetValueOrDefault(origin.Key, now), now];
                var limit = Uuid7.LowestAt(both.Min() - CommitTime);
                // Reading so many rows again and again would cost too much. Strays are among the last ones.
                if ((unsettled[origin.Key] = unsettled.GetValueOrDefault(origin.Key) + origin.Count(row => row.Id >= limit)) >= RowsAtOnce)
                    limit = new[]
                    {
                        Uuid7.LowestAt(both.Max() + Uuid7.MaxDrift),
                        origin.SkipLast(MaxStrays).LastOrDefault()?.Id ?? limit,
                    }.Min();
                foreach (var table in origin.GroupBy(row => row.Table))
                {
                    after[table.Key] = after[table.Key].With(origin.Key, table.Last().Id);
                    Remember(table.Key, origin.Key, table, quick ? Guid.Empty : limit, arrived);
                }
            }
            Publish();
            if (hasMore && stops())
                return false;
        }
        return true;
    }

    /// <summary>An early row is new again when its time has come, because lists count a post only from then on.</summary>
    private bool IsNew(RowChange row, Guid arrived) =>
        !_recent.TryGetValue((row.Table, row.Origin), out var ids)
        || !ids.TryGetValue(row.Id, out var wasEarly)
        || (wasEarly && row.Id <= arrived);

    /// <param name="limit">Rows below this id are settled.</param>
    private void Remember(Table table, long origin, IEnumerable<RowChange> rows, Guid limit, Guid arrived)
    {
        var settled = rows.LastOrDefault(row => row.Id < limit)?.Id ?? Guid.Empty;
        _settled[table] = _settled[table].With(origin, settled);
        var ids = _recent[(table, origin)] = _recent.GetValueOrDefault((table, origin)) ?? [];
        foreach (var id in ids.Keys.Where(id => id <= settled))
            ids.Remove(id);
        foreach (var row in rows.Where(row => row.Id > settled))
            ids[row.Id] = row.Id > arrived;
    }

    /// <summary>True if watermarks had to go back, because the clock of an origin was set back, or is behind the assumed one.</summary>
    private bool NoteClocks(Dictionary<long, DateTimeOffset> clocks)
    {
        var wentBack = false;
        foreach (var (origin, clock) in clocks.Where(c => c.Value + CommitTime < _clocks.GetValueOrDefault(c.Key, DateTimeOffset.MaxValue)))
        {
            var to = Uuid7.LowestAt(clock - (_clocks.ContainsKey(origin) ? Uuid7.MaxDrift : CommitTime));
            foreach (var (table, marks) in _settled.Where(s => s.Value[origin] > to).ToList())
                (_settled[table], wentBack) = (Watermarks.Of(marks.Origins.Where(o => o.Key != origin)).With(origin, to), true);
        }
        _clocks = clocks;
        return wentBack;
    }

    private void Publish()
    {
        _seen = new(_settled);
        var now = Uuid7.LowestAt(DateTimeOffset.UtcNow.AddMilliseconds(1));
        foreach (var ((table, origin), ids) in _recent.Where(recent => recent.Value.Count > 0))
        {
            var ahead = ids.Keys.Where(id => id >= now && !ids[id]).OrderDescending().ElementAtOrDefault(MaxStrays);
            _seen[table] = _seen[table].With(origin, ids.Keys.Where(id => id < now).Append(ahead).Max());
        }
        (Settled, Seen) = (Highest(_settled), Highest(_seen));
    }

    private static Watermarks Highest(Dictionary<Table, Watermarks> marks) =>
        marks
            .Where(table => table.Key.ChangedAt is null)
            .SelectMany(table => table.Value.Origins)
            .Aggregate(Watermarks.None, (highest, origin) => highest.With(origin.Key, origin.Value));
}
