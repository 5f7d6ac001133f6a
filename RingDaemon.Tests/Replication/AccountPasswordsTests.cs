using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class AccountPasswordsTests(TestServers servers)
{
    private const string New = "Aa1_new_password";

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task The_daemon_changes_the_passwords_of_the_boards_accounts_and_of_no_others(Engine engine)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var server = await servers.StartAsync(engine);
        await server.AdminAsync("SET GLOBAL read_only = ON"); // as on a node that is not in the ring yet
        // With both passwords a call that was too slow can be repeated.
        var daemon = new Account(server.Accounts.Daemon.User, server.Accounts.Daemon.Password, [New]);
        var passwords = new AccountPasswords(server.Settings.Database, daemon);
        var initFile = await Eventually.AnsweredAsync(() => passwords.InitFileAsync(cancel));
        Assert.EndsWith("init.sql", initFile, StringComparison.Ordinal);
        await server.AdminAsync("SET sql_log_bin = 0; ALTER USER connect_board@'%' ACCOUNT LOCK");
        var before = await server.Replication.PositionAsync(cancel);
        var all = server.Accounts.All.OrderBy(a => a == server.Accounts.Daemon).Select(a => (a.User, New)).ToArray();
        await Eventually.AnsweredAsync(() => passwords.SetAsync(all, cancel));
        foreach (var account in server.Accounts.All)
        {
            await LoginAsync(server, new(account.User, New));
            await Assert.ThrowsAsync<DatabaseUnavailableException>(() => LoginAsync(server, account));
            await LoginAsync(server, new(account.User, account.Password, [New])); // while it is being changed
        }
        Assert.Equal(before, await server.Replication.PositionAsync(cancel)); // nothing is in the binary log

        var changed = new AccountPasswords(server.Settings.Database, new(server.Accounts.Daemon.User, New));
        var refused = await Assert.ThrowsAsync<DatabaseUnavailableException>(() => changed.SetAsync([("test_admin", New)], cancel));
        Assert.DoesNotContain(New, refused.ToString(), StringComparison.Ordinal);
        await Assert.ThrowsAsync<DatabaseUnavailableException>(() => changed.SetAsync([("connect_peer", "x' OR '1")], cancel));
    }

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task The_daemon_ends_older_sessions_of_other_nodes_and_no_others(Engine engine)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var server = await servers.StartAsync(engine);
        var passwords = new AccountPasswords(server.Settings.Database, server.Accounts.Daemon);
        using var before = server.Login(server.Accounts.Peer);
        using var board = server.Login(server.Accounts.Board);
        using var after = server.Login(server.Accounts.Seed);
        var (old, own) = (await SessionAsync(before), await SessionAsync(board));
        var change = await Eventually.AnsweredAsync(() => passwords.SessionAsync(cancel));
        var fresh = await SessionAsync(after);
        using var watcher = server.Login(server.Accounts.Daemon);
        await SessionAsync(watcher);
        await board.RunAsync(c => c.ExecuteScalar<int>("SELECT GET_LOCK('busy', 0)"), Soon, cancel);
        // MySQL's information_schema.PROCESSLIST fails while a statement contains binary values.
        var running = after.RunAsync(
            c => c.ExecuteScalar("SELECT GET_LOCK('busy', 100) + LENGTH(@image)", new { image = new byte[] { 0xA2, 0x9F, 0xBD } }),
            Soon,
            cancel
        );
        await Eventually.IsTrueAsync(() =>
            watcher.RunAsync(c => c.Query("SHOW FULL PROCESSLIST").Any(s => s.Id == fresh && s.Command == "Query"), Soon, cancel)
        );
        await Eventually.AnsweredAsync(() => passwords.EndSessionsAsync(change, server.Accounts.Shared, cancel));
        await board.RunAsync(c => c.ExecuteScalar<int>("SELECT RELEASE_LOCK('busy')"), Soon, cancel);
        await running;
        await Eventually.IsTrueAsync(async () =>
            await server.AdminAsync<long>($"SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE ID = {old}") == 0
        );
        Assert.Equal((own, fresh), (await SessionAsync(board), await SessionAsync(after)));
    }

    private static Task<long> SessionAsync(Database database) =>
        database.RunAsync(c => c.ExecuteScalar<long>("SELECT CONNECTION_ID()"), Soon, TestContext.Current.CancellationToken);

    private static async Task LoginAsync(TestServer server, Account account)
    {
        using var database = server.Login(account);
        await database.RunAsync(_ => { }, Soon, TestContext.Current.CancellationToken);
    }
}
