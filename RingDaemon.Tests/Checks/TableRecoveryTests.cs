using Connect.Node.Database;
using Connect.RingDaemon.Checks.Tables;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class TableRecoveryTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(false, 1, 5)]
    [InlineData(true, -1, 5)]
    public void An_empty_table_counts_as_dropped_only_if_it_had_rows_before_the_daemon_started(bool isDropped, params int[] rowSeconds)
    {
        var start = new DateTimeOffset(2026, 12, 25, 0, 0, 0, TimeSpan.Zero);
        var keys = rowSeconds.Select(s => Convert.ToHexStringLower(Uuid7.ToBytes(Uuid7.LowestAt(start.AddSeconds(s)))));
        Assert.Equal(isDropped, TableRecovery.HasRowsBefore(keys, start));
    }
}
