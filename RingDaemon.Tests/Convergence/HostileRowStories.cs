using System.Text.Json;
using System.Xml.Linq;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Keys;
using Connect.RingDaemon.Replication.Acknowledgement;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Convergence;

[Trait("Run", "all")]
public sealed class MariaDbHostileRowTests(TestServers servers) : HostileRowStories(servers, Engine.MariaDB);

[Trait("Run", "all")]
public sealed class MySqlHostileRowTests(TestServers servers) : HostileRowStories(servers, Engine.MySQL);

/// <summary>Daemons compare and repair data, erase posts and seal the cookie keys, even if tables contain malformed rows.</summary>
public abstract class HostileRowStories(TestServers servers, Engine engine)
{
    private const string Secret = "where Ann lives";

    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(2);

    private readonly Uuid7 _ids = new(TimeProvider.System);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Malformed_rows_do_not_stop_a_daemons_work()
    {
        var pair = await servers.StartManyAsync(engine, 2);
        await pair[1].Replication.PointAtAsync(pair[0], pair[0].Accounts.Replication, tls: false, TimeSpan.FromSeconds(1), cancel: Cancel);
        using var left = new ReplicaOf(pair[0]);
        using var right = new ReplicaOf(pair[1]);
        using var board = new Database(pair[0], pair[0].Accounts.Board, TestServer.Schema, tls: false, maxThreads: 1, driverSeconds: 120);
        var (post, old, fresh) = (NewId(), ClusterKey.New(DateTimeOffset.UtcNow), ClusterKey.New(DateTimeOffset.UtcNow.AddSeconds(1)));
        await board.RunAsync(
            c =>
            {
                c.Execute(
                    "INSERT INTO post (id, node, topic_id, author_id, body) VALUES (@post, 1, @post, @post, @Secret)",
                    new { post, Secret }
                );
                c.Execute(
                    """
                    INSERT INTO decision (id, node, subject_id, property, value, author_id, reason)
                    VALUES (@id, 1, @post, 'erased', '', @post, '')
                    """,
                    new { id = NewId(), post }
                );
                var key = new XElement("key", new XAttribute("id", Guid.NewGuid()), ClusterSeal.Seal(old, new XElement("secret")));
                c.Execute(
                    "INSERT INTO data_protection_key (id, node, name, xml) VALUES (@id, 1, 'key', @xml)",
                    new { id = NewId(), xml = key.ToString() }
                );
                HostileRows.Insert(c, 1);
                // Together these rows are larger than one answer.
                for (var i = 0; i < 3; i++)
                    c.Execute(
                        $"""
                        INSERT INTO post (id, node, topic_id, author_id, body)
                        VALUES (@id, 1, @id, @id, REPEAT('x', {HostileRows.LargestText}))
                        """,
                        new { id = NewId() }
                    );
            },
            TimeSpan.FromMinutes(2),
            Cancel
        );
        await Eventually.IsTrueAsync(async () =>
            (await pair[1].Replication.PositionAsync(Cancel)).Contains(await pair[0].Replication.PositionAsync(Cancel))
        );

        await EqualAsync();
        await Task.WhenAll(left.TextErasure.RunAsync(Cancel), right.TextErasure.RunAsync(Cancel));
        foreach (var server in pair)
            Assert.Equal("", await server.AdminAsync<string>($"SELECT body FROM connect.post WHERE id = 0x{Convert.ToHexString(post)}"));

        // One server loses all rows and gets them back from the other, including the largest rows.
        foreach (var table in BoardSchema.Tables)
            await pair[1].AdminAsync($"SET SESSION sql_log_bin = 0; DELETE FROM connect.{table}; SET SESSION sql_log_bin = 1");
        Assert.False((await ReplicaOf.CompareAsync(left, right)).Equal);
        var (added, conflicts) = (new Dictionary<string, int>(), new List<string>());
        Assert.True(
            await new MissingRowCopy(right.Replica, right.Rows).FromAsync(left.Replica, FetchAsync, dryRun: false, added, conflicts, Cancel)
        );
        Assert.All(BoardSchema.Tables, table => Assert.NotEqual(0, added[table]));
        await EqualAsync();

        await using var acknowledgements = new Acknowledgements(engine, _ => throw new InvalidOperationException("There is nobody else."));
        acknowledgements.SetAlive([], alone: true);
        var sealing = new CookieKeySealing(board, pair[0].Replication, acknowledgements, pair[0].Settings, TimeProvider.System);
        Assert.Null(await sealing.RunAsync(fresh, [old, fresh], Cancel));
        var keys = await board.RunAsync(
            c => c.Query<string>("SELECT xml FROM data_protection_key WHERE name = 'key' AND xml LIKE '<key%</key>'").ToList(),
            Wait,
            Cancel
        );
        Assert.Contains(keys, xml => ClusterSeal.Opens([fresh], XElement.Parse(xml)));

        // The board reports such rows, and the daemon prints the command that deletes them.
        var warnings = new SkippedRowWarnings(pair[0].Settings, RingCommands.InFolder("ring"), TimeProvider.System);
        warnings.Receive(new(2, [new("post", Guid.AllBitsSet.ToString("N"), "its id is not valid")]));
        Assert.Equal(2, warnings.Current.Count);
        var fix = warnings.Current[0].Fix;
        await pair[0].AdminAsync(fix.Split('\'')[1]);
        await Eventually.IsTrueAsync(async () =>
            await pair[1].AdminAsync<long>($"SELECT COUNT(*) FROM connect.post WHERE id = 0x{Guid.AllBitsSet:N}") == 0
        );
        foreach (var server in pair)
            server.Dispose();

        async Task<List<Row>?> FetchAsync(string table, string[] keys)
        {
            var rows = await left.Rows.ReadAsync(table, keys, Cancel);
            Assert.InRange(rows.Sum(row => row.Values.Sum(value => (long)(value?.Length ?? 0))), 0, DaemonHost.LargestAnswer / 2);
            return rows;
        }

        async Task EqualAsync()
        {
            var report = await ReplicaOf.CompareAsync(left, right);
            Assert.True(report.Equal, JsonSerializer.Serialize(report));
        }
    }

    private byte[] NewId() => Uuid7.ToBytes(_ids.Next());
}
