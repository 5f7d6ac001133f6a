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
    /// <summary>The maximum number of rows in one query.</summary>
    public const int RowsAtOnce = 2000;

    /// <summary>If more rows of a table are ahead of this node's clock, quick reads take that for the clock of their origin.</summary>
    private const int MaxStrays = 100;

    /// <summary>The time from the creation of an id to its commit, with reserve.</summary>
    private static readonly TimeSpan CommitTime = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Table, Watermarks> _settled = tables.ToDictionary(t => t, _ => start);

    /// <summary>The rows above the watermarks that were handed on, and whether their time had not come yet.</summary>
    private readonly HashSet<(Table Table, long Origin, Guid Id, bool IsEarly)> _recent = [];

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
    public async Task ReadAsync(Func<IReadOnlyList<RowChange>, Task> apply, bool quick, CancellationToken cancel)
    {
        var after = new Dictionary<Table, Watermarks>(quick ? _seen : _settled);
        for (var isFull = true; isFull; )
        {
            var (now, arrived) = (DateTimeOffset.UtcNow, Ids.Of(ValidId.LastArrived));
            var (rows, clocks) = await queries.BeyondAsync(after, quick ? arrived : Ids.Of(ValidId.Last), RowsAtOnce, cancel);
            if (NoteClocks(clocks))
            {
                after = new(_settled);
                continue;
            }
            isFull = rows.Count == RowsAtOnce;
            // An early row comes again when its time has come, because lists count a post only from then on.
            if (rows.FindAll(r => !_recent.Contains((r.Table, r.Origin, r.Id, r.Id > arrived))) is { Count: > 0 } fresh)
                await apply(fresh);
            var unsettled = rows.Where(r => !IsSettled(r.Id, clocks.GetValueOrDefault(r.Origin, now), now, 0))
                .CountBy(r => r.Origin)
                .ToDictionary();
            foreach (var (table, origin, id, _) in rows)
            {
                _recent.Add((table, origin, id, id > arrived));
                after[table] = after[table].With(origin, id);
                if (!quick && IsSettled(id, clocks.GetValueOrDefault(origin, now), now, unsettled.GetValueOrDefault(origin)))
                    _settled[table] = _settled[table].With(origin, id);
            }
            Publish();
        }
    }

    /// <param name="unsettled">The number of such rows of the origin. If they fill a query, its heartbeats are missing or its ids run
    /// ahead, and reading them again and again would cost too much.</param>
    private static bool IsSettled(Guid id, DateTimeOffset clock, DateTimeOffset now, int unsettled) =>
        Uuid7.TimeOf(id)
        < (unsettled == RowsAtOnce ? new[] { clock, now }.Max() + Uuid7.MaxDrift : new[] { clock, now }.Min() - CommitTime);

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
        _recent.RemoveWhere(row => row.Id <= _settled[row.Table][row.Origin]);
        _seen = new(_settled);
        var now = DateTimeOffset.UtcNow;
        foreach (var ids in _recent.Where(row => !row.IsEarly).GroupBy(row => (row.Table, row.Origin), row => row.Id))
        {
            var latest = ids.Where(id => Uuid7.TimeOf(id) <= now).Append(ids.OrderDescending().ElementAtOrDefault(MaxStrays)).Max();
            _seen[ids.Key.Table] = _seen[ids.Key.Table].With(ids.Key.Origin, latest);
        }
        (Settled, Seen) = (Highest(_settled), Highest(_seen));
    }

    private static Watermarks Highest(Dictionary<Table, Watermarks> marks) =>
        marks
            .Where(table => table.Key.ChangedAt is null)
            .SelectMany(table => table.Value.Origins)
            .Aggregate(Watermarks.None, (highest, origin) => highest.With(origin.Key, origin.Value));
}
