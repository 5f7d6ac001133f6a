using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Reactions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>How many SQL statements and transactions writing needs.</summary>
[Trait("Run", "slow")]
public sealed class PostStatementTests(MariaDbStage ring)
{
    /// <summary>A transaction inserts the post and the read mark, and a query returns its position. A key adds a check.</summary>
    [Theory]
    [InlineData(false, 5)]
    [InlineData(true, 6)]
    public async Task A_post_needs_one_round_trip_and_one_transaction(bool hasKey, int statementsInIt)
    {
        var writes = ring.A.Service<WriteBatcher>();
        var writer = await ring
            .A.Service<BoardDatabase>()
            .Writer.RunAsync(_ => Environment.CurrentManagedThreadId, TimeSpan.FromMinutes(1));
        var topic = await ring.TopicAsync();
        using var http = ring.Admin(ring.A);
        var most = await LeastAsync(async () =>
        {
            var before = writes.Commits;
            Guid id;
            IReadOnlyCollection<string> statements;
            http.DefaultRequestHeaders.Remove("Idempotency-Key");
            if (hasKey)
                http.DefaultRequestHeaders.Add("Idempotency-Key", $"{Guid.NewGuid()}");
            using (var trace = new SqlTrace(writer))
                (id, statements) = ((await PostAsync(http, topic)).GetProperty("id").GetGuid(), trace.Statements);
            // The author has read the topic up to this post. This is saved in the same transaction.
            Assert.Equal(
                1,
                await ring.SqlAsync(c =>
                    c.ExecuteScalar<int>("SELECT COUNT(*) FROM read_coverage WHERE up_to = @id", new { id = Uuid7.ToBytes(id) })
                )
            );
            return (statements, writes.Commits - before);
        });
        Assert.True(most is { Statements.Count: 1, Commits: 1 }, $"{most.Commits} transactions; {string.Join("\n\n", most.Statements)}");
        Assert.Equal(statementsInIt, most.Statements.Single().Split(';').Length);
    }

    [Fact]
    public async Task A_reaction_needs_one_transaction_and_four_statements_before_it()
    {
        var writes = ring.A.Service<WriteBatcher>();
        using var author = ring.Admin(ring.A);
        using var reader = ring.A.Client(await ring.MemberAsync("Reactor", unlimited: true));
        var post = (await PostAsync(author, await ring.TopicAsync())).GetProperty("id").GetGuid();
        var given = 0;
        var most = await LeastAsync(async () =>
        {
            var kind = ReactionKind.All[given++ / 2 % ReactionKind.All.Count].Name;
            var before = writes.Commits;
            using var trace = new SqlTrace();
            var address = $"/api/v1/posts/{post}/reactions/{kind}";
            (await (given % 2 == 1 ? reader.PutAsync(address, null) : reader.DeleteAsync(address))).EnsureSuccessStatusCode();
            return (trace.Statements, writes.Commits - before);
        });
        Assert.True(most is { Statements.Count: <= 4, Commits: 1 }, $"{most.Commits} transactions; {string.Join("\n\n", most.Statements)}");
    }

    private static async Task<JsonElement> PostAsync(HttpClient http, Guid topic) =>
        await (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "counted" }))
            .EnsureSuccessStatusCode()
            .Content.ReadFromJsonAsync<JsonElement>();

    /// <summary>What is in memory expires after some seconds, so the best of several attempts counts.</summary>
    private static async Task<(IReadOnlyCollection<string> Statements, long Commits)> LeastAsync(
        Func<Task<(IReadOnlyCollection<string> Statements, long Commits)>> attempt
    )
    {
        var attempts = new List<(IReadOnlyCollection<string> Statements, long Commits)>();
        for (var i = 0; i < 10; i++)
            attempts.Add(await attempt());
        return attempts.MinBy(a => (a.Statements.Count, a.Commits));
    }
}
