using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>Posts from a wrong clock are shown, and disturb no later ones.</summary>
[Trait("Run", "slow")]
public sealed class WrongClockPostTests
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    [Theory, InlineData(Engine.MariaDB), InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task Posts_from_the_future_are_shown_and_later_ones_are_on_top_unread_and_told(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        var (one, other) = (await stage.AddAsync("n1"), await stage.AddAsync("n2", error: Month));
        using var admin = one.Node.Client(stage.Token);
        var token = await JsonAsync(
            admin.PostAsJsonAsync(
                "/api/v1/tokens",
                new
                {
                    account = "Ann",
                    label = "test",
                    unlimited = true,
                }
            ),
            201
        );
        using var ann = one.Node.Client((string)token["token"]!);
        using var wrong = other.Node.Client(stage.Token);
        var (old, opening) = await TopicAsync(ann);

        var stray = await ReplyAsync(wrong, old, opening);
        await DatedAsync(stray);
        var (future, question) = await TopicAsync(wrong);
        await DatedAsync(question);
        other.Error = default;
        var (later, last) = await TopicAsync(wrong);
        Assert.InRange(Uuid7.TimeOf(last), Uuid7.TimeOf(opening), DateTimeOffset.UtcNow.AddMinutes(1));
        Assert.Equal([later, future, old], await ListedAsync(ann));

        // Each is new once.
        Assert.Equal(stray, await FirstUnreadAsync(old));
        var told = Assert.Single(await NewAsync());
        await JsonAsync(ann.PutAsJsonAsync("/api/v1/notifications/seen", new { upTo = told["id"] }));
        await ReadAsync(old, stray);
        await ReadAsync(future, question);
        await JsonAsync(ann.PutAsJsonAsync($"/api/v1/topics/{future}/attention", new { level = "follow" }));
        Assert.Empty(await NewAsync());

        var (reply, answers) = (await ReplyAsync(admin, old), new[] { await ReplyAsync(admin, future), await ReplyAsync(wrong, future) });
        Assert.Equal([future, old, later], await ListedAsync(ann));
        Assert.Equal((reply, answers[0]), (await FirstUnreadAsync(old), await FirstUnreadAsync(future)));
        Assert.Equal([answers[0], reply], (await NewAsync()).Select(n => (Guid)n["post"]!));
        await ReadAsync(old, reply);
        await ReadAsync(future, answers[1]);
        Assert.Empty(await NewAsync());

        // A board that starts with these rows shows the same.
        Guid[] all = [opening, stray, reply, question, .. answers, last];
        foreach (var board in new[] { one, await stage.AddAsync("n3") })
        {
            using var http = board.Node.Client(stage.Token);
            Assert.Equal([future, old, later], await ListedAsync(http));
            List<JsonNode> posts = [.. await PostsAsync(http, old), .. await PostsAsync(http, future), .. await PostsAsync(http, later)];
            Assert.Equal(all, posts.Select(post => (Guid)post["id"]!));
            Assert.All(posts, post => Assert.True((DateTimeOffset)post["createdAt"]! < DateTimeOffset.UtcNow.AddMinutes(1)));
            Assert.Equal(all.Order(), await FoundAsync(board));
            var export = await http.GetStringAsync("/api/v1/export");
            Assert.All(all, post => Assert.Contains($"{post}", export, StringComparison.Ordinal));
        }

        Task DatedAsync(Guid post) =>
            Wait.UntilAsync(() => Task.FromResult(one.Node.Service<RowDates>().Of(post) != post), "the post has a date");

        Task<JsonNode> ReadAsync(Guid topic, Guid upTo) => JsonAsync(ann.PutAsJsonAsync($"/api/v1/topics/{topic}/read", new { upTo }));

        async Task<Guid?> FirstUnreadAsync(Guid topic) =>
            (Guid?)(await JsonAsync(ann.GetAsync($"/api/v1/topics/{topic}/attention")))["firstUnread"];

        async Task<List<JsonNode>> NewAsync() => (await ItemsAsync(ann, "/api/v1/notifications")).FindAll(n => (bool)n["new"]!);
    }

    [Theory, InlineData(Engine.MariaDB), InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task Lists_and_their_pages_follow_the_dates_that_they_show(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        var (one, other) = (await stage.AddAsync("n1"), await stage.AddAsync("n2", error: 12 * Month));
        using var admin = one.Node.Client(stage.Token);
        using var wrong = other.Node.Client(stage.Token);
        var wanted = new
        {
            account = "Ann",
            label = "test",
            unlimited = true,
        };
        using var ann = one.Node.Client((string)(await JsonAsync(admin.PostAsJsonAsync("/api/v1/tokens", wanted), 201))["token"]!);
        var (topic, opening) = await TopicAsync(ann);
        List<Guid> posts = [opening];
        // The first page ends with the second post from the wrong clock.
        for (var i = 1; i < PostReader.PageSize + 3; i++)
            posts.Add(await DatedAsync(await ReplyAsync(i is 2 or PostReader.PageSize - 1 ? wrong : admin, topic, i < 5 ? opening : null)));

        Assert.Equal(posts, (await PagedAsync($"/api/v1/topics/{topic}/posts?limit=3")).Select(post => (Guid)post["id"]!));
        var told = (await PagedAsync("/api/v1/notifications?limit=1")).Where(n => (string?)n["kind"] == "reply");
        Assert.Equal(posts[1..5], told.Select(n => (Guid)n["post"]!).Reverse());
        await JsonAsync(ann.PutAsJsonAsync($"/api/v1/topics/{topic}/read", new { upTo = posts[1] }));
        Assert.Equal(posts[2], (Guid?)(await JsonAsync(ann.GetAsync($"/api/v1/topics/{topic}/attention")))["firstUnread"]);

        var edge = PostReader.PageSize - 1;
        Assert.Equal(posts[..(edge + 1)], await PageAsync(PageFrom.Start, null));
        Assert.Equal(posts[..(edge + 1)], await PageAsync(PageFrom.Before, posts[edge]));
        Assert.Equal(posts[edge..], await PageAsync(PageFrom.After, posts[edge]));
        Assert.Equal(posts[3..], await PageAsync(PageFrom.End, null));
        Assert.Equal(posts[1..^2], await PageAsync(PageFrom.At, posts[2]));
        var positions = (await one.Node.Service<PostPositionReader>().OfAsync(topic, default))!;
        Assert.Equal(posts, posts.Select((_, i) => positions[i + 1]));
        Assert.Equal(3, positions.NumberOf(posts[2]));

        await one.Node.Service<SearchIndexer>().CatchUpAsync(default);
        var query = SearchQuery.Parse("quince").Query!;
        var found = await one
            .Node.Service<BoardSearch>()
            .FindAsync(query, SearchScope.Everything, posts[edge], 99, Identity.Guest, default);
        Assert.Equal(posts[..edge], found.Hits.Select(hit => hit.Post.Id).Reverse());

        var (future, later) = (await DatedAsync((await TopicAsync(wrong)).Topic), (await TopicAsync(admin)).Topic);
        var channel = (Guid)(await JsonAsync(admin.GetAsync($"/api/v1/topics/{topic}")))["channel"]!;
        Assert.Equal([later, future, topic], await NewestAsync(null));
        Assert.Equal([future, topic], await NewestAsync(later));
        Assert.Equal([topic], await NewestAsync(future));

        var accounts = one.Node.Service<AccountReader>();
        await JsonAsync(wrong.PostAsJsonAsync("/api/v1/tokens", wanted with { account = "Bob" }), 201);
        await DatedAsync((await accounts.NewestAsync(9, default)).Single(account => account.Name == "Bob").Id);
        await JsonAsync(admin.PostAsJsonAsync("/api/v1/tokens", wanted with { account = "Cyd" }), 201);
        var people = await accounts.NewestAsync(2, default);
        Assert.Equal(["Cyd", "Bob"], people.Select(account => account.Name));
        Assert.True(people[1].CreatedAt <= people[0].CreatedAt);

        async Task<Guid> DatedAsync(Guid row)
        {
            var dates = one.Node.Service<RowDates>();
            await Wait.UntilAsync(() => Task.FromResult(dates.Of(row) <= dates.Horizon), "the row has a date");
            return row;
        }

        async Task<IEnumerable<Guid>> PageAsync(PageFrom from, Guid? post) =>
            (await one.Node.Service<PostPages>().ReadAsync(topic, from, post, Viewer.Guest, default)).Posts.Select(p => p.Id);

        async Task<IEnumerable<Guid>> NewestAsync(Guid? before) =>
            (await one.Node.Service<TopicReader>().NewestAsync(channel, Viewer.Guest, before, 9, default)).Select(t => t.Id);

        async Task<List<JsonNode>> PagedAsync(string address, string? after = null)
        {
            var page = await JsonAsync(ann.GetAsync(after is null ? address : $"{address}&after={after}"));
            return
            [
                .. page["items"]!.AsArray().OfType<JsonNode>(),
                .. (string?)page["next"] is { } next ? await PagedAsync(address, next) : [],
            ];
        }
    }

    [Theory, Trait("Run", "all"), InlineData(Engine.MariaDB), InlineData(Engine.MySQL)]
    public async Task Lists_streams_search_and_webhooks_of_a_single_board_miss_no_post_while_its_clock_jumps(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        await using var receiver = await WebhookReceiver.StartAsync();
        var board = await stage.AddAsync("n1");
        var (posts, hook) = (new List<Guid>(), new { url = receiver.Url, events = new[] { "post.created" } });
        using (var admin = board.Node.Client(stage.Token))
        {
            board.Error = -2 * Month;
            await JsonAsync(admin.PostAsJsonAsync("/api/v1/hooks", hook), 201);
        }

        foreach (
            var (error, restarts) in new[] { (Month, false), (default, false), (-Month, false), (Month, true), (default(TimeSpan), true) }
        )
        {
            if (restarts)
            {
                await stage.StopAsync(board);
                board = await stage.AddAsync("n1", error);
            }
            board.Error = error;
            using var admin = board.Node.Client(stage.Token);
            var (topic, first) = await TopicAsync(admin);
            Assert.InRange(Uuid7.TimeOf(first), board.GetUtcNow().AddMinutes(-2), board.GetUtcNow().AddMinutes(2));
            Assert.Contains(topic, await ListedAsync(admin));
            if (error == default)
                await Wait.UntilAsync(async () => (await ListedAsync(admin))[0] == topic, "the topic is above those from the future");
            using var reader = await LiveTests.Listener.OpenAsync(board.Node, $"/t/{topic}/live");
            await reader.NextAsync("ping");
            posts.AddRange([first, await ReplyAsync(admin, topic)]);
            await reader.NextAsync("post");
            Assert.Equal(posts.Order(), await FoundAsync(board));
            await Wait.UntilAsync(
                () => Task.FromResult(!posts.Except(receiver.Deliveries.Select(d => Guid.Parse(d.Id))).Any()),
                $"the posts are sent with an error of {error}"
            );
        }
    }

    [Fact]
    public async Task A_board_whose_clock_was_a_month_behind_reads_few_rows_again_and_misses_no_decision()
    {
        const int Posts = 2500;
        await using var stage = await ClockStage.StartAsync(Engine.MariaDB);
        var counter = new PostCounter();
        var board = await stage.AddAsync("n1", services: services => services.AddSingleton<IProjection>(counter));
        using var admin = board.Node.Client(stage.Token);
        using var guest = board.Node.Client();
        var (topic, opening) = await TopicAsync(admin);
        var (closed, _) = await TopicAsync(admin);
        var ids = Enumerable.Range(1, Posts).Select(i => Guid.CreateVersion7(DateTimeOffset.UtcNow.AddMinutes(-10 * i)));
        var rows = ids.Select(id => $"(0x{id:N}, 77, 0x{topic:N}, 0x{opening:N}, NULL, 'old', NULL)");
        await stage.SqlAsync(c => c.Execute($"INSERT INTO post VALUES {string.Join(',', rows)}"));
        await stage.StepAsync();

        board.Error = -Month;
        await stage.StepAsync();
        var dates = board.Node.Service<RowDates>();
        await Wait.UntilAsync(() => Task.FromResult(dates.Of(opening) != opening), "the posts have dates");
        await stage.StepAsync();
        var before = counter.Count;
        var (renewal, reloads) = (board.Node.Service<TopicRenewal>(), 0);
        await Wait.UntilAsync(() => Task.FromResult(renewal.IsDone), "the topics are read");
        renewal.Renewed += () => Interlocked.Increment(ref reloads);
        board.Error = default;
        await stage.StepAsync();

        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{closed}", new { audience = "moderators" }));
        var (later, _) = await TopicAsync(admin);
        await stage.StepAsync();
        Assert.InRange(counter.Count - before, 1, ChangeCursor.MaxReadAgain);
        Assert.DoesNotContain($"{closed}", await guest.GetStringAsync("/"), StringComparison.Ordinal);
        await Wait.UntilAsync(async () => (await ListedAsync(admin)).SequenceEqual([later, closed, topic]), "the list has the right order");
        await Wait.UntilAsync(() => Task.FromResult(renewal.IsDone && Volatile.Read(ref reloads) > 0), "open pages load their items again");

        // The renewal needs the feed's turn, so it cannot end during this reset.
        await board
            .Node.Service<ChangeFeed>()
            .InTurnAsync(
                async () =>
                {
                    await board.Node.Service<TopicDirectory>().ResetAsync(default);
                    Assert.False(renewal.IsDone);
                },
                default
            );
        await Wait.UntilAsync(() => Task.FromResult(renewal.IsDone), "the topics are read again");
    }

    private static async Task<(Guid Topic, Guid Post)> TopicAsync(HttpClient http)
    {
        var made = await JsonAsync(http.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Fruit", body = "quince" }), 201);
        return ((Guid)made["id"]!, (Guid)made["postId"]!);
    }

    private static async Task<Guid> ReplyAsync(HttpClient http, Guid topic, Guid? inReplyTo = null) =>
        (Guid)(await JsonAsync(http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "quince", inReplyTo }), 201))["id"]!;

    private static async Task<List<JsonNode>> ItemsAsync(HttpClient http, string address) =>
        [.. (await JsonAsync(http.GetAsync(address)))["items"]!.AsArray().OfType<JsonNode>()];

    private static Task<List<JsonNode>> PostsAsync(HttpClient http, Guid topic) => ItemsAsync(http, $"/api/v1/topics/{topic}/posts");

    private static async Task<List<Guid>> ListedAsync(HttpClient http) =>
        [.. (await ItemsAsync(http, "/api/v1/topics")).Where(t => (string?)t["title"] == "Fruit").Select(t => (Guid)t["id"]!)];

    private static async Task<List<Guid>> FoundAsync(ClockedBoard board)
    {
        var indexer = board.Node.Service<SearchIndexer>();
        await indexer.CatchUpAsync(default);
        return [.. (await indexer.Index!.FindAsync(SearchQuery.Parse("quince").Query!, SearchScope.Everything, null, 99, default)).Order()];
    }

    private sealed class PostCounter : IProjection
    {
        public int Count { get; private set; }

        public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
        {
            Count += changes.Count(change => change.Table == CoreTables.Post);
            return Task.CompletedTask;
        }

        public Task ResetAsync(CancellationToken cancel) => Task.CompletedTask;
    }
}
