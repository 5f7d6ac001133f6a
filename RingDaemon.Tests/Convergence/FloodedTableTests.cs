using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Convergence;

/// <summary>The digests of a table that gets rows all the time, so that it has no quiet moment.</summary>
[Trait("Run", "slow")]
public sealed class FloodedTableTests(TestServers servers)
{
    private const int OldRows = 60_000,
        NewRows = 150;

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private readonly PausedClock _clock = new();
    private readonly ModelTable _table = new("post") { SliceRows = RangeReader.SliceRows };
    private int _newRows;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public Task MariaDB_notices_a_deletion_that_was_uncommitted_during_a_count() => LateCommitAsync(Engine.MariaDB);

    [Fact, Trait("Run", "all")]
    public Task MySQL_notices_a_deletion_that_was_uncommitted_during_a_count() => LateCommitAsync(Engine.MySQL);

    [Theory]
    [InlineData("deleted")]
    [InlineData("inserted")]
    [InlineData("deleted while a count is lost")]
    public async Task An_old_row_is_noticed_at_once_without_reading_all_rows(string change)
    {
        var kept = await FloodedAsync();
        var read = _table.RowsDigested;
        if (change == "inserted")
            _table.Insert(OldKey(7000) + 1);
        else
            _table.Delete(OldKey(7000));
        if (change == "deleted while a count is lost")
            _table.LoseCount();

        await kept.RefreshAsync(null, whole: false, Cancel);

        Assert.Equal(OldTruth(), kept.Tree.Of(0, NewKey(0) - 1));
        Assert.InRange(_table.RowsDigested - read, 1, OldRows / 2);
    }

    [Fact]
    public async Task New_statistics_make_it_read_all_rows_also_during_a_flood()
    {
        var kept = await FloodedAsync();
        _table.Update(OldKey(7000), 77);
        _table.MakeStatistics();

        await kept.RefreshAsync(null, whole: false, Cancel);

        Assert.Equal(OldTruth(), kept.Tree.Of(0, NewKey(0) - 1));
    }

