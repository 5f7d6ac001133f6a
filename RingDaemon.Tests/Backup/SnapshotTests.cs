using System.Xml.Linq;
using Connect.Backup.BinaryLogs;
using Connect.Backup.Format;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication.Logs;
using Connect.RingDaemon.Tests.Local;
using Connect.RingDaemon.Tests.Replication;
using static Connect.RingDaemon.Tests.Backup.TestBackups;

namespace Connect.RingDaemon.Tests.Backup;

/// <summary>Backup and restore between two real servers.</summary>
[Trait("Run", "slow")]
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
            USE connect; DROP TABLE begun_session, second_factor, used_code, drawing_edit, document, restriction, removed_row, bookmark;
            CREATE OR REPLACE VIEW schema_step AS SELECT 7 AS step;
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
        Assert.All(backup.Header.Tables.ExceptBy(BoardSchema.Changing, table => table.Name), table => Assert.NotEqual(0, table.Rows));
        await new RestoredBoard(backup, "new", _newKeys).FillAsync(ServerOf(to), default);
        Assert.Equal(await from.DigestAsync(), await to.DigestAsync());
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task Binary_logs_add_the_posts_after_a_backup_until_a_time_or_to_their_end_although_they_were_deleted(Engine engine)
    {
        using var server = await BoardAsync(engine);
        await server.WriteAsync(2);
        var backup = await BackUpAsync(server, meanwhile: () => server.WriteAsync(3).GetAwaiter().GetResult());
        await server.AdminAsync("FLUSH BINARY LOGS");
        var middle = await server.NewestLogAsync();
        await server.WriteAsync(4);
        await server.AdminAsync("FLUSH BINARY LOGS");
        // Statements get the time of their session, so no test has to wait for the clock.
        var later = DateTimeOffset.UtcNow.AddHours(1);
        await server.AdminAsync(
            $"""
            USE connect; CREATE TABLE mine (id INT PRIMARY KEY); INSERT INTO mine VALUES (1); DELETE FROM post; TRUNCATE post;
            SET TIMESTAMP = {later.AddMinutes(1).ToUnixTimeSeconds()};
            INSERT INTO post (id, node, topic_id, author_id, body) VALUES (0x{Guid.CreateVersion7():N}, 1, '', '', 'it''s late \\\\ 🙂');
            SET TIMESTAMP = DEFAULT; DROP TABLE post
            """
        );
        async Task<(long Posts, bool HasGaps)> ReplayAsync(DateTimeOffset? until = null, bool allowGaps = false)
        {
            using var logs = new LogReplay(server.DataFolder) { Until = until, AllowGaps = allowGaps };
            var extended = await logs.ExtendAsync(backup, Cheap, TemporaryServers.Local, SilentProgress.Instance, default);
            return (extended.Header.Tables.Single(table => table.Name == "post").Rows, logs.Result!.MissingTransactions > 0);
        }
        Assert.Equal((10, false), await ReplayAsync());
        Assert.Equal((9, false), await ReplayAsync(later));

        File.Delete(Path.Combine(server.DataFolder, middle));
        var gap = await Assert.ThrowsAsync<BackupException>(() => ReplayAsync());
        Assert.Contains("--allow-gaps", gap.Message, StringComparison.Ordinal);
        Assert.Equal((6, true), await ReplayAsync(allowGaps: true));
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task Going_back_with_binary_logs_keeps_later_erasures_and_edits_of_moderators_unless_they_are_dropped(Engine engine)
    {
        using var server = await BoardAsync(engine);
        var backup = await BackUpAsync(server, meanwhile: () => { });
        var (time, post) = (DateTimeOffset.UtcNow.AddHours(1), NewId());
        await server.AdminAsync(
            $"""
            USE connect; INSERT INTO post VALUES ({post}, 1, '', '', NULL, 'a secret', NULL);
            SET TIMESTAMP = {time.AddMinutes(1).ToUnixTimeSeconds()};
            INSERT INTO post VALUES ({NewId()}, 1, '', '', NULL, 'spam', NULL);
            INSERT INTO post_revision VALUES ({NewId()}, 1, {post}, {NewId()}, 'edit', 'a', '');
            INSERT INTO post_revision VALUES ({NewId()}, 1, {post}, {NewId()}, 'erase', NULL, '');
            SET TIMESTAMP = DEFAULT
            """
        );
        foreach (var (drop, revisions) in new[] { (false, 2L), (true, 0L) })
        {
            using var logs = new LogReplay(server.DataFolder) { Until = time, DropLaterRestrictions = drop };
            var extended = await logs.ExtendAsync(backup, Cheap, TemporaryServers.Local, SilentProgress.Instance, default);
            var rows = extended.Header.Tables.ToDictionary(table => table.Name, table => table.Rows);
            Assert.Equal((1L, revisions, revisions), (rows["post"], rows["post_revision"], logs.Result!.KeptRestrictions));
        }

        static string NewId() => $"0x{Guid.CreateVersion7():N}";
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task A_backup_and_binary_logs_of_a_table_with_more_columns_are_restored(Engine engine)
    {
        using var server = await BoardAsync(engine);
        await server.AdminAsync(
            """
            USE connect; ALTER TABLE post ADD note VARCHAR(20) NULL DEFAULT 'mine', ADD hidden INT NULL DEFAULT 1 INVISIBLE;
            ALTER TABLE post ADD length INT AS (LENGTH(body)) STORED, ADD start CHAR(2) AS (LEFT(body, 2)) VIRTUAL
            """
        );
        await server.WriteAsync(2);
        var backup = await BackUpAsync(server, meanwhile: () => { });
        await server.WriteAsync(3);
        var expected = await ServerOf(server).RunAsync(c => BoardSnapshot.Digests(c, BoardSchema.Steps.Count), default);
        using var logs = new LogReplay(server.DataFolder);
        var extended = await logs.ExtendAsync(backup, Cheap, TemporaryServers.Local, SilentProgress.Instance, default);
        Assert.Equal(expected.Select(table => (table.Rows, table.Digest)), extended.Header.Tables.Select(t => (t.Rows, t.Digest)));
        Assert.Equal(3, logs.Result!.Rows);
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB, "DO 0")]
    [InlineData(Engine.MariaDB, "SET GLOBAL log_bin_compress = ON")]
    [InlineData(Engine.MariaDB, "SET GLOBAL binlog_checksum = NONE")]
    [InlineData(Engine.MySQL, "DO 0")]
    [InlineData(Engine.MySQL, "SET GLOBAL binlog_transaction_compression = ON")]
    public async Task Large_statements_in_the_logs_are_restored_exactly_and_the_logs_of_another_ring_are_refused(Engine engine, string sql)
    {
        using var server = await BoardAsync(engine);
        var backup = await BackUpAsync(server, meanwhile: () => { });
        await server.AdminAsync(sql);
        await server.WriteAsync(20);
        await server.AdminAsync(
            """
            INSERT INTO connect.post (id, node, topic_id, author_id, body)
            SELECT UNHEX(LEFT(SHA2(id, 256), 32)), 1, '', '', REPEAT(CONCAT(HEX(id), 'ä'), 100) FROM connect.post
            """
        );
        var expected = await ServerOf(server).RunAsync(c => BoardSnapshot.Digests(c, BoardSchema.Steps.Count), default);
        using var logs = new LogReplay(server.DataFolder);
        var extended = await logs.ExtendAsync(backup, Cheap, TemporaryServers.Local, SilentProgress.Instance, default);
        Assert.Equal(expected.Select(table => (table.Rows, table.Digest)), extended.Header.Tables.Select(t => (t.Rows, t.Digest)));

        var position = backup.Header.Position! with { Executed = engine == Engine.MariaDB ? "99999-9-9" : $"{Guid.NewGuid()}:1-9" };
        var other = backup with { Header = backup.Header with { Position = position } };
        var refusal = await Assert.ThrowsAsync<BackupException>(() =>
            logs.ExtendAsync(other, Cheap, TemporaryServers.Local, SilentProgress.Instance, default)
        );
        Assert.Contains("do not continue this backup", refusal.Message, StringComparison.Ordinal);
    }

    public static TheoryData<Engine> Engines { get; } =
        new() { new TheoryDataRow<Engine>(Engine.MariaDB), new TheoryDataRow<Engine>(Engine.MySQL).WithTrait("Run", "all") };

    [Theory, MemberData(nameof(Engines))]
    public async Task The_logs_of_a_node_that_caught_up_late_give_every_post_before_a_time_or_name_the_last_time_they_reach(Engine engine)
    {
        using var source = await BoardAsync(engine);
        using var late = await servers.StartAsync(engine);
        var backup = await BackUpAsync(source, meanwhile: () => { });
        // Everything was written yesterday, and the second server catches up today.
        var start = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeSeconds());
        backup = backup with { Header = backup.Header with { CreatedAt = start } };
        await PostAtAsync(late, start, 1, 40);
        await PostAtAsync(source, start, 1, 10, 29, 30, 40);
        await RingStories.PointAsync(late, source);
        await Eventually.IsTrueAsync(async () => await late.AdminAsync<long>("SELECT COUNT(*) FROM connect.post") == 7);

        Assert.Equal(4, await PostsUntilAsync(late, backup, start.AddMinutes(30)));
        var refusal = await Assert.ThrowsAsync<BackupException>(() => PostsUntilAsync(late, backup, start.AddMinutes(41)));
        Assert.Contains($"that they reach is {start.AddMinutes(40):s}Z", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task A_damaged_or_missing_log_stops_only_a_restore_to_a_time_that_needs_it(Engine engine)
    {
        using var server = await BoardAsync(engine);
        var backup = await BackUpAsync(server, meanwhile: () => { });
        var start = backup.Header.CreatedAt;
        await PostAtAsync(server, start, 10, 20);
        await server.AdminAsync("FLUSH BINARY LOGS");
        var middle = Path.Combine(server.DataFolder, await server.NewestLogAsync());
        await PostAtAsync(server, start, 30);
        await server.AdminAsync("FLUSH BINARY LOGS");
        await PostAtAsync(server, start, 40);

        await File.WriteAllTextAsync(middle, "damaged", TestContext.Current.CancellationToken);
        await AssertNeededAsync($"these logs reach is {start.AddMinutes(20):s}Z");
        File.Delete(middle);
        await AssertNeededAsync("are missing in the logs");

        using var logs = new LogReplay(server.DataFolder) { Until = start.AddHours(1), AllowGaps = true };
        await logs.ExtendAsync(backup, Cheap, TemporaryServers.Local, SilentProgress.Instance, default);
        Assert.Equal((3L, 1L), (logs.Result!.Rows, logs.Result.MissingTransactions));
        Assert.Contains("do not reach", logs.Result.Warnings[0], StringComparison.Ordinal);

        async Task AssertNeededAsync(string reason)
        {
            Assert.Equal(1, await PostsUntilAsync(server, backup, start.AddMinutes(15)));
            using var early = new LogReplay(server.DataFolder) { Until = start.AddMinutes(15) };
            await early.ExtendAsync(backup, Cheap, TemporaryServers.Local, SilentProgress.Instance, default);
            Assert.Contains("erasures can be missing", Assert.Single(early.Result!.RestrictionWarnings), StringComparison.Ordinal);
            var refusal = await Assert.ThrowsAsync<BackupException>(() => PostsUntilAsync(server, backup, start.AddMinutes(35)));
            Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_log_may_end_within_an_event_only_if_its_server_did_not_close_it_and_damage_is_noticed()
    {
        using var server = await BoardAsync(Engine.MariaDB);
        await server.WriteAsync(2);
        var path = Path.Combine(server.DataFolder, await server.NewestLogAsync());
        var open = await File.ReadAllBytesAsync(path);
        await server.AdminAsync("FLUSH BINARY LOGS");
        var closed = await File.ReadAllBytesAsync(path);
        int Commits(byte[] log)
        {
            File.WriteAllBytes(_temporary.At("log"), log);
            return LogFile.Events(_temporary.At("log")).Count(read => read.Kind == LogEventKind.Commit);
        }

        var all = Commits(closed);
        Assert.Equal((all, all - 1, all - 1), (Commits(open), Commits(open[..^5]), Commits([.. open[..^25], .. new byte[4096]])));
        Assert.Throws<BackupException>(() => Commits(closed[..^5]));
        foreach (var at in Enumerable.Range(open.Length - 300, 200))
            Assert.Throws<BackupException>(() => Commits([.. open[..at], (byte)(open[at] ^ 1), .. open[(at + 1)..]]));

        var map = LogFile.Events(path).Last(read => read.Kind == LogEventKind.TableMap);
        Assert.Equal(("other_schema", "post"), map.InSchema("other_schema").Table);
    }

    private static async Task PostAtAsync(TestServer server, DateTimeOffset start, params int[] minutes)
    {
        foreach (var minute in minutes)
            await server.AdminAsync(
                $"""
                USE connect; SET TIMESTAMP = {start.AddMinutes(minute).ToUnixTimeSeconds()};
                INSERT INTO post (id, node, topic_id, author_id, body) VALUES (0x{Guid.CreateVersion7():N}, 1, '', '', '');
                SET TIMESTAMP = DEFAULT
                """
            );
    }

    private static async Task<long> PostsUntilAsync(TestServer server, BackupFile backup, DateTimeOffset until)
    {
        using var logs = new LogReplay(server.DataFolder) { Until = until };
        var extended = await logs.ExtendAsync(backup, Cheap, TemporaryServers.Local, SilentProgress.Instance, default);
        Assert.Empty(logs.Result!.Warnings);
        return extended.Header.Tables.Single(table => table.Name == "post").Rows;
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
                    var snapshot = new BoardSnapshot(connection, "n1", server.Settings.Database.Engine, _oldKeys, default);
                    meanwhile();
                    BackupWriter.Write(path, Cheap, snapshot.Header, snapshot.Rows);
                },
                default
            );
        return Open(path);
    }
}
