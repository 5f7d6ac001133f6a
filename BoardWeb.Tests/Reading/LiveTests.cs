using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Metrics;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Publishing;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Open pages get new posts through server-sent events.</summary>
[Trait("Run", "slow")]
public sealed class LiveTests(MariaDbStage ring, MySqlStage mysql)
{
    [Fact]
    public Task A_post_written_on_one_node_appears_on_the_other() => ArrivesAsync(ring);

    [Fact, Trait("Run", "all")]
    public Task A_post_written_on_one_node_appears_on_the_other_with_MySQL() => ArrivesAsync(mysql.Started());

    private static async Task ArrivesAsync(StageOn stage)
    {
        var topic = await stage.TopicAsync();
        using var stream = await Listener.OpenAsync(stage.B, $"/t/{topic}/live");
        await stream.NextAsync("ping");
        using var http = stage.Admin(stage.A);
        for (var i = 0; i < 20; i++)
        {
            (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"**{i}**" })).EnsureSuccessStatusCode();
            var item = await stream.NextPostAsync();
            Assert.Contains($"<strong>{i}</strong>", item.Data, StringComparison.Ordinal);
            Assert.NotNull(item.EventId);
        }
    }

    [Fact]
    public async Task An_open_page_gets_no_more_posts_after_its_topic_is_hidden()
    {
        var topic = await ring.TopicAsync();
        using var admin = ring.Admin(ring.A);
        using var guests = await Listener.OpenAsync(ring.B, $"/t/{topic}/live");
        using var others = await Listener.OpenAsync(ring.B, $"/t/{topic}/live");
        using var moderators = await OpenForModeratorAsync();
        (await admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = true })).EnsureSuccessStatusCode();
        await Wait.UntilAsync(
            () => Task.FromResult(!ring.B.Service<TopicDirectory>().Known!.IsSeenBy(Viewer.Guest, topic)),
            "the other board knows"
        );
        (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "among ourselves" })).EnsureSuccessStatusCode();
        Assert.Contains("among ourselves", (await moderators.NextPostAsync()).Data, StringComparison.Ordinal);
        Assert.DoesNotContain(await guests.EndAsync(), e => e.Data.Contains("among ourselves", StringComparison.Ordinal));
        Assert.Equal("hidden", (await others.NextAsync("reload")).Data);

        async Task<Listener> OpenForModeratorAsync()
        {
            using var browser = new PlainBrowser(ring.B.Url);
            await browser.SignInAsync("administrator", ring.Token);
            return await Listener.OpenAsync(ring.B, $"/t/{topic}/live", session: browser.Cookie("connect"));
        }
    }

    [Fact]
    public async Task An_open_page_gets_no_rejected_posts_after_its_reader_has_lost_the_role_of_a_moderator()
    {
        var (topic, ids) = (await ring.TopicAsync(), new Uuid7(TimeProvider.System));
        using var admin = ring.Admin(ring.A);
        using var browser = new PlainBrowser(ring.B.Url);
        await browser.SignUpAsync($"Former {PageTests.Unique()}");
        var account = Guid.Parse((await browser.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!.Split('/')[^1]);
        await GiveRoleAsync(Roles.Moderator);
        using var former = await Listener.OpenAsync(ring.B, $"/t/{topic}/live", session: browser.Cookie("connect"));
        using var administrator = new PlainBrowser(ring.B.Url);
        await administrator.SignInAsync("administrator", ring.Token);
        using var other = await Listener.OpenAsync(ring.B, $"/t/{topic}/live", session: administrator.Cookie("connect"));
        await RejectedAsync("rejected before");
        await ReadUntilAsync(former, "rejected before");
        await GiveRoleAsync(Roles.Member);
        await RejectedAsync("rejected after");
        await ReadUntilAsync(other, "rejected after");
        (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "for everybody" })).EnsureSuccessStatusCode();
        var posts = await ReadUntilAsync(former, "for everybody");
        Assert.DoesNotContain(posts, p => p.Contains("rejected after", StringComparison.Ordinal));

        async Task GiveRoleAsync(string role)
        {
            (await admin.PutAsJsonAsync($"/api/v1/accounts/{account}/role", new { role })).EnsureSuccessStatusCode();
            await Wait.UntilAsync(
                async () => (await ring.B.Service<AccountCache>().FindAsync(account, CancellationToken.None))?.Role == role,
                "the other board knows the role"
            );
        }

        async Task RejectedAsync(string body)
        {
            var (decision, post) = (ids.Next(), ids.Next());
            await ApprovalTests.HoldAsync(ring, decision, post, Approval.Rejected, node: 4726);
            await ring.SqlAsync(c =>
                c.Execute(
                    "INSERT INTO post (id,node,topic_id,author_id,body) VALUES (@id,4726,@topic,@id,@body)",
                    new
                    {
                        id = Uuid7.ToBytes(post),
                        topic = Uuid7.ToBytes(topic),
                        body,
                    }
                )
            );
        }

        static async Task<List<string>> ReadUntilAsync(Listener stream, string text)
        {
            var read = new List<string>();
            while (read.LastOrDefault()?.Contains(text, StringComparison.Ordinal) != true)
                read.Add((await stream.NextPostAsync()).Data);
            return read;
        }
    }

    [Fact]
    public async Task A_reader_who_reconnects_to_another_node_gets_each_missed_post_once()
    {
        var topic = await ring.TopicAsync();
        using var http = ring.Admin(ring.A);
        string? seen;
        using (var first = await Listener.OpenAsync(ring.A, $"/t/{topic}/live"))
        {
            await first.NextAsync("ping");
            await Post("one");
            seen = (await first.NextPostAsync()).EventId;
        }
        var edited = await Post("too");
        await Post("three");
        (await http.PutAsJsonAsync($"/api/v1/posts/{edited}", new { body = "two" })).EnsureSuccessStatusCode();
        using var second = await Listener.OpenAsync(ring.B, $"/t/{topic}/live", seen);
        Assert.Contains("two", (await second.NextAsync("post")).Data, StringComparison.Ordinal);
        Assert.Contains("three", (await second.NextAsync("post")).Data, StringComparison.Ordinal);
        await Post("four");
        Assert.Contains("four", (await second.NextAsync("post")).Data, StringComparison.Ordinal);

        async Task<Guid> Post(string body) =>
            (Guid)(await TestChannel.JsonAsync(http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body }), 201))["id"]!;
    }

    [Fact]
    public async Task Posts_that_arrive_after_a_partition_appear_although_they_are_older()
    {
        var topic = await ring.TopicAsync();
        var ids = new Uuid7(TimeProvider.System);
        var (farFirst, farSecond) = (ids.Next(), ids.Next());
        using var http = ring.Admin(ring.A);
        using var stream = await Listener.OpenAsync(ring.B, $"/t/{topic}/live");
        await stream.NextAsync("ping");
        (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "near" })).EnsureSuccessStatusCode();
        var near = await stream.NextPostAsync();
        // A new origin, with ids that are older than the posts already shown.
        await Arrive(farFirst);
        Assert.Contains(farFirst.ToString(), (await stream.NextAsync("post")).Data, StringComparison.Ordinal);
        await Arrive(farSecond);
        Assert.Contains(farSecond.ToString(), (await stream.NextAsync("post")).Data, StringComparison.Ordinal);
        // A reader who reconnects gets them too.
        using var again = await Listener.OpenAsync(ring.A, $"/t/{topic}/live", near.EventId);
        Assert.Contains(farFirst.ToString(), (await again.NextAsync("post")).Data, StringComparison.Ordinal);

        Task<int> Arrive(Guid id) =>
            ring.SqlAsync(c =>
                c.Execute(
                    "INSERT INTO post (id,node,topic_id,author_id,body) VALUES (@id,4711,@topic,@id,'far')",
                    new { id = Uuid7.ToBytes(id), topic = Uuid7.ToBytes(topic) }
                )
            );
    }

    [Fact]
    public async Task Without_open_pages_a_board_does_not_query_new_posts()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        var topic = await ring.TopicAsync();
        using (var stream = await Listener.OpenAsync(node, $"/t/{topic}/live"))
        {
            await stream.NextAsync("ping");
            Assert.Equal(1, node.Service<BoardMetrics>().Subscribers.Value);
        }
        await Wait.UntilAsync(() => Task.FromResult(node.Service<BoardMetrics>().Subscribers.Value == 0), "the reader has gone");
        using var http = ring.Admin(ring.A);
        (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "unheard" })).EnsureSuccessStatusCode();
        Assert.Equal(0, node.Service<BoardMetrics>().Arrivals.Value);
    }

    [Fact]
    public async Task A_node_can_stop_while_a_stream_is_open()
    {
        var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        using var stream = await Listener.OpenAsync(node, $"/t/{await ring.TopicAsync()}/live");
        await stream.NextAsync("ping");
        await node.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Streams_end_when_the_daemon_of_the_node_fails_and_nobody_checks_the_node()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        using var stream = await Listener.OpenAsync(node, $"/t/{await ring.TopicAsync()}/live");
        await stream.NextAsync("ping");
        node.Daemon.Broken = true;
        await stream.EndAsync();
    }

    [Fact]
    public async Task An_unknown_topic_has_no_stream()
    {
        using var http = ring.A.Client();
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync($"/t/{Guid.NewGuid()}/live")).StatusCode);
    }

    [Fact]
    public void Marks_are_parsed_from_their_text_and_invalid_text_is_rejected()
    {
        var ids = new Uuid7(TimeProvider.System);
        var marks = Watermarks.None.With(2, ids.Next()).With(1, ids.Next());
        Assert.Equal(marks.ToString(), Watermarks.Parse(marks.ToString())!.ToString());
        Assert.All(["", "x", "1.", "1.zz", ".", "1", "-1." + Guid.NewGuid().ToString("N"), new string('1', 9000)], text =>
            Assert.Null(Watermarks.Parse(text))
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = ["Run", "all"])]
    public async Task A_node_that_lacks_a_readers_own_post_waits_and_then_shows_a_notice(bool onMySql)
    {
        var stage = onMySql ? mysql.Started() : ring;
        using var http = stage.B.Client();
        await stage.TopicAsync();
        var reached = stage.A.Daemon.Asked.Last();
        Assert.DoesNotContain("has not reached this server yet", await GetAsync($"n1|{reached}"), StringComparison.Ordinal);
        var began = Stopwatch.GetTimestamp();
        var ahead = onMySql ? "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5" : "99-99-5";
        Assert.Contains("has not reached this server yet", await GetAsync($"n1|{ahead}"), StringComparison.Ordinal);
        Assert.True(Stopwatch.GetElapsedTime(began) > TimeSpan.FromMilliseconds(450), "it did not wait");
        // No wait on the node that took the write, or for an invalid position.
        Assert.DoesNotContain("has not reached this server yet", await GetAsync($"n2|{ahead}"), StringComparison.Ordinal);
        Assert.DoesNotContain("has not reached this server yet", await GetAsync("n1|'; DROP TABLE post"), StringComparison.Ordinal);

        async Task<string> GetAsync(string cookie)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "/");
            request.Headers.Add("Cookie", $"{LastWrite.Cookie}={Uri.EscapeDataString(cookie)}");
            return await (await http.SendAsync(request)).Content.ReadAsStringAsync();
        }
    }

    /// <summary>Reads an event stream. If it ends, because the board was too busy, it is opened again where it ended, as browsers
    /// do.</summary>
    internal sealed class Listener : IDisposable
    {
        private readonly HttpClient _http;
        private readonly string _path;
        private readonly string? _session;
        private readonly CancellationTokenSource _end = new(TimeSpan.FromMinutes(3));
        private IAsyncEnumerator<SseItem<string>> _items = null!;
        private HttpResponseMessage _answer = null!;
        private string? _lastEventId;

        private Listener(HttpClient http, string path, string? lastEventId, string? session) =>
            (_http, _path, _lastEventId, _session) = (http, path, lastEventId, session);

        public static async Task<Listener> OpenAsync(BoardNode node, string path, string? lastEventId = null, string? session = null)
        {
            var listener = new Listener(node.Client(), path, lastEventId, session);
            await listener.OpenAsync();
            return listener;
        }

        /// <summary>The next event of this kind. Others are skipped.</summary>
        public async Task<SseItem<string>> NextAsync(string kind)
        {
            while (true)
            {
                if (await NextAsync() is var next && next.EventType == kind)
                    return next;
            }
        }

        /// <summary>The next event.</summary>
        public async Task<SseItem<string>> NextAsync()
        {
            while (!await _items.MoveNextAsync())
            {
                await Task.Delay(TimeSpan.FromMilliseconds(200), _end.Token);
                _answer.Dispose();
                await OpenAsync();
            }
            _lastEventId = _items.Current.EventId ?? _lastEventId;
            return _items.Current;
        }

        /// <summary>Waits until the board ends the stream, and returns the last events.</summary>
        public async Task<IReadOnlyList<SseItem<string>>> EndAsync()
        {
            var last = new List<SseItem<string>>();
            while (await _items.MoveNextAsync())
                last.Add(_items.Current);
            return last;
        }

        /// <summary>The next post, except the first one of the topic. A new stream may repeat that one.</summary>
        public async Task<SseItem<string>> NextPostAsync()
        {
            while (true)
            {
                if (await NextAsync("post") is var post && !post.Data.Contains("Its first post", StringComparison.Ordinal))
                    return post;
            }
        }

        private async Task OpenAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, _path);
            if (_session is not null)
                request.Headers.Add("Cookie", $"connect={_session}");
            if (_lastEventId is not null)
                request.Headers.Add("Last-Event-ID", _lastEventId);
            _answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, _end.Token);
            Assert.Equal("text/event-stream", _answer.Content.Headers.ContentType!.MediaType);
            _items = SseParser.Create(await _answer.Content.ReadAsStreamAsync()).EnumerateAsync(_end.Token).GetAsyncEnumerator(_end.Token);
        }

        public void Dispose()
        {
            _end.Cancel();
            _answer.Dispose();
            _http.Dispose();
            _end.Dispose();
        }
    }
}
