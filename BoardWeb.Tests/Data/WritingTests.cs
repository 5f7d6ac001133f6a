using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Metrics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Api;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>Batches, acknowledgements and retries of writes.</summary>
[Trait("Run", "slow")]
public sealed class WritingTests(MariaDbStage ring, MySqlStage mysql)
{
    /// <summary>Without HTTP, because a slow machine does not receive a hundred requests at the same time.</summary>
    [Fact]
    public async Task A_hundred_simultaneous_writes_need_at_most_fifty_transactions()
    {
        var writes = ring.A.Service<WriteBatcher>();
        var topic = await ring.TopicAsync();
        var before = writes.Commits;
        var results = await Task.WhenAll(
            Enumerable.Range(0, 100).Select(_ => writes.WriteAsync(new(next => [new NewReadMark(next(), Guid.NewGuid(), topic, topic)])))
        );
        Assert.Equal(100, results.Select(r => r.Ids.Single()).Distinct().Count());
        Assert.InRange(writes.Commits - before, 1, 50);
    }

    [Fact]
    public async Task A_waiting_write_is_saved_although_other_services_used_up_the_time_for_stopping()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        var (writes, topic) = (node.Service<WriteBatcher>(), await ring.TopicAsync());
        var write = writes.WriteAsync(new(next => [new NewReadMark(next(), Guid.NewGuid(), topic, topic)]));
        await writes.StopAsync(new CancellationToken(canceled: true));
        Assert.Single((await write).Ids);
    }

    [Fact]
    public async Task The_daemon_is_asked_about_the_exact_position_of_the_commit() =>
        await AssertPositionAsync(ring, Engine.MariaDB, "SELECT @@gtid_binlog_pos");

    [Fact, Trait("Run", "all")]
    public async Task The_daemon_is_asked_about_the_exact_position_of_a_commit_on_MySQL() =>
        await AssertPositionAsync(mysql.Started(), Engine.MySQL, "SELECT @@global.gtid_executed");

    /// <summary>Heartbeats and read marks can be written between the two questions. Then the next topic shows it.</summary>
    private static Task AssertPositionAsync(StageOn stage, Engine engine, string query) =>
        Wait.UntilAsync(
            async () =>
            {
                await stage.TopicAsync();
                var asked = GtidSet.Parse(engine, stage.A.Daemon.Asked.Last());
                var executed = GtidSet.Parse(engine, await stage.SqlAsync(c => c.ExecuteScalar<string>(query)));
                return executed.Only(Assert.Single(asked.Origins)).Equals(asked);
            },
            "the daemon was asked about the latest position of the server"
        );

    [Fact]
    public async Task The_daemon_gets_the_id_of_a_row_that_a_copy_must_contain()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        var url = $"/api/v1/topics/{await ring.TopicAsync()}/posts";
        using var http = ring.Admin(node);
        http.DefaultRequestHeaders.Add("Idempotency-Key", Guid.NewGuid().ToString());
        var id = (await (await http.PostAsJsonAsync(url, new { body = "once" })).Content.ReadFromJsonAsync<JsonElement>())
            .GetProperty("id")
            .GetGuid();
        var written = Assert.Single(node.Daemon.Proofs.Last());
        Assert.Equal(
            1,
            await ring.SqlAsync(c =>
                c.ExecuteScalar<int>($"SELECT COUNT(*) FROM {written.Table} WHERE id = @id", new { id = Uuid7.ToBytes(written.Id) })
            )
        );
        Assert.Contains(node.Daemon.Proofs, rows => rows is [{ Table: "post" } row] && row.Id == id);
        var before = node.Daemon.Proofs.Count;
        await http.PostAsJsonAsync(url, new { body = "once" });
        // The node can also have asked about the author's read mark of the first post.
        Assert.Contains(node.Daemon.Proofs.Skip(before), rows => rows is [{ Table: "post" } row] && row.Id == id);
    }

    [Fact]
    public async Task A_post_whose_second_copy_is_pending_returns_202()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        var topic = await ring.TopicAsync();
        using var http = ring.Admin(node);
        node.Daemon.Ack = () => Task.FromResult((false, 0));
        var pending = await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "alone" });
        Assert.Equal((HttpStatusCode.Accepted, 0), (pending.StatusCode, await Copies(pending)));
        node.Daemon.Ack = () => Task.FromResult((true, 0));
        var lone = await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "the only member alive" });
        Assert.Equal((HttpStatusCode.Created, 0), (lone.StatusCode, await Copies(lone)));
        // Only this question fails. A node whose daemon answers nothing takes no posts after two seconds.
        node.Daemon.Ack = () => throw new InvalidOperationException("The daemon fails.");
        var unknown = await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "nobody to ask" });
        Assert.Equal(HttpStatusCode.Accepted, unknown.StatusCode);

        static async Task<int> Copies(HttpResponseMessage answer) =>
            (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("copies").GetInt32();
    }

    [Fact]
    public async Task Without_another_zone_repeated_requests_stay_pending_and_restrictions_still_reach_all_nodes()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        var (topic, slug) = (await ring.TopicAsync(), $"rides-{Guid.NewGuid():N}");
        using var http = ring.Admin(node);
        (
            await http.PostAsJsonAsync(
                "/api/v1/channels",
                new
                {
                    slug,
                    title = "Rides",
                    kind = "rides",
                }
            )
        ).EnsureSuccessStatusCode();
        http.DefaultRequestHeaders.Add("Idempotency-Key", slug);
        var post = await SendAgainAsync($"/api/v1/topics/{topic}/posts", new { body = "in one zone" });
        await SendAgainAsync($"/api/v1/posts/{post}/reports", new { reason = "in one zone" });
        var departure = $"{DateTime.UtcNow.AddDays(3):yyyy-MM-dd}T08:00";
        await SendAgainAsync(
            $"/api/v1/channels/{slug}/rides",
            new
            {
                from = "A",
                to = "B",
                departure,
                seats = 1,
            }
        );

        (node.Daemon.Ack, node.Daemon.LacksOtherZone) = (() => Task.FromResult((false, 1)), true);
        var write = new Write(next => [new NewReadMark(next(), Guid.NewGuid(), topic, topic)]) { Everywhere = true };
        var result = await node.Service<WriteBatcher>().WriteAsync(write);
        Assert.False(result.Satisfied);
        Assert.Equal(["one, in another zone", "all"], node.Daemon.Levels.Where(l => l.Row == result.Ids[0]).Select(l => l.Level));

        async Task<Guid> SendAgainAsync(string path, object body)
        {
            node.Daemon.Ack = () => Task.FromResult((false, 1));
            var first = await http.PostAsJsonAsync(path, body);
            Assert.Equal((path, HttpStatusCode.Accepted), (path, first.StatusCode));
            Assert.Equal((path, HttpStatusCode.Accepted), (path, (await http.PostAsJsonAsync(path, body)).StatusCode));
            node.Daemon.Ack = () => Task.FromResult((true, 2));
            Assert.Equal((path, HttpStatusCode.Created), (path, (await http.PostAsJsonAsync(path, body)).StatusCode));
            return Guid.TryParse((await first.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetString(), out var id)
                ? id
                : default;
        }
    }

    [Fact]
    public async Task A_repeated_edit_deletion_or_decision_writes_nothing_and_is_pending_until_the_first_has_its_copies()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        var topic = await ring.TopicAsync();
        using var http = ring.Admin(node);
        using var created = await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "before" });
        var post = (await created.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        await RepeatAsync(() => http.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "after" }));
        await RepeatAsync(() => http.DeleteAsync($"/api/v1/posts/{post}"));
        await RepeatAsync(() => http.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { locked = true }));

        async Task RepeatAsync(Func<Task<HttpResponseMessage>> send)
        {
            node.Daemon.Ack = () => Task.FromResult((false, 0));
            Assert.Equal(HttpStatusCode.Accepted, (await send()).StatusCode);
            Assert.Equal(HttpStatusCode.Accepted, (await send()).StatusCode);
            Assert.Contains(node.Daemon.Proofs, rows => rows.Length == 0);
            Assert.DoesNotContain("", node.Daemon.Asked);
            node.Daemon.Ack = () => Task.FromResult((true, 1));
            Assert.Equal(HttpStatusCode.OK, (await send()).StatusCode);
        }
    }

    [Fact]
    public async Task The_next_batch_does_not_wait_for_the_copies_of_the_previous_one()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3");
        await node.ReadyAsync();
        var topic = await ring.TopicAsync();
        using var http = ring.Admin(node);
        var copied = new TaskCompletionSource<(bool, int)>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Daemon.Ack = () => copied.Task;
        var first = http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "first" });
        await Wait.UntilAsync(() => Task.FromResult(!node.Daemon.Asked.IsEmpty), "the first batch waits");
        var second = http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "second" });
        await Wait.UntilAsync(() => Task.FromResult(node.Daemon.Asked.Count == 2), "the second batch is committed");
        Assert.False(first.IsCompleted);
        copied.SetResult((true, 1));
        Assert.Equal(HttpStatusCode.Created, (await first).StatusCode);
        Assert.Equal(HttpStatusCode.Created, (await second).StatusCode);
    }

    [Fact]
    public async Task Acknowledgement_local_does_not_ask_the_daemon()
    {
        await using var node = await BoardNode.StartAsync(ring.Server, "n3", s => s.Posts.Acknowledge = Acknowledgement.Local);
        await node.ReadyAsync();
        using var http = ring.Admin(node);
        Assert.Equal(
            HttpStatusCode.Created,
            (await http.PostAsJsonAsync($"/api/v1/topics/{await ring.TopicAsync()}/posts", new { body = "here" })).StatusCode
        );
        Assert.Empty(node.Daemon.Asked);
    }

    [Fact]
    public async Task A_retry_with_the_same_key_returns_the_same_post_on_every_node()
    {
        var topic = await ring.TopicAsync();
        using var a = ring.Admin(ring.A);
        using var b = ring.Admin(ring.B);
        var key = Guid.NewGuid().ToString();
        var ids = await Task.WhenAll(Post(a, "x"), Post(a, "x"), Post(a, "x"));
        Assert.Single(ids.Distinct());
        Assert.Equal(ids[0], await Post(b, "x"));
        await ApiContractTests.AssertProblemAsync(await Send(a, "something else"), 422);

        async Task<Guid> Post(HttpClient http, string body)
        {
            var answer = await Send(http, body);
            Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
            return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        }

        Task<HttpResponseMessage> Send(HttpClient http, string body)
        {
            var request = new HttpRequestMessage(HttpMethod.Post, $"/api/v1/topics/{topic}/posts")
            {
                Content = JsonContent.Create(new { body }),
            };
            request.Headers.Add("Idempotency-Key", key);
            return http.SendAsync(request);
        }
    }

    [Fact]
    public async Task A_topic_created_twice_with_one_key_exists_once()
    {
        using var http = ring.Admin(ring.A);
        var key = Guid.NewGuid().ToString();
        var (first, second) = (await Open(), await Open());
        Assert.Equal(first.GetProperty("id").GetGuid(), second.GetProperty("id").GetGuid());
        Assert.Equal(first.GetProperty("postId").GetGuid(), second.GetProperty("postId").GetGuid());

        async Task<JsonElement> Open()
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/api/v1/channels/general/topics")
            {
                Content = JsonContent.Create(new { title = "T", body = "B" }),
            };
            request.Headers.Add("Idempotency-Key", key);
            return await (await http.SendAsync(request)).Content.ReadFromJsonAsync<JsonElement>();
        }
    }

    [Fact]
    public async Task Two_rows_with_one_request_key_from_two_sides_of_a_partition_are_shown_as_one()
    {
        var topic = await ring.TopicAsync();
        var ids = new Uuid7(TimeProvider.System);
        var (first, second, author) = (ids.Next(), ids.Next(), ids.Next());
        var key = RandomNumberGenerator.GetBytes(32);
        await ring.SqlAsync(c =>
            new[] { (second, 8), (first, 7) }.Sum(p =>
                c.Execute(
                    "INSERT INTO post (id,node,topic_id,author_id,body,request_key) VALUES (@id,@node,@topic,@author,'same',@key)",
                    new
                    {
                        id = Uuid7.ToBytes(p.Item1),
                        node = p.Item2,
                        topic = Uuid7.ToBytes(topic),
                        author = Uuid7.ToBytes(author),
                        key,
                    }
                )
            )
        );
        using var http = ring.Admin(ring.A);
        var items = (await http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts")).GetProperty("items");
        Assert.Equal(2, items.GetArrayLength());
        Assert.Equal(first, items[1].GetProperty("id").GetGuid());
    }

    [Fact]
    public async Task A_reply_follows_the_first_post_although_the_clock_of_its_node_is_behind()
    {
        using var http = ring.B.Client(await ring.MemberAsync($"Ann {PageTests.Unique()}"));
        // With its first write, a board sets its clock from the rows of its server.
        (await http.PostAsJsonAsync($"/api/v1/topics/{await ring.TopicAsync()}/posts", new { body = "early" })).EnsureSuccessStatusCode();
        ring.A.Service<Uuid7>().Observe(Guid.CreateVersion7(DateTimeOffset.UtcNow.AddSeconds(2)));
        var topic = await ring.TopicAsync(body: "first");
        (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "second" })).EnsureSuccessStatusCode();
        var items = (await http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts")).GetProperty("items");
        await ring.ClocksAgreeAsync();
        Assert.Equal(["first", "second"], items.EnumerateArray().Select(post => post.GetProperty("body").GetString()));
    }

    [Fact]
    public async Task Of_two_channels_with_one_slug_the_earlier_one_keeps_it()
    {
        var ids = new Uuid7(TimeProvider.System);
        var slug = $"twin-{PageTests.Unique()}";
        var (early, late) = (ids.Next(), ids.Next());
        await ring.SqlAsync(c =>
            new[] { late, early }.Sum(id =>
                c.Execute(
                    "INSERT INTO channel (id,node,author_id,slug,title) VALUES (@id,8,@id,@slug,@title)",
                    new
                    {
                        id = Uuid7.ToBytes(id),
                        slug,
                        title = id == early ? "Early" : "Late",
                    }
                )
            )
        );
        using var http = ring.A.Client();
        Assert.Contains("Early", await http.GetStringAsync($"/c/{slug}"), StringComparison.Ordinal);
        Assert.Contains("Late", await http.GetStringAsync($"/c/{slug}-{late.ToString("N")[^4..]}"), StringComparison.Ordinal);
    }

    /// <summary>The connection breaks after the commit, before the response arrives.</summary>
    [Fact]
    public async Task A_commit_whose_response_is_lost_is_detected_and_not_repeated()
    {
        await using var proxy = await CuttingProxy.StartAsync(ring.Server.Port);
        await using var node = await BoardNode.StartAsync(ring.Server, "n3", s => s.Database.Port = proxy.Port);
        await node.ReadyAsync();
        var topic = await ring.TopicAsync();
        using var http = ring.Admin(node);
        (await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "before" })).EnsureSuccessStatusCode();
        proxy.CutAnswerAfter("COMMIT;SELECT");
        var answer = await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "lost answer" });
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        Assert.Equal(1, proxy.Cuts);
        Assert.NotEqual(0, node.Service<BoardMetrics>().CommitRetries.Value); // a busy server can cause more
        var id = (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        var items = (await http.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{topic}/posts"))
            .GetProperty("items")
            .EnumerateArray()
            .ToList();
        Assert.Equal(id, Assert.Single(items, i => i.GetProperty("body").GetString() == "lost answer").GetProperty("id").GetGuid());
    }

    [Fact]
    public async Task A_write_whose_rows_cannot_be_made_fails_alone()
    {
        var writes = ring.A.Service<WriteBatcher>();
        var topic = await ring.TopicAsync();
        var bad = writes.WriteAsync(new(_ => throw new InvalidOperationException("no rows")));
        var good = writes.WriteAsync(new(next => [new NewReadMark(next(), Guid.NewGuid(), topic, topic)]));
        await Assert.ThrowsAsync<InvalidOperationException>(() => bad);
        Assert.Single((await good).Ids);
    }

    [Fact]
    public async Task A_write_that_the_server_rejects_does_not_affect_the_others_in_its_batch()
    {
        var writes = ring.A.Service<WriteBatcher>();
        var topic = await ring.TopicAsync();
        var author = Guid.NewGuid();
        var good = Enumerable
            .Range(0, 5)
            .Select(_ => writes.WriteAsync(new(next => [new NewReadMark(next(), author, topic, topic)])))
            .ToList();
        var bad = writes.WriteAsync(new(next => [new NewChannel(next(), author, new string('x', 65), "too long for its column")]));
        await Assert.ThrowsAsync<WriteRefusedException>(() => bad);
        Assert.Equal(5, (await Task.WhenAll(good)).Select(r => r.Ids.Single()).Distinct().Count());
    }
}
