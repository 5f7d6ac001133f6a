using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Convergence;

/// <summary>The digests of a table that gets rows all the time, so that it has no quiet moment.</summary>
public sealed class FloodedTableTests(TestServers servers)
{
    private const int OldRows = 60_000,
        NewRows = ReadingPace.FloodRows + 100;

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private readonly StandingClock _clock = new();
    private readonly ModelTable _table = new("post") { HasGaps = true, SliceRows = RangeReader.SliceRows };
    private int _newRows;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public Task MariaDB_reads_only_the_new_rows_until_an_old_one_is_deleted() => BudgetAsync(Engine.MariaDB);

    [Fact, Trait("Run", "all")]
    public Task MySQL_reads_only_the_new_rows_until_an_old_one_is_deleted() => BudgetAsync(Engine.MySQL);

    [Theory]
    [InlineData("deleted", true)]
    [InlineData("deleted", false)]
    [InlineData("inserted", true)]
    [InlineData("inserted", false)]
    [InlineData("deleted before new statistics", true)]
    public async Task An_old_row_is_noticed_at_once_without_reading_all_rows(string change, bool hasGaps)
    {
        var kept = await FloodedAsync();
        var read = _table.RowsDigested;
        _table.HasGaps = hasGaps;
        if (change == "inserted")
            _table.Insert(OldKey(7000) + 1);
        else
            _table.Delete(OldKey(7000));
        if (change == "deleted before new statistics")
            _table.MakeStatistics();

        await kept.RefreshAsync(null, whole: false, Cancel);

        Assert.Equal(OldTruth(), kept.Tree.Of(0, NewKey(0) - 1));
        Assert.InRange(_table.RowsDigested - read, 1, OldRows / 2);
    }

