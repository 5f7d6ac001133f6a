using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication.Tables;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Replication.Tables;

[Trait("Run", "slow")]
public sealed class TableDefinitionTests(TestServers servers)
{
    private const DifferenceEffect Both = DifferenceEffect.Replication | DifferenceEffect.Posts;

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private static readonly IReadOnlyList<TableDefinition> Expected = ExpectedTables.After(BoardSchema.Steps.Count);

    /// <summary>What an administrator runs, what it does, and whether the cure also brings back what was lost.</summary>
    public static TheoryData<string, string, DifferenceEffect> Changes =>
        new()
        {
            {
                "ALTER TABLE post MODIFY author_id BINARY(16) NOT NULL AFTER node",
                "column 3 is author_id, but must be topic_id",
                DifferenceEffect.Replication
            },
            {
                "ALTER TABLE post ADD COLUMN lang CHAR(2) NOT NULL",
                "column lang is not part of the board and needs a value",
                DifferenceEffect.Posts
            },
            { "ALTER TABLE post ADD COLUMN lang CHAR(2) NULL", "column lang is not part of the board", DifferenceEffect.None },
            { "ALTER TABLE post ADD COLUMN lang CHAR(2) NULL FIRST", "column 1 is lang, but must be id", DifferenceEffect.Replication },
            { "ALTER TABLE post DROP COLUMN in_reply_to", "column in_reply_to is missing", Both },
            { "ALTER TABLE post CHANGE body text MEDIUMTEXT NOT NULL", "column body is missing", Both },
            { "ALTER TABLE topic MODIFY title VARCHAR(50) NOT NULL", "column title is varchar(50)", DifferenceEffect.Replication },
            {
                "ALTER TABLE post MODIFY in_reply_to BINARY(16) NOT NULL",
                "column in_reply_to is binary(16) NOT NULL, but must be binary(16) NULL",
                Both
            },
            { "ALTER TABLE post MODIFY node INT UNSIGNED NULL", "column node is int unsigned NULL", DifferenceEffect.None },
            {
                "ALTER TABLE topic CONVERT TO CHARACTER SET latin1",
                "column title is varchar(200) CHARACTER SET latin1",
                DifferenceEffect.Replication
            },
            { "ALTER TABLE topic ALTER COLUMN title SET DEFAULT 'none'", "DEFAULT 'none'", DifferenceEffect.None },
            { "ALTER TABLE post DROP PRIMARY KEY", "the primary key (id) is missing", DifferenceEffect.Replication },
            { "CREATE UNIQUE INDEX one ON account (name_key)", "unique index one (name_key)", DifferenceEffect.Replication },
            { "CREATE INDEX more ON post (author_id)", "index more (author_id) is not part of the board", DifferenceEffect.None },
            { "DROP INDEX by_topic ON post", "index by_topic (topic_id,id) is missing", DifferenceEffect.None },
            { "ALTER TABLE post ADD CONSTRAINT short CHECK (LENGTH(body) < 99)", "constraint short", Both },
            { "ALTER TABLE post ADD CONSTRAINT known FOREIGN KEY (topic_id) REFERENCES topic (id)", "constraint known", Both },
            { "CREATE TRIGGER emptied BEFORE INSERT ON post FOR EACH ROW SET NEW.body = ''", "trigger emptied", DifferenceEffect.Posts },
            {
                "CREATE TABLE monitor (n INT UNSIGNED PRIMARY KEY, CONSTRAINT beats FOREIGN KEY (n) REFERENCES heartbeat (node))",
                "foreign key beats of connect.monitor",
                DifferenceEffect.Posts
            },
            { "ALTER TABLE reaction ENGINE=MyISAM", "its storage engine is MyISAM", DifferenceEffect.Replication },
            { "DROP TABLE heartbeat", "table heartbeat is missing", Both },
            { "RENAME TABLE post TO old_post", "table post is missing, but old_post has the same columns", Both },
        };

