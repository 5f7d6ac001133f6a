using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Moderators move posts to new and existing topics.</summary>
[Trait("Run", "slow")]
public sealed class PostMovingTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Posts_of_a_split_topic_keep_everything_and_can_be_moved_back(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var admin = stage.Admin(stage.A);
        var name = $"Ann {PageTests.Unique()}";
        using var ann = stage.B.Client(await stage.MemberAsync(name));
        var word = $"zq{PageTests.Unique().ToLowerInvariant()}";
        var topic = await stage.TopicAsync($"Boats {word}");
        var first = await PostAsync(ann, topic, $"{word} draft");
        (await ann.PutAsJsonAsync($"/api/v1/posts/{first}", new { body = $"{word} about @\"{name}\"" })).EnsureSuccessStatusCode();
        var second = await PostAsync(admin, topic, "an answer", first);
        var stays = await PostAsync(admin, topic, "it stays");
        (await admin.PutAsJsonAsync($"/api/v1/posts/{first}/reactions/like", new { })).EnsureSuccessStatusCode();
        using var stream = await LiveTests.Listener.OpenAsync(stage.B, $"/t/{topic}/live");
        await stream.NextAsync("ping");

        Assert.Equal(HttpStatusCode.Forbidden, (await MoveAsync(ann, topic, [first], null, "Ships")).StatusCode);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await MoveAsync(admin, topic, [first], topic, null)).StatusCode);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await MoveAsync(admin, topic, [Guid.NewGuid()], null, "Ships")).StatusCode);
        var split = (await JsonAsync(await MoveAsync(admin, topic, [second, first], null, "Ships"))).GetProperty("topic").GetGuid();

        var there = await PostsAsync(ann, split);
        Assert.Equal([$"{word} about @\"{name}\"", "an answer"], there.Select(p => p.GetProperty("body").GetString()));
        Assert.Equal((name, 1), (Text(there[0], "author"), there[0].GetProperty("reactions").GetProperty("like").GetInt32()));
        Assert.Contains("href=\"/u/", Text(there[0], "html"), StringComparison.Ordinal);
        Assert.Equal(Id(there[0]), there[1].GetProperty("inReplyTo").GetGuid());
        Assert.Equal(Uuid7.TimeOf(first), there[0].GetProperty("createdAt").GetDateTimeOffset());
        Assert.Equal([false, true, true, false], (await PostsAsync(ann, topic)).Select(p => p.GetProperty("deleted").GetBoolean()));
        // The reaction can arrive first.
        await Wait.UntilAsync(
            async () => (await stream.NextPostAsync()).Data.Contains("moved to another topic", StringComparison.Ordinal),
            "open pages show that the posts were moved"
        );

        // Links to the old place lead to the new one, and lists, search and notifications follow.
        using var reader = new PlainBrowser(stage.B.Url);
        await reader.GoAsync($"/t/{topic}");
        await reader.FollowAsync(".post.moved a");
        Assert.StartsWith($"/t/{split}", reader.Path, StringComparison.Ordinal);
        Assert.Contains(split.ToString(), await ann.GetStringAsync("/api/v1/channels/general/topics?limit=200"), StringComparison.Ordinal);
        await stage.B.IndexAsync();
        await Wait.UntilAsync(
            async () => (await SearchAsync(ann, $"{word} about")).SequenceEqual([split]),
            "the search finds the post only in the new topic"
        );
        Assert.Contains((await ann.GetFromJsonAsync<JsonElement>("/api/v1/notifications")).GetProperty("items").EnumerateArray(), n =>
            Text(n, "kind") == "decision" && Text(n, "text").EndsWith("to another topic: tidy up", StringComparison.Ordinal)
        );

        // Back again, with an edit and without a reaction that was taken back in the meantime.
        (await admin.DeleteAsync($"/api/v1/posts/{Id(there[0])}/reactions/like")).EnsureSuccessStatusCode();
        (await ann.PutAsJsonAsync($"/api/v1/posts/{Id(there[0])}", new { body = "changed there" })).EnsureSuccessStatusCode();
        Assert.Equal(HttpStatusCode.OK, (await MoveAsync(admin, split, null, topic, null)).StatusCode);
        var back = await PostsAsync(ann, topic);
        Assert.Equal(["Its first post", "changed there", "an answer", "it stays"], back.Select(p => Text(p, "body")));
        Assert.Equal([first, second, stays], back.Skip(1).Select(Id));
        Assert.DoesNotContain("\"like\"", back[1].GetRawText(), StringComparison.Ordinal);
        // All posts have left the new topic, so it leads back too.
        await reader.GoAsync($"/t/{split}");
        Assert.Equal($"/t/{topic}", reader.Path);
        Assert.DoesNotContain(
            split.ToString(),
            await ann.GetStringAsync("/api/v1/channels/general/topics?limit=200"),
            StringComparison.Ordinal
        );

        // The same posts can be moved again.
        var again = (await JsonAsync(await MoveAsync(admin, topic, [first], null, "Ships again"))).GetProperty("topic").GetGuid();
        Assert.Equal(["changed there"], (await PostsAsync(ann, again)).Select(p => Text(p, "body")));
    }

    [Fact]
    public async Task Posts_that_are_moved_to_a_merged_topic_go_where_its_address_leads_unless_they_come_from_there()
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        var (a, b) = (await mariaDb.TopicAsync("A", "in a"), await mariaDb.TopicAsync("B", "in b"));
        var (c, d) = (await mariaDb.TopicAsync("C", "in c"), await mariaDb.TopicAsync("D", "in d"));
        Assert.Equal(a, await MergeAsync(b, a));
        Assert.Equal(a, await MergeAsync(c, b));
        Assert.Equal(["in a", "in b", "in c"], (await PostsAsync(admin, a)).Select(p => Text(p, "body")));
        using var reader = new PlainBrowser(mariaDb.A.Url);
        await reader.GoAsync($"/t/{b}");
        Assert.StartsWith($"/t/{a}", reader.Path, StringComparison.Ordinal);

        Assert.Equal(d, await MergeAsync(a, d));
        Assert.Equal(d, await MergeAsync(await mariaDb.TopicAsync("E", "in e"), b));
        Assert.Equal(b, await MergeAsync(d, b));

        async Task<Guid> MergeAsync(Guid from, Guid to) =>
            (await JsonAsync(await MoveAsync(admin, from, null, to, null))).GetProperty("topic").GetGuid();
    }

    /// <summary>Two moderators move the same post on two sides of a partition.</summary>
    [Fact]
    public async Task A_post_that_was_moved_to_two_topics_at_the_same_time_is_in_one_of_them()
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        var topic = await mariaDb.TopicAsync();
        var post = await PostAsync(admin, topic, "only once");
        var here = (await JsonAsync(await MoveAsync(admin, topic, [post], null, "Here"))).GetProperty("topic").GetGuid();
        var there = await mariaDb.TopicAsync("There");
        // The rows of the other side: its copy, and the later deletion that names it.
        var ids = new Uuid7(TimeProvider.System);
        var copy = Uuid7.WithTimeOf(post);
        await mariaDb.SqlAsync(c =>
            c.Execute(
                """
                INSERT INTO post (id,node,topic_id,author_id,body,request_key)
                SELECT @copy,0,@there,author_id,body,request_key FROM post WHERE topic_id = @here;
                INSERT INTO post_revision (id,node,post_id,author_id,kind,body,reason) VALUES (@deletion,4714,@post,@post,'delete',@text,'')
                """,
                new
                {
                    copy = Uuid7.ToBytes(copy),
                    there = Uuid7.ToBytes(there),
                    here = Uuid7.ToBytes(here),
                    deletion = Uuid7.ToBytes(ids.Next()),
                    post = Uuid7.ToBytes(post),
                    text = copy.ToString("N"),
                }
            )
        );
        var places = new List<Guid>();
        foreach (var place in new[] { here, there })
            if ((await PostsAsync(admin, place)).Any(p => Text(p, "body") == "only once"))
                places.Add(place);
        using var reader = new PlainBrowser(mariaDb.B.Url);
        await reader.GoAsync($"/p/{post}");
        Assert.StartsWith($"/t/{Assert.Single(places)}", reader.Path, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_erased_post_is_erased_in_all_topics_where_it_was()
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        var topic = await mariaDb.TopicAsync();
        var post = await PostAsync(admin, topic, "a phone number");
        var split = (await JsonAsync(await MoveAsync(admin, topic, [post], null, "New"))).GetProperty("topic").GetGuid();
        var copy = Id((await PostsAsync(admin, split))[0]);
        (await admin.PostAsJsonAsync($"/api/v1/posts/{copy}/erase", new { reason = "private" })).EnsureSuccessStatusCode();
        var erased = await mariaDb.SqlAsync(c =>
            c.Query<byte[]>("SELECT subject_id FROM decision WHERE property = 'erased'").Select(Uuid7.FromBytes).ToHashSet()
        );
        Assert.Subset(erased, new HashSet<Guid> { post, copy });
        Assert.DoesNotContain("a phone number", await admin.GetStringAsync($"/p/{post}?old=1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_moderator_can_split_and_merge_topics_without_JavaScript()
    {
        using var moderator = new PlainBrowser(mariaDb.A.Url);
        await moderator.SignInAsync("administrator", mariaDb.Token);
        using var admin = mariaDb.Admin(mariaDb.A);
        var topic = await mariaDb.TopicAsync("From here");
        var post = await PostAsync(admin, topic, "off topic");
        await moderator.GoAsync($"/p/{post}");
        var form = await moderator.FollowAsync($"a[href='/t/{topic}/move?at={post}']");
        Assert.Equal([post.ToString()], form.QuerySelectorAll("[name=Posts]:checked").Select(i => i.GetAttribute("value")));
        await moderator.SendAsync("#move", ("Title", ""));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, moderator.Status);
        var page = await moderator.SendAsync("#move", ("Posts", post.ToString()), ("Title", "To there"), ("Reason", "another subject"));
        Assert.StartsWith("To there", page.QuerySelector("h1")!.TextContent, StringComparison.Ordinal);
        Assert.NotNull(page.QuerySelector($".meta a[href='/t/{topic}']"));

        var log = await moderator.GoAsync("/moderation/log");
        var entry = log.QuerySelectorAll(".log li").First(li => li.TextContent.Contains("another subject", StringComparison.Ordinal));
        Assert.NotNull(entry.QuerySelector("a"));
        var split = page.QuerySelector(".head a.button")!.GetAttribute("href")!.Split('/')[2];
        form = await moderator.GoAsync($"/t/{split}/move?back={topic}");
        Assert.Single(form.QuerySelectorAll("[name=Posts]:checked"));
        await moderator.SendAsync("#move", ("All", "true"));
        Assert.Equal($"/t/{topic}", moderator.Path);
    }

    private static Task<HttpResponseMessage> MoveAsync(HttpClient http, Guid from, Guid[]? posts, Guid? to, string? title) =>
        http.PostAsJsonAsync(
            $"/api/v1/topics/{from}/move",
            new
            {
                posts,
                to,
                title,
                channel = title is null ? null : "general",
                reason = "tidy up",
            }
        );

    private static async Task<Guid> PostAsync(HttpClient http, Guid topic, string body, Guid? inReplyTo = null) =>
        Id(await JsonAsync(await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body, inReplyTo })));

    private static async Task<List<JsonElement>> PostsAsync(HttpClient http, Guid topic) =>
        [.. (await http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts")).GetProperty("items").EnumerateArray()];

    private static async Task<List<Guid>> SearchAsync(HttpClient http, string query) =>
        [
            .. (await http.GetFromJsonAsync<JsonElement>($"/api/v1/search?q={Uri.EscapeDataString(query)}"))
                .GetProperty("items")
                .EnumerateArray()
                .Select(h => h.GetProperty("topic").GetGuid()),
        ];

    private static Guid Id(JsonElement item) => item.GetProperty("id").GetGuid();

    private static string Text(JsonElement item, string name) => item.GetProperty(name).GetString()!;

    private static async Task<JsonElement> JsonAsync(HttpResponseMessage answer)
    {
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }
}
