using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>Posting limits for new members.</summary>
[Trait("Run", "slow")]
public sealed class NewMemberTests(MariaDbStage mariaDb)
{
    private const string Links = "see https://one.example and [two](https://two.example)";

    [Fact]
    public async Task New_members_have_limits_on_posts_links_mentions_and_files_and_see_when_they_end()
    {
        await using var board = await BoardNode.StartAsync(mariaDb.Server, "n8", s => s.Posts.NewMembers = new()
            {
                Days = 7,
                PostsPerHour = 3,
                Links = 1,
                Mentions = 1,
            });
        await board.ReadyAsync();
        var topic = await mariaDb.TopicAsync();
        var name = $"Ann {PageTests.Unique()}";
        using var ann = board.Client(await mariaDb.MemberAsync(name));
        var account = Assert.Single(await board.Service<AccountReader>().NamedAsync(name, TestContext.Current.CancellationToken));
        Assert.Contains(
            "at most 1 link; this one contains 2",
            await RefusedAsync(HttpStatusCode.UnprocessableEntity, Post(ann, topic, Links)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "at most 1 link; this one contains 2",
            await RefusedAsync(
                HttpStatusCode.UnprocessableEntity,
                Post(ann, topic, "![one](https://one.example/a.png) <https://two.example>")
            ),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "this one mentions 2",
            await RefusedAsync(HttpStatusCode.UnprocessableEntity, Post(ann, topic, "@administrator @somebody hello")),
            StringComparison.Ordinal
        );
        Assert.Contains(
            $"{account.CreatedAt.AddDays(7):d MMM yyyy}",
            await RefusedAsync(HttpStatusCode.Forbidden, FileAsync(ann)),
            StringComparison.Ordinal
        );
        var post = Guid.Empty;
        for (var i = 0; i < 3; i++)
        {
            var taken = await Post(ann, topic, $"Post {i}: https://one.example @administrator");
            Assert.Equal(HttpStatusCode.Created, taken.StatusCode);
            post = (await taken.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        }
        using var late = await ann.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "A fourth", body = "one" });
        Assert.Equal(HttpStatusCode.TooManyRequests, late.StatusCode);
        Assert.InRange(late.Headers.RetryAfter!.Delta!.Value.TotalMinutes, 50, 60);
        Assert.Contains("at most 3 times per hour", await late.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        // An edit does not count as a post, but the limit on links applies to it.
        Assert.Equal(HttpStatusCode.OK, (await ann.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "better" })).StatusCode);
        await RefusedAsync(HttpStatusCode.UnprocessableEntity, ann.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = Links }));

        // An administrator has no such limits.
        using var admin = board.Client(mariaDb.Token);
        Assert.Equal(HttpStatusCode.Created, (await Post(admin, topic, Links)).StatusCode);
        // The form shows the error and keeps the text.
        using var reader = new PlainBrowser(board.Url);
        await reader.SignUpAsync($"Fresh {PageTests.Unique()}");
        await reader.GoAsync($"/t/{topic}");
        var page = await reader.SendAsync("#reply", ("Body", Links));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, reader.Status);
        Assert.Contains("at most 1 link", page.QuerySelector("#reply .fault")!.TextContent, StringComparison.Ordinal);
        Assert.Contains("one.example", page.QuerySelector("#reply textarea")!.TextContent, StringComparison.Ordinal);
        // The other boards of this test do not have these settings.
        using var elsewhere = mariaDb.A.Client(await mariaDb.MemberAsync($"Bob {PageTests.Unique()}"));
        Assert.Equal(HttpStatusCode.Created, (await Post(elsewhere, topic, Links)).StatusCode);
    }

    [Fact]
    public async Task The_limits_end_when_enough_posts_of_a_member_are_published()
    {
        await using var board = await BoardNode.StartAsync(mariaDb.Server, "n8", s => s.Posts.NewMembers = new() { Posts = 2, Links = 0 });
        await board.ReadyAsync();
        var topic = await mariaDb.TopicAsync();
        using var ann = board.Client(await mariaDb.MemberAsync($"Ann {PageTests.Unique()}"));
        await Wait.UntilAsync(() => Task.FromResult(board.Service<SearchIndexer>().IsComplete), "the index is read");
        var why = await RefusedAsync(HttpStatusCode.UnprocessableEntity, Post(ann, topic, Links));
        Assert.Contains("no links; this one contains 2", why, StringComparison.Ordinal);
        Assert.Contains("until 2 of your posts are published (0 so far)", why, StringComparison.Ordinal);
        for (var i = 0; i < 2; i++)
            Assert.Equal(HttpStatusCode.Created, (await Post(ann, topic, $"A good post {i}")).StatusCode);
        await Wait.UntilAsync(async () => (await FileAsync(ann)).StatusCode == HttpStatusCode.Created, "they are no longer new");
        await Wait.UntilAsync(async () => (await Post(ann, topic, Links)).StatusCode == HttpStatusCode.Created, "with links too");
    }

    [Theory]
    [InlineData(-1, 0, 1, 0, 0)]
    [InlineData(366, 0, 1, 0, 0)]
    [InlineData(0, 1001, 1, 0, 0)]
    [InlineData(1, 0, 0, 0, 0)]
    [InlineData(1, 0, 1, -1, 0)]
    [InlineData(1, 0, 1, 0, 11)]
    public void Invalid_settings_are_rejected(int days, int posts, int perHour, int links, int mentions) =>
        Assert.Single(
            new NodeSettings
            {
                Posts =
                {
                    NewMembers = new()
                    {
                        Days = days,
                        Posts = posts,
                        PostsPerHour = perHour,
                        Links = links,
                        Mentions = mentions,
                    },
                },
            }.Posts.NewMembers.Faults()
        );

    private static Task<HttpResponseMessage> Post(HttpClient http, Guid topic, string body) =>
        http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body });

    private static async Task<HttpResponseMessage> FileAsync(HttpClient http)
    {
        using var sent = new ByteArrayContent(Encoding.UTF8.GetBytes($"a file {Guid.NewGuid()}"));
        return await http.PostAsync("/api/v1/files?name=a.txt", sent);
    }

    private static async Task<string> RefusedAsync(HttpStatusCode status, Task<HttpResponseMessage> sent)
    {
        using var answer = await sent;
        Assert.Equal(status, answer.StatusCode);
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("detail").GetString()!;
    }
}
