using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Replication.Logs;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Convergence;

[Trait("Run", "slow")]
public sealed class MariaDbErasurePassTests(TestServers servers) : ErasurePassStories(servers, Engine.MariaDB);

[Trait("Run", "all")]
public sealed class MySqlErasurePassTests(TestServers servers) : ErasurePassStories(servers, Engine.MySQL);

/// <summary>The daemon's steps on a server with ten slices of erased posts. The rotation reaches the last one too late for these tests.
/// </summary>
public abstract class ErasurePassStories(TestServers servers, Engine engine)
{
    private const int Posts = 10 * TextErasure.MaxIdsPerStatement;

    /// <summary>The last of the erased posts, their topic and its author. All ids are years old.</summary>
    private static readonly string Erased = Id(1, Posts - 1),
        Topic = Id(1, Posts),
        Author = Id(1, Posts + 1);

    /// <summary>The rule for galleries reads the list of all erasures, and looks for a file with each id.</summary>
    private const int RowsForGalleries = 2 * Posts;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_step_reads_few_rows_and_erases_late_copies_whatever_their_ids_are()
    {
        using var server = await StartAsync();
        using var replica = new ReplicaOf(server);
        var passes = PassesOf(replica, server.DataFolder);
        Assert.InRange(await RowsAsync(server, () => FinishAsync(passes, isRegular: true)), Posts, 80 * Posts);
        Assert.Equal(0, await SecretsAsync(server));
        await FinishAsync(passes, isRegular: true);

        var (post, file, title, document, closed, copy) = (Id(3, 1), Id(3, 2), Id(3, 3), Id(3, 4), Id(3, 5), Id(3, 6));
        await WriteAsync(
            server,
            $"""
            INSERT INTO post VALUES ({post}, 1, {Topic}, {Author}, NULL, 'secret', REPEAT('k', 32));
            INSERT INTO file VALUES ({file}, 1, {Author}, 'secret', 'image/png', REPEAT('h', 32), {Id(3, 7)}, 1, 1, 1, NULL, 0, 0, 0);
            INSERT INTO document VALUES ({document}, 1, 'rides:1', 'a', {Author}, 'secret');
            INSERT INTO decision VALUES ({title}, 1, {Topic}, 'title', '', {Author}, ''), {Erasing(1, post, Erasure.Post)},
              {Erasing(2, file, Erasure.File)}, {Erasing(3, title, Erasure.Title)}, {Erasing(4, document, Erasure.Document)},
              {Erasing(5, closed, Erasure.Account)}
            """
        );
        Assert.InRange(await RowsAsync(server, () => FinishAsync(passes, isRegular: false)), 1, RowsForGalleries + (Posts / 2));
        Assert.Equal(0, await SecretsAsync(server));

        // Each names another subject, because one subject brings all rules.
        await WriteAsync(
            server,
            $"""
            INSERT INTO post_revision VALUES ({Id(0, 1)}, 2, {Erased}, {Author}, 'edit', 'secret', '');
            INSERT INTO post VALUES ({Id(0, 2)}, 2, {Topic}, {Author}, NULL, 'secret', REPEAT('k', 32)),
              ({copy}, 0, {Id(0, 3)}, {Author}, NULL, 'secret', NULL);
            INSERT INTO post_revision VALUES ({Id(0, 4)}, 0, {copy}, {Author}, 'move', LOWER(HEX({Id(1, Posts - 2)})), '');
            INSERT INTO report VALUES ({Id(0, 5)}, 2, {Id(1, Posts - 3)}, {Author}, '');
            INSERT INTO decision VALUES ({Id(0, 6)}, 2, {Id(0, 5)}, 'report', 'closed', {Author}, 'secret'),
              ({Id(0, 7)}, 2, {Topic}, 'title', 'secret', {Author}, '');
            INSERT INTO file_part VALUES ({Id(0, 8)}, 2, {Id(3, 7)}, 0, 'secret');
            INSERT INTO document VALUES ({Id(0, 9)}, 2, 'rides:1', 'a', {Author}, 'secret');
            INSERT INTO draft VALUES ({Id(0, 10)}, 2, {closed}, 'topic-general', 1, '', '', 'secret')
            """
        );
        Assert.Equal(8, await SecretsAsync(server));
        var step = await RowsAsync(server, () => FinishAsync(passes, isRegular: true));
        Assert.Equal(0, await SecretsAsync(server));
        Assert.InRange(step, 1, RowsForGalleries + Posts + (80 * TextErasure.MaxIdsPerStatement));

        await WriteAsync(server, $"INSERT INTO post_revision VALUES ({Id(0, 11)}, 2, {copy}, {Author}, 'edit', 'secret', '')");
        await FinishAsync(passes, isRegular: true);
        Assert.Equal(0, await SecretsAsync(server));

        // The row that links a reason to its erased subject comes last, and has no content.
        await WriteAsync(server, $"INSERT INTO decision VALUES ({Id(0, 12)}, 2, {Id(0, 13)}, 'report', 'closed', {Author}, 'secret')");
        await FinishAsync(passes, isRegular: true);
        Assert.Equal(1, await SecretsAsync(server));
        await WriteAsync(server, $"INSERT INTO report VALUES ({Id(0, 13)}, 2, {copy}, {Author}, '')");
        await FinishAsync(passes, isRegular: true);
        Assert.Equal(0, await SecretsAsync(server));
    }

