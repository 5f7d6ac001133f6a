using System.Net;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.Local;
using Connect.Simulator.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.LoadBalancing;

[Trait("Run", "slow")]
public sealed class InstalledHaproxyProbeTests : HaproxyProbeTests
{
    protected override Task<string> ProgramAsync()
    {
        Assert.SkipUnless(ServerPrograms.OnPath("haproxy") is not null, "HAProxy is not installed.");
        return Task.FromResult(ServerPrograms.OnPath("haproxy")!);
    }
}

/// <summary>The quick probe of a real HAProxy, with the updater of a daemon. Requests have the cookie of n1. A busy machine must make no
/// board silent, so the time-outs are long, and a board acts silent by answering the probe with the status of a time-out.</summary>
public abstract class HaproxyProbeTests : IAsyncDisposable
{
    private const string Reply = "/api/v1/topics/1/posts";
    private const HttpStatusCode Silent = HttpStatusCode.GatewayTimeout;

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(1);

    /// <summary>HAProxy would have moved a request in this time.</summary>
    private static readonly TimeSpan ToMove = TimeSpan.FromMilliseconds(500);

    private readonly TemporaryFolder _folder = new();
    private readonly TinyBoard _first = new("n1"),
        _second = new("n2");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false }.WrapSocketErrors());
    private HaproxyRuntime _runtime = null!;
    private LoadBalancerUpdater? _updater;
    private ProcessHandle? _haproxy;
    private string _cookie = "";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        if (_updater is not null)
            await _updater.StopAsync(CancellationToken.None);
        _updater?.Dispose();
        if (_haproxy is not null)
            await _haproxy.StopAsync(Deadline);
        foreach (var part in (IDisposable[])[_http, _first, _second, _folder])
            part.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_post_leaves_a_silent_board_and_a_write_that_cannot_be_repeated_stays()
    {
        await StartAsync(patience: "3s");
        var (post, other) = (await HeldAsync(Reply), await HeldAsync("/signup"));
        _first.ProbeDelay = Timeout.InfiniteTimeSpan;
        Assert.Equal("n2 watched", await OutcomeAsync(post));
        Assert.Equal("n2 watched", await OutcomeAsync(SendAsync("GET", "/")));
        await Task.Delay(ToMove, Cancel);
        _first.Release();
        Assert.Equal("n1", await OutcomeAsync(other));
        Assert.Equal([Reply, ""], _second.Bodies);
        Assert.All(await _runtime.StatesAsync(Cancel), node => Assert.True(node.TakesTraffic));
    }

    [Fact]
    public async Task A_request_stays_on_a_board_that_is_slow_or_refuses_the_probe()
    {
        await StartAsync();
        var post = await HeldAsync(Reply);
        await Task.Delay(ToMove, Cancel);
        _first.ProbeStatus = HttpStatusCode.ServiceUnavailable;
        await ProbedAsync("n1 DOWN, n2 UP");
        await StaysAsync(post);
    }

    [Fact]
    public async Task While_the_boards_are_slow_requests_get_more_patience_and_still_leave_a_silent_board()
    {
        await StartAsync();
        var slow = Enumerable.Range(0, 30).Select(_ => SendAsync("GET", "/held")).ToArray();
        await Eventually.IsTrueAsync(() => _first.Bodies.Count > slow.Length);
        await Task.Delay(ToMove, Cancel);
        _first.Release();
        Assert.All(await Task.WhenAll(slow.Select(OutcomeAsync)), outcome => Assert.Equal("n1 watched", outcome));

        _cookie = "";
        Want(TrafficState.Drain, TrafficState.Ready);
        await ProbedAsync("n1 DRAIN, n2 UP");
        _second.Faults.Enqueue(TinyFault.Hold);
        var post = SendAsync("POST", Reply);
        await Eventually.IsTrueAsync(() => _second.Holds);
        Want(TrafficState.Ready, TrafficState.Ready);
        _second.ProbeStatus = Silent;
        Assert.Equal(["900"], (await post).Headers.GetValues("Seen-X-Connect-Patience"));
        Assert.Equal("n1 watched", await OutcomeAsync(post));
    }

    [Fact]
    public async Task An_answer_that_has_begun_is_not_cut()
    {
        await StartAsync();
        using var download = await SendAsync("GET", "/stream");
        var post = await HeldAsync(Reply);
        _first.ProbeStatus = Silent;
        Assert.Equal("n2 watched", await OutcomeAsync(post));
        var rest = await download.Content.ReadAsStreamAsync(Cancel);
        // The board goes on with three bytes every 50 ms, and ends only when the test does.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        stop.CancelAfter(ToMove);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => rest.CopyToAsync(Stream.Null, stop.Token));
        Assert.Equal([Reply], _second.Bodies);
    }

    [Fact]
    public async Task While_all_boards_are_silent_no_request_is_moved_and_new_ones_follow_the_patient_rules()
    {
        await StartAsync();
        var post = await HeldAsync(Reply);
        // HAProxy finds one board silent before the other.
        _second.ProbeDelay = Timeout.InfiniteTimeSpan;
        await Eventually.IsTrueAsync(() => _second.HoldsProbe);
        // A real time-out comes a while after the last probe that passed.
        _first.ProbeStatus = HttpStatusCode.ServiceUnavailable;
        await ProbedAsync("n1 DOWN, n2 UP");
        await Task.Delay(ToMove, Cancel);
        _first.ProbeStatus = Silent;
        await Task.Delay(2 * ToMove, Cancel);
        _second.ProbeStatus = Silent;
        _second.ProbeDelay = TimeSpan.Zero;
        _second.Release();
        await ProbedAsync("n1 DOWN, n2 DOWN");
        Assert.Equal("n1", await OutcomeAsync(SendAsync("GET", "/")));
        await StaysAsync(post);
    }

    [Fact]
    public async Task No_request_is_moved_to_a_node_that_drains_and_its_own_readers_stay()
    {
        await StartAsync();
        var post = await HeldAsync(Reply);
        Want(TrafficState.Ready, TrafficState.Drain);
        await ProbedAsync("n1 UP, n2 DRAIN");
        _first.ProbeStatus = Silent;
        await ProbedAsync("n1 DOWN, n2 DRAIN");
        await StaysAsync(post);

        _first.ProbeStatus = HttpStatusCode.NoContent;
        Want(TrafficState.Drain, TrafficState.Ready);
        await ProbedAsync("n1 DRAIN, n2 UP");
        Assert.Equal("n1 watched", await OutcomeAsync(SendAsync("GET", "/")));
        _cookie = "";
        for (var i = 0; i < 4; i++)
            Assert.Equal("n2 watched", await OutcomeAsync(SendAsync("GET", "/")));
    }

    [Theory]
    [InlineData(TinyFault.Close)]
    [InlineData(TinyFault.Reset)]
    [InlineData(TinyFault.Hold)]
    public async Task A_post_still_goes_to_another_node_after_a_crash_or_the_cut_of_a_daemon(TinyFault fault)
    {
        await StartAsync();
        await _updater!.StopAsync(Cancel);
        _first.Faults.Enqueue(fault);
        var post = SendAsync("POST", Reply);
        if (fault == TinyFault.Hold)
        {
            await Eventually.IsTrueAsync(() => _first.Holds);
            await _runtime.SetStateAsync("n1", TrafficState.Maintenance, Cancel);
            await _runtime.CutAsync(2 * Deadline, node => Task.FromResult(node == "n1"), Cancel);
        }
        Assert.StartsWith("n2", await OutcomeAsync(post), StringComparison.Ordinal);
        Assert.Equal([Reply], _second.Bodies);
    }

    [Fact]
    public async Task The_probe_stops_for_a_single_node_and_without_a_daemon()
    {
        await StartAsync();
        // Only the answer 204 passes the probe.
        _first.ProbeStatus = HttpStatusCode.OK;
        await ProbedAsync("n1 DOWN, n2 UP");

        _first.ProbeStatus = HttpStatusCode.NoContent;
        await RunsAgainAsync();
        Want(TrafficState.Ready, TrafficState.Maintenance);
        await StoppedAsync("n1 MAINT, n2 MAINT");

        await RunsAgainAsync();
        await _updater!.StopAsync(Cancel);
        await _runtime.OrderAsync("experimental-mode on; set var proc.probe_until date(0)", Cancel); // its last renewal has expired
        await StoppedAsync("n1 DOWN, n2 DOWN");

        Task RunsAgainAsync()
        {
            Want(TrafficState.Ready, TrafficState.Ready);
            return ProbedAsync("n1 UP, n2 UP");
        }

        async Task StoppedAsync(string states)
        {
            await ProbedAsync(states);
            Assert.Equal("n1", await OutcomeAsync(SendAsync("GET", "/")));
        }
    }

    [Fact]
    public async Task A_probe_that_no_board_passes_is_a_warning_until_one_does()
    {
        await StartAsync();
        var time = new FakeTimeProvider();
        var probe = new HaproxyProbe(_runtime, NullLogger.Instance) { Time = time };
        (_first.ProbeStatus, _second.ProbeStatus) = (Silent, Silent);
        await ProbedAsync("n1 DOWN, n2 DOWN");
        Assert.Empty(await WarningsAfterAsync(0));
        Assert.Empty(await WarningsAfterAsync(59));
        Assert.Equal([ProblemKind.NoQuickProbe.Name], await WarningsAfterAsync(1));
        _second.ProbeStatus = HttpStatusCode.NoContent;
        await ProbedAsync("n1 DOWN, n2 UP");
        Assert.Empty(await WarningsAfterAsync(1));

        async Task<IEnumerable<string>> WarningsAfterAsync(int seconds)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            await probe.KeepAsync(Cancel);
            return (await new QuickProbeCheck("n1", probe).RunAsync(Cancel)).Warnings.Select(warning => warning.Problem);
        }
    }

    [Fact]
    public async Task A_daemon_works_with_a_configuration_that_has_no_probe()
    {
        await LaunchAsync(text => text.Replace(".if feature(LUA)", ".if 0", StringComparison.Ordinal));
        Want(TrafficState.Maintenance, TrafficState.Ready);
        await Eventually.IsTrueAsync(async () => await _runtime.StatesAsync(Cancel) is [{ Node: "n2", TakesTraffic: true }]);
        await new HaproxyProbe(_runtime, NullLogger.Instance).KeepAsync(Cancel);
        Assert.Equal("n2", await OutcomeAsync(SendAsync("GET", "/")));
    }

    /// <summary>The path of HAProxy.</summary>
    protected abstract Task<string> ProgramAsync();

    /// <summary>The node that has answered, and whether it was told that the request is watched.</summary>
    private static async Task<string> OutcomeAsync(Task<HttpResponseMessage> sent)
    {
        using var answer = await sent;
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        var marks = answer.Headers.TryGetValues("Seen-X-Connect-Probe", out var values) ? values : [];
        return string.Join(' ', marks.Prepend(await answer.Content.ReadAsStringAsync(Cancel)));
    }

    private async Task StartAsync(string patience = "1m")
    {
        await LaunchAsync(text =>
            text.Replace("set-timeout server 250ms", $"set-timeout server {patience}", StringComparison.Ordinal)
                .Replace("set-status 500 if !{ status 204 }", "set-status 500 if !{ status 204 504 }", StringComparison.Ordinal)
        );
        Want(TrafficState.Ready, TrafficState.Maintenance);
        await Eventually.IsTrueAsync(async () => await _runtime.StatesAsync(Cancel) is [{ TakesTraffic: true }]);
        using var page = await SendAsync("GET", "/");
        _cookie = page.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
        Want(TrafficState.Ready, TrafficState.Ready);
        await ProbedAsync("n1 UP, n2 UP");
    }

    private async Task LaunchAsync(Func<string, string> change)
    {
        var (port, socket, log) = (FreePorts.Next(), _folder.At("admin.sock"), _folder.At("haproxy.log"));
        string[] timeouts = ["  timeout check 1m", "  timeout connect 10s"];
        var text = change(HaproxyProcess.Configuration(socket, $"127.0.0.1:{port}", "a", timeouts, next: 1));
        await File.WriteAllTextAsync(_folder.At("haproxy.cfg"), text, Cancel);
        var start = new ProcessStart([await ProgramAsync(), "-db", "-f", _folder.At("haproxy.cfg")], log, _folder.Path)
        {
            Environment = new Dictionary<string, string> { ["CONNECT_MAX_CONNECTIONS"] = "100" },
        };
        _haproxy = ProcessHandle.Start(start, new(_folder.At("haproxy.pid")));
        _runtime = new(socket, HaproxyProcess.Backend, Deadline);
        _http.BaseAddress = new($"http://127.0.0.1:{port}");
        await Eventually.IsTrueAsync(async () =>
        {
            if (!_haproxy.IsAlive)
                Assert.Fail(await File.ReadAllTextAsync(log, Cancel));
            try
            {
                return await _runtime.StatesAsync(Cancel) is [];
            }
            catch (LoadBalancerException e) when (e.HasEnded)
            {
                return false; // it has not opened its socket yet
            }
        });
        Assert.DoesNotContain("is empty", await File.ReadAllTextAsync(log, Cancel), StringComparison.Ordinal);
        var noStarter = new LoadBalancerStarter(
            new(),
            new NoMembership(),
            new FakeAudit(),
            TimeProvider.System,
            NullLogger<LoadBalancerStarter>.Instance
        );
        _updater = new(_runtime, noStarter, _http, "n1", NullLogger<LoadBalancerUpdater>.Instance)
        {
            Probe = new(_runtime, NullLogger.Instance),
        };
        await _updater.StartAsync(Cancel);
    }

    private void Want(TrafficState first, TrafficState second)
    {
        static Member MemberOf(TinyBoard board) =>
            new(SimulatedNode.FactsOf(board.Name) with { WebUrl = $"http://127.0.0.1:{board.Port}" }, 1, Liveness.Alive);
        _updater!.Want(
            new Dictionary<string, TrafficState> { ["n1"] = first, ["n2"] = second },
            new(1, [MemberOf(_first), MemberOf(_second)])
        );
    }

    /// <summary>Waits for these states in the backend of the probe.</summary>
    private async Task ProbedAsync(string states)
    {
        var found = "";
        await Eventually.IsTrueAsync(
            async () =>
            {
                var servers = HaproxyServer.Parse(await _runtime.CommandAsync($"show stat {HaproxyProbe.Backend} 4 -1", Cancel));
                found = string.Join(", ", servers.Take(2).Select(s => $"{s.Name} {s.Status}"));
                return found == states;
            },
            () => $"{found}, and not {states}"
        );
    }

    /// <summary>Sends a write that n1 holds until its release.</summary>
    private async Task<Task<HttpResponseMessage>> HeldAsync(string path)
    {
        _first.Faults.Enqueue(TinyFault.Hold);
        var sent = SendAsync("POST", path);
        await Eventually.IsTrueAsync(() => _first.Bodies.Contains(path));
        return sent;
    }

    private async Task StaysAsync(Task<HttpResponseMessage> post)
    {
        await Task.Delay(ToMove, Cancel);
        _first.Release();
        Assert.Equal("n1 watched", await OutcomeAsync(post));
        Assert.Empty(_second.Bodies);
    }

    /// <summary>The body of a write is its path. Each request also tries to pass as a probe.</summary>
    private async Task<HttpResponseMessage> SendAsync(string method, string path)
    {
        using var request = new HttpRequestMessage(new(method), path) { Content = method == "POST" ? new StringContent(path) : null };
        request.Headers.Add("Idempotency-Key", "a");
        request.Headers.Add("X-Connect-Probe", "ask");
        request.Headers.TryAddWithoutValidation("Cookie", _cookie);
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
    }
}
