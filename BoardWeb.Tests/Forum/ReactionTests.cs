using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>Reactions to posts.</summary>
[Trait("Run", "slow")]
public sealed class ReactionTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private static readonly string[] People = ["Author", "Ann", "Bob", "Dora"];

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_reaction_counts_once_per_member_and_can_be_removed(string engine)
    {
        var stage = On(engine);
        using var ann = stage.A.Client(await stage.MemberAsync($"Ann {PageTests.Unique()}"));
        using var bob = stage.B.Client(await stage.MemberAsync($"Bob {PageTests.Unique()}"));
        var topic = await stage.TopicAsync();
        var post = await FirstPostAsync(ann, topic);
        Assert.Equal("{}", await ReactionsAsync(ann, post));
        foreach (var who in new[] { ann, ann, bob })
            // Ann reacts twice; it counts once.
            Assert.Equal(HttpStatusCode.OK, (await who.PutAsync($"/api/v1/posts/{post}/reactions/like", null)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await bob.PutAsync($"/api/v1/posts/{post}/reactions/wow", null)).StatusCode);
        Assert.Equal("{\"like\":2,\"wow\":1}", await ReactionsAsync(ann, post));
        Assert.Equal(HttpStatusCode.OK, (await ann.DeleteAsync($"/api/v1/posts/{post}/reactions/like")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await ann.DeleteAsync($"/api/v1/posts/{post}/reactions/sad")).StatusCode); // she never added it
        Assert.Equal("{\"like\":1,\"wow\":1}", await ReactionsAsync(bob, post));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await ann.PutAsync($"/api/v1/posts/{post}/reactions/hate", null)).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await ann.PutAsync($"/api/v1/posts/{Guid.NewGuid()}/reactions/like", null)).StatusCode);
        using var admin = stage.Admin(stage.A);
        (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "The topic stays" })).EnsureSuccessStatusCode();
        (await admin.DeleteAsync($"/api/v1/posts/{post}")).EnsureSuccessStatusCode();
        Assert.Equal(HttpStatusCode.Forbidden, (await ann.PutAsync($"/api/v1/posts/{post}/reactions/like", null)).StatusCode);
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_author_of_a_post_is_told_of_all_reactions_in_one_notification_and_gets_no_email(string engine)
    {
        var stage = On(engine);
        var names = People.ToDictionary(n => n, n => $"{n} {PageTests.Unique()}");
        var people = new Dictionary<string, HttpClient>();
        foreach (var (who, name) in names)
            people[who] = stage.A.Client(await stage.MemberAsync(name, unlimited: true));
        var author = people["Author"];
        var topic = await stage.TopicAsync();
        var answer = await author.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "Look at this" });
        var post = (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        // Authors have read their own posts. This is saved a moment later, and marks all notifications until then as seen.
        await Wait.UntilAsync(
            async () =>
                (await author.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/attention")).GetProperty("readUpTo").GetGuid() == post,
            "the author has read the post"
        );
        await ReactAsync("Author", "like"); // nobody is told of their own reactions
        Assert.Empty(await NotificationsAsync());
        await ReactAsync("Ann", "like");
        await ReactAsync("Ann", "wow");
        Assert.Equal([(true, $"{names["Ann"]} reacted to your post")], await NotificationsAsync());
        await ReactAsync("Bob", "like");
        Assert.Equal([(true, $"{names["Bob"]} and one other person reacted to your post")], await NotificationsAsync());
        var account = Assert.Single(await stage.A.Service<AccountReader>().NamedAsync(names["Author"], default));
        Assert.Null(await stage.A.Service<DigestComposer>().OfAsync(account, DigestFrequency.Daily, null, default));

        var upTo = new Uuid7(TimeProvider.System).Next();
        (await author.PutAsJsonAsync("/api/v1/notifications/seen", new { upTo })).EnsureSuccessStatusCode();
        await ReactAsync("Ann", "like", false);
        await ReactAsync("Ann", "like"); // a second time is not news
        Assert.Equal([(false, $"{names["Ann"]} and one other person reacted to your post")], await NotificationsAsync());
        await ReactAsync("Dora", "like");
        Assert.Equal([(true, $"{names["Dora"]} and 2 others reacted to your post")], await NotificationsAsync());
        foreach (var (level, expected) in new[] { ("mute", 0), ("follow", 1) })
        {
            (await author.PutAsJsonAsync($"/api/v1/topics/{topic}/attention", new { level })).EnsureSuccessStatusCode();
            Assert.Equal(expected, (await NotificationsAsync()).Count);
        }
        foreach (var (who, kind) in new[] { ("Ann", "like"), ("Ann", "wow"), ("Bob", "like"), ("Dora", "like") })
            await ReactAsync(who, kind, false);
        Assert.Empty(await NotificationsAsync());
        foreach (var client in people.Values)
            client.Dispose();

        async Task ReactAsync(string who, string kind, bool given = true)
        {
            var address = $"/api/v1/posts/{post}/reactions/{kind}";
            (await (given ? people[who].PutAsync(address, null) : people[who].DeleteAsync(address))).EnsureSuccessStatusCode();
        }

        async Task<List<(bool, string?)>> NotificationsAsync() =>
            [
                .. (await author.GetFromJsonAsync<JsonElement>("/api/v1/notifications"))
                    .GetProperty("items")
                    .EnumerateArray()
                    .Select(i => (i.GetProperty("new").GetBoolean(), i.GetProperty("text").GetString())),
            ];
    }

    /// <summary>The member added the reaction on one side of a partition and removed it on the other.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_later_of_two_reaction_rows_wins_in_any_order_of_arrival(bool laterFirst)
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        var post = await FirstPostAsync(admin, await mariaDb.TopicAsync());
        var ids = new Uuid7(TimeProvider.System);
        (Guid Id, bool Given)[] clicks = [(ids.Next(), true), (ids.Next(), false)];
        foreach (var (id, given) in laterFirst ? clicks.Reverse() : clicks)
            await mariaDb.SqlAsync(c =>
                c.Execute(
                    "INSERT INTO reaction (id,node,post_id,author_id,kind,given) VALUES (@id,4714,@post,@author,'like',@given)",
                    new
                    {
                        id = Uuid7.ToBytes(id),
                        post = Uuid7.ToBytes(post),
                        author = new byte[16],
                        given,
                    }
                )
            );
        Assert.Equal("{}", await ReactionsAsync(admin, post));
    }

    [Fact]
    public async Task A_reaction_works_without_JavaScript_and_appears_on_open_pages()
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        var topic = await mariaDb.TopicAsync();
        var post = await FirstPostAsync(admin, topic);
        using var reader = new PlainBrowser(mariaDb.A.Url);
        await reader.SignUpAsync($"Kind {PageTests.Unique()}");
        await reader.GoAsync($"/p/{post}");
        using var stream = await LiveTests.Listener.OpenAsync(mariaDb.B, $"/t/{topic}/live");
        var seen = (await stream.NextAsync("ping")).EventId;
        var shown = await reader.SendAsync("#react", ("give", "thanks"));
        Assert.Contains("🙏", shown.QuerySelector("article.post .reactions")!.TextContent, StringComparison.Ordinal);
        while (!(await stream.NextAsync("post")).Data.Contains("thanks: ", StringComparison.Ordinal))
        {
            // The stream may repeat the post first. It ends by itself if nothing arrives.
        }
        (await admin.PutAsJsonAsync($"/api/v1/posts/{post}/reactions/like", new { })).EnsureSuccessStatusCode();
        // The next event has the new reaction: the previous event is not repeated.
        Assert.Contains("like: ", (await stream.NextAsync("post")).Data, StringComparison.Ordinal);
        using var back = await LiveTests.Listener.OpenAsync(mariaDb.A, $"/t/{topic}/live", seen);
        Assert.Contains("thanks: ", (await back.NextAsync("post")).Data, StringComparison.Ordinal);
        var page = await reader.GoAsync($"/p/{post}");
        Assert.Equal("thanks", page.QuerySelector("#react [aria-pressed=true]")!.GetAttribute("value"));
        shown = await reader.SendAsync("#react", ("take", "thanks"));
        Assert.DoesNotContain("🙏", shown.QuerySelector("article.post .reactions")!.TextContent, StringComparison.Ordinal);
        foreach (var expected in new[] { "😄", "" }) // the second click takes it back
        {
            await reader.GoAsync($"/p/{post}");
            shown = await reader.SendAsync("#react", ("toggle", "laugh"));
            var reactions = shown.QuerySelector("article.post .reactions")!.TextContent;
            Assert.Equal(expected.Length > 0, reactions.Contains("😄", StringComparison.Ordinal));
        }
    }

    private StageOn On(string engine) => StageOn.Of(engine, mariaDb, mysql);

    private static async Task<Guid> FirstPostAsync(HttpClient http, Guid topic) =>
        (await http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts")).GetProperty("items")[0].GetProperty("id").GetGuid();

    private static async Task<string> ReactionsAsync(HttpClient http, Guid post) =>
        (await http.GetFromJsonAsync<JsonElement>($"/api/v1/posts/{post}")).GetProperty("reactions").GetRawText();
}
