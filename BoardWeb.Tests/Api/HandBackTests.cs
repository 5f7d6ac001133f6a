using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Api.Health;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Api;

/// <summary>A board closes the connection of a request that HAProxy can repeat, if it cannot answer it.</summary>
public sealed class HandBackTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_post_that_may_have_been_repeated_elsewhere_or_cannot_be_saved_is_handed_back()
    {
        var clock = new StoppedClock();
        await using var node = await BoardNode.StartAsync(ring.Server, "n3", services: s => s.AddSingleton(new PauseWatch(clock)));
        await node.ReadyAsync();
        var topic = await ring.TopicAsync();
        using var http = node.Client(ring.Token, retries: false);

        node.Daemon.Serving = node.Daemon.Writable = false;
        await Wait.UntilAsync(() => Task.FromResult(node.Service<DaemonProbe>().SaysOutOfService), "the node is out of service");
        await Assert.ThrowsAsync<HttpRequestException>(() => PostAsync("ready"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await PostAsync(null));

        node.Daemon.Serving = node.Daemon.Writable = true;
        await node.ReadyAsync();
        clock.Advance(PauseWatch.Shortest);
        await Assert.ThrowsAsync<HttpRequestException>(() => PostAsync("ready"));
        Assert.Equal(1, await ring.SqlAsync(c => c.ExecuteScalar<int>($"SELECT COUNT(*) FROM post WHERE topic_id = 0x{topic:N}")));

        async Task<HttpStatusCode> PostAsync(string? check)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"/api/v1/topics/{topic}/posts");
            request.Content = JsonContent.Create(new { body = "Hello" });
            request.Headers.Add("Idempotency-Key", $"{topic} {check}");
            if (check is not null)
                request.Headers.Add(HandBack.Header, check);
            using var answer = await http.SendAsync(request);
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task A_write_that_was_taken_over_gets_no_ids()
    {
        WriteFence.Set(() => true);
        var write = new Write(_ => throw new InvalidOperationException("The rows must not be created."));
        await Assert.ThrowsAsync<NodeBusyException>(() => ring.A.Service<WriteBatcher>().WriteAsync(write));
    }

    private sealed class StoppedClock : TimeProvider
    {
        private long _ticks = 1;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);
    }
}
