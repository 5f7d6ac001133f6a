using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.RingDaemon.Tests.Daemon;

public sealed class RingIdLookupTests
{
    private static readonly JoinRequest Request = new("n2", Engine.MariaDB, "MariaDB 10.11", 2, "2", "http://n2", default, "ring-b");
    private static readonly JoinCallResult Slow = new(TimedOut: true);

    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_that_times_out_is_asked_again()
    {
        var calls = new ScriptedCalls(_time, Slow, Slow, new(new JoinReply(null, null, "ring-a", null)));

        Assert.Equal("ring-a", await calls.RingIdAsync(["n1"], Request, _time, Cancel));
    }

    [Fact]
    public async Task A_member_that_always_times_out_is_given_up_after_15_seconds()
    {
        var calls = new ScriptedCalls(_time, [.. Enumerable.Repeat(Slow, 10)]);

        Assert.Null(await calls.RingIdAsync(["n1"], Request, _time, Cancel));
        Assert.Equal(TimeSpan.FromSeconds(15), _time.GetUtcNow() - _time.Start);
    }

    [Fact]
    public async Task A_stopped_member_is_asked_only_once()
    {
        var calls = new ScriptedCalls(_time, new JoinCallResult(), new(new JoinReply(null, null, "ring-a", null)));

        Assert.Null(await calls.RingIdAsync(["n1"], Request, _time, Cancel));
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_daemon_that_accepts_the_connection_but_does_not_answer_times_out()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
        using var calls = new JoinCalls(new() { Cluster = "test" }, new ClusterKeys([RandomNumberGenerator.GetBytes(32)]), http, _time);

        Assert.Equal(Slow, await calls.AskAsync($"http://{silent.LocalEndpoint}", Request, Cancel));
    }

    /// <summary>Gives these results in order. Each call takes 3 s.</summary>
    private sealed class ScriptedCalls(FakeTimeProvider time, params JoinCallResult[] results) : IJoinCalls
    {
        private int _asked;

        public Task<JoinCallResult> AskAsync(string member, JoinRequest request, CancellationToken cancel)
        {
            time.Advance(TimeSpan.FromSeconds(3));
            return Task.FromResult(results[_asked++]);
        }
    }
}