    /// <summary>All changes run on one server, one after the other.</summary>
    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task Every_change_of_a_definition_is_found_and_its_cure_ends_the_difference(Engine engine)
    {
        var server = await servers.StartAsync(engine);
        Assert.Empty(await FindAsync(server));
        var changes = await server.Board.RunAsync(TableReader.Changes, Soon);
        foreach (var row in Changes)
        {
            var (change, what, effect) = row.Data;
            await server.AdminAsync($"USE connect; {change}");
            var difference = Assert.Single(await FindAsync(server), d => d.What.Contains(what, StringComparison.Ordinal));
            Assert.True(effect == difference.Effect, $"{change}: {difference}");
            var after = await server.Board.RunAsync(TableReader.Changes, Soon);
            Assert.True(after != changes, $"{change} did not change the counters");
            // A column that needs a value is first given none, and can then be dropped.
            for (var i = 0; i < 2; i++)
                foreach (var each in await FindAsync(server))
                    await server.AdminAsync($"USE connect; {each.Cure}");
            var left = await FindAsync(server);
            Assert.True(left.Count == 0, $"{change}: {difference.Cure} leaves {string.Join(", ", left)}");
            changes = await server.Board.RunAsync(TableReader.Changes, Soon);
        }
        if (engine == Engine.MariaDB)
        {
            await server.AdminAsync("USE connect; ALTER TABLE post ADD SYSTEM VERSIONING");
            var versioned = Assert.Single(await FindAsync(server));
            Assert.Equal(DifferenceEffect.Replication, versioned.Effect);
            await server.AdminAsync($"USE connect; {versioned.Cure}");
            Assert.Empty(await FindAsync(server));
        }
        await server.AdminAsync("USE connect; ALTER TABLE post DROP COLUMN in_reply_to");
        await server.AdminAsync($"USE connect; {Assert.Single(await FindAsync(server)).Renewal}");
        Assert.Empty(await FindAsync(server));
        server.Dispose();
    }

    /// <summary>A node once replicated with a wrong definition for 30 s, because it had read the old one while the statement was
    /// running.</summary>
    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task A_change_is_seen_again_when_its_statement_ends(Engine engine)
    {
        var server = await servers.StartAsync(engine);
        using var reader = server.Login(server.Accounts.Daemon, TestServer.Schema);
        using var seen = new ManualResetEventSlim();
        using var reads = new ManualResetEventSlim();
        var reading = reader.RunAsync(
            connection =>
            {
                connection.Execute("START TRANSACTION");
                connection.Query("SELECT id FROM post LIMIT 1").AsList();
                reads.Set();
                seen.Wait(Soon);
                return connection.Execute("COMMIT");
            },
            2 * Soon
        );
        await Eventually.IsTrueAsync(() => Task.FromResult(reads.IsSet));
        var before = await server.Board.RunAsync(TableReader.Changes, Soon);
        // It waits until the transaction ends.
        var altering = server.AdminAsync("ALTER TABLE connect.post ADD COLUMN lang CHAR(2) NULL FIRST");
        await Eventually.IsTrueAsync(async () => await server.Board.RunAsync(TableReader.Changes, Soon) != before);
        var during = await server.Board.RunAsync(TableReader.Changes, Soon);
        seen.Set();
        await altering;
        await reading;
        await server.AdminAsync("SELECT COUNT(*) FROM connect.post"); // as a board does all the time
        Assert.NotEqual(during, await server.Board.RunAsync(TableReader.Changes, Soon));
        server.Dispose();
    }

    [Fact]
    public void Columns_of_later_schema_steps_are_expected_at_the_end()
    {
        var tables = ExpectedTables.Read([
            "CREATE TABLE IF NOT EXISTS post ( id BINARY(16) NOT NULL PRIMARY KEY, KEY by_id (id) ) ENGINE=InnoDB",
            "SET @sql = IF((SELECT COUNT(*) FROM x) = 0, 'ALTER TABLE post ADD COLUMN lang CHAR(2) NOT NULL DEFAULT '''', "
                + "ADD KEY by_lang (lang, id)', 'DO 0')",
            "PREPARE step FROM @sql",
        ]);
        var post = Assert.Single(tables);
        Assert.Equal(["id", "lang"], post.Columns.Select(c => c.Name));
        Assert.Equal(new("lang", "char(2)", false, "", "utf8mb4", "utf8mb4_bin"), post.Columns[1]);
        Assert.Equal(["PRIMARY (id)", "by_id (id)", "by_lang (lang,id)"], post.Indexes.Select(i => $"{i.Name} ({i.Columns})"));
    }

    [Fact]
    public void What_later_schema_steps_have_added_needs_no_cure()
    {
        for (var step = 1; step < BoardSchema.Steps.Count; step++)
            Assert.All(TableDifference.Find(ExpectedTables.After(step), Expected), d => Assert.Null(d.WithoutAdditions()?.What));

        var before = ExpectedTables.After(11).Where(table => table.Name == "post").ToArray();
        var post = Expected.Single(table => table.Name == "post");
        var damaged = post with { Indexes = [.. post.Indexes, new("later", "node", IsUnique: false), new("own", "node", IsUnique: true)] };
        var difference = Assert.Single(TableDifference.Find(before, [damaged]));
        Assert.Contains("DROP INDEX `later`", difference.Cure, StringComparison.Ordinal);
        Assert.Equal("ALTER TABLE post DROP INDEX `own`", difference.WithoutAdditions()?.Cure);
    }

    private static async Task<IReadOnlyList<TableDifference>> FindAsync(TestServer server)
    {
        using var database = server.Login(server.Accounts.Daemon, TestServer.Schema);
        return TableDifference.Find(Expected, await database.RunAsync(TableReader.Read, Soon));
    }
}
