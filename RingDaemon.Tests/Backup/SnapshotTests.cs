using System.Xml.Linq;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Backup;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Local;
using Connect.RingDaemon.Tests.Replication;
using static Connect.RingDaemon.Tests.Backup.TestBackups;

namespace Connect.RingDaemon.Tests.Backup;

/// <summary>Backup and restore between two real servers.</summary>
public sealed class SnapshotTests(TestServers servers) : IDisposable
{
    private readonly TemporaryFolder _temporary = new();
    private readonly ClusterKeys _oldKeys = new([ClusterKey.New(DateTimeOffset.UtcNow)]);
    private readonly ClusterKeys _newKeys = new([ClusterKey.New(DateTimeOffset.UtcNow)]);

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task A_snapshot_of_an_older_schema_lets_posts_continue_and_restores_into_the_current_schema()
    {
        using var from = await BoardAsync(Engine.MariaDB);
        using var to = await servers.StartAsync(Engine.MariaDB);
        await from.AdminAsync(
            """
            USE connect; DROP TABLE begun_session, second_factor, used_code; CREATE OR REPLACE VIEW schema_step AS SELECT 7 AS step;
            INSERT INTO post (id, node, topic_id, author_id, body) SELECT UNHEX(MD5(seq)), 1, '', '', seq FROM seq_1_to_4000
            """
        );
        // As if a later step had added it.
        await to.AdminAsync("ALTER TABLE connect.post ADD COLUMN lang VARCHAR(5) NOT NULL DEFAULT 'en'");
        var before = await from.DigestAsync();
        var backup = await BackUpAsync(from, meanwhile: () => from.WriteAsync(3).GetAwaiter().GetResult());
        Assert.NotEqual(before, await from.DigestAsync());

        Assert.Throws<BackupException>(() => new RestoredBoard(backup, "new", _oldKeys));
        var board = new RestoredBoard(backup, "new", _newKeys);
        await board.FillAsync(ServerOf(to), default);
        Assert.Equal(before, await to.DigestAsync());
        var key = XElement.Parse((await to.AdminAsync<string>("SELECT xml FROM connect.data_protection_key WHERE node = 0"))!);
        Assert.Equal("secret", ClusterSeal.TryOpen(_newKeys.Keys, key.Element(ClusterSeal.Element)!)?.Value);
        var again = await Assert.ThrowsAsync<BackupException>(() => board.FillAsync(ServerOf(to), default));
        Assert.Contains("only into an empty server", again.Message, StringComparison.Ordinal);
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB, Engine.MySQL)]
    [InlineData(Engine.MySQL, Engine.MariaDB)]
    public async Task Malformed_rows_of_all_tables_are_restored_exactly_on_the_other_engine(Engine first, Engine second)
    {
        using var from = await BoardAsync(first);
        using var to = await servers.StartAsync(second);
        await ServerOf(from).RunAsync(connection => HostileRows.Insert(connection, 1, BoardSchema.Tables.Except(["ring"])), default);
        var backup = await BackUpAsync(from, meanwhile: () => { });
        Assert.All(backup.Header.Tables.Where(table => table.Name != BoardSchema.Draft), table => Assert.NotEqual(0, table.Rows));
        await new RestoredBoard(backup, "new", _newKeys).FillAsync(ServerOf(to), default);
        Assert.Equal(await from.DigestAsync(), await to.DigestAsync());
    }

    private static BoardServer ServerOf(TestServer server) => new("n1", server.Settings.Database, server.Accounts.Daemon);

    private async Task<TestServer> BoardAsync(Engine engine)
    {
        var server = await servers.StartAsync(engine);
        var key = new XElement(
            "key",
            new XAttribute("id", Guid.NewGuid()),
            ClusterSeal.Seal(_oldKeys.Keys[0], new XElement("value", "secret"))
        );
        var id = $"0x{Guid.CreateVersion7():N}";
        await server.AdminAsync(
            $"INSERT INTO connect.ring VALUES ({id}, 1, 'old'); INSERT INTO connect.data_protection_key VALUES ({id}, 1, 'key', '{key}')"
        );
        return server;
    }

    private async Task<BackupFile> BackUpAsync(TestServer server, Action meanwhile)
    {
        var path = _temporary.At("backup.age");
        await ServerOf(server)
            .RunAsync(
                connection =>
                {
                    var snapshot = new BoardSnapshot(connection, "n1", _oldKeys, default);
                    meanwhile();
                    BackupWriter.Write(path, Cheap, snapshot.Header, snapshot.Rows);
                },
                default
            );
        return Open(path);
    }
}
