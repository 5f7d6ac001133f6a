using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Tests.Daemon;

namespace Connect.RingDaemon.Tests.Convergence;

[Trait("Run", "slow")]
public sealed class TableDigestsTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Small_tables_are_read_together_unless_a_row_changes_meanwhile(bool changes)
    {
        var tables = new ModelTable(BoardSchema.Tables);
        tables.Insert(1);
        tables.AfterSmall = changes ? () => tables.Update(1, 2) : null;
        var server = new FakeServer();
        server.Identity = server.Identity with { SchemaStep = BoardSchema.Steps.Count };
        using var digests = new TableDigests(tables, server, new NodeSettings { Name = "n1" }, TimeProvider.System);

        await digests.ReadFirstAsync(TimeSpan.Zero, TestContext.Current.CancellationToken);
        var read = await digests.ReadAsync(whole: false, TestContext.Current.CancellationToken);

        Assert.All(read.Tables, table => Assert.Equal($"{tables.Truth.Digest:x16}", table.Digest));
        Assert.Equal(changes, tables.CounterReads > 3);
    }

    [Fact]
    public async Task A_reading_of_all_tables_waits_only_once_for_a_transaction_that_stays_open()
    {
        var tables = new ModelTable(BoardSchema.Tables) { OtherTransactions = 1 };
        var server = new FakeServer();
        server.Identity = server.Identity with { SchemaStep = BoardSchema.Steps.Count };
        using var digests = new TableDigests(tables, server, new NodeSettings { Name = "n1" }, TimeProvider.System);

        var read = await digests.ReadAsync(whole: true, TestContext.Current.CancellationToken);

        Assert.Equal(BoardSchema.Tables.Count, read.Tables.Count);
        // Waiting reads the counters 20 times. Without it, each table reads them twice.
        Assert.InRange(tables.CounterReads, 20, 20 + (2 * read.Tables.Count));
    }

    [Fact]
    public async Task Each_table_that_is_read_whole_asks_only_for_its_own_counters()
    {
        var tables = new ModelTable(BoardSchema.Tables);
        var server = new FakeServer();
        server.Identity = server.Identity with { SchemaStep = BoardSchema.Steps.Count };
        using var digests = new TableDigests(tables, server, new NodeSettings { Name = "n1" }, TimeProvider.System);

        var read = await digests.ReadAsync(whole: true, TestContext.Current.CancellationToken);

        Assert.InRange(tables.CountedTables, read.Tables.Count, tables.CounterReads);
    }
}
