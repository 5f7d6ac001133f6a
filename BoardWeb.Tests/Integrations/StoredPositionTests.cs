using System.Net.Http.Json;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations;

/// <summary>The search and the webhooks continue from positions of their own.</summary>
[Trait("Run", "slow")]
public sealed class StoredPositionTests
{
    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task A_post_ahead_of_the_clock_hides_no_later_ones_even_after_a_restart(Engine engine)
    {
        Assert.SkipWhen(engine == Engine.MySQL && Server.MySqlPrefix is null, "There is no MySQL: scripts/get-mysql fetches one.");
        await using var server = await Server.StartAsync(engine);
        await using var receiver = await WebhookReceiver.StartAsync();
        using var sql = new Database(new("127.0.0.1", server.Port), new("tester", "Aa1_tester"), "connect", tls: false, 1, 60);
        var (token, posts) = (await BoardNode.CreateRingAsync(server), new List<Guid>());
        await using (var board = await StartAsync())
        {
            using var admin = board.Client(token);
            (
                await admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Fruit", body = "First" })
            ).EnsureSuccessStatusCode();
            var hook = new { url = receiver.Url, events = new[] { "post.created" } };
            (await admin.PostAsJsonAsync("/api/v1/hooks", hook)).EnsureSuccessStatusCode();
            await InsertAsync(secondsAhead: 110);
            await AssertFollowedAsync(board);
            await InsertAsync(secondsAhead: 0);
            await AssertFollowedAsync(board);
        }
        // More than one query of a webhook finds.
        for (var i = 0; i < 55; i++)
            await InsertAsync(secondsAhead: 0);
        await using var restarted = await StartAsync();
        await AssertFollowedAsync(restarted);

        async Task<BoardNode> StartAsync()
        {
            var board = await BoardNode.StartAsync(server, "n1", s =>
            {
                (s.SenderSettleSeconds, s.Hooks.AllowLoopback, s.Hooks.TimeoutSeconds) = (0, true, 60);
                s.Web.SearchFile = Path.Combine(server.Folder, "kept.db");
            });
            await board.ReadyAsync();
            return board;
        }

        Task InsertAsync(int secondsAhead)
        {
            posts.Add(Guid.CreateVersion7(DateTimeOffset.UtcNow.AddSeconds(secondsAhead)));
            return RunAsync(
                $"INSERT INTO post (id,node,topic_id,author_id,body) SELECT 0x{posts[^1]:N}, node, id, author_id, 'quince' "
                    + "FROM topic WHERE title = 'Fruit'"
            );
        }

        async Task AssertFollowedAsync(BoardNode board)
        {
            var indexer = board.Service<SearchIndexer>();
            await indexer.CatchUpAsync(default);
            var found = await indexer.Index!.FindAsync(SearchQuery.Parse("quince").Query!, SearchScope.Everything, null, 99, default);
            Assert.Equal(posts.OrderDescending(), found);
            await board.RunJobUntilAsync(
                "webhooks",
                async () => await RunAsync("SELECT COUNT(*) FROM hook_delivery") >= posts.Count,
                "all are sent"
            );
            Assert.Equal(posts.Order(), receiver.Deliveries.Select(d => Guid.Parse(d.Id)).Order());
        }

        Task<int> RunAsync(string statement) => sql.RunAsync(c => c.ExecuteScalar<int>(statement), TimeSpan.FromMinutes(1));
    }
}
