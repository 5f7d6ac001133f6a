using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary><see cref="Posting"/> checks every text itself. The API and the pages answer with its refusals.</summary>
[Trait("Run", "slow")]
public sealed class PostingTests(MariaDbStage stage)
{
    private const string TwoLinks = "https://one.example https://two.example";

    [Theory]
    [InlineData("empty text", HttpStatusCode.UnprocessableEntity)]
    [InlineData("long text", HttpStatusCode.RequestEntityTooLarge)]
    [InlineData("blocked word", HttpStatusCode.UnprocessableEntity)]
    [InlineData("locked topic", HttpStatusCode.Forbidden)]
    [InlineData("archived channel", HttpStatusCode.Forbidden)]
    [InlineData("hidden topic", HttpStatusCode.NotFound)]
    [InlineData("banned author", HttpStatusCode.Forbidden)]
    [InlineData("account that can only read", HttpStatusCode.Forbidden)]
    public async Task A_reply_is_refused_with_the_same_status_in_code_in_the_API_and_on_the_page(string why, HttpStatusCode status)
    {
        var author = await AuthorAsync();
        using var page = author.Browser;
        var channel = await ChannelAsync();
        var topic = await TopicAsync(channel);
        await page.GoAsync($"/t/{topic}"); // the form was open before the refusal had a reason
        var body = why switch
        {
            "empty text" => " ",
            "long text" => new string('x', PostRules.MaxBodyBytes + 1),
            _ => $"Text {PageTests.Unique()}",
        };
        await (
            why switch
            {
                "blocked word" => AdminAsync(HttpMethod.Put, "words", new { word = body }),
                "locked topic" => AdminAsync(HttpMethod.Patch, $"topics/{topic}", new { locked = true }),
                "archived channel" => AdminAsync(HttpMethod.Patch, $"channels/{channel}", new { archived = true }),
                "hidden topic" => AdminAsync(HttpMethod.Patch, $"topics/{topic}", new { hidden = true }),
                "banned author" => AdminAsync(
                    HttpMethod.Put,
                    $"accounts/{author.Id}/ban",
                    new { until = DateTimeOffset.UtcNow.AddDays(1) }
                ),
                "account that can only read" => AdminAsync(HttpMethod.Put, $"accounts/{author.Id}/role", new { role = Roles.Reader }),
                _ => Task.CompletedTask,
            }
        );

        var result = await Posting.ReplyAsync(await UserAsync(stage.A, author.Token), topic, body, null, null, default);
        Assert.Equal((int)status, result.Refusal?.Status);
        using var api = stage.A.Client(author.Token);
        using var answer = await api.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body });
        Assert.Equal(status, answer.StatusCode);
        Assert.Equal(result.Refusal!.Reason, (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("detail").GetString());
        await page.SendAsync("#reply", ("Body", body));
        Assert.Equal(status, page.Status);
        Assert.Equal(1, await PostsAsync(topic));
    }

    [Theory]
    [InlineData("missing title", HttpStatusCode.UnprocessableEntity)]
    [InlineData("blocked word in the title", HttpStatusCode.UnprocessableEntity)]
    [InlineData("archived channel", HttpStatusCode.Forbidden)]
    public async Task A_topic_is_refused_with_the_same_status_in_code_in_the_API_and_on_the_page(string why, HttpStatusCode status)
    {
        var author = await AuthorAsync();
        using var page = author.Browser;
        var channel = await ChannelAsync();
        await page.GoAsync($"/c/{channel}/new");
        var title = why == "missing title" ? "" : $"Tea {PageTests.Unique()}";
        if (why == "archived channel")
            await AdminAsync(HttpMethod.Patch, $"channels/{channel}", new { archived = true });
        if (why == "blocked word in the title")
            await AdminAsync(HttpMethod.Put, "words", new { word = title });

        var result = await Posting.CreateTopicAsync(await UserAsync(stage.A, author.Token), channel, title, "Text", null, null, default);
        Assert.Equal((int)status, result.Refusal?.Status);
        using var api = stage.A.Client(author.Token);
        using var answer = await api.PostAsJsonAsync($"/api/v1/channels/{channel}/topics", new { title, body = "Text" });
        Assert.Equal(status, answer.StatusCode);
        await page.SendAsync("main form", ("Title", title), ("Body", "Text"));
        Assert.Equal(status, page.Status);
    }

    [Theory]
    [InlineData("empty text", HttpStatusCode.UnprocessableEntity)]
    [InlineData("blocked word", HttpStatusCode.UnprocessableEntity)]
    [InlineData("post of somebody else", HttpStatusCode.Forbidden)]
    [InlineData("deleted post", HttpStatusCode.Forbidden)]
    [InlineData("hidden topic", HttpStatusCode.NotFound)]
    [InlineData("old version", HttpStatusCode.Conflict)]
    public async Task An_edit_is_refused_with_the_same_status_in_code_in_the_API_and_on_the_page(string why, HttpStatusCode status)
    {
        var author = await AuthorAsync();
        using var page = author.Browser;
        var topic = await TopicAsync(await ChannelAsync());
        var user = await UserAsync(stage.A, author.Token);
        var post = (await Posting.ReplyAsync(user, topic, "First text", null, null, default)).Posted.Post;
        await page.GoAsync($"/p/{post}");
        var body = why == "empty text" ? "" : $"Text {PageTests.Unique()}";
        switch (why)
        {
            case "blocked word":
                await AdminAsync(HttpMethod.Put, "words", new { word = body });
                break;
            case "deleted post":
                await AdminAsync(HttpMethod.Delete, $"posts/{post}", new { });
                break;
            case "hidden topic":
                await AdminAsync(HttpMethod.Patch, $"topics/{topic}", new { hidden = true });
                break;
            case "old version":
                Assert.Null((await Posting.EditAsync(user, post, "Second text", null, null, default)).Refusal);
                break;
            case "post of somebody else":
                var other = await AuthorAsync();
                other.Browser.Dispose();
                (user, author) = (await UserAsync(stage.A, other.Token), other);
                break;
        }

        var result = await Posting.EditAsync(user, post, body, null, post, default);
        Assert.Equal((int)status, result.Refusal?.Status);
        using var api = stage.A.Client(author.Token);
        using var answer = await api.PutAsJsonAsync($"/api/v1/posts/{post}", new { body, version = post });
        Assert.Equal(status, answer.StatusCode);
        if (why == "post of somebody else")
            return; // their page has no form
        await page.SendAsync("#edit", ("Body", body));
        Assert.Equal(status, page.Status);
    }

    [Fact]
    public async Task New_members_post_few_links_and_few_posts_per_hour()
    {
        await using var board = await BoardNode.StartAsync(stage.Server, "n8", s => s.Posts.NewMembers = new()
            {
                Days = 7,
                PostsPerHour = 1,
                Links = 1,
            });
        await board.ReadyAsync();
        var posting = board.Service<Posting>();
        var topic = await stage.TopicAsync();
        var user = await UserAsync(board, await stage.MemberAsync($"New {PageTests.Unique()}"));

        var links = await posting.ReplyAsync(user, topic, TwoLinks, null, null, default);
        Assert.Equal((int)HttpStatusCode.UnprocessableEntity, links.Refusal?.Status);
        Assert.Null((await posting.ReplyAsync(user, topic, "First", null, null, default)).Refusal);
        var second = await posting.ReplyAsync(user, topic, "Second", null, null, default);
        Assert.Equal((int)HttpStatusCode.TooManyRequests, second.Refusal?.Status);
        Assert.InRange(second.Refusal!.RetryAfter!.Value.TotalMinutes, 50, 60);
    }

    [Fact]
    public async Task A_reply_must_answer_a_post_of_its_topic()
    {
        var (topic, other) = (await stage.TopicAsync(), await stage.TopicAsync());
        var user = await UserAsync(stage.A, stage.Token);
        var elsewhere = (await Posting.ReplyAsync(user, other, "Text", null, null, default)).Posted.Post;
        var result = await Posting.ReplyAsync(user, topic, "Text", elsewhere, null, default);
        Assert.Equal("inReplyTo", Assert.Single(result.Refusal!.Errors).Field);
    }

    [Fact]
    public async Task A_key_that_was_used_for_another_text_is_refused()
    {
        var topic = await stage.TopicAsync();
        var (user, key) = (await UserAsync(stage.A, stage.Token), PageTests.Unique());
        var first = await Posting.ReplyAsync(user, topic, "Text", null, key, default);
        var retry = await Posting.ReplyAsync(user, topic, "Text", null, key, default);
        Assert.Equal(first.Posted.Post, retry.Posted.Post);
        var other = await Posting.ReplyAsync(user, topic, "Another text", null, key, default);
        Assert.Equal("Idempotency-Key", Assert.Single(other.Refusal!.Errors).Field);
        Assert.Equal(2, await PostsAsync(topic));
    }

    [Fact]
    public async Task Guests_cannot_post()
    {
        var topic = await stage.TopicAsync();
        await Assert.ThrowsAsync<ArgumentException>(() => Posting.ReplyAsync(Identity.Guest, topic, "Text", null, null, default));
    }

    private Posting Posting => stage.A.Service<Posting>();

    /// <summary>A member who is signed in on a page and has a token for the API.</summary>
    private async Task<(PlainBrowser Browser, string Token, Guid Id)> AuthorAsync()
    {
        var name = $"Author {PageTests.Unique()}";
        var browser = new PlainBrowser(stage.A.Url);
        await browser.SignUpAsync(name);
        var token = await stage.MemberAsync(name);
        var account = Assert.Single(await stage.A.Service<AccountReader>().NamedAsync(name, default));
        return (browser, token, account.Id);
    }

    /// <summary>The user that the API sees behind a token.</summary>
    private static async Task<ClaimsPrincipal> UserAsync(BoardNode node, string token)
    {
        var owner = (await node.Service<ApiTokens>().OwnerAsync(token, default))!;
        return Identity.Of(owner.Account, Identity.Bearer, DateTimeOffset.UtcNow);
    }

    private async Task<string> ChannelAsync()
    {
        var slug = $"posting-{PageTests.Unique()}";
        await AdminAsync(HttpMethod.Post, "channels", new { slug, title = slug });
        return slug;
    }

    private async Task<Guid> TopicAsync(string channel) =>
        (await Posting.CreateTopicAsync(await UserAsync(stage.A, stage.Token), channel, "Which tea", "Text", null, null, default))
            .Posted
            .Topic;

    private async Task<int> PostsAsync(Guid topic)
    {
        using var admin = stage.Admin(stage.A);
        return (await admin.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts")).GetProperty("items").GetArrayLength();
    }

    private async Task AdminAsync(HttpMethod method, string path, object body)
    {
        using var admin = stage.Admin(stage.A);
        using var request = new HttpRequestMessage(method, $"/api/v1/{path}") { Content = JsonContent.Create(body) };
        (await admin.SendAsync(request)).EnsureSuccessStatusCode();
    }
}
