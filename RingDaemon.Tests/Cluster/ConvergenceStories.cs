using System.Data.Common;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Tests.Local;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed class MariaDbConvergenceStories(MariaDbRing ring) : ConvergenceStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlConvergenceStories(MySqlRing ring) : ConvergenceStories(ring);

/// <summary>Rows inserted by hand, outside the binary log, in a whole ring while people post.</summary>
[Trait("Part", "rows")]
public abstract class ConvergenceStories(TestRing ring)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_row_that_only_one_node_has_is_reported_and_copied_to_the_others_while_people_post()
    {
        await ring.BeginAsync();
        await using (new SteadyPosts(ring, postsPerSecond: 10))
            await RepairsMissingRowAsync();
        await ring.EverywhereAsync();

        // Rows with the same key and different contents are reported as a conflict. Repair does not change them.
        var other = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-41)).ToString("N");
        await InsertWithoutLogAsync("n1", other, "one");
        await InsertWithoutLogAsync("n2", other, "two");
        await ring.AskDaemonAsync<RepairReport>(HttpMethod.Post, "n1", "/v1/repair", new { dryRun = false });
        var conflict = Assert.Single((await ring.CompareAsync("n1")).Differences);
        Assert.Equal((other, true), (conflict.Key, conflict.Conflict));
        Assert.Empty(conflict.Missing); // n3 received one of the two
        Assert.NotEqual(conflict.Contents["n1"], conflict.Contents["n2"]);
        await ResolvesConflictAsync(other);
    }

    /// <summary>Imported rows keep their ids and times and belong to no node, so two imports of a mail make equal rows.</summary>
    [Fact, Trait("Run", "all")]
    public async Task Two_nodes_that_import_the_same_mails_at_the_same_time_create_the_same_rows()
    {
        await ring.BeginAsync();
        using var temporary = new TemporaryFolder();
        var file = temporary.At("list.mbox");
        await File.WriteAllTextAsync(
            file,
            string.Concat(
                Enumerable
                    .Range(0, 1200)
                    .Select(i =>
                        $"From a@list.example Mon Jan  5 10:00:00 2004\nFrom: P{i % 20} <p{i % 20}@list.example>\n"
                        + $"Message-ID: <{i}@list.example>\n"
                        + $"Date: {new DateTimeOffset(2004, 1, 5, 10, 0, 0, TimeSpan.Zero).AddMinutes(i * 11):R}\n"
                        + $"{(i % 5 == 0 ? "" : $"References: <{i - (i % 5)}@list.example>\n")}"
                        + $"Subject: Thread {i / 5}\n\nText {i}\n\n"
                    )
            ),
            Cancel
        );
        Assert.Equal(ExitCodes.Done, await ImportAsync("n1", "--channel", "list", "--open"));
        foreach (var node in ring.Names)
            await HasRowsAsync(node);
        // Two nodes import a second list at the same time, while people post.
        await File.WriteAllTextAsync(
            file,
            (await File.ReadAllTextAsync(file, Cancel)).Replace("@list.example", "@other.example", StringComparison.Ordinal),
            Cancel
        );
        await using (new SteadyPosts(ring, postsPerSecond: 10))
            Assert.All(await Task.WhenAll(ImportAsync("n1", "--channel", "list"), ImportAsync("n2", "--channel", "list")), code =>
                Assert.Equal(ExitCodes.Done, code)
            );
        foreach (var node in ring.Names)
            await HasRowsAsync(node, times: 2);
        await ring.EverywhereAsync();
        await ring.EqualAsync();

        Task<int> ImportAsync(string node, params string[] options) =>
            CommandLine.RunAsync(
                ["import", file, "--board", ring.BoardOf(node), "--token-file", ring.Local.Folder.TokenFile, .. options],
                TextWriter.Null,
                TextWriter.Null
            );

        async Task HasRowsAsync(string node, int times = 1)
        {
            using var database = Server(node);
            (long, long) found = default;
            await Eventually.RowsAsync(
                async () =>
                    (
                        found = await database.RunAsync(
                            c =>
                                c.QuerySingle<(long, long)>(
                                    "SELECT (SELECT COUNT(*) FROM post WHERE node = 0), (SELECT COUNT(*) FROM topic WHERE node = 0)"
                                ),
                            TimeSpan.FromMinutes(1),
                            Cancel
                        )
                    ) == (times * 1200, times * 240),
                () => $"{found} were found",
                pause: TimeSpan.FromMilliseconds(200)
            );
            Assert.Equal((times * 1200L, times * 240L), found);
        }
    }

    [Fact]
    public async Task A_post_erased_while_a_node_is_down_is_erased_there_when_it_returns()
    {
        await ring.BeginAsync();
        var topic = new { title = "To be erased", body = "a secret" };
        var made = await ring.AcknowledgedAsync(ring.BoardOf("n1"), "/api/v1/channels/general/topics", topic);
        using var http = new HttpClient(new SocketsHttpHandler().WrapSocketErrors()) { Timeout = TimeSpan.FromSeconds(30) };
        http.DefaultRequestHeaders.Authorization = new("Bearer", (await File.ReadAllTextAsync(ring.Local.Folder.TokenFile, Cancel)).Trim());
        var key = Guid.Parse((string)made["postId"]!).ToString("N");
        foreach (var node in ring.Names)
            await Eventually.RowsAsync(
                async () => await BodyAsync(node, key) == "a secret",
                () => node,
                pause: TimeSpan.FromMilliseconds(200)
            );
        await ring.KillAsync("n2");
        await ring.RingOfAsync("n1", "n3");
        (
            await http.PostAsJsonAsync($"{ring.BoardOf("n3")}/api/v1/posts/{made["postId"]}/erase", new { reason = "asked for" }, Cancel)
        ).EnsureSuccessStatusCode();
        foreach (var node in new[] { "n1", "n3" })
            await IsErasedAsync(node);
        await ring.StartAsync("n2");
        await ring.HealthyAsync();
        await IsErasedAsync("n2");
        await ring.EqualAsync();
        // The entry follows after the other tables.
        await Eventually.RowsAsync(
            async () => await HasErasedAsync("n2"),
            () => "n2 has erased nothing",
            pause: TimeSpan.FromMilliseconds(200)
        );

        async Task<bool> HasErasedAsync(string node) =>
            (await ring.AskDaemonAsync<JsonNode>(HttpMethod.Get, node, "/v1/audit?limit=200"))["items"]!
                .AsArray()
                .Any(e => (string?)e!["action"] == "erase");

        async Task IsErasedAsync(string node) =>
            await Eventually.RowsAsync(
                async () => await BodyAsync(node, key) == "",
                () => $"{node} still has it",
                pause: TimeSpan.FromMilliseconds(200)
            );
    }

    /// <summary>An operator decides that n2 has the correct row.</summary>
    private async Task ResolvesConflictAsync(string key)
    {
        Task<TrustReport> TrustAsync(string node, bool dryRun, params string[] keys) =>
            ring.AskDaemonAsync<TrustReport>(
                HttpMethod.Post,
                "n3",
                "/v1/repair/trust",
                new
                {
                    node,
                    table = "post",
                    keys,
                    dryRun,
                }
            );
        Assert.Equal(
            HttpStatusCode.BadRequest,
            (await Assert.ThrowsAsync<HttpRequestException>(() => TrustAsync("n9", dryRun: false))).StatusCode
        );

        var would = await TrustAsync("n2", dryRun: true);
        Assert.Contains(would.Nodes, n => n.Node == "n1" && n.Replaced.Single().Key == key);
        Assert.All(would.Nodes, n => Assert.Null(n.Saved));
        Assert.Equal("one", await BodyAsync("n1", key));

        var logs = await Task.WhenAll(ring.Names.Select(node => ring.Administrator(node).RunAsync(StartNewLog)));
        var done = await TrustAsync("n2", dryRun: false, key);
        Assert.True(done.Done, JsonSerializer.Serialize(done));
        Assert.DoesNotContain(done.Nodes, n => n.Node == "n2");
        foreach (var node in ring.Names)
            Assert.Equal("two", await BodyAsync(node, key));
        foreach (var (node, log) in ring.Names.Zip(logs))
            Assert.Equal(0, await ring.Administrator(node).RunAsync(c => LoggedPosts(c, from: log, before: StartNewLog(c))));
        await ring.EqualAsync();

        var saved = done.Nodes.Single(n => n.Node == "n1").Saved!;
        Assert.StartsWith(ring.Local.Folder.Node("n1").State, saved, StringComparison.Ordinal);
        var old = JsonNode.Parse(Assert.Single(await File.ReadAllLinesAsync(saved, Cancel)))!["columns"]!;
        Assert.Equal(
            (key, "one"),
            (((string)old["id"]!).ToLowerInvariant(), Encoding.UTF8.GetString(Convert.FromHexString((string)old["body"]!)))
        );
        var audit = await ring.AskDaemonAsync<JsonNode>(HttpMethod.Get, "n1", "/v1/audit?limit=20");
        Assert.Contains(audit["items"]!.AsArray(), e =>
            (string?)e!["action"] == "replace rows" && ((string)e["outcome"]!).Contains(key, StringComparison.Ordinal)
        );

        var again = await TrustAsync("n2", dryRun: false);
        Assert.True(again.Done);
        Assert.Empty(again.Nodes);
    }

    /// <returns>The name of the new binary log.</returns>
    private static string StartNewLog(DbConnection connection)
    {
        connection.Execute("FLUSH LOCAL BINARY LOGS");
        return Logs(connection)[^1];
    }

    private static string[] Logs(DbConnection connection) =>
        [.. Rows(connection, "SHOW BINARY LOGS").Select(log => (string)log["Log_name"]!)];

    /// <summary>How many changes of the table post are in a range of binary logs.</summary>
    /// <remarks>MariaDB fails at an incomplete event. The open log can end with one, and so can a log of an earlier story with a full
    /// disk.</remarks>
    private static int LoggedPosts(DbConnection connection, string from, string before)
    {
        var logs = Logs(connection);
        return logs[Array.IndexOf(logs, from)..Array.IndexOf(logs, before)]
            .SelectMany(log => Rows(connection, $"SHOW BINLOG EVENTS IN '{log}'"))
            .Count(e => ((string)e["Info"]!).Contains("(connect.post)", StringComparison.Ordinal));
    }

    private static IEnumerable<IDictionary<string, object?>> Rows(DbConnection connection, string sql) =>
        connection.Query(sql).Cast<IDictionary<string, object?>>();

    private async Task<string?> BodyAsync(string node, string key)
    {
        using var database = Server(node);
        return await database.RunAsync(
            c => c.ExecuteScalar<string?>("SELECT body FROM post WHERE id = UNHEX(@key)", new { key }),
            TimeSpan.FromMinutes(1),
            Cancel
        );
    }

    private async Task RepairsMissingRowAsync()
    {
        var already = ring.AcknowledgedPosts;
        await Eventually.IsTrueAsync(() => ring.AcknowledgedPosts > already + 20);
        await ring.EqualAsync();

        var key = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-40)).ToString("N");
        await InsertWithoutLogAsync("n2", key, "only here");
        var report = await ring.CompareAsync("n3");
        Assert.False(report.Equal);
        var difference = Assert.Single(report.Differences);
        Assert.Equal(("post", key), (difference.Table, difference.Key));
        Assert.Equal(["n1", "n3"], difference.Missing);
        Assert.Null(report.AgreedAt);
        var distance = await ring.AskDaemonAsync<DistanceReport>(HttpMethod.Get, "n1", "/v1/distance");
        Assert.True(distance.Nodes.Single(n => n.Node == "n1").Rows >= 1, JsonSerializer.Serialize(distance));

        var wouldAdd = await ring.AskDaemonAsync<RepairReport>(HttpMethod.Post, "n3", "/v1/repair", new { dryRun = true });
        Assert.True(wouldAdd.Nodes.Single(n => n.Node == "n1").Added["post"] >= 1);
        Assert.False((await ring.CompareAsync("n1")).Equal);

        var repaired = await ring.AskDaemonAsync<RepairReport>(HttpMethod.Post, "n3", "/v1/repair", new { dryRun = false });
        Assert.Empty(repaired.Unheard);
        Assert.All(repaired.Nodes, n => Assert.Empty(n.Conflicts));
        foreach (var node in difference.Missing)
            Assert.True(repaired.Nodes.Single(n => n.Node == node).Added["post"] >= 1, node);
        await ring.EqualAsync();
    }

    /// <summary>Uses the account of the node's daemon, which may insert rows and turn off the binary log.</summary>
    private async Task InsertWithoutLogAsync(string node, string key, string body)
    {
        using var database = Server(node);
        await database.RunAsync(
            c =>
            {
                c.Execute("SET SESSION sql_log_bin = 0");
                c.Execute(
                    "INSERT INTO post (id, node, topic_id, author_id, body) VALUES (UNHEX(@key), 1, UNHEX(@key), UNHEX(@key), @body)",
                    new { key, body }
                );
            },
            TimeSpan.FromMinutes(1),
            Cancel
        );
    }

    private Database Server(string node) =>
        new(
            new("127.0.0.1", ring.Local.Description.PortsOf(ring.Local.Description.Node(node)).Mysql),
            DatabaseAccounts.Load(ring.Local.Folder.Node(node).AccountsFile).Daemon,
            "connect",
            tls: false,
            maxThreads: 1,
            driverSeconds: 60
        );
}
