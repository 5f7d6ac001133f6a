using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class TagTests(MariaDbStage ring, MySqlStage mysql)
{
    private static int _lastOrigin = 5300;

    /// <summary>The beginning of all names of this test.</summary>
    private readonly string _x = $"x{PageTests.Unique().ToLowerInvariant()}x";

    [Fact]
    public async Task Forms_give_and_change_tags_and_keep_what_was_typed()
    {
        using var ann = await Reader.NewAsync(ring);
        await OpenAsync(ann, "general", $"{_x}Café");
        var title = ("Title", $"About {_x}");
        await ann.Browser.GoAsync("/c/general/new");
        var page = await ann.Browser.SendAsync("main form", title, ("Body", "Text"), ("tags", "good, <b>"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, ann.Browser.Status);
        Assert.Equal("good, <b>", page.QuerySelector("#tags")!.GetAttribute("value"));
        Assert.Contains("must not contain", page.QuerySelector("[data-valmsg-for=Tags]")!.TextContent);

        var first = await PostAsync();
        Assert.Equal(
            [$"{_x}Café", $"{_x}-c#"],
            (await ann.Browser.GoAsync(first)).QuerySelectorAll("nav.tags .tag").Select(t => t.TextContent)
        );
        Assert.Equal(first, await PostAsync()); // after "Back"

        ann.Browser.MoveTo(ring.B.Url);
        await ann.Browser.FollowAsync("nav.tags .chip");
        await ann.Browser.SendAsync("#choices", ("take", $"{_x}cafe"));
        page = await ann.Browser.FollowAsync("nav.tags .tag");
        Assert.Equal($"{_x}-c#", Assert.Single(page.QuerySelectorAll("#topics .tag")).TextContent);
        Assert.Equal([$"{_x}-c# 1", $"{_x}Café 1"], await ListAsync(ann));

        async Task<string> PostAsync()
        {
            await ann.Browser.GoAsync("/c/general/new");
            await ann.Browser.SendAsync("main form", title, ("Body", "Text"), ("tags", $"{_x}CAFE, {_x} c#, {_x}-C#"));
            return ann.Browser.Path;
        }
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_merged_tag_keeps_its_address_its_followers_and_its_searches_until_that_is_undone(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await Reader.NewAsync(stage);
        using var bob = await Reader.NewAsync(stage, "moderator");
        var (tea, chai) = (await OpenAsync(bob, "general", $"{_x}tea"), await OpenAsync(bob, "general", $"{_x}chai"));
        await ann.Browser.GoAsync($"/tag/{_x}CHAI");
        await ann.Browser.SendAsync("#follow", ("follows", "true"));
        await bob.PostAsync(tea);
        Assert.Empty(await ann.NewsAsync());

        await bob.Browser.GoAsync($"/tag/{_x}chai");
        await bob.Browser.SendAsync("#change", ("To", $"{_x}TEA"));
        Assert.Equal(2, (await ann.Browser.GoAsync($"/tag/{_x}chai")).QuerySelectorAll("#topics li").Length);
        Assert.Equal($"/tag/{_x}tea", ann.Browser.Path);
        Assert.Contains($"{_x}chai → {_x}tea", (await bob.Browser.GoAsync("/moderation/log")).Body!.TextContent);
        var later = await OpenAsync(bob, "general", $"{_x}chai");
        Assert.Equal([$"{_x}tea"], await TagsAsync(ann, later));
        Assert.Equal([("topic", later), ("topic", tea)], await ann.NewsAsync());
        await Wait.UntilAsync(async () => (await ann.ItemsAsync($"search?q=tag:{_x}chai+first")).Count == 3, "the search finds them");
        Assert.Empty(await ann.ItemsAsync($"search?q=tag:{_x}tea+tag:{_x}none"));
        var page = await ann.CallAsync($"GET tags/{_x}tea/topics?limit=2");
        Assert.Equal(chai, (Guid)Assert.Single(await ann.ItemsAsync($"tags/{_x}tea/topics?after={page["next"]}"))["id"]!);

        await bob.CallAsync($"PUT topics/{chai}/tags", new { tags = new[] { $"{_x}tea", $"{_x}hot" } });
        await bob.CallAsync($"DELETE tag-changes/{(await bob.ItemsAsync("tag-changes"))[0]["id"]}");
        Assert.Equal([$"{_x}chai", $"{_x}hot"], await TagsAsync(ann, chai));
        Assert.Empty(await ann.NewsAsync());
        await bob.PostAsync(chai);
        Assert.Equal([("topic", chai)], await ann.NewsAsync());
        await ann.CallAsync($"DELETE tags/{_x}chai/follow");
        Assert.Empty(await ann.NewsAsync());

        await bob.CallAsync($"DELETE tags/{_x}tea");
        await bob.CallAsync($"PUT topics/{later}/tags", new { tags = new[] { $"{_x}Tea" } });
        Assert.Equal([$"{_x}chai 1", $"{_x}hot 1", $"{_x}Tea 1"], await ListAsync(ann));
    }

    [Theory]
    [InlineData("private")]
    [InlineData("hidden", Traits = ["Run", "all"])]
    [InlineData("removed", Traits = ["Run", "all"])]
    [InlineData("held")]
    public async Task Tags_of_topics_that_a_reader_cannot_see_are_like_tags_that_never_existed(string how)
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        if (how == "held")
            await Reader.AdminAsync(ring, "PUT words", new { word = $"{_x}old", effect = "wait" });
        var secret = await OpenAsync(bob, "general", $"{_x}SHARED", $"{_x}old", $"{_x}merged", $"{_x}gone", $"{_x}secret");
        await (
            how switch
            {
                "private" => Reader.AdminAsync(ring, $"PATCH topics/{secret}", new { audience = "moderators" }),
                "hidden" => Reader.AdminAsync(ring, $"PATCH topics/{secret}", new { hidden = true }),
                "held" => Reader.AdminAsync(ring, $"DELETE words?word={_x}old"),
                _ => Task.CompletedTask,
            }
        );
        await Reader.AdminAsync(ring, $"PATCH tags/{_x}old", new { name = $"{_x}secret" });
        await Reader.AdminAsync(ring, $"PATCH tags/{_x}merged", new { name = $"{_x}shared" });
        await Reader.AdminAsync(ring, $"DELETE tags/{_x}gone");
        if (how == "removed")
            await Reader.AdminAsync(ring, $"PUT accounts/{bob.Account.Id}/removal", new { reason = "Spam" });
        var own = await OpenAsync(ann, "general", $"{_x}shared");

        Assert.Equal([$"{_x}shared 1"], await ListAsync(ann));
        foreach (var address in new[] { "/", "/tags", $"/tags?q={_x}", "/c/general/new", $"/triage?menu=tags&selected={own}&q={_x}" })
            Assert.DoesNotContain($"{_x}secret", (await ann.Browser.GoAsync(address)).Body!.InnerHtml);
        foreach (var name in new[] { "secret", "old", "merged", "gone" })
        {
            await ann.Browser.GoAsync($"/tag/{_x}{name}");
            Assert.Equal((HttpStatusCode.NotFound, $"/tag/{_x}{name}"), (ann.Browser.Status, ann.Browser.Path));
            Assert.Equal(HttpStatusCode.NotFound, (await ann.Api.PutAsync($"/api/v1/tags/{_x}{name}/follow", null)).StatusCode);
            Assert.Empty(await ann.ItemsAsync($"search?q=tag:{_x}{name}"));
        }
        string[] guessed = [$"{_x}old", $"{_x}merged", $"{_x}gone", $"{_x}SECRET"];
        await ann.CallAsync($"PUT topics/{own}/tags", new { tags = guessed });
        Assert.Equal(guessed, await TagsAsync(ann, own));
    }

    [Fact]
    public async Task A_name_that_was_replaced_before_its_topic_was_opened_is_unknown_to_the_new_readers()
    {
        using var ann = await Reader.NewAsync(ring);
        var topic = await OpenAsync(ann, "general", $"{_x}plain");
        await Reader.AdminAsync(ring, $"PATCH topics/{topic}", new { audience = "moderators" });
        await Reader.AdminAsync(ring, $"PUT topics/{topic}/tags", new { tags = new[] { $"{_x}secret" } });
        await Reader.AdminAsync(ring, $"PATCH tags/{_x}secret", new { name = $"{_x}public" });
        await Reader.AdminAsync(ring, $"PATCH topics/{topic}", new { audience = "everybody", allowMoreReaders = true });
        await Reader.AdminAsync(ring, $"PATCH tags/{_x}public", new { name = $"{_x}last" });

        Assert.Equal($"{_x}last", (string?)(await ann.CallAsync($"GET tags/{_x}public"))["name"]);
        Assert.Equal(HttpStatusCode.NotFound, (await ann.Api.GetAsync($"/api/v1/tags/{_x}secret")).StatusCode);
    }

    [Fact]
    public async Task After_a_partition_the_tags_of_both_sides_count_and_a_circle_of_names_ends()
    {
        using var ann = await Reader.NewAsync(ring);
        var (one, two) = (await OpenAsync(ann, "general", $"{_x}a"), await OpenAsync(ann, "general", $"{_x}b"));
        var (three, author) = (await OpenAsync(ann, "general", $"{_x}c"), $"0x{ann.Account.Id:N}");
        await Reader.AdminAsync(ring, $"PATCH tags/{_x}a", new { name = $"{_x}b" });

        await ArriveAsync("topic_tag", $"0x{three:N}, {author}, '{_x}a', NULL, 1");
        Assert.Equal([$"{_x}c", $"{_x}b"], await TagsAsync(ann, three));
        await ArriveAsync("decision", $"0x{Guid.Empty:N}, 'tag-renamed', '{_x}b {_x}a', {author}, ''");
        Assert.Equal([$"{_x}a 3", $"{_x}c 1"], await ListAsync(ann));
        Assert.Equal(await TagsAsync(ann, one), await TagsAsync(ann, two));
        await ann.Browser.GoAsync($"/tag/{_x}b");
        Assert.Equal($"/tag/{_x}a", ann.Browser.Path);
        await ring.ClocksAgreeAsync();

        async Task ArriveAsync(string table, string values)
        {
            var id = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddMilliseconds(5));
            await ring.SqlAsync(c =>
                c.Execute($"INSERT INTO {table} VALUES (0x{id:N}, {Interlocked.Increment(ref _lastOrigin)}, {values})")
            );
            await ring.StepAsync();
        }
    }

    [Fact]
    public async Task Tags_have_the_limits_of_titles_and_are_erased_with_them()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var bob = await TestAccount.NewAsync(ring, ring.A);
        var call = $"PUT topics/{(await ann.TopicAsync("general", "Mine")).Topic}/tags";
        await bob.RefusedAsync(403, call, new { tags = new[] { _x } });
        Assert.Contains("at most 10", await ann.RefusedAsync(422, call, new { tags = Enumerable.Range(0, 11).Select(i => $"{_x}{i}") }));
        await Reader.AdminAsync(ring, "PUT words", new { word = $"{_x}rude" });
        await ann.RefusedAsync(422, call, new { tags = new[] { $"{_x}rude" } });
        await Reader.AdminAsync(ring, $"DELETE words?word={_x}rude");

        await ann.CallAsync(call, new { tags = new[] { _x } });
        Assert.Equal([_x], await bob.ListAsync($"tags?q={_x}", "name"));
        await ann.Browser.GoAsync("/account/close");
        await ann.Browser.SendAsync("#close", ("Name", ann.Name), ("Posts", "erased"), ("Password", PlainBrowser.Password));
        await Wait.UntilAsync(
            async () => !(await Reader.AdminAsync(ring, "GET " + call[4..^5])).ToJsonString().Contains(_x),
            "the tag is erased"
        );
        using var admin = ring.Admin(ring.A);
        Assert.DoesNotContain($"\"name\":\"{_x}\"", await admin.GetStringAsync("/api/v1/export"));
    }

    [Fact]
    [Trait("Run", "all")]
    public async Task An_import_brings_back_tags_their_changes_and_answers()
    {
        using var ann = await Reader.NewAsync(ring);
        var topic = await OpenAsync(ann, "general", $"{_x}old");
        var answer = await ann.PostAsync(topic);
        await ann.CallAsync($"PUT topics/{topic}/answer", new { post = answer });
        var change = (Guid)(await Reader.AdminAsync(ring, $"PATCH tags/{_x}old", new { name = $"{_x}new" }))["id"]!;
        using var admin = ring.Admin(ring.A);
        var lines = (await admin.GetStringAsync("/api/v1/export"))
            .Split('\n')
            .Where(l => l.Contains($"{topic}") || l.Contains($"{change}"));
        await ring.SqlAsync(c =>
            c.Execute(
                $"DELETE FROM topic_tag WHERE topic_id = 0x{topic:N}; DELETE FROM accepted_answer WHERE topic_id = 0x{topic:N}; "
                    + $"DELETE FROM decision WHERE id = 0x{change:N}"
            )
        );
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        using var http = node.Client(ring.Token);
        Assert.Equal("[] ", await ShownAsync());

        using var content = new StringContent(string.Join('\n', lines), null, "application/jsonl");
        (await http.PostAsync("/api/v1/import", content)).EnsureSuccessStatusCode();
        Assert.Equal($"[\"{_x}new\"] {answer}", await ShownAsync());

        async Task<string> ShownAsync()
        {
            var item = JsonNode.Parse(await http.GetStringAsync($"/api/v1/topics/{topic}"))!;
            return $"{item["tags"]!.ToJsonString()} {item["answer"]}";
        }
    }

    [Fact]
    public async Task A_search_in_thousands_of_topics_finds_the_newest_posts_first()
    {
        var (older, newer) = (await ring.TopicAsync("One", _x), await ring.TopicAsync("Two", _x));
        var scope = SearchScope.Everything with { Topics = [older, .. Enumerable.Range(0, 1200).Select(_ => Guid.NewGuid()), newer] };
        var (search, query) = (ring.A.Service<BoardSearch>(), SearchQuery.Parse(_x).Query!);
        SearchResult first = null!;
        await ring.A.IndexAsync();
        await Wait.UntilAsync(async () => (first = await FindAsync(null)).Next is not null, "both are in the index");
        Assert.Equal(newer, Assert.Single(first.Hits).Post.Topic);
        await Wait.UntilAsync(async () => (await FindAsync(first.Next)).Hits is [var hit] && hit.Post.Topic == older, "the other follows");

        Task<SearchResult> FindAsync(Guid? before) => search.FindAsync(query, scope, before, 1, Identity.Guest, default);
    }

    [Fact]
    public async Task The_page_asks_before_it_takes_a_tag_off_all_topics()
    {
        using var mona = await Reader.NewAsync(ring, "moderator");
        var topic = await OpenAsync(mona, "general", _x);
        var form = (await mona.Browser.GoAsync($"/tag/{_x}")).Forms["change"]!;
        form.SetAttribute("action", form.QuerySelector("[formaction]")!.GetAttribute("formaction"));

        var question = await mona.Browser.SendFormAsync(form);
        Assert.Contains($"1 topic loses the tag “{_x}”", question.QuerySelector("#confirm")!.TextContent, StringComparison.Ordinal);
        Assert.Equal([_x], await TagsAsync(mona, topic));

        await mona.Browser.SendAsync("#confirm", ("Confirmed", "true"));
        Assert.Empty(await ListAsync(mona));
    }

    private static async Task<Guid> OpenAsync(Reader by, string channel, params string[] tags) =>
        (Guid)
            (
                await by.CallAsync(
                    $"POST channels/{channel}/topics",
                    new
                    {
                        title = "A topic",
                        body = "A first post",
                        tags,
                    }
                )
            )["id"]!;

    private static async Task<string[]> TagsAsync(Reader reader, Guid topic) =>
        [.. (await reader.CallAsync($"GET topics/{topic}"))["tags"]!.AsArray().Select(tag => $"{tag}")];

    private async Task<List<string>> ListAsync(Reader reader) =>
        (await reader.ItemsAsync($"tags?q={_x}")).ConvertAll(tag => $"{tag["name"]} {tag["topics"]}");
}
