using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Tests.Cli;
using Xunit;

namespace Connect.RingDaemon.Tests.Replication;

public sealed class PreparedTransactionTests(TestServers servers)
{
    [Theory]
    [InlineData(Engine.MySQL)]
    [InlineData(Engine.MariaDB)]
    public async Task A_prepared_XA_transaction_is_named_with_the_statement_that_ends_it(Engine engine)
    {
        const string id = "'it''s', 'b', 7";
        using var server = await servers.StartAsync(engine);
        await server.AdminAsync($"XA START {id}; INSERT INTO connect.heartbeat VALUES (9, 'n9', 1, 1); XA END {id}; XA PREPARE {id}");

        var seen = await server.Own.ObstaclesAsync() with { ReadOnly = false, Sessions = [] };
        var problem = WriteFault.Explain("n1", new("Lock wait timeout exceeded", 3), seen, RingCommands.InFolder("/r"), [])!;

        Assert.Contains("XA ROLLBACK", problem.Fix, StringComparison.Ordinal);
        SuggestedCommand.AssertWorks(problem.Fix);
        await server.AdminAsync($"XA ROLLBACK {seen.PreparedTransaction}");
        Assert.Null((await server.Own.ObstaclesAsync()).PreparedTransaction);
    }
}
