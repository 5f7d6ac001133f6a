using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Reading.HiddenMatchTests;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>The search with the best topics first.</summary>
[Trait("Run", "slow")]
public sealed class RankedSearchTests(MariaDbStage stage)
{
    private readonly string _word = $"w{PageTests.Unique()}";

    [Fact]
    public async Task Titles_come_before_first_posts_and_those_before_replies_with_one_row_for_each_topic()
    {
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        var (exact, _) = await ann.TopicAsync("general", _word);
        var (guide, opening) = await ann.TopicAsync("general", $"A <b>guide</b> to {_word}");
        await ann.ReplyAsync(guide, $"Thanks for {_word}");
        var asked = await stage.TopicAsync("A question", $"What is {_word}?");
        var (chat, once) = (await stage.TopicAsync("Chat"), await stage.TopicAsync("Once"));
        await Task.WhenAll(Enumerable.Range(0, 25).Select(_ => ann.ReplyAsync(chat, $"By the way, {_word}")));
        await ann.ReplyAsync(once, _word);
        await IndexAsync();

        var items = (await ann.CallAsync($"GET search?q={_word}&order=best"))["items"]!.AsArray();
        Assert.Equal(
            [(exact, 0), (guide, 1), (asked, 0), (chat, 24), (once, 0)],
            items.Select(i => ((Guid)i!["topic"]!, (int)i["morePosts"]!))
        );
        Assert.Equal(opening, (Guid)items[1]!["post"]!["id"]!);
        Assert.Equal($"A &lt;b&gt;guide&lt;/b&gt; to <mark>{_word}</mark>", (string?)items[1]!["markedTitle"]);
        Assert.Equal([exact, guide, asked, chat, once], TopicsIn(await PagesAsync(ann, $"q={_word}&order=best")));
        Assert.Equal(2, (await PagesAsync(ann, $"q={_word}&order=best&topic={guide}")).Count);
        var plain = await ann.CallAsync($"GET search?q={_word}");
        Assert.Equal(["items", "next", "others", "names"], plain.AsObject().Select(field => field.Key));
        Assert.Equal(["post", "topic", "title", "excerpt"], plain["items"]![0]!.AsObject().Select(field => field.Key));

        var page = await ann.Browser.GoAsync($"/search?q={_word}");
        Assert.Equal((5, 2), (page.QuerySelectorAll(".hits li").Length, page.QuerySelectorAll(".hits h2 mark").Length));
        Assert.Equal(["1 more post", "24 more posts"], page.QuerySelectorAll(".more-hits").Select(link => link.TextContent));
        Assert.Equal(2, (await ann.Browser.FollowAsync(".more-hits")).QuerySelectorAll(".hits li").Length);
        await ann.Browser.GoAsync($"/search?q={_word}");
        Assert.Equal(20, (await ann.Browser.FollowAsync("#search-order a:not([aria-current])")).QuerySelectorAll(".hits li").Length);
        Assert.Equal(10, (await ann.Browser.FollowAsync("a[rel=next]")).QuerySelectorAll(".hits li").Length);
    }

    [Fact]
    public async Task Posts_that_arrive_between_two_pages_move_no_topic()
    {
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        var (older, newer) = (await stage.TopicAsync(body: _word), await stage.TopicAsync(body: _word));
        await IndexAsync();
        var first = await ann.CallAsync($"GET search?q={_word}&order=best&limit=1");
        await ann.ReplyAsync(older, _word);
        await stage.TopicAsync("One more topic changes the weights");
        await IndexAsync();
        var second = await ann.CallAsync($"GET search?q={_word}&order=best&limit=1&after={first["next"]}");
        Assert.Equal([newer, older], TopicsIn([first, second]));
        Assert.Null(second["next"]);
    }

    [Theory]
    [InlineData(0, new[] { 2, 1 })]
    [InlineData(2, new[] { 2, 1, 0 })]
    public async Task A_deletion_between_two_pages_loses_no_other_topic(int deleted, int[] shown)
    {
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        Guid[] topics = [await stage.TopicAsync(), await stage.TopicAsync(), await stage.TopicAsync()];
        var replies = await Task.WhenAll(topics.Select(topic => ann.ReplyAsync(topic, _word)));
        await IndexAsync();
        var first = await ann.CallAsync($"GET search?q={_word}&order=best&limit=1");
        await ann.CallAsync($"DELETE posts/{replies[deleted]}");
        await IndexAsync();
        var second = await ann.CallAsync($"GET search?q={_word}&order=best&after={first["next"]}");
        Assert.Equal(shown.Select(i => topics[i]), TopicsIn([first, second]));
    }

    [Fact]
    public async Task Old_topics_are_ranked_behind_any_number_of_newer_matches_also_after_a_change()
    {
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        var slug = await StaffChannelAsync(stage);
        var (guide, _) = await mona.TopicAsync(slug, $"Setting the {_word}");
        var (renamed, _) = await mona.TopicAsync(slug, "Untitled");
        var (old, _) = await mona.TopicAsync(slug, "Old");
        await Task.WhenAll(Enumerable.Range(0, 7).Select(_ => mona.ReplyAsync(old, _word)));
        await IndexAsync();
        Assert.Equal([guide, old], TopicsIn(await PagesAsync(mona, $"q={_word}&order=best")));

        await mona.CallAsync($"PATCH topics/{renamed}", new { title = _word });
        var chats = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => mona.TopicAsync(slug, "Chat")));
        await Task.WhenAll(Enumerable.Range(0, 300).Select(i => mona.ReplyAsync(chats[i % 50].Topic, _word)));
        await IndexAsync();
        var all = await mona.CallAsync($"GET search?q={_word}&order=best&limit=200");
        Assert.False((bool)all["partial"]!);
        Assert.Equal([guide, renamed, old], TopicsIn([all]).Take(3));
        Assert.Equal(chats.Select(chat => chat.Topic).OrderDescending(), TopicsIn([all]).Skip(3));
        Assert.Equal(TopicsIn([all]), TopicsIn(await PagesAsync(mona, $"q={_word}&order=best")));
        await mona.Browser.GoAsync($"/search?q={_word}");
        await mona.Browser.FollowAsync("a[rel=next]");
        var last = await mona.Browser.FollowAsync("a[rel=next]");
        Assert.Equal((13, "5 more posts"), (last.QuerySelectorAll(".hits li").Length, last.QuerySelector(".more-hits")?.TextContent));
    }

    [Theory]
    [InlineData("order=oldest", "The order must be")]
    [InlineData("order=best&after=019a0000-0000-7000-8000-000000000000", "not a valid cursor")]
    [InlineData("order=best&after=a.1.b", "not a valid cursor")]
    public async Task A_wrong_order_or_cursor_is_refused_with_the_reason(string parameters, string reason)
    {
        using var admin = stage.Admin(stage.A);
        foreach (var path in new[] { "/search", "/api/v1/search" })
        {
            using var answer = await admin.GetAsync($"{path}?q=tea&{parameters}");
            Assert.Equal(HttpStatusCode.UnprocessableEntity, answer.StatusCode);
            Assert.Contains(reason, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    private static IEnumerable<Guid> TopicsIn(List<JsonNode> pages) =>
        pages.SelectMany(page => page["items"]!.AsArray(), (_, item) => (Guid)item!["topic"]!);

    private Task IndexAsync() => stage.A.Service<SearchIndexer>().CatchUpAsync(default);
}
