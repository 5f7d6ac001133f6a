using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Api;

public sealed class ApiContractTests(MariaDbStage ring) : IDisposable
{
    private readonly HttpClient _http = ring.Admin(ring.A);

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task A_created_post_is_listed_with_its_author_HTML_node_and_time()
    {
        var topic = await ring.TopicAsync(body: "first");
        var answer = await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "*second*" });
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        Assert.Equal("n1", answer.Headers.GetValues("X-Connect-Node").Single());
        var created = await Json(answer);
        Assert.Equal("n1", created.GetProperty("node").GetString());
        Assert.Equal(1, created.GetProperty("copies").GetInt32());

        var listing = await _http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts");
        var items = listing.GetProperty("items").EnumerateArray().ToList();
        Assert.Equal(["first", "*second*"], items.Select(i => i.GetProperty("body").GetString()));
        Assert.Equal(created.GetProperty("id").GetGuid(), items[1].GetProperty("id").GetGuid());
        Assert.Equal("administrator", items[1].GetProperty("author").GetString());
        Assert.Contains("<em>second</em>", items[1].GetProperty("html").GetString(), StringComparison.Ordinal);
        Assert.Equal("n1", items[1].GetProperty("node").GetString());
        Assert.True((DateTimeOffset.UtcNow - items[1].GetProperty("createdAt").GetDateTimeOffset()).Duration() < TimeSpan.FromMinutes(1));
        Assert.Equal(JsonValueKind.Null, listing.GetProperty("next").ValueKind);
    }

    [Fact]
    public async Task Following_the_cursor_returns_every_post_once()
    {
        var topic = await ring.TopicAsync(body: "0");
        for (var i = 1; i < 7; i++)
            (await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"{i}" })).EnsureSuccessStatusCode();
        var bodies = new List<string?>();
        string? next = null;
        do
        {
            var page = await _http.GetFromJsonAsync<JsonElement>(
                $"/api/v1/topics/{topic}/posts?limit=3{(next is null ? "" : "&after=" + next)}"
            );
            bodies.AddRange(page.GetProperty("items").EnumerateArray().Select(i => i.GetProperty("body").GetString()));
            next = page.GetProperty("next").GetString();
        } while (next is not null);
        Assert.Equal(["0", "1", "2", "3", "4", "5", "6"], bodies);
    }

    [Theory]
    [InlineData("GET", "/api/v1/channels/none/topics", null, 404)]
    [InlineData("POST", "/api/v1/channels/none/topics", """{"title":"t","body":"b"}""", 404)]
    [InlineData("GET", "/api/v1/topics/01920000-0000-7000-8000-000000000000/posts", null, 404)]
    [InlineData("POST", "/api/v1/topics/01920000-0000-7000-8000-000000000000/posts", """{"body":"b"}""", 404)]
    [InlineData("GET", "/api/v1/topics/not-an-id/posts", null, 404)]
    [InlineData("GET", "/api/v1/nothing", null, 404)]
    [InlineData("DELETE", "/api/v1/channels", null, 405)]
    [InlineData("POST", "/api/v1/channels", """{"slug":"general","title":"Again"}""", 409)]
    [InlineData("POST", "/api/v1/channels", """{"slug":"Not a slug","title":"T"}""", 422)]
    [InlineData("POST", "/api/v1/channels", """{"slug":"fine"}""", 422)]
    [InlineData("POST", "/api/v1/channels", """{"slug":"fine","title":" "}""", 422)]
    [InlineData("POST", "/api/v1/channels/general/topics", """{"title":"","body":"b"}""", 422)]
    [InlineData("POST", "/api/v1/channels/general/topics", """{"title":"t","body":""}""", 422)]
    [InlineData("POST", "/api/v1/channels/general/topics", "{}", 422)]
    [InlineData("POST", "/api/v1/channels/general/topics", """{"title":"t","body":"b","text":"c"}""", 422)]
    [InlineData("PATCH", "/api/v1/topics/01920000-0000-7000-8000-000000000000", """{"name":"t"}""", 422)]
    [InlineData("POST", "/api/v1/channels/general/topics", """{"title":"t","body":""", 400)]
    [InlineData("POST", "/api/v1/channels/general/topics", """{"title":7,"body":"b"}""", 400)]
    [InlineData("POST", "/api/v1/channels/general/topics", "null", 400)]
    [InlineData("POST", "/api/v1/channels/general/topics", "[]", 400)]
    [InlineData("POST", "/api/v1/channels/general/topics", "", 400)]
    [InlineData("POST", "/api/v1/tokens", """{"account":"a\u202Eb"}""", 422)]
    [InlineData("GET", "/api/v1/channels/general/topics?limit=0", null, 422)]
    [InlineData("GET", "/api/v1/channels/general/topics?limit=x", null, 400)]
    [InlineData("GET", "/api/v1/channels/general/topics?after=x", null, 422)]
    public async Task Invalid_requests_return_a_problem_document(string method, string path, string? body, int status)
    {
        using var request = new HttpRequestMessage(new(method), path);
        if (body is not null)
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        var problem = await AssertProblemAsync(await _http.SendAsync(request), status);
        Assert.True(status != 400 || problem.GetProperty("detail").GetString()!.Length > 20, problem.ToString());
    }

    [Fact, Trait("Run", "slow")]
    public async Task The_API_requires_a_valid_token()
    {
        using var guest = ring.A.Client();
        await AssertProblemAsync(await guest.GetAsync("/api/v1/channels"), 401);
        using var stranger = ring.A.Client("connect_nonsense");
        await AssertProblemAsync(await stranger.GetAsync("/api/v1/channels"), 401);
    }

    [Fact]
    public async Task Members_can_create_tokens_only_for_themselves()
    {
        using var member = ring.A.Client(await ring.MemberAsync("token maker"));
        await AssertProblemAsync(await member.PostAsJsonAsync("/api/v1/tokens", new { account = "administrator" }), 403);
        await AssertProblemAsync(await member.PostAsJsonAsync("/api/v1/tokens", new { unlimited = true }), 403);
        var answer = await member.PostAsJsonAsync("/api/v1/tokens", new { label = "second" });
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        using var second = ring.B.Client((await Json(answer)).GetProperty("token").GetString());
        Assert.Equal(HttpStatusCode.OK, (await second.GetAsync("/api/v1/channels")).StatusCode);
    }

    [Fact]
    public async Task A_body_that_is_not_JSON_is_rejected()
    {
        using var content = new StringContent("title=t", Encoding.UTF8, "application/x-www-form-urlencoded");
        await AssertProblemAsync(await _http.PostAsync("/api/v1/channels/general/topics", content), 415);
    }

    [Fact]
    public async Task A_post_of_64_KB_is_rejected_and_the_error_names_the_limit()
    {
        var topic = await ring.TopicAsync();
        var problem = await AssertProblemAsync(
            await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = new string('x', 65536) }),
            413
        );
        Assert.Contains("32,768", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal(
            HttpStatusCode.Created,
            (await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = new string('x', 32768) })).StatusCode
        );
        await AssertProblemAsync(await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = new string('ä', 16385) }), 413);
        await AssertProblemAsync(
            await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = new string('x', 400_000) }),
            413
        );
    }

    [Fact]
    public async Task Special_characters_in_posts_are_stored_unchanged()
    {
        const string Text = "🎈 naïve שלום 你好 \\ ' \" ; -- \u0001 % _ {0} @p0";
        var topic = await ring.TopicAsync(title: "🎈 ' \\", body: Text);
        var listing = await _http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts");
        Assert.Equal(Text, listing.GetProperty("items")[0].GetProperty("body").GetString());
    }

    [Fact]
    public async Task A_reply_must_refer_to_a_post_in_the_same_topic()
    {
        var topic = await ring.TopicAsync();
        var first = (await _http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts"))
            .GetProperty("items")[0]
            .GetProperty("id")
            .GetGuid();
        Assert.Equal(
            HttpStatusCode.Created,
            (await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "yes", inReplyTo = first })).StatusCode
        );
        var items = (await _http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts")).GetProperty("items");
        Assert.Equal(first, items[1].GetProperty("inReplyTo").GetGuid());
        var other = await ring.TopicAsync();
        await AssertProblemAsync(
            await _http.PostAsJsonAsync($"/api/v1/topics/{other}/posts", new { body = "yes", inReplyTo = first }),
            422
        );
    }

    [Fact]
    public async Task Channels_and_topics_are_created_and_listed()
    {
        var slug = $"c-{Guid.NewGuid():N}"[..20];
        var made = await _http.PostAsJsonAsync("/api/v1/channels", new { slug, title = "A channel" });
        Assert.Equal(HttpStatusCode.Created, made.StatusCode);
        var channels = (await _http.GetFromJsonAsync<JsonElement>("/api/v1/channels")).GetProperty("items").EnumerateArray();
        Assert.Contains(channels, c => c.GetProperty("slug").GetString() == slug);
        var topic = await Json(await _http.PostAsJsonAsync($"/api/v1/channels/{slug}/topics", new { title = "T", body = "B" }));
        Assert.NotEqual(topic.GetProperty("id").GetGuid(), topic.GetProperty("postId").GetGuid());
        var topics = (await _http.GetFromJsonAsync<JsonElement>($"/api/v1/channels/{slug}/topics")).GetProperty("items");
        Assert.Equal("T", topics[0].GetProperty("title").GetString());
    }

    [Fact]
    public async Task The_API_has_an_OpenAPI_document()
    {
        using var guest = ring.A.Client();
        var document = await guest.GetFromJsonAsync<JsonElement>("/openapi/v1.json");
        Assert.True(document.GetProperty("paths").TryGetProperty("/api/v1/topics/{id}/posts", out _));

        // What generated clients need.
        var scheme = document.GetProperty("security")[0].EnumerateObject().Single().Name;
        var token = document.GetProperty("components").GetProperty("securitySchemes").GetProperty(scheme);
        Assert.Equal(("http", "bearer"), (token.GetProperty("type").GetString(), token.GetProperty("scheme").GetString()));
        var operations = document
            .GetProperty("paths")
            .EnumerateObject()
            .SelectMany(p => p.Value.EnumerateObject().Select(o => (Name: $"{o.Name} {p.Name}", o.Value)))
            .ToList();
        var ids = operations.Select(o => o.Value.GetProperty("operationId").GetString()).ToList();
        Assert.Equal(ids.Count, ids.Distinct(StringComparer.OrdinalIgnoreCase).Count());
        Assert.Contains("getTopicsIdPosts", ids);
        var tags = operations.ToLookup(
            o => o.Value.GetProperty("tags")[0].GetString(),
            o => o.Value.GetProperty("operationId").GetString()
        );
        string[] released =
        [
            "deleteFilesId",
            "postFilesIdRestore",
            "putWords",
            "deleteWords",
            "postWaitingIdApprove",
            "postWaitingIdReject",
        ];
        Assert.All(released, id => Assert.Contains(id, tags["BoardWeb"]));
        var upload = operations.Single(o => o.Name == "post /api/v1/files").Value.GetProperty("requestBody").GetProperty("content");
        Assert.Equal("binary", upload.GetProperty("application/octet-stream").GetProperty("schema").GetProperty("format").GetString());
        var schemas = document.GetProperty("components").GetProperty("schemas");
        var properties = schemas
            .EnumerateObject()
            .Where(s => s.Value.TryGetProperty("properties", out _))
            .SelectMany(s => s.Value.GetProperty("properties").EnumerateObject().Select(p => (Name: $"{s.Name}.{p.Name}", p.Value)))
            .ToList();
        Assert.DoesNotContain(properties, p => p.Value.ToString().Contains("pattern", StringComparison.Ordinal));
        Assert.All(properties.Where(p => p.Name.EndsWith("At", StringComparison.Ordinal)), p =>
            Assert.Equal("date-time", p.Value.GetProperty("format").GetString())
        );
    }

    [Fact]
    public async Task Times_always_have_three_decimals()
    {
        var topic = await ring.TopicAsync();
        for (var i = 0; i < 12; i++)
            (await _http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"{i}" })).EnsureSuccessStatusCode();
        var posts = (await _http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts")).GetProperty("items").EnumerateArray();
        Assert.All(posts, p => Assert.Matches(@"\.[0-9]{3}\+00:00$", p.GetProperty("createdAt").GetString()!));
    }

    [Fact]
    public async Task Topics_sorted_by_creation_are_all_visited_even_if_somebody_replies_meanwhile()
    {
        var slug = $"w-{Guid.NewGuid():N}"[..20];
        (await _http.PostAsJsonAsync("/api/v1/channels", new { slug, title = "Walk" })).EnsureSuccessStatusCode();
        var topics = new List<Guid>();
        for (var i = 0; i < 5; i++)
        {
            var made = await Json(await _http.PostAsJsonAsync($"/api/v1/channels/{slug}/topics", new { title = $"{i}", body = "B" }));
            topics.Add(made.GetProperty("id").GetGuid());
        }
        var visited = new List<Guid>();
        string? next = null;
        do
        {
            var page = await _http.GetFromJsonAsync<JsonElement>(
                $"/api/v1/channels/{slug}/topics?sort=created&limit=2{(next is null ? "" : "&after=" + next)}"
            );
            visited.AddRange(page.GetProperty("items").EnumerateArray().Select(t => t.GetProperty("id").GetGuid()));
            next = page.GetProperty("next").GetString();
            (await _http.PostAsJsonAsync($"/api/v1/topics/{topics[0]}/posts", new { body = "again" })).EnsureSuccessStatusCode();
        } while (next is not null);
        Assert.Equal(Enumerable.Reverse(topics), visited);
    }

    private static async Task<JsonElement> Json(HttpResponseMessage answer) => await answer.Content.ReadFromJsonAsync<JsonElement>();

    internal static async Task<JsonElement> AssertProblemAsync(HttpResponseMessage answer, int status)
    {
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(status == (int)answer.StatusCode, $"{(int)answer.StatusCode} instead of {status}: {text}");
        Assert.Equal(new MediaTypeHeaderValue("application/problem+json"), answer.Content.Headers.ContentType);
        Assert.DoesNotContain("   at ", text, StringComparison.Ordinal);
        Assert.NotEmpty(answer.Headers.GetValues("X-Connect-Node"));
        return JsonDocument.Parse(text).RootElement;
    }
}
