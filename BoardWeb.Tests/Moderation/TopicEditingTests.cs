using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>Renamed topics, and what authors learn about the decisions of moderators.</summary>
[Trait("Run", "slow")]
public sealed class TopicEditingTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private const string Attack = "<script>alert(1)</script>\"'><img src=x onerror=alert(2)>";

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_topic_that_its_author_renames_has_the_new_title_everywhere(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var author = new PlainBrowser(stage.A.Url);
        await author.SignUpAsync($"Author {PageTests.Unique()}");
        var (old, title) = ($"Olde {PageTests.Unique()}", $"Renamed{PageTests.Unique()}");
        await author.GoAsync("/c/general/new");
        await author.SendAsync("main form", ("Title", old), ("Body", "A text"));
        var topic = author.Path["/t/".Length..];

        using var other = new PlainBrowser(stage.B.Url);
        await other.SignUpAsync($"Other {PageTests.Unique()}");
        Assert.Null((await other.GoAsync($"/t/{topic}")).QuerySelector(".head a[href$='/settings']"));
        await other.GoAsync($"/t/{topic}/settings");
        Assert.Equal(HttpStatusCode.Forbidden, other.Status);

        var form = await author.GoAsync($"/t/{topic}/settings");
        Assert.Null(form.QuerySelector("[name=Locked]"));
        await author.SendAsync("main form", ("Title", " "));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, author.Status);
        Assert.StartsWith(
            title,
            (await author.SendAsync("main form", ("Title", title))).QuerySelector("h1")!.TextContent,
            StringComparison.Ordinal
        );

        using var guest = stage.B.Client();
        using var admin = stage.Admin(stage.B);
        foreach (var place in new[] { "/", "/c/general", "/c/general/feed", $"/t/{topic}", $"/t/{topic}/feed" })
        {
            var page = await guest.GetStringAsync(place);
            Assert.Contains(title, page, StringComparison.Ordinal);
            Assert.DoesNotContain(old, page, StringComparison.Ordinal);
        }
        Assert.Contains(title, await admin.GetStringAsync("/api/v1/decisions?limit=200"), StringComparison.Ordinal);
        await Wait.UntilAsync(
            async () => (await guest.GetStringAsync($"/search?q={title}")).Contains($"/t/{topic}", StringComparison.Ordinal),
            "the search finds the new title"
        );
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task In_an_archived_channel_authors_cannot_change_title_tags_or_answer(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var admin = stage.Admin(stage.A);
        using var author = stage.A.Client(await stage.MemberAsync($"Author {PageTests.Unique()}"));
        var slug = $"s-{Guid.NewGuid():N}"[..20];
        var channel = $"/api/v1/channels/{slug}";
        (await admin.PostAsJsonAsync("/api/v1/channels", new { slug, title = slug })).EnsureSuccessStatusCode();
        var opened = await JsonAsync(await author.PostAsJsonAsync($"{channel}/topics", new { title = "Boats", body = "one" }));
        var topic = $"/api/v1/topics/{opened.GetProperty("id").GetGuid()}";
        var post = (await JsonAsync(await admin.PostAsJsonAsync($"{topic}/posts", new { body = "two" }))).GetProperty("id").GetGuid();
        await ChangeAsync(author, "open", HttpStatusCode.OK);

        (await admin.PatchAsJsonAsync(channel, new { archived = true })).EnsureSuccessStatusCode();

        await ChangeAsync(author, "late", HttpStatusCode.Forbidden);
        await ChangeAsync(admin, "tidy", HttpStatusCode.OK);

        async Task ChangeAsync(HttpClient who, string word, HttpStatusCode expected)
        {
            string[] tags = [word + slug[..10]];
            Assert.Equal(expected, (await who.PatchAsJsonAsync(topic, new { title = word })).StatusCode);
            Assert.Equal(expected, (await who.PutAsJsonAsync($"{topic}/tags", new { tags })).StatusCode);
            Assert.Equal(expected, (await who.PutAsJsonAsync($"{topic}/answer", new { post })).StatusCode);
            Assert.Equal(expected, (await who.DeleteAsync($"{topic}/answer")).StatusCode);
        }
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Authors_are_told_what_moderators_did_and_why(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var admin = stage.Admin(stage.A);
        using var author = stage.B.Client(await stage.MemberAsync($"Author {PageTests.Unique()}"));
        var opened = await JsonAsync(
            await author.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Boats", body = "one" })
        );
        var (topic, post) = (opened.GetProperty("id").GetGuid(), opened.GetProperty("postId").GetGuid());

        // Nobody is told about their own changes.
        (await author.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "two" })).EnsureSuccessStatusCode();
        (await author.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { title = "Ships" })).EnsureSuccessStatusCode();
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await author.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { locked = true })).StatusCode
        );
        Assert.Empty(await TextsAsync());

        (await admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "three", reason = Attack })).EnsureSuccessStatusCode();
        (await admin.DeleteAsync($"/api/v1/posts/{post}?reason=rude")).EnsureSuccessStatusCode();
        (
            await admin.PatchAsJsonAsync(
                $"/api/v1/topics/{topic}",
                new
                {
                    hidden = true,
                    pinned = true,
                    reason = "all of it",
                }
            )
        ).EnsureSuccessStatusCode();
        Assert.Equal(
            [
                "administrator hid your topic: all of it",
                "administrator deleted your post: rude",
                $"administrator edited your post: {Attack}",
            ],
            await TextsAsync()
        );

        async Task<List<string>> TextsAsync() =>
            [
                .. (await author.GetFromJsonAsync<JsonElement>("/api/v1/notifications"))
                    .GetProperty("items")
                    .EnumerateArray()
                    .Select(n => n.GetProperty("text").GetString()!),
            ];
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Only_moderators_can_see_a_deleted_channel_until_it_is_restored(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var admin = stage.Admin(stage.A);
        using var member = stage.A.Client(await stage.MemberAsync($"Member {PageTests.Unique()}"));
        var slug = $"c-{PageTests.Unique().ToLowerInvariant()}";
        (await admin.PostAsJsonAsync("/api/v1/channels", new { slug, title = slug })).EnsureSuccessStatusCode();
        var opened = await JsonAsync(
            await admin.PostAsJsonAsync($"/api/v1/channels/{slug}/topics", new { title = "Inside", body = "one" })
        );
        var topic = opened.GetProperty("id").GetGuid();
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK], await StatusAsync());

        (await admin.PatchAsJsonAsync($"/api/v1/channels/{slug}", new { deleted = true, reason = "empty" })).EnsureSuccessStatusCode();
        (
            await admin.PatchAsJsonAsync($"/api/v1/channels/{slug}", new { audience = "everybody", allowMoreReaders = true })
        ).EnsureSuccessStatusCode();
        Assert.Equal([HttpStatusCode.NotFound, HttpStatusCode.NotFound], await StatusAsync());
        Assert.DoesNotContain(slug, await member.GetStringAsync("/api/v1/channels"), StringComparison.Ordinal);
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "two" })).StatusCode
        );
        using var browser = new PlainBrowser(stage.A.Url);
        await browser.SignInAsync("administrator", stage.Token);
        Assert.NotNull((await browser.GoAsync($"/c/{slug}")).QuerySelector("h1 .badge"));
        await browser.GoAsync($"/c/{slug}/settings");
        await browser.SendAsync("#delete", ("Reason", "it is needed"));
        Assert.Equal([HttpStatusCode.NotFound, HttpStatusCode.NotFound], await StatusAsync());
        await browser.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK], await StatusAsync());

        async Task<HttpStatusCode[]> StatusAsync() =>
            [(await member.GetAsync($"/c/{slug}")).StatusCode, (await member.GetAsync($"/api/v1/topics/{topic}")).StatusCode];
    }

    private static async Task<JsonElement> JsonAsync(HttpResponseMessage answer)
    {
        answer.EnsureSuccessStatusCode();
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }
}
