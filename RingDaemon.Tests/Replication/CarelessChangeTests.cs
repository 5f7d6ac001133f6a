using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Replication;

/// <summary>Changes by hand after which a server still answers, and all nodes can be equal.</summary>
public sealed class CarelessChangeTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>All changes are made on one server, because starting it takes longer than they do.</summary>
    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task Emptied_tables_read_only_transactions_and_deleted_files_are_found_and_anonymous_accounts_dropped(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        await EmptyTableAsync(server, daemon);
        await CreateAnonymousAccountAsync(server, daemon);

        var variable = engine == Engine.MariaDB ? "tx_read_only" : "transaction_read_only";
        await server.AdminAsync($"SET GLOBAL {variable} = ON");
        var fault = Assert.Single(await server.Replication.CheckSettingsAsync(Cancel));
        Assert.Equal(variable, fault.Variable);
        await server.AdminAsync(fault.Sql!);
        Assert.Empty(await server.Replication.CheckSettingsAsync(Cancel));

        Assert.Null(DiskWatch.Fault(server.DataFolder, minFreeBytes: 0));
        Directory.Delete(Path.Combine(server.DataFolder, "mysql"), recursive: true);
        File.Delete(Path.Combine(server.DataFolder, "ibdata1"));
        Assert.Contains("are gone", DiskWatch.Fault(server.DataFolder, minFreeBytes: 0)?.Reason, StringComparison.Ordinal);
    }

    private static async Task EmptyTableAsync(TestServer server, Database daemon)
    {
        var (ids, identity) = (new Uuid7(TimeProvider.System), await server.Replication.IdentityAsync(Cancel));
        var (oldest, newer) = (ids.Next(), ids.Next());
        var check = new DeletedRowsCheck(daemon, () => identity, RingCommands.InFolder("/ring"), server.Settings);
        Task InsertAsync(Guid id) =>
            server.AdminAsync($"INSERT INTO connect.post (id, node, topic_id, author_id, body) VALUES (0x{id:N}, 1, 't', 'a', 'text')");
        async Task<string> FoundAsync() => string.Join(", ", (await check.RunAsync(Cancel)).Problems.Select(p => p.Problem));

        // The check reports nothing new if a busy server answers too late, so it may not have seen the row before it was deleted.
        await Eventually.IsTrueAsync(async () =>
        {
            await server.AdminAsync("DELETE FROM connect.post");
            await InsertAsync(oldest);
            await FoundAsync();
            await server.AdminAsync("TRUNCATE connect.post");
            await InsertAsync(newer);
            return await FoundAsync() == "rows of post were deleted";
        });
        await InsertAsync(oldest);
        await Eventually.IsTrueAsync(async () => await FoundAsync() == "");
    }

    private static async Task CreateAnonymousAccountAsync(TestServer server, Database daemon)
    {
        // With a longer deadline than the daemon's, because the machine can be busy.
        Task<string?> DropAsync() =>
            daemon.RunAsync(c => c.ExecuteScalar<string?>($"CALL {AccountPasswords.DropAnonymousProcedure}()"), Soon);
        Assert.Null(await DropAsync());
        await server.AdminAsync("CREATE USER ''@'127.0.0.1'");
        var position = await server.Replication.PositionAsync(Cancel);
        using var board = server.Login(server.Accounts.Board, TestServer.Schema);
        await Assert.ThrowsAsync<DatabaseUnavailableException>(() => board.RunAsync(c => c.Execute("DO 0"), Soon));

        Assert.Equal("''@'127.0.0.1'", await DropAsync());
        await board.RunAsync(c => c.Execute("DO 0"), Soon);
        Assert.True(await daemon.RunAsync(c => c.ExecuteScalar<bool>("SELECT @@SESSION.sql_log_bin"), Soon));
        Assert.Equal(position, await server.Replication.PositionAsync(Cancel));
    }
}
