using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Replication;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class LoginCheckTests(TestServers servers)
{
    /// <summary>A check pauses for a minute after a repair that did not help.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task An_account_that_cannot_log_in_is_a_problem_with_the_servers_error(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        var check = Check(server, (_, _, _) => throw new DatabaseUnavailableException("the account cannot be repaired"));
        Assert.Empty((await check.RunAsync(Cancel)).Problems);

        await server.AdminAsync("ALTER USER 'connect_replication'@'%' IDENTIFIED BY 'Aa1_another_password'");
        await server.AdminAsync("ALTER USER 'connect_board'@'%' ACCOUNT LOCK");
        var problems = await ProblemsAsync(check, 2);
        Assert.Equal(["connect_board cannot log in", "connect_replication cannot log in"], problems.Select(p => p.Problem).Order());
        Assert.All(problems, p => Assert.Equal(server.Settings.Name, p.Node));
        Assert.Contains(problems, p => p.Reason.Contains("Access denied for user 'connect_replication'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task Accounts_that_somebody_deleted_or_changed_are_repaired_with_exactly_their_rights(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        var passwords = new AccountPasswords(server.Settings.Database, server.Accounts.Daemon);
        var check = Check(server, (user, _, cancel) => passwords.RestoreAsync(server.Accounts.All.Single(a => a.User == user), cancel));
        var before = await RightsAsync(server);
        if (engine == Engine.MySQL)
            await server.AdminAsync("INSTALL COMPONENT 'file://component_validate_password'"); // refuses accounts without a password
        await server.AdminAsync("DROP USER connect_board, connect_seed");
        await server.AdminAsync("ALTER USER connect_replication IDENTIFIED BY 'Aa1_another_password'");
        await server.AdminAsync("REVOKE ALL PRIVILEGES, GRANT OPTION FROM connect_peer");
        await server.AdminAsync("CREATE USER connect_board@'127.0.0.1' IDENTIFIED BY 'Aa1_hides_the_real_one'");
        await server.AdminAsync("CREATE USER connect_board@'127.%' IDENTIFIED BY 'Aa1_hides_the_real_one'");
        var position = await server.Replication.PositionAsync(Cancel);
        await server.AdminAsync("SET sql_log_bin = 0; DROP USER connect_daemon; SET sql_log_bin = 1");

        await Eventually.IsTrueAsync(
            async () => (await check.RunAsync(Cancel)).Problems.Count == 0 && (await RightsAsync(server)).SequenceEqual(before),
            async () => string.Join('\n', await RightsAsync(server)),
            deadline: Soon
        );
        Assert.Equal(position, await server.Replication.PositionAsync(Cancel)); // nothing is in the binary log

        string[] limits = ["WITH MAX_QUERIES_PER_HOUR 1", "WITH MAX_UPDATES_PER_HOUR 1", "WITH MAX_USER_CONNECTIONS 1", "REQUIRE X509"];
        foreach (var limit in engine == Engine.MariaDB ? [.. limits, "WITH MAX_STATEMENT_TIME 0.000001"] : limits)
        {
            await server.AdminAsync($"ALTER USER connect_board, connect_daemon {limit}");
            var repaired = new HashSet<string>();
            await Eventually.IsTrueAsync(
                async () => (await Check(server, RepairAsync).RunAsync(Cancel)).Problems.Count == 0 && repaired.Count == 2,
                () => $"{limit}: only {string.Join(", ", repaired)} was repaired",
                deadline: Soon
            );

            async Task RepairAsync(string user, string why, CancellationToken cancel)
            {
                await passwords.RestoreAsync(server.Accounts.All.Single(a => a.User == user), cancel);
                repaired.Add(user);
            }
        }

        await server.AdminAsync("DROP USER connect_repair; ALTER USER connect_daemon ACCOUNT LOCK");
        Assert.Equal(
            ["connect_daemon cannot log in", "connect_repair cannot log in"],
            (await ProblemsAsync(check, 2)).Select(p => p.Problem).Order()
        );
    }

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task A_server_that_accepts_no_new_connections_is_one_problem(Engine engine)
    {
        using var server = await servers.StartAsync(engine, "max_connections = 10");
        var open = Enumerable.Range(0, 12).Select(_ => server.Login(server.Accounts.Peer)).ToArray();
        foreach (var session in open)
            await session.RunAsync(_ => { }, Soon, Cancel).ContinueWith(_ => { }, Cancel);
        var problem = Assert.Single(await ProblemsAsync(Check(server, (_, _, _) => Task.CompletedTask), 1));
        Assert.Equal("its database server accepts no new connections", problem.Problem);
        foreach (var session in open)
            session.Dispose();
    }

    private static LoginCheck Check(TestServer server, RestoreAccount restore) =>
        new(server.Settings, server.Accounts, new NoMembership(), RingCommands.InFolder("/ring"), restore);

    /// <summary>Runs a check until it finds this many problems. It does not report an account whose login takes too long.</summary>
    private static async Task<IReadOnlyList<RingProblem>> ProblemsAsync(LoginCheck check, int count)
    {
        IReadOnlyList<RingProblem> problems = [];
        await Eventually.IsTrueAsync(
            async () =>
            {
                problems = (await check.RunAsync(Cancel)).Problems;
                return problems.Count == count;
            },
            () => string.Join('\n', problems),
            deadline: Soon
        );
        return problems;
    }

    private static async Task<string[]> RightsAsync(TestServer server)
    {
        var rights = new List<string>();
        foreach (var account in server.Accounts.All)
        {
            using var login = server.Login(account);
            try
            {
                rights.AddRange(await login.RunAsync(c => c.Query<string>("SHOW GRANTS").AsList(), Soon, Cancel));
            }
            catch (DatabaseUnavailableException e)
            {
                rights.Add($"{account.User}: {e.Message}");
            }
        }
        return [.. rights.Order(StringComparer.Ordinal)];
    }
}
