using Connect.RingDaemon.Convergence;

namespace Connect.RingDaemon.Tests.Convergence;

/// <summary>The digests that a node keeps of its own rows, tested with every kind of change to the table.</summary>
[Trait("Run", "slow")]
public sealed class DigestedTableTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private readonly ModelTable _table = new("post");
    private readonly DigestedTable _kept;

    public DigestedTableTests() => _kept = new("post", _table, TimeProvider.System);

    [Fact]
    public async Task No_rows_are_read_while_nobody_writes()
    {
        Fill(10_000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        var read = _table.RowsDigested;
        for (var i = 0; i < 5; i++)
            await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(read, _table.RowsDigested);
        Assert.Equal(1, _kept.WholeReads);
        Assert.InRange(_kept.Tree.Leaves.Count, 3, 200);
        Assert.All(_kept.Tree.Leaves, leaf => Assert.InRange(leaf.Sum.Rows, 1, DigestTree.MaxRows));
    }

    [Fact]
    public async Task Only_new_rows_are_read()
    {
        Fill(20_000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var read = _table.RowsDigested;
        for (var i = 0; i < 100; i++)
            _table.Insert(KeyAt(DateTimeOffset.UtcNow, i));
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.InRange(_table.RowsDigested - read, 100, 2 * DigestTree.MaxRows);
        Assert.Equal(1, _kept.WholeReads);
    }

    [Fact]
    public async Task Rows_that_arrive_late_are_found_by_counting()
    {
        Fill(20_000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        _table.Insert(KeyAt(DateTimeOffset.UtcNow.AddDays(-3), 1));
        _table.Insert(KeyAt(DateTimeOffset.UtcNow.AddMonths(-8), 2));
        _table.Insert(0);
        _table.Insert(UInt128.MaxValue);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.Equal(1, _kept.WholeReads);
    }

    /// <summary>An import inserts thousands of rows whose keys are older than all others.</summary>
    [Fact]
    public async Task Imported_rows_are_found_by_counting_and_the_others_are_not_read_again()
    {
        Fill(20_000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var read = _table.RowsDigested;
        for (var i = 0; i < 3000; i++)
            _table.Insert(KeyAt(DateTimeOffset.UnixEpoch.AddYears(30).AddHours(i * 7), i));
        for (var i = 0; i < 3000; i++)
            _table.Insert(KeyAt(DateTimeOffset.UnixEpoch, i));
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.Equal(1, _kept.WholeReads);
        Assert.InRange(_table.RowsDigested - read, 6000, 20_000);
        Assert.All(_kept.Tree.Leaves, leaf => Assert.InRange(leaf.Sum.Rows, 1, DigestTree.MaxRows));
    }

    [Fact]
    public async Task A_row_deleted_by_hand_is_found_by_counting()
    {
        Fill(20_000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var read = _table.RowsDigested;
        _table.Delete(_table.Rows.Keys.ElementAt(7000));
        _table.Insert(KeyAt(DateTimeOffset.UtcNow, 1));
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.Equal(1, _kept.WholeReads);
        Assert.InRange(_table.RowsDigested - read, 1, 3 * DigestTree.MaxRows);
    }

    [Fact]
    public async Task A_row_changed_by_hand_causes_a_read_of_the_whole_table()
    {
        Fill(5000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        _table.Update(_table.Rows.Keys.ElementAt(4000), 99);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.Equal(2, _kept.WholeReads);
    }

    [Fact]
    public async Task A_row_replaced_by_another_in_the_same_range_is_found()
    {
        Fill(5000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var victim = _table.Rows.Keys.ElementAt(2500);
        _table.Delete(victim);
        _table.Insert(victim + 1);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
    }

    [Theory]
    [InlineData("statistics")]
    [InlineData("flush")]
    [InlineData("restart")]
    public async Task Counters_that_were_reset_cause_a_read_of_the_whole_table(string how)
    {
        Fill(5000);
        var now = _table.Clock();
        _table.Clock = () => now;
        await _kept.RefreshAsync(null, whole: false, Cancel);
        for (var i = 0UL; i < 5; i++)
            _table.Update(_table.Rows.Keys.ElementAt(100), 50 + i);
        if (how == "statistics")
            (now, _) = (now.AddSeconds(5), true);
        if (how == "statistics")
            _table.MakeStatistics();
        else if (how == "flush")
            _table.Flush();
        else
            now = now.AddMinutes(-50);
        for (var i = 0UL; i < 5; i++)
            _table.Update(_table.Rows.Keys.ElementAt(200), 50 + i); // the counter is back at its earlier value of five
        now = now.AddSeconds(5);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.Equal(2, _kept.WholeReads);
    }

    [Fact]
    public async Task An_open_transaction_is_not_counted_and_causes_no_whole_read()
    {
        Fill(5000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var settled = _kept.SettledAt;
        _table.Begin(KeyAt(DateTimeOffset.UtcNow, 1));
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(settled, _kept.SettledAt); // an open transaction delays the proof
        Assert.Equal(1, _kept.WholeReads);
        _table.Commit();
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.True(_kept.SettledAt > settled);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.Equal(1, _kept.WholeReads);
    }

    [Fact]
    public async Task An_open_transaction_in_another_table_does_not_delay_a_whole_read()
    {
        Fill(100);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var withoutTransaction = _table.CounterReads;
        _table.OtherTransactions = 1;
        await _kept.RefreshAsync(null, whole: true, Cancel);
        Assert.Equal(withoutTransaction, _table.CounterReads - withoutTransaction);
        Assert.True(_kept.HasMark);
    }

    [Fact]
    public async Task A_whole_read_gets_no_mark_while_the_table_has_uncommitted_rows()
    {
        Fill(100);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        _table.Begin(1);
        await _kept.RefreshAsync(null, whole: true, Cancel, mayWait: false);
        Assert.False(_kept.HasMark);
        _table.Commit();
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
    }

    [Fact]
    public async Task Rows_that_were_rolled_back_cause_one_read_of_the_whole_table()
    {
        Fill(5000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        _table.Begin(1);
        _table.Rollback();
        await _kept.RefreshAsync(null, whole: false, Cancel);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.Equal(2, _kept.WholeReads);
    }

    [Fact]
    public async Task During_constant_writes_the_digests_follow_the_rows_but_are_not_proven()
    {
        Fill(5000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var (settled, key) = (_kept.SettledAt, 0);
        _table.BeforeCount = () => _table.Insert(KeyAt(DateTimeOffset.UtcNow, key++));
        _table.BeforeCount();
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(settled, _kept.SettledAt);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        _table.BeforeCount = null;
        _table.Update(_table.Rows.Keys.ElementAt(10), 77);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
    }

    [Fact]
    public async Task Without_counters_a_changed_row_is_found_by_a_read_of_the_whole_table()
    {
        Fill(3000);
        _table.ShowsCounters = false;
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var settled = _kept.SettledAt;
        _table.Update(_table.Rows.Keys.ElementAt(10), 77);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(settled, _kept.SettledAt);
        Assert.NotEqual(_table.Truth, _kept.Tree.Total);
        await _kept.RefreshAsync(null, whole: true, Cancel);
        Assert.True(_kept.SettledAt > settled);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
    }

    [Fact]
    public async Task Rereading_in_steps_reaches_every_row_also_outside_the_known_ranges()
    {
        Fill(5000);
        _table.ShowsCounters = false;
        await _kept.RefreshAsync(null, whole: false, Cancel);
        _table.Update(_table.Rows.Keys.ElementAt(4321), 77);
        _table.Insert(0);
        _table.Insert(UInt128.MaxValue);
        _table.Delete(_table.Rows.Keys.ElementAt(1000));
        var steps = 0;
        while (!await _kept.RereadAsync(700, Cancel))
            steps++;
        Assert.InRange(steps, 3, 200);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
    }

    [Fact]
    public async Task Many_keys_in_one_millisecond_get_deeper_leaves()
    {
        for (var i = 0; i < 10_000; i++)
            _table.Insert(((UInt128)0x01A1_0000_0000_7000 << 64) | (UInt128)(ulong)i);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.Equal(_table.Truth, _kept.Tree.Total);
        Assert.All(_kept.Tree.Leaves, leaf => Assert.InRange(leaf.Sum.Rows, 1, DigestTree.MaxRows));
    }

    [Fact]
    public async Task On_a_slow_server_with_constant_writes_the_attempts_end_in_time()
    {
        var (clock, counts) = (new SteppedClock(), 0);
        var kept = new DigestedTable("post", _table, clock);
        _table.BeforeCount = () => _table.Insert(KeyAt(DateTimeOffset.UtcNow, counts++));
        _table.BeforeCount += () => clock.Seconds += 2;
        await kept.RefreshAsync(null, whole: true, Cancel);
        Assert.InRange(counts, 1, 4);
        Assert.Equal(_table.Truth, kept.Tree.Total);
    }

    [Fact]
    public async Task During_a_flood_of_writes_few_attempts_are_made_and_a_deleted_row_is_still_found()
    {
        Fill(5000);
        await _kept.RefreshAsync(null, whole: false, Cancel);
        var (counts, key) = (0, 0);
        _table.BeforeCount = () =>
        {
            counts++;
            for (var i = 0; i < 150; i++)
                _table.Insert(KeyAt(DateTimeOffset.UtcNow, key++));
        };
        _table.Delete(_table.Rows.Keys.ElementAt(10));
        await _kept.RefreshAsync(null, whole: false, Cancel);
        Assert.InRange(counts, 1, 5);
        Assert.Equal((_table.Truth, 1), (_kept.Tree.Total, _kept.WholeReads));
    }

    [Fact]
    public async Task Counters_that_have_waited_for_other_tables_do_not_look_like_a_restart_and_prove_only_their_time()
    {
        Fill(100);
        var clock = new SteppedClock();
        var kept = new DigestedTable("post", _table, clock);
        await kept.RefreshAsync(null, whole: false, Cancel);
        var counters = await _table.CountersAsync(Cancel);
        clock.Seconds = 600;
        await kept.RefreshAsync(counters, whole: false, Cancel, age: TimeSpan.FromSeconds(600));
        Assert.Equal(1, kept.WholeReads);
        Assert.True(kept.SettledAt <= clock.GetUtcNow().AddSeconds(-600));
    }

    private sealed class SteppedClock : TimeProvider
    {
        public int Seconds { get; set; }

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }

    private void Fill(int rows)
    {
        var at = DateTimeOffset.UtcNow.AddHours(-rows / 100.0);
        for (var i = 0; i < rows; i++)
            _table.Insert(KeyAt(at.AddSeconds(i * 35.0), i));
    }

    private static UInt128 KeyAt(DateTimeOffset at, int i) =>
        ((UInt128)(ulong)at.ToUnixTimeMilliseconds() << 80) | ((UInt128)0x7000 << 64) | (UInt128)(ulong)i;
}
