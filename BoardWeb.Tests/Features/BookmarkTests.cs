using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Features.Bookmarks;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class BookmarkTests(MariaDbStage ring, MySqlStage mysql)
{
    private static int _lastOrigin = 4800;

    [Fact]
    public async Task Forms_add_and_remove_a_bookmark_that_only_its_owner_sees_on_every_node()
    {
        using var ann = await Person.NewAsync(ring);
        using var bob = await Person.NewAsync(ring);
        var (topic, post) = await PostAsync(ring);
        ann.Browser.MoveTo(ring.B.Url);
        await ann.Browser.GoAsync($"/t/{topic}");
        ann.Browser.MoveTo(ring.A.Url);
        await ann.Browser.FollowAsync($"#p-{post} .post-foot > a:last-child");
        Assert.NotNull((await ann.Browser.SendAsync("#bookmark")).QuerySelector($"#p-{post} .bookmark"));
        Assert.True(await ann.SeesMarkAsync(topic));
        Assert.False(await bob.SeesMarkAsync(topic));
        Assert.Empty(await bob.PostsAsync());

        ann.Browser.MoveTo(ring.B.Url);
        Assert.True(await ann.SeesMarkAsync(topic));
        Assert.Contains("Oolong", (await ann.Browser.GoAsync("/bookmarks")).QuerySelector(".bookmarks li")!.TextContent);
        await ann.Browser.SendAsync("main form", ("post", $"{post}"), ("back", "https://example.org/"));
        Assert.Equal("/", ann.Browser.Path);
        Assert.False(await ann.SeesMarkAsync(topic));
    }

    [Fact]
    public async Task A_live_update_of_a_post_keeps_its_mark()
    {
        using var ann = await Person.NewAsync(ring);
        var (topic, post) = await PostAsync(ring);
        await ann.AddAsync(post);
        using var http = ring.A.Client();
        http.DefaultRequestHeaders.Add("Cookie", $"connect={ann.Browser.Cookie("connect")}");
        using var stream = new StreamReader(await http.GetStreamAsync($"/t/{topic}/live"));
        await AdminAsync(ring, "PUT", $"posts/{post}", new { body = "Edited" });
        using var end = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        string? line;
        do line = await stream.ReadLineAsync(end.Token);
        while (line?.Contains("post-foot") == false);
        Assert.Contains("Bookmarked", line);
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_bookmark_counts_once_and_follows_its_post_to_another_topic_and_back(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await Person.NewAsync(stage);
        using var bob = await Person.NewAsync(stage);
        var ((topic, post), other) = (await PostAsync(stage), await stage.TopicAsync());
        Assert.All(await Task.WhenAll(ann.AddAsync(post), ann.AddAsync(post)), status => Assert.Equal(HttpStatusCode.OK, status));
        Assert.Equal([post], await ann.PostsAsync());

        await AdminAsync(stage, "POST", $"topics/{topic}/move", new { posts = new[] { post }, to = other });
        var copy = Assert.Single(await ann.PostsAsync());
        Assert.NotEqual(post, copy);
        Assert.True(await ann.SeesMarkAsync(other));
        await bob.ArriveAsync(post, true, DateTimeOffset.UtcNow); // from the other side of a partition
        Assert.Contains("moved", (await bob.Browser.GoAsync("/bookmarks")).QuerySelector(".bookmarks li")!.TextContent);

        await AdminAsync(stage, "POST", $"topics/{other}/move", new { posts = new[] { copy }, to = topic });
        Assert.Equal([post], await ann.PostsAsync());
        await ann.RemoveAsync(post);
        Assert.Empty(await ann.PostsAsync());
    }

    [Theory]
    [InlineData("deleted", HttpStatusCode.Forbidden)]
    [InlineData("erased", HttpStatusCode.Forbidden)]
    [InlineData("hidden", HttpStatusCode.NotFound)]
    [InlineData("private", HttpStatusCode.NotFound)]
    public async Task A_bookmark_shows_nothing_that_is_gone_and_can_still_be_removed(string how, HttpStatusCode adding)
    {
        using var ann = await Person.NewAsync(ring);
        var (topic, post) = await PostAsync(ring);
        await ann.AddAsync(post);
        Assert.Contains("Oolong", await EverythingAsync());
        await (
            how switch
            {
                "deleted" => AdminAsync(ring, "DELETE", $"posts/{post}", new { }),
                "erased" => AdminAsync(ring, "POST", $"posts/{post}/erase", new { reason = "Spam" }),
                "hidden" => AdminAsync(ring, "PATCH", $"topics/{topic}", new { hidden = true }),
                _ => AdminAsync(ring, "PATCH", $"topics/{topic}", new { audience = "moderators" }),
            }
        );
        var shown = await EverythingAsync();
        Assert.DoesNotContain("Oolong", shown);
        Assert.Equal(adding != HttpStatusCode.NotFound, shown.Contains("Teapots") || shown.Contains($"{topic}"));
        Assert.Equal([post], await ann.PostsAsync());
        await ann.RemoveAsync(post);
        Assert.Equal(adding, await ann.AddAsync(post));
        Assert.Empty(await ann.PostsAsync());

        async Task<string> EverythingAsync() =>
            (await ann.Browser.GoAsync("/bookmarks")).Body!.InnerHtml + await ann.Api.GetStringAsync("/api/v1/bookmarks");
    }

    [Fact]
    public async Task The_latest_click_wins_after_a_partition_and_against_a_clock_that_is_ahead()
    {
        using var ann = await Person.NewAsync(ring);
        var (topic, post) = await PostAsync(ring);
        await ann.ArriveAsync(post, false, DateTimeOffset.UtcNow.AddMinutes(-1));
        await ann.ArriveAsync(post, true, DateTimeOffset.UtcNow.AddMinutes(-2));
        Assert.False(await ann.SeesMarkAsync(topic));
        await ann.ArriveAsync(post, true, DateTimeOffset.UtcNow.AddSeconds(1));
        Assert.True(await ann.SeesMarkAsync(topic));
        await ann.RemoveAsync(post);
        Assert.False(await ann.SeesMarkAsync(topic));
        await ring.ClocksAgreeAsync();
    }

    [Fact]
    public async Task A_full_list_has_pages_and_takes_another_bookmark_only_after_one_was_removed()
    {
        using var ann = await Person.NewAsync(ring);
        var (ids, post) = (new Uuid7(TimeProvider.System), (await PostAsync(ring)).Post);
        var all = Enumerable.Range(0, BookmarkWriter.MaxBookmarks).Select(_ => ids.Next()).OrderDescending().ToList();
        var rows = string.Join(',', all.Select(id => $"(0x{id:N}, 0, 0x{ann.Account.Id:N}, 0x{id:N}, 1)"));
        await ring.SqlAsync(c => c.Execute($"INSERT INTO bookmark VALUES {rows}"));
        Assert.Equal(all, await ann.PostsAsync());
        Assert.Equal(HttpStatusCode.Conflict, await ann.AddAsync(post));
        await ann.Browser.GoAsync($"/p/{post}");
        Assert.Contains("Remove one", (await ann.Browser.SendAsync("#bookmark")).QuerySelector("[role=alert]")!.TextContent);

        await ann.Browser.FollowAsync("[rel=next]");
        var second = await ann.Browser.SendAsync("main form", ("post", $"{all[BookmarksModel.PageSize]}"));
        Assert.Equal($"{all[BookmarksModel.PageSize + 1]}", second.QuerySelector(".bookmarks button")!.GetAttribute("value"));
        Assert.Equal(HttpStatusCode.OK, await ann.AddAsync(post));
    }

    [Fact]
    public async Task The_own_export_has_bookmarks_but_a_token_from_an_administrator_gets_none()
    {
        using var ann = await Person.NewAsync(ring);
        var (_, post) = await PostAsync(ring);
        await ann.AddAsync(post);
        Assert.Contains($"{post}", await ann.Api.GetStringAsync("/api/v1/account/export"));
        using var given = ring.A.Client((string)(await AdminAsync(ring, "POST", "tokens", new { account = ann.Account.Name }))["token"]!);
        Assert.DoesNotContain($"{post}", await given.GetStringAsync("/api/v1/account/export"));
        Assert.Equal(HttpStatusCode.Forbidden, (await given.GetAsync("/api/v1/bookmarks")).StatusCode);
    }

    private static async Task<(Guid Topic, Guid Post)> PostAsync(StageOn stage)
    {
        var topic = await stage.TopicAsync("Teapots");
        return (topic, (Guid)(await AdminAsync(stage, "POST", $"topics/{topic}/posts", new { body = "Oolong" }))["id"]!);
    }

    private static async Task<JsonNode> AdminAsync(StageOn stage, string method, string path, object body)
    {
        using var http = stage.Admin(stage.A);
        var answer = await http.SendAsync(new(new(method), $"/api/v1/{path}") { Content = JsonContent.Create(body) });
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!;
    }

    private sealed record Person(StageOn Stage, AccountView Account, PlainBrowser Browser, HttpClient Api) : IDisposable
    {
        public static async Task<Person> NewAsync(StageOn stage)
        {
            var (name, browser) = ($"Reader {PageTests.Unique()}", new PlainBrowser(stage.A.Url));
            await browser.SignUpAsync(name);
            var account = (await stage.A.Service<AccountReader>().NamedAsync(name, default))[0];
            return new(stage, account, browser, stage.A.Client(await stage.A.OwnTokenAsync(account)));
        }

        public async Task<HttpStatusCode> AddAsync(Guid post) => (await Api.PutAsync($"/api/v1/posts/{post}/bookmark", null)).StatusCode;

        public async Task RemoveAsync(Guid post) => (await Api.DeleteAsync($"/api/v1/posts/{post}/bookmark")).EnsureSuccessStatusCode();

        public async Task<bool> SeesMarkAsync(Guid topic) => (await Browser.GoAsync($"/t/{topic}")).QuerySelector(".bookmark") is not null;

        /// <summary>The posts on all pages of the list.</summary>
        public async Task<List<Guid>> PostsAsync(string after = "")
        {
            var page = (await Api.GetFromJsonAsync<JsonNode>($"/api/v1/bookmarks?limit=200{after}"))!;
            var rest = page["next"] is { } next ? await PostsAsync($"&after={next}") : [];
            return [.. page["items"]!.AsArray().Select(item => (Guid)item!["postId"]!), .. rest];
        }

        /// <summary>A row arrives from another node.</summary>
        public async Task ArriveAsync(Guid post, bool saved, DateTimeOffset at)
        {
            var row = $"0x{Guid.CreateVersion7(at):N}, {Interlocked.Increment(ref _lastOrigin)}, 0x{Account.Id:N}, 0x{post:N}, {saved}";
            await Stage.SqlAsync(c => c.Execute($"INSERT INTO bookmark VALUES ({row})"));
            await Stage.StepAsync();
        }

        public void Dispose()
        {
            Browser.Dispose();
            Api.Dispose();
        }
    }
}
