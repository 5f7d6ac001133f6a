using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Logs;
using Connect.RingDaemon.Tests.Local;
using Connect.RingDaemon.Tests.Replication;

namespace Connect.RingDaemon.Tests.Convergence;

/// <summary>What a daemon finds out about deletions on a real server.</summary>
[Trait("Run", "all")]
public sealed class DeletionEvidenceTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task Deletions_are_known_after_their_log_is_gone_and_granting_rows_are_told_from_restricting_ones(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        await FollowDeletionsAsync(server, engine);
        await FindGrantsAsync(server);
    }

    /// <summary>Keys end with zeros, which the log leaves out.</summary>
    private static string Key(int number) => $"{number:x8}".PadRight(32, '0');

    private static async Task FollowDeletionsAsync(TestServer server, Engine engine)
    {
        using var state = new TemporaryFolder();
        var (serves, keys) = (true, Enumerable.Range(1, 9).Select(Key).ToArray());
        DeletionJournal Open() =>
            new(
                new DeletionReader(server.DataFolder, TestServer.Schema),
                new(new StateFile<DeletionNote>(state.Path, DeletionNote.File)),
                server.Replication,
                () => server.ServerId,
                () => serves
            );
        Task DeleteAsync(int from, int to) => server.AdminAsync($"DELETE FROM connect.post WHERE id BETWEEN 0x{Key(from)} AND 0x{Key(to)}");
        async Task<Witness> KnowsAsync(DeletionJournal journal, int deleted)
        {
            var known = await Eventually.AnsweredAsync(() => journal.AboutAsync("post", keys, Cancel));
            Assert.Equal(keys[..deleted], known.Deletions.Select(d => d.Key).Order(StringComparer.Ordinal));
            return known;
        }

        await server.AdminAsync(
            """
            ALTER TABLE connect.post ADD a DECIMAL(21, 10) DEFAULT 1.5, ADD b DATETIME(3) DEFAULT '2020-01-01', ADD c ENUM('x') DEFAULT 'x',
              ADD d CHAR(100) DEFAULT 'long', ADD e BIT(9) DEFAULT 1, ADD f DOUBLE DEFAULT 2, ADD g VARCHAR(20) DEFAULT 'short',
              ADD h TIME DEFAULT '01:02:03', ADD i DATE DEFAULT '2020-01-01', ADD j JSON NULL
            """
        );
        var rows = keys.Select((key, i) => $"(0x{key}, 1, 0x{Key(9)}, 'a', REPEAT('é', {i * 200}), {(i % 2 == 0 ? "NULL" : "'[1]'")})");
        await server.AdminAsync($"INSERT INTO connect.post (id, node, topic_id, author_id, body, j) VALUES {string.Join(',', rows)}");
        await DeleteAsync(1, 3);
        using (var journal = Open())
        {
            var first = await KnowsAsync(journal, 3);
            Assert.True(first.IsCurrent);
            Assert.DoesNotContain(first.Deletions, d => first.Unwatched.Has(d.Origin, d.Number));

            if (engine == Engine.MariaDB)
                await server.AdminAsync("SET GLOBAL log_bin_compress = ON");
            await DeleteAsync(4, 5);
            await PurgeAsync(server);
            await KnowsAsync(journal, 5);

            serves = false;
            await DeleteAsync(6, 6);
            Assert.False((await KnowsAsync(journal, 5)).IsCurrent);
            serves = true;
            await KnowsAsync(journal, 6);
        }

        // No daemon sees this deletion.
        await DeleteAsync(7, 7);
        var unseen = await server.Replication.PositionAsync(Cancel);
        await PurgeAsync(server);
        using var next = Open();
        Assert.True((await KnowsAsync(next, 6)).Unwatched.Contains(unseen));

        string[] withoutKeys =
        [
            "TRUNCATE connect.reaction",
            "SET binlog_format = STATEMENT; DELETE FROM connect.post; SET binlog_format = ROW",
        ];
        foreach (var statement in withoutKeys)
        {
            await server.WriteAsync(1);
            await KnowsAsync(next, 6); // it reads a statement again until a transaction follows it
            await server.WriteAsync(1);
            Assert.False((await KnowsAsync(next, 6)).Unwatched.Contains(await server.Replication.PositionAsync(Cancel)));
            await server.AdminAsync($"SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ; {statement}");
            Assert.True((await KnowsAsync(next, 6)).Unwatched.Contains(await server.Replication.PositionAsync(Cancel)), statement);
        }
    }

    private static async Task PurgeAsync(TestServer server)
    {
        await server.AdminAsync("FLUSH BINARY LOGS");
        using var admin = server.LoginAsAdmin();
        await Eventually.IsTrueAsync(() =>
            admin.RunAsync(
                connection =>
                {
                    BinaryLogFiles.ForgetBefore(connection, BinaryLogFiles.Ends(connection)[^1].File);
                    return BinaryLogFiles.Ends(connection).Count == 1;
                },
                Soon,
                Cancel
            )
        );
    }

    private static async Task FindGrantsAsync(TestServer server)
    {
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        Task<string[]> GrantingAsync(string table, IEnumerable<string> keys) =>
            daemon.RunAsync(connection => GrantingRows.Among(connection, table, keys), Soon, Cancel);
        foreach (var table in BoardSchema.Tables)
            Assert.Empty(await GrantingAsync(table, [Key(99)]));

        // In the order in which they were decided about one subject.
        (string Property, string Value, bool Grants)[] decisions =
        [
            ("role", "member", true),
            ("role", "administrator", true),
            ("role", "moderator", true), // without the held promotion, it would be one itself
            ("role", "member", false),
            ("role", "reader", false),
            ("banned", "2030-01-01T00:00:00.0000000Z", false),
            ("banned", "2029-01-01T00:00:00.0000000Z", true),
            ("banned", "2031-01-01T00:00:00.0000000Z", false),
            ("banned", "", true),
            ("audience", $"everybody in {Key(71)}", false),
            ("audience", "members", false),
            ("audience", "people", false),
            ("audience", "members", true),
            ("audience", "moderators", false),
            ("audience", "", true),
            ("reader-abc", "+1", true),
            ("reader-abc", "-1", false),
            ("board-members-only", "1", false),
            ("board-members-only", "1", false),
            ("board-members-only", "", true),
            ("channel", Key(70), false),
            ("channel", Key(71), true),
            ("channel", Key(72), true),
            ("waits", "", true),
            ("erased", "post", false),
            ("title", "", false),
            ("reset", "", true),
            ("of-a-later-release", "1", true),
        ];
        // The subject is also a topic in the public channel 71. Channel 70 is for members, and 72 has not arrived.
        await server.AdminAsync(
            $"""
            INSERT IGNORE INTO connect.channel (id) VALUES (0x{Key(70)}), (0x{Key(71)});
            INSERT IGNORE INTO connect.topic (id, channel_id) VALUES ('s', 0x{Key(71)});
            INSERT INTO connect.decision (id, node, subject_id, property, value, author_id, reason)
              VALUES (0x{Guid.CreateVersion7():N}, 1, 0x{Key(70)}, 'audience', 'members', 'a', '')
            """
        );
        var values = decisions.Select((d, i) => $"(0x{Key(i + 1)}, 1, 's', '{d.Property}', '{d.Value}', 'a', '')");
        await server.AdminAsync($"INSERT INTO connect.decision VALUES {string.Join(',', values)}");
        var granting = await GrantingAsync("decision", decisions.Select((_, i) => Key(i + 1)));
        Assert.Equal(decisions, decisions.Select((d, i) => (d.Property, d.Value, granting.Contains(Key(i + 1)))));
        Assert.Empty(await GrantingAsync("decision", [Key(3)]));
        Guid[] some =
        [
            Guid.Parse(Key(2)),
            Guid.Parse(Key(3)),
            Guid.Parse(Key(Array.FindIndex(decisions, d => d.Property == "erased") + 1)),
        ];
        var effects = await daemon.RunAsync(connection => DecisionEffects.Of(connection, some), Soon, Cancel);
        Assert.Equal([Effect.Grants, Effect.Restricts, Effect.Restricts | Effect.Erases], some.Select(id => effects[id]));

        await server.AdminAsync(
            "INSERT INTO connect.api_token_grant VALUES "
                + $"(0x{Key(1)}, 1, 't', 'read'), (0x{Key(2)}, 1, 't', ''), (0x{Key(3)}, 1, 't', 'read')"
        );
        Assert.Equal(Key(3), Assert.Single(await GrantingAsync("api_token_grant", [Key(1), Key(2), Key(3)])));
    }
}
