using System.Diagnostics;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Convergence;

/// <summary>A table in memory. It counts modifications as InnoDB does and shows only committed rows.</summary>
/// <param name="names">All of these tables have its rows and counters.</param>
public sealed class ModelTable(params IReadOnlyList<string> names) : IRangeReader
{
    private static readonly DateTime Started = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly SortedDictionary<UInt128, ulong> _rows = [];
    private readonly Dictionary<UInt128, ulong> _inFlight = [];
    private long _modified = 5;
    private long _flushes;
    private DateTime _statistics = Started;

    /// <summary>Rows in one slice. It is small, so that few rows make many slices.</summary>
    public int SliceRows { get; init; } = 300;

    /// <summary>The server's clock.</summary>
    public Func<DateTime> Clock { get; set; } = Running();

    /// <summary>Runs before each count, so that a test can write during a refresh.</summary>
    public Action? BeforeCount { get; set; }

    /// <summary>Runs before each reading of the counters.</summary>
    public Action? BeforeCounters { get; set; }

    /// <summary>Runs after small tables were read together.</summary>
    public Action? AfterSmall { get; set; }

    public bool ShowsCounters { get; set; } = true;

    /// <summary>Open transactions that have changed only other tables.</summary>
    public int OtherTransactions { get; set; }

    public int CounterReads { get; private set; }

    /// <summary>The number of tables in all these reads together.</summary>
    public int CountedTables { get; private set; }

    public long RowsDigested { get; private set; }

    public IReadOnlyDictionary<UInt128, ulong> Rows => _rows;

    public RangeDigest Truth => SumOf(_rows);

    public RangeDigest TruthBefore(UInt128 key) => SumOf(_rows.Where(row => row.Key < key));

    public void Insert(UInt128 key, ulong content = 1)
    {
        _rows.Add(key, content);
        _modified++;
    }

    public void Delete(UInt128 key)
    {
        if (_rows.Remove(key))
            _modified++;
    }

    public void Update(UInt128 key, ulong content)
    {
        _rows[key] = content;
        _modified++;
    }

    /// <summary>Advances with real time: a server whose uptime stands still would look restarted.</summary>
    private static Func<DateTime> Running()
    {
        var began = Stopwatch.GetTimestamp();
        return () => Started.AddHours(1) + Stopwatch.GetElapsedTime(began);
    }

    /// <summary>Inserts a row and counts it, but does not commit it.</summary>
    public void Begin(UInt128 key)
    {
        _inFlight.Add(key, 1);
        _modified++;
    }

    public void Commit()
    {
        foreach (var (key, content) in _inFlight)
            _rows.Add(key, content);
        _inFlight.Clear();
    }

    public void Rollback() => _inFlight.Clear();

    /// <summary>Two threads that increment the counter at the same moment can lose a count.</summary>
    public void LoseCount() => _modified--;

    /// <summary>Like ANALYZE TABLE, or an automatic update of the statistics. Both reset the counter.</summary>
    public void MakeStatistics() => (_modified, _statistics) = (0, Clock());

    /// <summary>Like FLUSH TABLES, which resets the counter.</summary>
    public void Flush() => (_modified, _flushes) = (0, _flushes + 1);

    public Task<ModificationCounters?> CountersAsync(CancellationToken cancel, string? table = null)
    {
        BeforeCounters?.Invoke();
        CounterReads++;
        var read = table is null ? names : [table];
        CountedTables += read.Count;
        var now = Clock();
        return Task.FromResult(
            ShowsCounters
                ? new ModificationCounters(
                    now,
                    now - Started,
                    _flushes,
                    _inFlight.Count + OtherTransactions,
                    [.. read.Select(name => new TableCounters(name, 7, true, _modified, null, _statistics))]
                )
                : null
        );
    }

    public Task<List<PrefixCount>> CountAsync(string table, UInt128 from, int digits, CancellationToken cancel)
    {
        BeforeCount?.Invoke();
        return Task.FromResult(
            _rows
                .Where(r => r.Key >= from)
                .GroupBy(r => KeyPrefix.Of(r.Key, digits))
                .Select(g => new PrefixCount(g.Key, g.Count()))
                .ToList()
        );
    }

    public Task<long> CountBeforeAsync(string table, UInt128 key, CancellationToken cancel) =>
        Task.FromResult((long)_rows.Count(r => r.Key < key));

    public Task<long> CountBetweenAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel) =>
        Task.FromResult((long)_rows.Keys.Count(key => key >= first && key <= last));

    public Task<List<PrefixDigest>> DigestAsync(string table, UInt128 first, UInt128 last, int digits, CancellationToken cancel)
    {
        var rows = _rows.Where(r => r.Key >= first && r.Key <= last).ToList();
        RowsDigested += rows.Count;
        return Task.FromResult(
            rows.GroupBy(r => KeyPrefix.Of(r.Key, digits))
                .Select(g => new PrefixDigest(
                    g.Key,
                    g.Aggregate(default(RangeDigest), (sum, row) => sum + new RangeDigest(1, Hash(row.Key, row.Value)))
                ))
                .ToList()
        );
    }

    public async Task<Dictionary<string, List<PrefixDigest>>> DigestSmallAsync(IReadOnlyCollection<string> tables, CancellationToken cancel)
    {
        var parts = await DigestAsync("", 0, UInt128.MaxValue, 1, cancel);
        AfterSmall?.Invoke();
        return tables.Where(_ => _rows.Count <= RangeReader.SmallRows).ToDictionary(table => table, _ => parts);
    }

    public Task<Slice?> SliceAsync(string table, UInt128 from, CancellationToken cancel)
    {
        var keys = _rows.Keys.Where(k => k >= from).Take(SliceRows + 1).ToList();
        return Task.FromResult(
            keys.Count == 0
                ? null
                : (Slice?)Slice.Of(from, keys[0], keys.Count > SliceRows ? keys[^1] : _rows.Keys.Last(), more: keys.Count > SliceRows)
        );
    }

    private static RangeDigest SumOf(IEnumerable<KeyValuePair<UInt128, ulong>> rows) =>
        rows.Aggregate(default(RangeDigest), (sum, row) => sum + new RangeDigest(1, Hash(row.Key, row.Value)));

    private static ulong Hash(UInt128 key, ulong content)
    {
        var hash = System.Security.Cryptography.SHA256.HashData([.. KeyPrefix.Bytes(key), .. BitConverter.GetBytes(content)]);
        return BitConverter.ToUInt64(hash);
    }
}
