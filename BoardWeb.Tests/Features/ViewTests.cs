using System.Net;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.Views;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Views of topics, and the lists of top topics.</summary>
[Trait("Run", "slow")]
public sealed class ViewTests(MariaDbStage ring, MySqlStage mysql)
{
    [Fact]
    public async Task The_views_of_two_nodes_add_up_and_reach_pages_that_were_cached()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var guest = new PlainBrowser(ring.A.Url);
        var topic = await ring.TopicAsync();
        await AssertShownAsync(null);
        await ring.A.ViewAsync(topic);
        await AssertShownAsync("1 view");
        await ring.B.ViewAsync(topic, 3);
        await AssertShownAsync("4 views");
        Assert.Equal([1, 3], await RowsAsync(topic));

        async Task AssertShownAsync(string? text)
        {
            await ring.A.SumViewsAsync();
            foreach (var reader in new[] { ann.Browser, ann.Browser, guest })
                Assert.Equal(text, (await reader.GoAsync($"/t/{topic}")).QuerySelector("#figures")?.TextContent);
        }
    }

    [Fact]
    public async Task Reloads_crawlers_fetches_refused_pages_and_conversations_do_not_count()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var open = await ring.TopicAsync();
        var (closed, _) = await ada.TopicAsync(await RemovalTests.ChannelAsync(ada, "members"), "For members");
        var talk = (Guid)
            (
                await ada.CallAsync(
                    "POST conversations",
                    new
                    {
                        to = new[] { ben.Name },
                        title = "Hi",
                        body = "Hi",
                    }
                )
            )["id"]!;
        using var guest = ring.A.Visitor();
        foreach (var address in new[] { $"/t/{open}", $"/t/{open}", $"/t/{open}?end=1", $"/t/{closed}" })
            await guest.ViewAsync(address);
        using var crawler = ring.A.Visitor("Googlebot/2.1");
        Assert.Equal(HttpStatusCode.OK, await crawler.ViewAsync($"/t/{open}"));
        foreach (var (header, value) in new[] { ("Sec-Purpose", "prefetch"), ("Sec-Fetch-Mode", "cors") })
        {
            using var other = ring.A.Visitor();
            await other.ViewAsync($"/t/{open}/feed");
            other.DefaultRequestHeaders.Add(header, value);
            Assert.Equal(HttpStatusCode.OK, await other.ViewAsync($"/t/{open}"));
        }
        foreach (var topic in new[] { talk, closed, closed })
        {
            using var member = ring.A.Visitor();
            member.DefaultRequestHeaders.Add("Cookie", $"connect={ben.Browser.Cookie("connect")}");
            Assert.Equal(HttpStatusCode.OK, await member.ViewAsync($"/t/{topic}"));
        }

        Assert.Empty(await RowsAsync(open));
        await ring.A.SaveViewsAsync();
        Assert.Equal([1], await RowsAsync(open));
        Assert.Equal([1], await RowsAsync(closed));
        Assert.Empty(await RowsAsync(talk));
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Each_period_has_its_own_order_and_only_what_the_reader_may_see(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ada = await TestAccount.NewAsync(stage, stage.A, "administrator");
        using var ben = await TestAccount.NewAsync(stage, stage.A);
        var (fresh, old) = (await stage.TopicAsync("<b>Fresh"), await stage.TopicAsync("Old"));
        var (secret, _) = await ada.TopicAsync(await RemovalTests.ChannelAsync(ada, "moderators"), "Secret");
        await ImportAsync(stage, fresh, (1, 200_000));
        await ImportAsync(stage, old, (1, 100_000), (20, 200_000), (200, 400_000), (400, 1));
        await ImportAsync(stage, secret, (1, 900_000));

        var views = (await ben.CallAsync($"GET topics/{old}/views")).Deserialize<TopicViews>(JsonSerializerOptions.Web);
        Assert.Equal(new(700_001, 100_000, 300_000, 700_000), views);
        Assert.Equal(["900000", "200000"], await ada.ListAsync("top?limit=2", "views"));
        Assert.Equal(["300000", "200000"], await ben.ListAsync("top?period=month&limit=2", "views"));
        var next = (await ben.CallAsync("GET top?limit=1"))["next"];
        Assert.Equal(["100000"], await ben.ListAsync($"top?limit=1&after={next}", "views"));
        await ben.RefusedAsync(404, $"GET topics/{secret}/views");
        await ben.RefusedAsync(422, "GET top?period=day");

        await ben.Browser.GoAsync("/");
        Assert.Equal("<b>Fresh", (await ben.Browser.FollowAsync(".tabs [href='/top']")).QuerySelector("#topics .title")!.TextContent);
        Assert.Equal("700,000 views", (await ben.Browser.FollowAsync("[href$=year]")).QuerySelector(".viewed")!.TextContent);
        await ada.CallAsync($"PATCH topics/{old}", new { hidden = true });
        Assert.Equal(["200000"], await ben.ListAsync("top?period=year&limit=1", "views"));
    }

    [Fact]
    public async Task What_a_round_leaves_is_saved_when_the_board_stops()
    {
        var (topic, rare, popular) = (await ring.TopicAsync(), await ring.TopicAsync(), await ring.TopicAsync());
        await ImportAsync(ring, popular, (1, 100));
        var pace = new ViewPace(TimeSpan.FromDays(1), Rows: 1);
        await using (var node = await BoardNode.StartAsync(ring.Server, "n3", services: s => s.AddSingleton(pace)))
        {
            await node.ReadyAsync();
            await node.StepAsync();
            foreach (var viewed in (Guid[])[topic, topic, rare])
            {
                using var visitor = node.Visitor();
                await visitor.ViewAsync($"/t/{viewed}");
            }
            Assert.Empty(await RowsAsync(topic));
            await node.ViewAsync(popular, 3);
            Assert.Equal([2], await RowsAsync(topic));
            Assert.Empty(await RowsAsync(rare));
            Assert.Equal([100], await RowsAsync(popular));
        }
        Assert.Equal([1], await RowsAsync(rare));
        Assert.Equal([3, 100], await RowsAsync(popular));
    }

    [Fact]
    public async Task A_moderator_resets_the_views_and_undoes_that_in_the_log()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var topic = await ring.TopicAsync();
        await ring.A.ViewAsync(topic, 3);
        using var unsaved = ring.A.Visitor();
        await unsaved.ViewAsync($"/t/{topic}");
        await mona.Browser.GoAsync($"/t/{topic}/settings");
        Assert.Null((await mona.Browser.SendAsync("#reset-views")).QuerySelector("#figures"));
        await ring.A.ViewAsync(topic);
        Assert.Equal(1, (int)(await mona.CallAsync($"GET topics/{topic}/views"))["week"]!);

        var entry = (await mona.Browser.GoAsync("/moderation/log")).QuerySelector($".log li:has(a[href='/t/{topic}']) input")!;
        await mona.CallAsync("POST decisions/undo", new { decisions = new[] { entry.GetAttribute("value") } });
        Assert.Equal(4, (int)(await mona.CallAsync($"GET topics/{topic}/views"))["week"]!);
    }

    [Fact]
    public async Task A_large_table_is_read_in_parts_and_again_on_a_later_day()
    {
        const int Rows = ViewTable.RowsAtOnce + 1;
        var (large, after) = (await ring.TopicAsync(), await ring.TopicAsync());
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var views = new ViewDirectory(
            ring.A.Service<BoardDatabase>(),
            ring.A.Service<ViewTable>(),
            new(),
            ring.A.Service<ChangeFeed>(),
            time
        );
        await ImportAsync(ring, after, (1, 5));
        var id = $"CONCAT(LEFT(0x{large:N}, 12), UNHEX(LPAD(HEX(seq), 8, '0')))";
        await ring.SqlAsync(c => c.Execute($"INSERT INTO topic_view SELECT {id}, 0, 0x{large:N}, 1 FROM seq_1_to_{Rows}"));
        var job = views.Jobs.Single();

        Assert.NotNull(await job.Run(default));
        Assert.Equal((Rows, false), (views.Known[large].Total, views.Known.ContainsKey(after)));
        Assert.Null(await job.Run(default));
        Assert.Equal(new(5, 5, 5, 5), views.Known[after]);

        await ring.SqlAsync(c => c.Execute($"DELETE FROM topic_view WHERE topic_id = 0x{large:N}"));
        time.Advance(TimeSpan.FromDays(8));
        await job.Run(default);
        Assert.Equal(new(5, 0, 5, 5), views.Known[after]);
        Assert.Null(views.TextOf(large));
    }

    private static async Task ImportAsync(StageOn stage, Guid topic, params (int DaysAgo, int Views)[] counts)
    {
        var lines = counts.Select(count =>
            JsonSerializer.Serialize(
                new
                {
                    type = "topic-views",
                    id = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-count.DaysAgo)),
                    topic,
                    views = count.Views,
                }
            )
        );
        using var admin = stage.Admin(stage.A);
        using var body = new StringContent(string.Join('\n', lines), null, "application/jsonl");
        (await admin.PostAsync("/api/v1/import", body)).EnsureSuccessStatusCode();
        await stage.A.SumViewsAsync();
    }

    private Task<List<int>> RowsAsync(Guid topic) =>
        ring.SqlAsync(c => c.Query<int>($"SELECT views FROM {CoreTables.ViewCount} WHERE topic_id = 0x{topic:N} ORDER BY views").ToList());
}
