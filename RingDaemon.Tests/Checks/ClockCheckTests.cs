using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Tests.Daemon;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class ClockCheckTests : IDisposable
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    private readonly FakeTimeProvider _right = new();
    private readonly ClusterKeys _keys = new([RandomNumberGenerator.GetBytes(32)]);
    private readonly MovableClock _own;
    private readonly MovableClock _theirs;
    private readonly Daemons _daemons;
    private readonly HttpClient _http;
    private NodeClock _clock = null!;
    private ClockCheck _check = null!;
    private long _stale;

    public ClockCheckTests()
    {
        (_own, _theirs) = (new(_right), new(_right));
        _daemons = new(_theirs, _right);
        _http = new(_daemons);
    }

    public void Dispose()
    {
        _http.Dispose();
        _daemons.Dispose();
    }

    [Fact]
    public async Task A_wrong_clock_is_not_used_and_is_a_warning_and_from_30_seconds_on_a_problem()
    {
        await StartAsync("n1", "n2");
        Assert.Equal(CheckResult.Passed, await AfterAsync(seconds: 0));
        _own.Offset = TimeSpan.FromSeconds(5);
        Assert.StartsWith("it is 5 s ahead of n1 and n2", Assert.Single(_check.Findings.Warnings).Reason, StringComparison.Ordinal);
        _own.Offset = -Month;
        await AfterAsync(seconds: 1);
        var problem = Assert.Single((await AfterAsync(seconds: 60)).Problems);
        Assert.Equal(
            "it is 2592000 s (30 days) behind n1 and n2. The node goes on with that time until the clock is corrected",
            problem.Reason
        );
        Assert.Equal(("n3", "on n3: timedatectl set-ntp true"), (problem.Node, problem.Fix));
        Assert.Equal(_right.GetUtcNow(), _clock.GetUtcNow());
        _own.Offset = TimeSpan.Zero;
        Assert.Equal(CheckResult.Passed, _check.Findings);
    }

    [Fact]
    public async Task A_node_that_starts_with_a_wrong_clock_has_the_time_of_the_members()
    {
        _own.Offset = Month;
        await StartAsync("n1");
        Assert.Equal(_right.GetUtcNow(), _clock.GetUtcNow());
        Assert.Equal("wrong clock", Assert.Single(_check.Findings.Problems).Problem);
    }

    [Fact]
    public async Task A_ring_of_one_takes_a_step_that_lasts_and_warns_until_it_is_undone()
    {
        await StartAsync();
        _own.Offset = Month;
        var waiting = Assert.Single((await AfterAsync(seconds: 1)).Problems);
        Assert.EndsWith("until the new one has lasted 10 s", waiting.Reason, StringComparison.Ordinal);
        Assert.Equal("the time has jumped", Assert.Single((await AfterAsync(seconds: 10)).Warnings).Problem);
        Assert.Equal(_own.GetUtcNow(), _clock.GetUtcNow());
        _own.Offset = TimeSpan.Zero;
        Assert.Equal(CheckResult.Passed, await AfterAsync(seconds: 1));
        Assert.Equal(_right.GetUtcNow(), _clock.GetUtcNow());
    }

    [Fact]
    public async Task A_rejected_message_soon_leads_to_a_comparison()
    {
        await StartAsync("n1");
        await AfterAsync(seconds: 60);
        _theirs.Offset = TimeSpan.FromMinutes(5);
        await AfterAsync(seconds: 1);
        Assert.False(Opens(_theirs));
        _stale++;
        await AfterAsync(seconds: 1);
        Assert.True(Opens(_theirs));
    }

    [Fact]
    public async Task Answers_without_the_clock_of_their_machine_do_not_move_the_time()
    {
        _daemons.IsIncomplete = true;
        await StartAsync("n1", "n2");
        await AfterAsync(seconds: 1);
        Assert.Equal(CheckResult.Passed, await AfterAsync(seconds: 60));
        Assert.Equal(_right.GetUtcNow(), _clock.GetUtcNow());
    }

    [Fact]
    public async Task Gossip_is_accepted_with_the_time_that_most_members_are_about_to_take_and_with_no_other()
    {
        await StartAsync("n1", "n2");
        _theirs.Offset = Month;
        Assert.False(Opens(_theirs));
        await AfterAsync(seconds: 1);
        Assert.Equal(_right.GetUtcNow(), _clock.GetUtcNow());
        Assert.True(Opens(_right) && Opens(_theirs));
        Assert.False(Opens(new MovableClock(_right) { Offset = Month / 2 }));
    }

    private bool Opens(TimeProvider sender)
    {
        using var from = new SealedPackets(_keys, "tests", "gossip", 1000, sender);
        using var to = new SealedPackets(_keys, "tests", "gossip", 1000, _clock);
        return to.TryOpen(from.Seal("hello"u8), out _);
    }

    private Task StartAsync(params string[] members)
    {
        var settings = new NodeSettings
        {
            Name = "n3",
            Daemon = new() { Url = "http://127.0.0.3:1", Join = [.. members.Append("n3").Select(name => $"http://127.0.0.{name[1]}:1")] },
        };
        _clock = new(_own);
        var client = new MemberClient(_http, _keys, settings);
        _check = new(settings, new NoMembership(), client.ClockAsync, () => _stale, new FakeAudit(), _clock);
        return _check.CompareAtStartAsync([], TestContext.Current.CancellationToken);
    }

    private Task<CheckResult> AfterAsync(int seconds)
    {
        _right.Advance(TimeSpan.FromSeconds(seconds));
        return _check.RunAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>The daemons of the other members.</summary>
    private sealed class Daemons(TimeProvider machine, TimeProvider used) : HttpMessageHandler
    {
        public bool IsIncomplete { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var report = new ClockReport($"n{request.RequestUri!.Host[^1]}", used.GetUtcNow())
            {
                Machine = machine.GetUtcNow(),
                SteadySeconds = 600,
            };
            var content = IsIncomplete ? JsonContent.Create(new { report.Name, report.Now }) : JsonContent.Create(report);
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = content });
        }
    }
}
