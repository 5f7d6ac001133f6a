using System.Security.Cryptography;
using System.Text;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Convergence;

[Trait("Run", "slow")]
public sealed class MariaDbReplicaTests(TestServers servers) : ReplicaStories(servers, Engine.MariaDB);

[Trait("Run", "all")]
public sealed class MySqlReplicaTests(TestServers servers) : ReplicaStories(servers, Engine.MySQL);

/// <summary>Compares the verdict of checksum on two real servers with those of other tools on the same data.</summary>
public abstract class ReplicaStories(TestServers servers, Engine engine)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Texts that a wrong digest could confuse.</summary>
    private static readonly string[] Bodies = ["", "a", "Grüße 🌍", "-", "a#b", "\0", "\\'\"`", new('x', 32 << 10), "ÿ", "é", "e\u0301"];

    [Fact, Trait("Run", "all")]
    public async Task The_counters_of_one_table_are_read_without_those_of_the_others()
    {
        using var server = await servers.StartAsync(engine);
        using var daemon = new Database(server.Address, server.Accounts.Daemon, TestServer.Schema, tls: false, maxThreads: 1);
        var reader = new RangeReader(daemon, server.Settings);
        await server.WriteAsync(3, new Uuid7(TimeProvider.System));

        var one = Assert.Single((await reader.CountersAsync(Cancel, "post"))!.Tables);
        var all = (await reader.CountersAsync(Cancel))!.Tables;

        Assert.NotNull(one.UpdatedAt);
        var same = Assert.Single(all, table => table.Table == "post");
        Assert.Equal((same.TableId, same.UpdatedAt), (one.TableId, one.UpdatedAt));
        Assert.Contains(all, table => table.Table != "post");
    }

    [Fact, Trait("Run", "all")]
    public async Task Checksum_agrees_with_CHECKSUM_TABLE_and_with_a_dump()
    {
        var pair = await PairAsync();
        var (a, b) = (pair[0], pair[1]);
        using var left = new ReplicaOf(a);
        using var right = new ReplicaOf(b);
        await EqualAsync("both empty");

        var ids = Enumerable.Range(0, 3000).Select(i => Key(i)).ToArray();
        await a.Board.RunAsync(
            c =>
            {
                foreach (var page in ids.Select((id, i) => (id, i)).Chunk(200))
                {
                    var rows = page.Select(p =>
                    {
                        var key = $"UNHEX('{p.id}')";
                        var body = Convert.ToHexString(Encoding.UTF8.GetBytes(Bodies[p.i % Bodies.Length]));
                        return $"({key}, {p.i % 3}, {key}, {key}, {(p.i % 2 == 0 ? "NULL" : key)}, "
                            + $"CONVERT(UNHEX('{body}') USING utf8mb4), NULL)";
                    });
                    c.Execute(
                        "INSERT INTO post (id, node, topic_id, author_id, in_reply_to, body, request_key) VALUES " + string.Join(",", rows)
                    );
                }
            },
            Soon,
            Cancel
        );
        await Eventually.IsTrueAsync(async () => await b.AdminAsync<long>("SELECT COUNT(*) FROM connect.post") == ids.Length);
        await EqualAsync("3000 rows on both");

        // Make one change at a time by hand, outside the binary log, and undo it.
        await DiffersAsync(
            "one missing row",
            b,
            $"DELETE FROM connect.post WHERE id = UNHEX('{ids[1234]}')",
            ids[1234],
            missing: [right.Replica.Name]
        );
        await CopyBackAsync(ids[1234]);
        await EqualAsync("the row is back");
        await DiffersAsync("one changed byte", b, $"UPDATE connect.post SET body = 'b' WHERE id = UNHEX('{ids[1]}')", ids[1], missing: []);
        await RunWithoutLogAsync(b, $"UPDATE connect.post SET body = 'a' WHERE id = UNHEX('{ids[1]}')");
        await EqualAsync("the byte is back");
        await DiffersAsync(
            "NULL and empty",
            b,
            $"UPDATE connect.post SET in_reply_to = REPEAT(CHAR(0), 16) WHERE id = UNHEX('{ids[0]}')",
            ids[0],
            missing: []
        );
        await RunWithoutLogAsync(b, $"UPDATE connect.post SET in_reply_to = NULL WHERE id = UNHEX('{ids[0]}')");
        await EqualAsync("NULL again");
        await DiffersAsync(
            "another form of the same letter",
            b,
            $"UPDATE connect.post SET body = CONVERT(UNHEX('65CC81') USING utf8mb4) WHERE id = UNHEX('{ids[9]}')",
            ids[9],
            missing: []
        );
        await RunWithoutLogAsync(b, $"UPDATE connect.post SET body = CONVERT(UNHEX('C3A9') USING utf8mb4) WHERE id = UNHEX('{ids[9]}')");
        await EqualAsync("the first form again");
        await DiffersAsync(
            "the last byte of 32 KB",
            b,
            $"UPDATE connect.post SET body = CONCAT(REPEAT('x', 32767), 'y') WHERE id = UNHEX('{ids[7]}')",
            ids[7],
            missing: []
        );
        await RunWithoutLogAsync(b, $"UPDATE connect.post SET body = REPEAT('x', 32768) WHERE id = UNHEX('{ids[7]}')");
        await EqualAsync("32 KB as they were");
        await DiffersAsync(
            "one extra row",
            a,
            "INSERT INTO connect.post VALUES (UNHEX('00'), 1, '', '', NULL, '🌍', NULL)",
            new string('0', 32),
            missing: [right.Replica.Name]
        );
        await RunWithoutLogAsync(a, "DELETE FROM connect.post WHERE id = UNHEX('00000000000000000000000000000000')");
        await EqualAsync("without it");
        await DiffersAsync(
            "two rows that changed places",
            b,
            $"""
            UPDATE connect.post
            SET topic_id = IF(id = UNHEX('{ids[5]}'), UNHEX('{ids[6]}'), UNHEX('{ids[5]}'))
            WHERE id IN (UNHEX('{ids[5]}'), UNHEX('{ids[6]}'))
            """,
            ids[5],
            missing: [],
            rows: 2
        );
        foreach (var server in pair)
            server.Dispose();

        async Task EqualAsync(string what)
        {
            var report = await ReplicaOf.CompareAsync(left, right);
            Assert.True(report.Equal, $"{what}: {System.Text.Json.JsonSerializer.Serialize(report)}");
            Assert.Empty(report.Differences);
            await ToolsAsync(what, equal: true);
        }

        async Task DiffersAsync(string what, TestServer server, string sql, string key, string[] missing, int rows = 1)
        {
            await RunWithoutLogAsync(server, sql);
            var report = await ReplicaOf.CompareAsync(left, right);
            Assert.False(report.Equal, what);
            Assert.Equal(rows, report.Differences.Count);
            var difference = report.Differences.Single(d => d.Key.Equals(key, StringComparison.OrdinalIgnoreCase));
            Assert.Equal(("post", missing.Length == 0), (difference.Table, difference.Conflict));
            Assert.Equal(missing, difference.Missing);
            Assert.Equal(["post"], report.Tables.Where(t => !t.Equal).Select(t => t.Table));
            await ToolsAsync(what, equal: false);
        }

        async Task ToolsAsync(string what, bool equal)
        {
            var tables = await Task.WhenAll(
                pair.Select(s =>
                    s.Board.RunAsync(c => c.QuerySingle<(string, long)>("CHECKSUM TABLE connect.post EXTENDED").Item2, Soon, Cancel)
                )
            );
            Assert.True(equal == (tables[0] == tables[1]), $"CHECKSUM TABLE, {what}");
            var dumps = await Task.WhenAll(pair.Select(DumpAsync));
            Assert.True(equal == (dumps[0] == dumps[1]), $"a dump, {what}");
        }

        async Task CopyBackAsync(string key)
        {
            var row = await new TableRows(a.Board, a.Settings).ReadAsync("post", [key], Cancel);
            Assert.Equal(1, await right.Rows.AddAsync("post", row, logged: false, Cancel));
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Rows_that_are_still_being_replicated_are_no_differences_but_lost_rows_are()
    {
        var pair = await PairAsync();
        var (source, replica) = (pair[0], pair[1]);
        using var left = new ReplicaOf(source);
        using var right = new ReplicaOf(replica);
        var ids = new Uuid7(TimeProvider.System);
        await source.WriteAsync(200, ids);
        using var stop = new CancellationTokenSource();
        var writing = Task.Run(
            async () =>
            {
                using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
                while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(Cancel))
                    await source.WriteAsync(5, ids);
            },
            Cancel
        );
        for (var i = 0; i < 5; i++)
        {
            var report = await ReplicaOf.CompareAsync(left, right);
            Assert.True(report.Equal, System.Text.Json.JsonSerializer.Serialize(report));
        }

        // Delete a post on the replica by hand while others arrive.
        var gone = (await source.WriteAsync(1, ids))[0];
        var key = Convert.ToHexString(Uuid7.ToBytes(gone)).ToLowerInvariant();
        await Eventually.IsTrueAsync(async () =>
            await replica.AdminAsync<long>($"SELECT COUNT(*) FROM connect.post WHERE id = UNHEX('{key}')") == 1
        );
        await RunWithoutLogAsync(replica, $"DELETE FROM connect.post WHERE id = UNHEX('{key}')");
        var found = await ReplicaOf.CompareAsync(left, right);
        Assert.False(found.Equal);
        Assert.Equal([key], found.Differences.Select(d => d.Key));
        Assert.Equal([right.Replica.Name], found.Differences[0].Missing);
        await stop.CancelAsync();
        await writing;
        foreach (var server in pair)
            server.Dispose();
    }

    /// <summary>A server does not log a replicated row that it already has, so its own replica would never get a copied row.</summary>
    [Fact, Trait("Run", "all")]
    public async Task A_repair_copies_no_row_that_replication_still_has_to_pass_on()
    {
        var chain = await servers.StartManyAsync(engine, 3);
        var (first, middle, last) = (chain[0], chain[1], chain[2]);
        await ReplicateAsync(last, from: middle);
        using var donor = new ReplicaOf(first);
        using var behind = new ReplicaOf(middle);
        await first.WriteAsync(1, new Uuid7(TimeProvider.System));

        var isComplete = await RepairAsync();
        await ReplicateAsync(middle, from: first);

        var written = await first.Replication.PositionAsync(Cancel);
        await Eventually.IsTrueAsync(async () => (await last.Replication.PositionAsync(Cancel)).Contains(written));
        Assert.Equal(1, await last.AdminAsync<long>("SELECT COUNT(*) FROM connect.post"));
        Assert.False(isComplete);
        Assert.True(await RepairAsync());
        foreach (var server in chain)
            server.Dispose();

        Task<bool> RepairAsync() =>
            new MissingRowCopy(behind.Replica, behind.Rows).FromAsync(
                donor.Replica,
                async (table, keys) => await donor.Rows.ReadAsync(table, keys, Cancel),
                dryRun: false,
                new Dictionary<string, int>(),
                [],
                Cancel
            );
    }

    [Fact]
    public async Task A_row_whose_deletion_has_not_reached_the_donor_is_no_difference_and_is_not_copied()
    {
        var pair = await PairAsync();
        var (source, replica) = (pair[0], pair[1]);
        using var first = new ReplicaOf(source);
        using var behind = new ReplicaOf(replica);
        var posts = await source.WriteAsync(2);
        Assert.True(
            await replica.Replication.WaitForAsync(await source.Replication.PositionAsync(Cancel), TimeSpan.FromMinutes(1), Cancel)
        );
        await replica.Replication.StopAsync(Cancel);
        await source.AdminAsync($"DELETE FROM connect.post WHERE id = 0x{posts[1]:N}");

        var comparison = new Checksum(() => [first.Replica, behind.Replica], TimeProvider.System).CompareAsync(whole: false, Cancel);
        var isComplete = await new MissingRowCopy(first.Replica, first.Rows).FromAsync(
            behind.Replica,
            async (table, keys) => await behind.Rows.ReadAsync(table, keys, Cancel),
            dryRun: false,
            new Dictionary<string, int>(),
            [],
            Cancel
        );
        Assert.False(isComplete);
        Assert.Equal(1, await source.AdminAsync<long>("SELECT COUNT(*) FROM connect.post"));
        Assert.Empty((await comparison).Differences);
        foreach (var server in pair)
            server.Dispose();
    }

    /// <summary>A source and its replica.</summary>
    private async Task<TestServer[]> PairAsync()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        await ReplicateAsync(pair[1], from: pair[0]);
        return pair;
    }

    private static async Task ReplicateAsync(TestServer replica, TestServer from)
    {
        await replica.Replication.PointAtAsync(from, from.Accounts.Replication, tls: false, TimeSpan.FromSeconds(1), cancel: Cancel);
        await Eventually.IsTrueAsync(async () => (await replica.Replication.StatusAsync(Cancel)).Running);
    }

    private static Task RunWithoutLogAsync(TestServer server, string sql) =>
        server.AdminAsync($"SET SESSION sql_log_bin = 0; {sql}; SET SESSION sql_log_bin = 1");

    private static async Task<string> DumpAsync(TestServer server)
    {
        var rows = await server.Board.RunAsync(
            c =>
                c.Query<string>(
                        "SELECT CONCAT_WS('|', HEX(id), node, HEX(topic_id), HEX(author_id), IFNULL(HEX(in_reply_to), 'NULL'), "
                            + "HEX(body), IFNULL(HEX(request_key), 'NULL')) FROM connect.post ORDER BY id"
                    )
                    .ToList(),
            Soon,
            Cancel
        );
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', rows))));
    }

    private static string Key(int i) =>
        (
            (UInt128)(ulong)(1_795_000_000_000 + i * 500L) << 80 | (UInt128)0x7000 << 64 | 0x8000_0000_0000_0000UL | (UInt128)(ulong)i
        ).ToString("x32");
}
