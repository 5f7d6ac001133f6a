using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Tests.Cli;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class PreparedTransactionTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task A_prepared_XA_transaction_is_named_with_the_statement_that_ends_it(Engine engine)
    {
        const string id = "'it''s', 'b', 7";
        using var server = await servers.StartAsync(engine);
        const string prepare = $"XA START {id}; INSERT INTO connect.heartbeat VALUES (9, 'n9', 1, 1); XA END {id}; XA PREPARE {id}";
        long session;
        using (var program = server.Login(server.Accounts.Board))
            session = await program.RunAsync(connection => connection.ExecuteScalar<long>($"{prepare}; SELECT CONNECTION_ID()"), Soon);
        // On MariaDB, other sessions can end the transaction only after its own session has ended.
        await Eventually.IsTrueAsync(async () =>
            await server.AdminAsync<int>($"SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE ID = {session}") == 0
        );

        var seen = await server.Own.ObstaclesAsync() with { ReadOnly = false, Sessions = [] };
        var problem = WriteFault.Explain(
            "n1",
            new("Lock wait timeout exceeded", 3) { Cause = ProblemCause.Lock },
            seen,
            RingCommands.InFolder("/r"),
            []
        )!;

        Assert.Contains("XA ROLLBACK", problem.Fix, StringComparison.Ordinal);
        SuggestedCommand.AssertWorks(problem.Fix);
        await server.AdminAsync($"XA ROLLBACK {seen.PreparedTransaction}");
        Assert.Null((await server.Own.ObstaclesAsync()).PreparedTransaction);
    }
}