    [Fact]
    public async Task All_erasures_are_checked_after_a_repair_a_move_or_an_unreadable_log_and_else_in_rotation()
    {
        using var server = await StartAsync();
        using var replica = new ReplicaOf(server);
        var passes = PassesOf(replica, server.DataFolder);
        await FinishAsync(passes, isRegular: true);

        // As a transaction that commits after the first pass.
        await RestoreAsync();
        await FinishAsync(passes, isRegular: true);
        Assert.Equal(0, await SecretsAsync(server));

        // As a server that writes another log.
        await RestoreAsync();
        await server.AdminAsync(
            $"SET sql_log_bin = 0; INSERT INTO connect.decision VALUES {Erasing(2, Id(3, 2), Erasure.Post)}; SET sql_log_bin = 1"
        );
        await FinishAsync(passes, isRegular: true);
        Assert.Equal(0, await SecretsAsync(server));

        await RestoreAsync();
        replica.Rows.Version.Raise();
        await FinishAsync(passes, isRegular: true);
        Assert.Equal(0, await SecretsAsync(server));

        await RestoreAsync();
        await WriteAsync(server, $"INSERT INTO decision VALUES ({Id(0, 1)}, 2, {Topic}, 'posts-moved', '', {Author}, '')");
        await FinishAsync(passes, isRegular: false);
        Assert.Equal(0, await SecretsAsync(server));

        await RestoreAsync();
        await FinishAsync(passes, isRegular: true);
        Assert.Equal(1, await SecretsAsync(server));
        for (var step = 1; step < Posts / TextErasure.MaxIdsPerStatement; step++)
            await FinishAsync(passes, isRegular: true);
        Assert.Equal(0, await SecretsAsync(server));

        passes = PassesOf(replica, folder: null);
        await FinishAsync(passes, isRegular: true);
        await RestoreAsync();
        await WriteAsync(server, $"INSERT INTO decision VALUES {Erasing(1, Id(3, 1), Erasure.Post)}");
        await FinishAsync(passes, isRegular: false);
        Assert.Equal(0, await SecretsAsync(server));

        Task RestoreAsync() =>
            server.AdminAsync($"SET sql_log_bin = 0; UPDATE connect.post SET body = 'secret' WHERE id = {Erased}; SET sql_log_bin = 1");
    }

    private static string Id(int group, int number) => $"0x0160000000007000800000{group:x2}{number:x8}";

    private static string Erasing(int number, string subject, string kind) =>
        $"({Id(4, number)}, 1, {subject}, 'erased', '{kind}', {Author}, '')";

    private static ErasurePasses PassesOf(ReplicaOf replica, string? folder) =>
        new(replica.TextErasure, new InsertionReader(folder, TestServer.Schema, LateRows.Tables), replica.Rows.Version);

    private static async Task FinishAsync(ErasurePasses passes, bool isRegular)
    {
        await passes.StepAsync(isRegular, Cancel);
        while (passes.HasMore)
            await passes.StepAsync(isRegular: false, Cancel);
    }

    private static Task<int> WriteAsync(TestServer server, string sql) =>
        server.Board.RunAsync(c => c.Execute(sql), TimeSpan.FromMinutes(2), Cancel);

    private static Task<long> SecretsAsync(TestServer server)
    {
        string[] columns =
        [
            "post.body",
            "post_revision.body",
            "decision.value",
            "decision.reason",
            "file.name",
            "file_part.bytes",
            "document.body",
            "draft.body",
        ];
        var counts = columns.Select(column => $"(SELECT COUNT(*) FROM connect.{column.Split('.')[0]} WHERE {column} = 'secret')");
        return server.AdminAsync<long>($"SELECT {string.Join(" + ", counts)}");
    }

    private static async Task<long> RowsAsync(TestServer server, Func<Task> work)
    {
        var before = await ReadAsync();
        await work();
        return await ReadAsync() - before;

        Task<long> ReadAsync() =>
            server.Board.RunAsync(
                c => c.Query<(string Name, long Value)>("SHOW GLOBAL STATUS LIKE 'Handler_read%'").Sum(status => status.Value),
                TimeSpan.FromMinutes(2),
                Cancel
            );
    }

    private async Task<TestServer> StartAsync()
    {
        var server = await servers.StartAsync(engine);
        var numbers = Enumerable.Range(0, Posts).ToList();
        await WriteAsync(
            server,
            $"""
            INSERT INTO topic (id, node, channel_id, author_id, title) VALUES ({Topic}, 1, {Topic}, {Topic}, 'A title');
            INSERT INTO post VALUES {string.Join(',', numbers.Select(n => $"({Id(1, n)}, 1, {Topic}, {Author}, NULL, 'secret', NULL)"))};
            INSERT INTO decision VALUES
              {string.Join(',', numbers.Select(n => $"({Id(2, n)}, 1, {Id(1, n)}, 'erased', 'post', {Author}, '')"))}
            """
        );
        return server;
    }
}
