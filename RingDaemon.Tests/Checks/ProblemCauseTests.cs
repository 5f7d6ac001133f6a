using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Checks;

[Trait("Run", "slow")]
public sealed class ProblemCauseTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task The_errors_of_a_server_have_causes(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        using var holder = server.LoginAsAdmin();
        Assert.Equal(ProblemCause.Unknown, await CauseAsync("SELECT locked, denied FROM post", Soon));
        Assert.Equal(ProblemCause.ChangedAccount, await CauseAsync("SELECT 1 FROM mysql.user", Soon));
        await holder.RunAsync(connection => connection.Execute("LOCK TABLES connect.post WRITE"), Soon);
        Assert.Equal(ProblemCause.Lock, await CauseAsync("SET SESSION lock_wait_timeout = 1; SELECT 1 FROM post", Soon));
        Assert.Equal(ProblemCause.Lock, await CauseAsync("SELECT 1 FROM post", TimeSpan.FromMilliseconds(200)));
        await holder.RunAsync(connection => connection.Execute("UNLOCK TABLES"), Soon);
        await server.AdminAsync($"ALTER USER '{server.Accounts.Board.User}'@'%' ACCOUNT LOCK");
        Assert.Equal(ProblemCause.ChangedAccount, await CauseAsync("SELECT 1", Soon));

        var logins = new LoginCheck(server.Settings, server.Accounts, new NoMembership(), RingCommands.InFolder("r"), (_, _, _) =>
            Task.CompletedTask
        );
        var problem = Assert.Single((await logins.RunAsync(TestContext.Current.CancellationToken)).Problems);
        Assert.Equal(($"{server.Accounts.Board.User} cannot log in", ProblemCause.ChangedAccount), (problem.Problem, problem.Cause));

        async Task<ProblemCause> CauseAsync(string sql, TimeSpan deadline)
        {
            using var board = server.Login(server.Accounts.Board, TestServer.Schema);
            return ProblemCauses.Of(await Assert.ThrowsAnyAsync<Exception>(() => board.RunAsync(c => c.Execute(sql), deadline)));
        }
    }
}