    [Fact]
    public async Task A_flood_of_rows_with_old_keys_is_a_flood_too()
    {
        _table.BeforeCounters = () => Write(NewRows);
        _clock.Elapsed += TimeSpan.FromHours(1);
        var pace = new ReadingPace(_table, _clock);
        Assert.True(await pace.IsFloodedAsync("post", Cancel));
        _table.BeforeCounters = null;
        Assert.False(await pace.IsFloodedAsync("post", Cancel));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_updated_row_leaves_the_digests_unproven_until_the_flood_ends_or_all_rows_are_requested(bool whole)
    {
        var kept = await FloodedAsync();
        var settled = kept.SettledAt;
        _clock.Elapsed += TimeSpan.FromSeconds(1);
        _table.Update(OldKey(7000), 77);
        await kept.RefreshAsync(null, whole: false, Cancel);
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal((settled, 1), (kept.SettledAt, kept.WholeReads));

        if (!whole)
            _table.BeforeCounters = null;
        var asked = _clock.GetUtcNow();
        await kept.RefreshAsync(null, whole, Cancel);

        Assert.Equal(OldTruth(), kept.Tree.Of(0, NewKey(0) - 1));
        Assert.True(kept.SettledAt >= asked);
    }

    [Theory]
    [InlineData(1000, 100, 300)]
    [InlineData(1000, 5000, 500)]
    [InlineData(10, 100, 0)]
    public async Task Only_a_flood_causes_pauses_and_their_length_follows_the_work(int rows, int work, int pause)
    {
        _table.BeforeCounters = () => Write(rows);
        var pace = new ReadingPace(_table, _clock);
        await pace.IsFloodedAsync("post", Cancel);
        Assert.Equal(TimeSpan.FromMilliseconds(pause), await PauseAfterAsync(pace, TimeSpan.FromMilliseconds(work)));
    }

    [Fact]
    public async Task Pauses_take_at_most_two_of_six_minutes()
    {
        _table.BeforeCounters = () => Write(NewRows);
        var (pace, paused) = (new ReadingPace(_table, _clock), TimeSpan.Zero);
        while (_clock.Elapsed < TimeSpan.FromMinutes(6))
            paused += await PauseAfterAsync(pace, TimeSpan.FromMilliseconds(400));
        Assert.InRange(paused.TotalSeconds, 110, 120.5);
    }

    private async Task<TimeSpan> PauseAfterAsync(ReadingPace pace, TimeSpan work)
    {
        var began = _clock.GetTimestamp();
        _clock.Elapsed += work;
        await pace.PauseAsync("post", began, Cancel);
        return _clock.GetElapsedTime(began) - work;
    }

    private async Task LateCommitAsync(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        using var deleter = server.LoginAsAdmin();
        await server.AdminAsync("SET GLOBAL innodb_stats_auto_recalc = OFF");
        foreach (var keys in Enumerable.Range(0, OldRows).Select(OldKey).Chunk(5000))
            await server.AdminAsync(Insert(keys));
        var reader = new Flooding(new RangeReader(daemon, server.Settings));
        var kept = new DigestedTable("post", reader, _clock);
        await kept.RefreshAsync(null, whole: false, Cancel);
        var before = (kept.SettledAt, kept.WholeReads);
        reader.WriteAsync = () => server.AdminAsync(Insert(Enumerable.Range(0, NewRows).Select(_ => NewKey(_newRows++))));
        _clock.Elapsed += TimeSpan.FromSeconds(1);

        await deleter.RunAsync(c => c.Execute($"BEGIN; DELETE FROM connect.post WHERE id = 0x{OldKey(7000):x32}"), Soon, Cancel);
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(OldRows, kept.Tree.Of(0, NewKey(0) - 1).Rows);

        await deleter.RunAsync(c => c.Execute("COMMIT"), Soon, Cancel);
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(OldRows - 1, kept.Tree.Of(0, NewKey(0) - 1).Rows);
        Assert.Equal(before, (kept.SettledAt, kept.WholeReads));

        static string Insert(IEnumerable<UInt128> keys) =>
            "INSERT INTO connect.post (id, node, topic_id, author_id, body) VALUES "
            + string.Join(',', keys.Select(key => $"(0x{key:x32}, 1, 0x{key:x32}, 0x{key:x32}, 'text')"));
    }

    /// <summary>Digests that were proven just before a flood began.</summary>
    private async Task<DigestedTable> FloodedAsync()
    {
        _table.Clock = () => _clock.GetUtcNow().UtcDateTime;
        for (var i = 0; i < OldRows; i++)
            _table.Insert(OldKey(i));
        var kept = new DigestedTable("post", _table, _clock);
        await kept.RefreshAsync(null, whole: false, Cancel);
        _table.BeforeCounters = () => Write(NewRows);
        return kept;
    }

    private void Write(int rows)
    {
        for (var i = 0; i < rows; i++)
            _table.Insert(NewKey(_newRows++));
    }

    private RangeDigest OldTruth() => _table.TruthBefore(NewKey(0));

    private static UInt128 OldKey(int number) => KeyPrefix.KeyOf(PausedClock.Start.AddDays(-10).AddSeconds(number));

    private static UInt128 NewKey(int number) => KeyPrefix.KeyOf(PausedClock.Start) + (uint)number;

    /// <summary>Advances only by delays, which end at once. So rates do not depend on the machine's speed.</summary>
    private sealed class PausedClock : TimeProvider
    {
        public static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeMilliseconds(0x01A0_0000_0000);

        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => Start + Elapsed;

        public override long GetTimestamp() => Elapsed.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Elapsed += dueTime;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }

    /// <summary>Writes before each reading of counters.</summary>
    private sealed class Flooding(IRangeReader reader) : IRangeReader
    {
        public Func<Task> WriteAsync { get; set; } = () => Task.CompletedTask;

        public async Task<ModificationCounters?> CountersAsync(CancellationToken cancel, string? table = null)
        {
            await WriteAsync();
            return await reader.CountersAsync(cancel, table);
        }

        public Task<long> CountBetweenAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel) =>
            reader.CountBetweenAsync(table, first, last, cancel);

        public Task<List<PrefixCount>> CountAsync(string table, UInt128 from, int digits, CancellationToken cancel) =>
            reader.CountAsync(table, from, digits, cancel);

        public Task<long> CountBeforeAsync(string table, UInt128 key, CancellationToken cancel) =>
            reader.CountBeforeAsync(table, key, cancel);

        public Task<List<PrefixDigest>> DigestAsync(string table, UInt128 first, UInt128 last, int digits, CancellationToken cancel) =>
            reader.DigestAsync(table, first, last, digits, cancel);

        public Task<Dictionary<string, List<PrefixDigest>>> DigestSmallAsync(
            IReadOnlyCollection<string> tables,
            CancellationToken cancel
        ) => reader.DigestSmallAsync(tables, cancel);

        public Task<Slice?> SliceAsync(string table, UInt128 from, CancellationToken cancel) => reader.SliceAsync(table, from, cancel);
    }
}