    [Fact]
    public async Task After_one_count_of_all_rows_only_the_new_ones_are_counted_again()
    {
        var kept = await FloodedAsync();
        _table.Flush();
        await kept.RefreshAsync(null, whole: false, Cancel);
        var counted = _table.RowsCounted;
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.InRange(_table.RowsCounted - counted, 1, 10 * NewRows);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_updated_row_leaves_the_digests_unproven_until_the_flood_ends_or_all_rows_are_requested(bool whole)
    {
        var kept = await FloodedAsync();
        var settled = kept.SettledAt;
        _clock.Now += TimeSpan.FromSeconds(1);
        _table.Update(OldKey(7000), 77);
        await kept.RefreshAsync(null, whole: false, Cancel);
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal((settled, 1), (kept.SettledAt, kept.WholeReads));

        if (!whole)
            _table.BeforeCount = _table.BeforeCountBetween = null;
        await kept.RefreshAsync(null, whole, Cancel);

        Assert.Equal(OldTruth(), kept.Tree.Of(0, NewKey(0) - 1));
        Assert.Equal((_clock.Now, true), (kept.SettledAt, kept.HasMark));
    }

    [Theory]
    [InlineData(NewRows, new[] { 300, 500 })]
    [InlineData(ReadingPace.FloodRows, new int[0])]
    public async Task Only_a_flood_causes_pauses_and_their_length_follows_the_work(int rows, int[] pauses)
    {
        for (var i = 0; i < rows; i++)
            _table.Insert(NewKey(i));
        var clock = new PauseLog(_clock.Now);
        var pace = new ReadingPace(_table, clock);
        foreach (var milliseconds in (int[])[100, 5000])
            await pace.PauseAsync("post", -milliseconds * clock.TimestampFrequency / 1000, Cancel);
        Assert.Equal(pauses, clock.Milliseconds);
    }

    private async Task BudgetAsync(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        using var writer = server.LoginAsAdmin();
        await server.AdminAsync("SET GLOBAL innodb_stats_auto_recalc = OFF");
        foreach (var keys in Enumerable.Range(0, OldRows).Select(OldKey).Chunk(5000))
            await server.AdminAsync(Insert(keys));
        var reader = new Flooding(new RangeReader(daemon, server.Settings));
        var kept = new DigestedTable("post", reader, _clock);
        // The counters of a server that has just started prove nothing.
        await Eventually.IsTrueAsync(async () =>
        {
            var reads = kept.WholeReads;
            await kept.RefreshAsync(null, whole: false, Cancel);
            return kept.HasMark && kept.WholeReads == reads;
        });
        var wholeReads = kept.WholeReads;
        await server.AdminAsync(Insert(Enumerable.Range(0, NewRows).Select(_ => NewKey(_newRows++))));
        // As on a busy server, there is always an uncommitted row.
        reader.WriteAsync = () => writer.RunAsync(c => c.Execute($"COMMIT; BEGIN; {Insert([NewKey(_newRows++)])}"), Soon, Cancel);

        _clock.Now += TimeSpan.FromSeconds(1);
        var before = await RowsReadAsync();
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.InRange(await RowsReadAsync() - before, NewRows, OldRows / 4);
        Assert.Equal(_clock.Now, kept.SettledAt);

        await server.AdminAsync($"DELETE FROM connect.post WHERE id = 0x{OldKey(7000):x32}");
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal((OldRows - 1, wholeReads), (kept.Tree.Of(0, NewKey(0) - 1).Rows, kept.WholeReads));

        before = await RowsReadAsync();
        await kept.RefreshAsync(null, whole: false, Cancel);
        Assert.InRange(await RowsReadAsync() - before, NewRows, OldRows / 4);

        async Task<long> RowsReadAsync() =>
            Convert.ToInt64((await server.AdminRowAsync("SHOW GLOBAL STATUS LIKE 'Handler_read_next'"))["Value"]);

        static string Insert(IEnumerable<UInt128> keys) =>
            "INSERT INTO connect.post (id, node, topic_id, author_id, body) VALUES "
            + string.Join(',', keys.Select(key => $"(0x{key:x32}, 1, 0x{key:x32}, 0x{key:x32}, 'text')"));
    }

    /// <summary>Digests that were proven just before a flood began.</summary>
    private async Task<DigestedTable> FloodedAsync()
    {
        for (var i = 0; i < OldRows; i++)
            _table.Insert(OldKey(i));
        var kept = new DigestedTable("post", _table, _clock);
        await kept.RefreshAsync(null, whole: false, Cancel);
        Write(NewRows);
        _table.BeforeCount = () => Write(NewRows / 2);
        _table.BeforeCountBetween = () => Write(1);
        return kept;

        void Write(int rows)
        {
            for (var i = 0; i < rows; i++)
                _table.Insert(NewKey(_newRows++));
        }
    }

    private RangeDigest OldTruth() => _table.TruthBefore(NewKey(0));

    private static UInt128 OldKey(int number) => KeyPrefix.KeyOf(StandingClock.Start.AddDays(-10).AddSeconds(number));

    private static UInt128 NewKey(int number) => KeyPrefix.KeyOf(StandingClock.Start) + (uint)number;

    /// <summary>Keys stay new, however slow the machine is.</summary>
    private sealed class StandingClock : TimeProvider
    {
        public static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeMilliseconds(0x01A0_0000_0000);

        public DateTimeOffset Now { get; set; } = Start;

        public override DateTimeOffset GetUtcNow() => Now;
    }

    private sealed class PauseLog(DateTimeOffset now) : TimeProvider
    {
        public List<int> Milliseconds { get; } = [];

        public override DateTimeOffset GetUtcNow() => now;

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Milliseconds.Add((int)dueTime.TotalMilliseconds);
            return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
        }
    }

    /// <summary>Writes before each reading of counters or of committed rows.</summary>
    private sealed class Flooding(IRangeReader reader) : IRangeReader
    {
        public Func<Task> WriteAsync { get; set; } = () => Task.CompletedTask;

        public async Task<ModificationCounters?> CountersAsync(CancellationToken cancel, string? table = null)
        {
            await WriteAsync();
            return await reader.CountersAsync(cancel, table);
        }

        public async Task<long> CountBetweenAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel)
        {
            await WriteAsync();
            return await reader.CountBetweenAsync(table, first, last, cancel);
        }

        public Task<List<PrefixCount>> CountAsync(string table, UInt128 from, int digits, CancellationToken cancel) =>
            reader.CountAsync(table, from, digits, cancel);

        public Task<long> CountBeforeAsync(string table, UInt128 key, CancellationToken cancel) =>
            reader.CountBeforeAsync(table, key, cancel);

        public Task<Tally> TallyAsync(string table, UInt128 from, CancellationToken cancel) => reader.TallyAsync(table, from, cancel);

        public Task<List<PrefixDigest>> DigestAsync(string table, UInt128 first, UInt128 last, int digits, CancellationToken cancel) =>
            reader.DigestAsync(table, first, last, digits, cancel);

        public Task<Dictionary<string, List<PrefixDigest>>> DigestSmallAsync(
            IReadOnlyCollection<string> tables,
            CancellationToken cancel
        ) => reader.DigestSmallAsync(tables, cancel);

        public Task<Slice?> SliceAsync(string table, UInt128 from, CancellationToken cancel) => reader.SliceAsync(table, from, cancel);
    }
}
