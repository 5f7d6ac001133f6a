using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Logs;
using Dapper;

namespace Connect.RingDaemon.Tests.Replication;

/// <summary>Changes by hand after which a server still answers, and all nodes can be equal.</summary>
[Trait("Run", "slow")]
public sealed class CarelessChangeTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>All changes are made on one server, because starting it takes longer than they do.</summary>
    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task Emptied_tables_read_only_transactions_and_deleted_files_are_found_and_anonymous_accounts_dropped(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        await EmptyTableAsync(server, daemon);
        await CreateAnonymousAccountAsync(server, daemon);
        await ReadLogAsync(server, daemon);
        await RemoveRowAsync(server, daemon);
        await DigestTogetherAsync(server, daemon);
        await ChangeAccountsAsync(server, daemon);
        await BecomeAnotherRingAsync(server, engine);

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

    private static async Task ReadLogAsync(TestServer server, Database daemon)
    {
        var reader = new LogReader(TestServer.Schema);
        var part = await daemon.RunAsync(c => reader.Read(c, null), Soon);
        // More events than one call reads, in two files.
        var inserts = Enumerable.Range(0, 1100).Select(i => $"INSERT INTO reaction VALUES ('{i}', 1, 'p', 'a', 'like', 1);");
        using var admin = server.LoginAsAdmin();
        await admin.RunAsync(c => c.Execute($"USE connect; BEGIN; {string.Concat(inserts)} UPDATE post SET body = 'other'; COMMIT"), Soon);
        await admin.RunAsync(c => c.Execute("FLUSH BINARY LOGS; DELETE FROM connect.reaction; TRUNCATE connect.topic"), Soon);
        var found = new List<LogChange>();
        do
        {
            part = await daemon.RunAsync(c => reader.Read(c, part.Next), Soon);
            found.AddRange(part.Changes);
        } while (!part.IsAtEnd);
        Assert.Equal(
            ["reaction Inserted", "post Updated", "reaction Deleted", "topic Emptied"],
            found.Distinct().Select(c => $"{c.Table} {c.Effect}")
        );
        Assert.All(found, change => Assert.Equal(server.ServerId, change.ServerId));
        Assert.Empty((await daemon.RunAsync(c => reader.Read(c, part.Next), Soon)).Changes);
    }

    private static async Task DigestTogetherAsync(TestServer server, Database daemon)
    {
        var reader = new RangeReader(daemon, server.Settings);
        var many = Enumerable.Range(0, RangeReader.SmallRows + 1).Select(i => $"('{i}', 1, 'p', 'a', 'like', 1)");
        await server.AdminAsync($"INSERT INTO connect.reaction VALUES {string.Join(',', many)}");
        await server.AdminAsync(
            "INSERT INTO connect.read_mark SELECT UNHEX(LEFT(SHA2(id, 256), 32)), 1, id, id, id FROM connect.reaction LIMIT 50"
        );
        var together = await reader.DigestSmallAsync(BoardSchema.Tables, Cancel);
        Assert.Equal(["reaction"], BoardSchema.Tables.Except(together.Keys));
        foreach (var (table, parts) in together)
            Assert.Equal(await reader.DigestAsync(table, 0, UInt128.MaxValue, 1, Cancel), parts);
    }

    private static async Task ChangeAccountsAsync(TestServer server, Database daemon)
    {
        string[] changes =
        [
            "ALTER USER connect_seed IDENTIFIED BY 'Aa1_another_password'",
            "ALTER USER connect_seed ACCOUNT LOCK",
            "ALTER USER connect_seed WITH MAX_QUERIES_PER_HOUR 1",
            "REVOKE ALL PRIVILEGES, GRANT OPTION FROM connect_seed",
            "REVOKE ALL PRIVILEGES, GRANT OPTION FROM connect_repair",
            "FLUSH PRIVILEGES",
        ];
        foreach (var change in changes)
        {
            var before = await daemon.RunAsync(AccountChecksum.Read, Soon);
            Assert.Equal(before, await daemon.RunAsync(AccountChecksum.Read, Soon));
            await server.AdminAsync(change);
            Assert.True(before != await daemon.RunAsync(AccountChecksum.Read, Soon), change);
        }
    }

    private static async Task RemoveRowAsync(TestServer server, Database daemon)
    {
        var rows = new TableRows(daemon, server.Settings);
        var (valid, invalid) = (await rows.KeysAsync("post", after: null, Cancel), new string('f', 32));
        await server.AdminAsync($"INSERT INTO connect.post (id, node, topic_id, author_id, body) VALUES (0x{invalid}, 1, 't', 'a', '')");
        var removed = await rows.ReadAsync("post", [invalid], Cancel);
        await server.AdminAsync("INSERT INTO connect.removed_row SELECT id, 1, 'post', id FROM connect.post");
        await rows.DeleteRemovedAsync("post", Cancel);
        Assert.Equal(0, await rows.AddAsync("post", removed, logged: false, Cancel));
        Assert.Equal(valid, await rows.KeysAsync("post", after: null, Cancel));
        Assert.NotEmpty(rows.Version.Current);
    }

    private static async Task BecomeAnotherRingAsync(TestServer server, Engine engine)
    {
        var ours = Guid.CreateVersion7();
        using var peer = new PeerServer(engine, server, server.Accounts.Peer, TestServer.Schema, tls: false)
        {
            Ring = new(TestServer.Schema, () => ours),
        };
        await server.AdminAsync($"INSERT INTO connect.ring VALUES (0x{ours:N}, 1, 'connect')");
        await Eventually.AnsweredAsync(() => peer.PositionAsync(Soon, Cancel));
        await server.AdminAsync("UPDATE connect.ring SET id = 'another'");
        var refusal = await Assert.ThrowsAsync<DatabaseUnavailableException>(() => peer.PositionAsync(Soon, Cancel));
        Assert.Contains("another ring", refusal.Message, StringComparison.Ordinal);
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
