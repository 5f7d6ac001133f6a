using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Metrics;
using Connect.BoardWeb.Reading.Live;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Live streams find the rows that they have missed in memory.</summary>
public sealed class RecentChangesTests
{
    private static readonly Guid Topic = Id(1001),
        Post = Id(1002);

    [Fact]
    public void The_answer_is_either_complete_or_left_to_the_database()
    {
        const int Last = 11;
        var recent = new RecentChanges(capacity: 5);
        Assert.Null(recent.Beyond(Topic, Watermarks.None, Id(Last)));
        recent.Reset(Watermarks.None.With(1, Id(2)));
        List<(long Origin, Guid Id, Guid Topic)> stored = [(1, Id(2), Topic)];
        Guid[] topics = [Topic, Id(1003), Guid.Empty];
        // Rows come late, twice, and ahead of the clock.
        int[] numbers = [4, 6, 3, 5, 5, 12, 8, 7, 9, 10, 11];
        foreach (var number in numbers)
        {
            var row = (Origin: 1L + (number % 2), Id: Id(number), Topic: topics[number % 3]);
            stored.Add(row);
            recent.Add(row.Origin, row.Id, Post, row.Topic);
            Assert.NotNull(recent.Beyond(Topic, Watermarks.None.With(1, Id(10)).With(2, Id(9)), Id(Last)));
            for (var first = 0; first <= Last + 1; first++)
            for (var second = 0; second <= Last + 1; second++)
            {
                var marks = Watermarks.None.With(1, Id(first)).With(2, Id(second));
                var missed = stored.Where(r => r.Id > marks[r.Origin] && r.Id <= Id(Last) && r.Topic != Id(1003));
                if (recent.Beyond(Topic, marks, Id(Last)) is { } found)
                    Assert.Equal(missed.Select(r => (r.Origin, r.Id, Post)).Distinct().Order(), found);
            }
        }
        Assert.Null(recent.Beyond(Topic, Watermarks.None.With(1, Id(2)), Id(Last)));
    }

    [Fact]
    public void After_a_repair_only_later_watermarks_are_answered()
    {
        var recent = new RecentChanges();
        recent.Reset(Watermarks.None);
        recent.Add(1, Id(7), Post, Topic);
        Assert.Single(recent.Beyond(Topic, Watermarks.None, Id(99))!);
        recent.Reset(Watermarks.None.With(1, Id(5)));
        Assert.Null(recent.Beyond(Topic, Watermarks.None.With(1, Id(4)), Id(99)));
        Assert.Null(recent.Beyond(Topic, Watermarks.None.With(2, Id(9)), Id(99)));
        Assert.Empty(recent.Beyond(Topic, Watermarks.None.With(1, Id(5)), Id(99))!);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_stream_misses_what_the_database_says_also_after_a_start_and_needs_no_query_if_that_is_nothing()
    {
        await using var stage = await SendingStage.StartAsync("MariaDB");
        using var admin = stage.Admin();
        var (topic, first) = await stage.TopicAsync("Open");
        var (_, elsewhere) = await stage.TopicAsync("Another");
        List<Watermarks> positions = [Watermarks.None];
        await AfterAsync(admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "A reply" }));
        await AfterAsync(admin.PutAsJsonAsync($"/api/v1/posts/{first}", new { body = "An edit" }));
        await AfterAsync(admin.PutAsJsonAsync($"/api/v1/posts/{first}/reactions/like", new { }));
        await AfterAsync(admin.PutAsJsonAsync($"/api/v1/posts/{elsewhere}/reactions/like", new { }));
        await using var later = await BoardNode.StartAsync(stage.Server, "n3");
        await later.ReadyAsync();
        foreach (var node in new[] { stage.A, stage.B, later })
        {
            await node.StepAsync();
            foreach (var marks in positions)
            {
                var stored = await node.Service<PostReader>().BeyondAsync(topic, marks, Viewer.Guest, default);
                var found = await node.Service<ArrivalWatch>().MissedAsync(topic, marks, Viewer.Guest, default);
                Assert.Equal(stored.Select(row => (row.Id, row.Post.Id)), found.Select(row => (row.Id, row.Post.Id)));
            }
        }
        var watch = stage.B.Service<ArrivalWatch>();
        Assert.NotEmpty(await watch.MissedAsync(topic, positions[1], Viewer.Guest, default));
        var nothing = watch.MissedAsync(topic, stage.B.Service<ChangeFeed>().Seen, Viewer.Guest, default);
        Assert.True(nothing.IsCompletedSuccessfully, "it waits for the database");
        Assert.Empty(await nothing);

        async Task AfterAsync(Task<HttpResponseMessage> write)
        {
            (await write).EnsureSuccessStatusCode();
            await stage.A.StepAsync();
            positions.Add(stage.A.Service<ChangeFeed>().Seen);
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task No_stream_opens_for_a_topic_that_another_node_has_just_hidden()
    {
        await using var stage = await SendingStage.StartAsync("MariaDB");
        using var admin = stage.Admin();
        using var guest = stage.B.Client();
        var (topic, _) = await stage.TopicAsync("Open at first");
        Assert.Equal(HttpStatusCode.OK, await StatusAsync());
        (await admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = true })).EnsureSuccessStatusCode();
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync());

        async Task<HttpStatusCode> StatusAsync()
        {
            using var response = await guest.GetAsync($"/t/{topic}/live", HttpCompletionOption.ResponseHeadersRead);
            return response.StatusCode;
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_stream_that_continues_a_page_gets_no_post_from_after_its_topic_was_hidden()
    {
        await using var stage = await SendingStage.StartAsync("MariaDB");
        using var admin = stage.Admin();
        using var guest = stage.B.Client();
        var (topic, first) = await stage.TopicAsync("Open at first");
        using var open = await LiveTests.Listener.OpenAsync(stage.B, $"/t/{topic}/live");
        var after = (await open.NextAsync("ping")).EventId;
        (await admin.PutAsJsonAsync($"/api/v1/posts/{first}/reactions/like", new { })).EnsureSuccessStatusCode();
        await open.NextAsync("post");
        (await admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = true })).EnsureSuccessStatusCode();
        using var response = await guest.GetAsync($"/t/{topic}/live?after={after}", HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
    }

    [Fact, Trait("Run", "all")]
    public async Task Lists_get_replies_but_no_reactions_and_all_count_as_arrivals()
    {
        await using var stage = await SendingStage.StartAsync("MariaDB");
        using var admin = stage.Admin();
        var (topic, first) = await stage.TopicAsync("Liked");
        var (_, unwatched) = await stage.TopicAsync("Another");
        await stage.B.StepAsync();
        var watch = stage.B.Service<ArrivalWatch>();
        using var page = await watch.SubscribeAsync(topic, Viewer.Guest, default);
        using var list = await watch.SubscribeAsync(ArrivalWatch.AllTopics, Viewer.Guest, default);
        (await admin.PutAsJsonAsync($"/api/v1/posts/{unwatched}/reactions/like", new { })).EnsureSuccessStatusCode();
        (await admin.PutAsJsonAsync($"/api/v1/posts/{first}/reactions/like", new { })).EnsureSuccessStatusCode();
        (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "A reply" })).EnsureSuccessStatusCode();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        Assert.Equal(first, (await page.Arrivals.ReadAsync(limit.Token)).Arrived.Post.Id);
        Assert.Equal("A reply", (await list.Arrivals.ReadAsync(limit.Token)).Arrived.Post.Body);
        Assert.Equal(3, stage.B.Service<BoardMetrics>().Arrivals.Value);
    }

    private static Guid Id(int number) => new(number, 0, 0, new byte[8]);
}
