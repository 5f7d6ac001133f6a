using System.Collections.Concurrent;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Rows;

/// <summary>
/// When the rows were written whose ids are ahead of the clock (docs/internals/ids.md). Ids decide which row wins. Dates stand for them
/// wherever an id means a time: in lists, for read marks, and for what expires. A date is an id too. Thread-safe.
/// </summary>
public sealed class RowDates(BoardDatabase database, Versions versions, Uuid7 ids, TimeProvider time) : IProjection
{
    /// <summary>If more rows are ahead, none gets a date, because this clock is probably behind. Each takes about 200 bytes.</summary>
    public const int MaxAhead = 50_000;

    private static readonly string OfNotes = $"FROM read_mark dated WHERE dated.account_id = 0x{IdNotes.Account:N}";

    private readonly ConcurrentDictionary<Guid, Guid> _dates = [],
        _rows = [];

    // Used only in the feed's turn.
    private readonly SortedSet<Guid> _sorted = [];
    private Guid _lastHorizon,
        _highestHorizon;

    private long _highestMilliseconds,
        _restartedMilliseconds;

    /// <inheritdoc cref="Uuid7.Horizon"/>
    public Guid Horizon => Uuid7.Horizon(time.GetUtcNow());

    /// <summary>Some row with a date is ahead.</summary>
    public bool Any => Interlocked.Read(ref _highestMilliseconds) >= Uuid7.TimeOf(Horizon).ToUnixTimeMilliseconds();

    /// <summary>The rows for which <see cref="Of"/> has changed. The directory of topics clears it in the feed's turn.</summary>
    internal HashSet<Guid> Changed { get; } = [];

    /// <summary>When this node first saw rows that have no date yet.</summary>
    internal ConcurrentDictionary<Guid, Guid> Arrivals { get; } = [];

    /// <summary>The time of the latest <see cref="IdNotes.Restart"/> that has arrived.</summary>
    internal DateTimeOffset RestartedAt => DateTimeOffset.FromUnixTimeMilliseconds(Interlocked.Read(ref _restartedMilliseconds));

    /// <summary>Wakes <see cref="RowDating"/>.</summary>
    internal WakeSignal Undated { get; } = new();

    /// <summary>The date of a row while its id is ahead, else its id. So dates from a clock that was behind end with that fault.</summary>
    public Guid Of(Guid id) => _dates.TryGetValue(id, out var date) && id > Horizon ? date : id;

    /// <summary>What orders a post in its topic: its date, unless that would put it before the first post. So a topic that is ahead
    /// itself keeps the order of its ids, which all its replies follow.</summary>
    public Guid PlaceOf(Guid post, Guid topic) => Any && Of(post) is var date && date > topic ? date : post;

    /// <summary>The date of a row, also after the time of its id; else its id. For what must not become valid again then.</summary>
    public Guid Earliest(Guid id) => _dates.GetValueOrDefault(id, id);

    /// <summary>True if the row has a date, and that is older.</summary>
    public bool IsOlderThan(Guid id, TimeSpan age) => _dates.TryGetValue(id, out var date) && Uuid7.TimeOf(date) + age < time.GetUtcNow();

    /// <summary>The id of the row with this result of <see cref="Of"/>.</summary>
    public Guid RowOf(Guid date) => _rows.GetValueOrDefault(date, date);

    /// <summary><see cref="Of"/> in SQL. The query needs <see cref="Horizon"/> as <c>@horizon</c>.</summary>
    /// <param name="column">A constant with an alias, never input.</param>
    public string Sql(string column) => Any ? $"IF({column} <= @horizon, {column}, {EarliestSql(column)})" : column;

    /// <summary>Splits a query that pages by <see cref="Sql"/>, so that the rows with right times are still read from an index.</summary>
    /// <inheritdoc cref="Sql" path="/param"/>
    /// <returns>For each part its dates, and a further condition or an empty string.</returns>
    public (string Date, string Which)[] Parts(string column) =>
        Any ? [(column, $"AND {column} <= @horizon"), (EarliestSql(column), $"AND {column} > @horizon")] : [(column, "")];

    /// <summary><see cref="Earliest"/> in SQL.</summary>
    /// <inheritdoc cref="Sql" path="/param"/>
    public static string EarliestSql(string column) =>
        $"COALESCE((SELECT MIN(dated.up_to) {OfNotes} AND dated.subject_id = {column} AND dated.up_to < {column}), {column})";

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var notes = changes.Where(c => c.Table == CoreTables.ReadMark && c.IdIn("account_id") == IdNotes.Account).ToList();
        foreach (var some in notes.Select(c => $"0x{c.IdIn("subject_id"):N}").Chunk(ChangeCursor.RowsAtOnce))
            Changed.UnionWith(
                (await ReadAsync($"AND dated.subject_id IN ({string.Join(',', some)})", cancel)).Where(Add).Select(d => d.Row)
            );
        foreach (var restart in notes.Where(c => c.IdIn("subject_id") == IdNotes.Account))
            Interlocked.Exchange(ref _restartedMilliseconds, Uuid7.TimeOf(restart.Id).ToUnixTimeMilliseconds());
        var (horizon, before) = (Horizon, _lastHorizon);
        Changed.UnionWith(before < horizon ? _sorted.GetViewBetween(before, horizon) : _sorted.GetViewBetween(horizon, before));
        if (Changed.Count > 0)
            versions.AddAll();
        var undated = changes.Where(c => c.Id > horizon && IdNotes.Dated.Contains(c.Table) && Earliest(c.Id) > horizon).ToList();
        // A row that was not ahead before this clock was set back has arrived earlier.
        foreach (var row in undated.Where(c => c.Id > _highestHorizon).Take(MaxAhead - Arrivals.Count))
            Arrivals.TryAdd(row.Id, ids.Next());
        (_lastHorizon, _highestHorizon) = (horizon, horizon > _highestHorizon ? horizon : _highestHorizon);
        if (undated.Count > 0 || horizon < before)
            Undated.Wake();
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var found = await ReadAsync("", cancel);
        foreach (var gone in _dates.Except(found.Select(d => KeyValuePair.Create(d.Row, d.Date))).ToList())
            _dates.TryRemove(gone);
        _sorted.IntersectWith(_dates.Keys);
        found.ForEach(dated => Add(dated));
        _lastHorizon = Horizon;
        Undated.Wake();
    }

    /// <returns>False if it was known.</returns>
    private bool Add((Guid Row, Guid Date) dated)
    {
        if (Earliest(dated.Row) == dated.Date)
            return false;
        _rows[dated.Date] = dated.Row;
        _dates[dated.Row] = dated.Date;
        _sorted.Add(dated.Row);
        Interlocked.Exchange(ref _highestMilliseconds, Uuid7.TimeOf(_sorted.Max).ToUnixTimeMilliseconds());
        return true;
    }

    /// <summary>Several nodes can date a row. The earliest date counts.</summary>
    private Task<List<(Guid Row, Guid Date)>> ReadAsync(string which, CancellationToken cancel)
    {
        var sql = $"""
            SELECT dated.subject_id, MIN(dated.up_to) {OfNotes} {which} AND dated.up_to < dated.subject_id
            GROUP BY dated.subject_id ORDER BY dated.subject_id DESC LIMIT {2 * MaxAhead}
            """;
        return database.ReadAsync(
            c => c.QueryOnce<(byte[] Row, byte[] Date)>(sql).ConvertAll(d => (Ids.Of(d.Row), Ids.Of(d.Date))),
            cancel
        );
    }
}
