using System.Data.Common;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Replication.Tables;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Convergence;

/// <summary>Digests and copies of tables that have more columns than their declarations.</summary>
public sealed class ExtraColumnTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private static readonly string[] Additions =
    [
        "extra VARCHAR(20) NULL",
        "`an ``odd`` name` INT NOT NULL DEFAULT 7",
        "extra TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)",
        "extra BIGINT AS (node + 1) VIRTUAL",
        "extra BIGINT AS (node + 1) STORED",
        "extra INT NULL DEFAULT 1 INVISIBLE",
        "extra INT NULL FIRST",
        "extra INT NULL AFTER node, ADD INDEX by_extra (extra)",
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task Rows_of_all_tables_keep_the_digests_of_earlier_releases_and_are_copied_to_and_from_wider_tables(Engine engine)
    {
        using var plain = await servers.StartAsync(engine);
        using var wide = await servers.StartAsync(engine);
        using var onPlain = new ReplicaOf(plain);
        using var onWide = new ReplicaOf(wide);
        await plain.Board.RunAsync(connection => HostileRows.Insert(connection, 1, BoardSchema.Tables), Soon, Cancel);
        foreach (var (i, table) in BoardSchema.Tables.Index())
        {
            await wide.AdminAsync($"SET sql_log_bin = 0; ALTER TABLE connect.`{table}` ADD {Additions[i % Additions.Length]}");
            var expected = await plain.Board.RunAsync(connection => DigestsOfEarlierReleases(connection, table), Soon, Cancel);
            Assert.NotEmpty(expected);
            Assert.Equal(expected, await onPlain.Rows.KeysAsync(table, 0, UInt128.MaxValue, Cancel));

            await CopyAsync(onPlain.Rows, onWide.Rows, table);
            Assert.Equal(expected, await onWide.Rows.KeysAsync(table, 0, UInt128.MaxValue, Cancel));
            await plain.AdminAsync($"SET sql_log_bin = 0; DELETE FROM connect.`{table}`");
            await CopyAsync(onWide.Rows, onPlain.Rows, table);
            Assert.Equal(expected, await onPlain.Rows.KeysAsync(table, 0, UInt128.MaxValue, Cancel));
        }
        Assert.Equal(
            await new RangeReader(plain.Board, plain.Settings).DigestSmallAsync(BoardSchema.Tables, Cancel),
            await new RangeReader(wide.Board, wide.Settings).DigestSmallAsync(BoardSchema.Tables, Cancel)
        );
    }

    [Theory, Trait("Run", "all")]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task Nodes_before_and_after_a_step_that_adds_a_column_agree(Engine engine)
    {
        const string Step = "ALTER TABLE post ADD COLUMN lang CHAR(2) NOT NULL DEFAULT 'en'";
        using var server = await servers.StartAsync(engine);
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        var later = ExpectedTables.Read([.. BoardSchema.Statements, Step.Replace("'", "''", StringComparison.Ordinal)]);
        var (older, newer) = (new TableRows(daemon, server.Settings), new TableRows(daemon, server.Settings) { Columns = new(later) });
        string[] key = [$"{(await server.WriteAsync(1))[0]:N}"];
        var (digest, shortRow) = (await older.KeysAsync("post", key, Cancel), await older.ReadAsync("post", key, Cancel));
        Assert.Equal(digest, await newer.KeysAsync("post", key, Cancel));

        await server.AdminAsync($"USE connect; {Step}");
        var longRow = await newer.ReadAsync("post", key, Cancel);
        Assert.Equal(shortRow[0].Values.Count + 1, longRow[0].Values.Count);
        foreach (var (receiver, row) in new[] { (older, longRow), (newer, shortRow) })
        {
            await server.AdminAsync("DELETE FROM connect.post");
            Assert.Equal(1, await receiver.AddAsync("post", row, logged: false, Cancel));
            Assert.Equal(digest, await newer.KeysAsync("post", key, Cancel));
        }
        await server.AdminAsync("UPDATE connect.post SET lang = 'de'");
        Assert.NotEqual(digest, await newer.KeysAsync("post", key, Cancel));
        Assert.Equal(digest, await older.KeysAsync("post", key, Cancel));

        // Values would go into the wrong columns.
        foreach (var change in (string[])["MODIFY lang CHAR(2) NULL AFTER node", "DROP lang, DROP in_reply_to"])
        {
            await server.AdminAsync($"ALTER TABLE connect.post {change}");
            var refusal = await Assert.ThrowsAsync<RowShapeException>(() => older.AddAsync("post", longRow, logged: false, Cancel));
            Assert.StartsWith("A row of post has 8 values", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_row_that_lacks_values_is_refused_with_the_names_of_the_columns()
    {
        var ring = RowShape.Of(ExpectedTables.After(1).Single(table => table.Name == "ring"));
        Assert.Contains("(id, node, name)", Assert.Throws<RowShapeException>(() => ring.For(2)).Message, StringComparison.Ordinal);
    }

    private static async Task CopyAsync(TableRows from, TableRows to, string table)
    {
        var keys = (await from.KeysAsync(table, 0, UInt128.MaxValue, Cancel)).Select(row => row.Key);
        await to.FetchAsync(table, keys, async (_, page) => await from.ReadAsync(table, page, Cancel), logged: false, Cancel);
    }

    /// <summary>As all releases compute them for a table without an operator's columns.</summary>
    private static List<TableRows.KeyDigest> DigestsOfEarlierReleases(DbConnection connection, string table)
    {
        var values = connection
            .Query<(string Name, string Type)>(
                """
                SELECT column_name, data_type FROM information_schema.columns
                WHERE table_schema = DATABASE() AND table_name = @table ORDER BY ordinal_position
                """,
                new { table }
            )
            .Select(c => c.Type == "mediumblob" ? $"COALESCE(SHA2(`{c.Name}`, 256), '-')" : $"COALESCE(HEX(`{c.Name}`), '-')");
        var digest = $"SHA2(CONCAT_WS('#', {string.Join(", ", values)}), 256)";
        return connection
            .Query<TableRows.KeyDigest>($"SELECT LOWER(HEX(id)) AS `Key`, {digest} AS Digest FROM `{table}` ORDER BY id")
            .AsList();
    }
}
