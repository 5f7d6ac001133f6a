using System.Net;
using System.Text;
using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.LoadBalancing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.LoadBalancing;

[Trait("Run", "slow")]
public sealed class InstalledHaproxyTests : MachineHaproxyTests
{
    protected override Task<string> ProgramAsync()
    {
        Assert.SkipUnless(ServerPrograms.OnPath("haproxy") is not null, "HAProxy is not installed.");
        return Task.FromResult(ServerPrograms.OnPath("haproxy")!);
    }
}

/// <summary>The HAProxy of a machine, with and without proxies in front of it.</summary>
public abstract class MachineHaproxyTests : IAsyncDisposable
{
    private const string Proxy = "127.0.0.2";
    private const string Visitor = "127.0.0.3";
    private const string Challenge = "/.well-known/acme-challenge/";

    /// <summary>With fewer open requests, HAProxy turns nobody away.</summary>
    private const int Busy = 64;

    private static readonly string[] Proxies = ["10.0.0.11", Proxy, "10.9.0.0/16", "2001:db8:ffff::/48", "fe80::1%2"];

    private readonly MachineHaproxy _haproxy = new();

    private string Http => $"http://127.0.0.1:{_haproxy.HttpPort}";

    private string Https => $"https://127.0.0.1:{_haproxy.HttpsPort}";

    public async ValueTask DisposeAsync()
    {
        await _haproxy.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_machine_that_is_out_of_DNS_still_serves_and_keeps_no_idle_connections()
    {
        await _haproxy.StartAsync(await ProgramAsync(), []);
        var (listing, cancel) = (new HaproxyListing(_haproxy.RuntimeSocket), TestContext.Current.CancellationToken);
        await IsListedAsync(true);
        await listing.SetAsync(TimeSpan.Zero, cancel);
        await IsListedAsync(false);
        await listing.SetAsync(null, cancel);
        await IsListedAsync(true);
        await listing.SetAsync(TimeSpan.FromSeconds(6.5), cancel);
        Assert.Equal(TimeSpan.FromSeconds(7), await listing.AnnounceStopAsync(cancel));
        await listing.SetAsync(null, cancel);
        await IsListedAsync(false);

        async Task IsListedAsync(bool isListed)
        {
            Assert.Equal(isListed ? 200 : 503, (int)(await _haproxy.GetAsync(Visitor, $"{Http}/health/dns")).StatusCode);
            Assert.Equal(isListed, (await _haproxy.GetAsync(Visitor, $"{Http}/health/dns/readable")).IsSuccessStatusCode);
            var page = await _haproxy.GetAsync(Visitor, Https);
            Assert.Equal((HttpStatusCode.OK, !isListed), (page.StatusCode, page.Headers.ConnectionClose == true));
        }
    }

    [Fact]
    public async Task A_health_check_that_names_a_ring_passes_only_in_that_ring()
    {
        await _haproxy.StartAsync(await ProgramAsync(), []);
        var (listing, cancel) = (new HaproxyListing(_haproxy.RuntimeSocket), TestContext.Current.CancellationToken);
        var (own, other) = (Guid.NewGuid(), Guid.NewGuid());
        Assert.Equal("503 503 503", await StatusesAsync(own));
        await listing.SetRingAsync(own, cancel);
        Assert.Equal($"{DnsPlan.Proven} {DnsPlan.Proven} {DnsPlan.Proven}", await StatusesAsync(own));
        Assert.Equal("421 421 421", await StatusesAsync(other));
        await listing.SetAsync(TimeSpan.Zero, cancel);
        Assert.Equal($"{DnsPlan.Proven} 503 503", await StatusesAsync(own));
        await _haproxy.RestartAsync(); // so that it has no node
        await listing.SetRingAsync(own, cancel);
        Assert.Equal("503 503 503", await StatusesAsync(own));
        await listing.SetRingAsync(null, cancel);
        Assert.Equal("503 503 503", await StatusesAsync(other));

        async Task<string> StatusesAsync(Guid ring)
        {
            var statuses = new List<int>();
            foreach (var path in (string[])["has-nodes", "dns", "dns/readable"])
                statuses.Add((int)(await _haproxy.GetAsync(Visitor, $"{Http}/health/{path}?ring={ring}")).StatusCode);
            return string.Join(' ', statuses);
        }
    }

    [Fact]
    public async Task HTTPS_reaches_the_board_and_HTTP_is_redirected_except_for_the_challenge_of_a_certificate()
    {
        await _haproxy.StartAsync(await ProgramAsync(), ["10.0.0.11"]);
        Assert.Equal($"{Visitor} https", MachineHaproxy.Seen(await _haproxy.GetAsync(Visitor, Https)));
        Assert.Equal(HttpStatusCode.OK, (await _haproxy.GetAsync("127.0.0.1", $"{Http}/health/has-nodes")).StatusCode);
        Assert.Equal("daemon", await (await _haproxy.GetAsync(Visitor, $"{Http}{Challenge}aB-9_")).Content.ReadAsStringAsync());
        foreach (var path in (string[])["/channels?page=2", Challenge, $"{Challenge}a/b", $"{Challenge}..%2Fv1"])
            Assert.Equal($"https://board.test{path}", (await _haproxy.GetAsync(Visitor, Http + path)).Headers.Location?.OriginalString);
        Assert.Equal("n1", await (await _haproxy.GetAsync(Visitor, $"{Https}{Challenge}a/b")).Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task The_user_is_the_last_address_that_is_no_trusted_proxy()
    {
        await _haproxy.StartAsync(await ProgramAsync(), Proxies);
        (string Header, string User)[] cases =
        [
            ("198.51.100.7", "198.51.100.7"),
            ("203.0.113.1, 198.51.100.7", "198.51.100.7"),
            ("203.0.113.1,10.9.0.1,198.51.100.7,10.9.0.2", "198.51.100.7"),
            ("198.51.100.7, 10.9.0.1, 2001:db8:ffff::1, 10.9.0.3, 10.9.0.4", "198.51.100.7"),
            ("203.0.113.1, \", 198.51.100.7", "198.51.100.7"),
            ("203.0.113.1, 10.9.0.1, unknown", Proxy),
            ("203.0.113.1, 10.0.0.11", "10.0.0.11"), // the machine's own entry is for its board
            ("198.51.100.7:50123", "198.51.100.7"),
            ("::ffff:198.51.100.7, ::ffff:10.9.0.1", "198.51.100.7"),
            ("2001:db8::7", "2001:db8::7"),
        ];
        foreach (var (header, user) in cases)
        {
            var answer = await _haproxy.GetAsync(Proxy, Https, $"X-Forwarded-For: {header}");
            Assert.Equal((header, $"{user} https"), (header, MachineHaproxy.Seen(answer)));
        }
    }

    [Fact]
    public async Task Guests_get_no_room_beyond_the_open_requests_and_members_and_the_sign_in_do()
    {
        await _haproxy.StartAsync(await ProgramAsync(), [], ("CONNECT_MAX_OPEN_REQUESTS", $"{Busy}"));
        await HoldAsync(Busy);
        var refused = await _haproxy.GetAsync(Visitor, Https);
        Assert.Equal((HttpStatusCode.ServiceUnavailable, 5), (refused.StatusCode, refused.Headers.RetryAfter?.Delta?.Seconds));
        Assert.Contains("href=\"/signin\"", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        var call = await _haproxy.GetAsync(Visitor, Https + "/api/v1/topics");
        Assert.Equal("application/problem+json", call.Content.Headers.ContentType?.MediaType);
        var signIn = await _haproxy.GetAsync(Visitor, Https + "/signin", "X-Connect-Turned-Away: 99");
        Assert.Equal(["2"], signIn.Headers.GetValues("Seen-X-Connect-Turned-Away"));
        Assert.True(await PassesAsync(Visitor, "Cookie: connect=valid", "Answer-X-Connect-Admission: member"));
        Assert.True(await PassesAsync(Visitor, "Authorization: Bearer valid", "Answer-X-Connect-Admission: member"));
        await _haproxy.GetAsync(Visitor, Https + "/signin", "Answer-Set-Cookie: connect=new");
        // An address that asks much cannot fill the room of the sign-in with a forged cookie.
        var flood = _haproxy.Client("127.0.0.4", "Cookie: connect=forged");
        await Eventually.IsTrueAsync(async () =>
            (await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => flood.GetAsync(Https)))).All(answer => !answer.IsSuccessStatusCode)
        );

        await HoldAsync(Busy / 2, "Cookie: connect=valid");
        Assert.False(await PassesAsync(Visitor, "Cookie: connect=forged"));
        foreach (var known in (string[])["Cookie: a=b; connect=valid", "Authorization: Bearer valid", "Cookie: connect=new"])
            Assert.True(await PassesAsync(Visitor, known), known);
        _haproxy.Board.Release();
        await Eventually.IsTrueAsync(() => PassesAsync(Visitor));
    }

    [Fact]
    public async Task A_guest_whom_a_board_turned_away_stays_out_while_many_requests_are_open_and_streams_do_not_count()
    {
        await _haproxy.StartAsync(await ProgramAsync(), []);
        for (var i = 0; i < Busy; i++)
            await _haproxy.GetAsync("127.0.0.1", Https + "/stream");
        await PassesAsync(Proxy, "Answer-X-Connect-Admission: turned-away");
        await PassesAsync(Visitor, "Cookie: connect=forged", "Answer-X-Connect-Admission: turned-away");
        Assert.True(await PassesAsync(Visitor));
        await HoldAsync(Busy);
        Assert.False(await PassesAsync(Proxy));
        Assert.False(await PassesAsync(Visitor, "Cookie: connect=another"));
        Assert.True(await PassesAsync(Proxy, "Cookie: connect=unknown"));
        Assert.True(await PassesAsync("127.0.0.4"));
    }

    [Fact]
    public async Task A_visitor_cannot_forge_the_headers_of_a_proxy()
    {
        await _haproxy.StartAsync(await ProgramAsync(), Proxies);
        string[] forged = ["X-Forwarded-For: 198.51.100.7, 10.9.0.1", "X-Forwarded-Proto: https"];
        Assert.Equal($"{Visitor} https", MachineHaproxy.Seen(await _haproxy.GetAsync(Visitor, Https, forged)));
        Assert.Equal(HttpStatusCode.PermanentRedirect, (await _haproxy.GetAsync(Visitor, Http, forged)).StatusCode);
    }

    [Theory]
    [InlineData("Host: Public.Test", true)]
    [InlineData("Origin: https://public.test", true)]
    [InlineData("Referer: https://public.test/latest", true)]
    [InlineData("X-Forwarded-Proto: https", true)]
    [InlineData("X-Forwarded-For: 198.51.100.7", false)]
    public async Task A_proxy_that_is_not_trusted_is_named_and_its_users_with_TLS_get_secure_cookies(string header, bool isSecure)
    {
        await _haproxy.StartAsync(await ProgramAsync(), Proxies, ("CONNECT_HTTPS_HOST", "public.test"));
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var check = new UntrustedProxyCheck(new NodeSettings { LoadBalancer = { Socket = _haproxy.RuntimeSocket } }, time);
        await _haproxy.GetAsync(Proxy, Http, header);
        await _haproxy.GetAsync(Visitor, Http);
        Assert.Empty((await check.RunAsync(default)).Warnings);

        var answer = await _haproxy.GetAsync(Visitor, Http, header);
        Assert.Equal($"{Visitor} http", MachineHaproxy.Seen(answer));
        Assert.Equal(isSecure, Assert.Single(answer.Headers.GetValues("Set-Cookie")).EndsWith("; Secure", StringComparison.Ordinal));
        Assert.Contains($"{Visitor} forwards", $"{Assert.Single((await check.RunAsync(default)).Warnings)}", StringComparison.Ordinal);
        time.Advance(TimeSpan.FromHours(1));
        Assert.Empty((await check.RunAsync(default)).Warnings);
    }

    [Fact]
    public async Task Behind_a_proxy_that_ends_TLS_cookies_are_secure_and_only_users_without_TLS_are_redirected()
    {
        await _haproxy.StartAsync(await ProgramAsync(), Proxies);
        foreach (
            var headers in (string[][])
                [
                    ["X-Forwarded-Proto: https"],
                    ["X-Forwarded-Proto: https, http"],
                    [],
                ]
        )
        {
            var answer = await _haproxy.GetAsync(Proxy, Http, headers);
            Assert.Equal($"{Proxy} https", MachineHaproxy.Seen(answer));
            Assert.EndsWith("; Secure", Assert.Single(answer.Headers.GetValues("Set-Cookie")), StringComparison.Ordinal);
        }
        Assert.Equal(HttpStatusCode.PermanentRedirect, (await _haproxy.GetAsync(Proxy, Http, "X-Forwarded-Proto: http")).StatusCode);
    }

    [Theory]
    [InlineData("CONNECT_MAX_STREAMS_PER_ADDRESS")]
    [InlineData("CONNECT_MAX_CONNECTIONS_PER_ADDRESS")]
    public async Task Behind_a_proxy_each_user_has_their_own_limit_of_open_requests(string limit)
    {
        await _haproxy.StartAsync(await ProgramAsync(), Proxies, (limit, "1"));
        foreach (var user in (string[])["198.51.100.7", "198.51.100.8", "2001:db8::7"])
            Assert.Equal(HttpStatusCode.OK, await StatusAsync(user, "/stream"));
        foreach (var user in (string[])["203.0.113.1, 198.51.100.7", "2001:db8::8"])
            Assert.Equal(HttpStatusCode.TooManyRequests, await StatusAsync(user, "/stream"));
    }

    [Fact]
    public async Task Behind_a_proxy_on_this_machine_each_user_has_their_own_rate_of_requests()
    {
        await _haproxy.StartAsync(await ProgramAsync(), [Proxy, "127.0.0.1"], ("CONNECT_MAX_REQUESTS_PER_ADDRESS", "1"));
        for (var user = 1; user <= 10; user++)
            Assert.Equal(HttpStatusCode.OK, await StatusAsync($"198.51.100.{user}", "/"));
        await Eventually.IsTrueAsync(async () => await StatusAsync("198.51.100.1", "/", "127.0.0.1") == HttpStatusCode.TooManyRequests);
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task A_long_post_is_repeated_and_another_write_gets_problem_details(string version)
    {
        await _haproxy.StartAsync(await ProgramAsync(), Proxies);
        var client = _haproxy.Client(Visitor, "Idempotency-Key: a");
        client.DefaultRequestVersion = new(version);
        var text = new string('x', 3 * 32 * 1024);
        _haproxy.Board.Faults.Enqueue(TinyFault.Reset);
        using var post = await client.PostAsync($"{Https}/api/v1/topics/1/posts", new StringContent(text));
        Assert.Equal($"{Visitor} https", MachineHaproxy.Seen(post));
        Assert.Equal([text, text], _haproxy.Board.Bodies);

        using var saved = await client.PostAsync($"{Https}/api/v1/tokens", new ContentWithLateEnd("{}"));
        Assert.Equal($"{Visitor} https", MachineHaproxy.Seen(saved));
        Assert.EndsWith("; Secure", Assert.Single(saved.Headers.GetValues("Set-Cookie")), StringComparison.Ordinal);
        _haproxy.Board.Faults.Enqueue(TinyFault.Reset);
        using var failed = await client.PostAsync($"{Https}/api/v1/tokens", new ContentWithLateEnd("{}"));
        await HaproxyRepeatTests.AssertProblemAsync(HttpStatusCode.BadGateway, failed);
        Assert.Equal(client.DefaultRequestVersion, failed.Version);
        Assert.Equal(4, _haproxy.Board.Bodies.Count);
    }

    [Fact]
    public async Task A_new_process_has_the_members_with_their_addresses_states_and_weights()
    {
        await _haproxy.StartAsync(await ProgramAsync(), Proxies);
        var deadline = TimeSpan.FromMinutes(1);
        var runtime = new HaproxyRuntime(_haproxy.RuntimeSocket, HaproxyProcess.Backend, deadline);
        var file = new HaproxyStateFile(_haproxy.RuntimeSocket, deadline);
        await file.SaveAsync(TestContext.Current.CancellationToken);
        await runtime.RegisterAsync("n2", "::1", _haproxy.HttpPort);
        await runtime.RegisterAsync("n3", "127.0.0.1", _haproxy.HttpPort);
        await runtime.SetStateAsync("n3", TrafficState.Drain);
        await runtime.SetWeightAsync("n1", 100);
        await file.SaveAsync(TestContext.Current.CancellationToken);
        var before = await MembersAsync();
        Assert.Equal(3, before.Length);

        await _haproxy.RestartAsync();
        Assert.Equal(before, await MembersAsync());
        using var saved = await _haproxy.Client(Visitor).PostAsync($"{Https}/api/v1/tokens", new StringContent("{}"));
        Assert.Equal($"{Visitor} https", MachineHaproxy.Seen(saved));

        async Task<string[]> MembersAsync() =>
            [.. (await runtime.StatesAsync()).Select(s => $"{s.Node} {s.Host} {s.Port} {s.State} {s.Weight}")];
    }

    [Fact]
    public async Task Health_checks_share_their_connections_to_a_member()
    {
        const int Checks = 9;
        await _haproxy.StartAsync(await ProgramAsync(), []);
        var before = _haproxy.Board.Counts;
        await Eventually.IsTrueAsync(() => Task.FromResult(_haproxy.Board.Counts.Checks >= before.Checks + Checks));
        var after = _haproxy.Board.Counts;
        // Each connection to the board is one with TLS to its machine.
        Assert.InRange(after.Connections - before.Connections, 0, (after.Checks - before.Checks) / 2);
    }

    [Fact]
    public async Task The_quick_probe_shares_its_connections_and_gives_a_node_in_another_zone_more_time()
    {
        const int Checks = 40;
        await _haproxy.StartAsync(await ProgramAsync(), [], ("CONNECT_HAS_ZONE", "yes"));
        var runtime = new HaproxyRuntime(_haproxy.RuntimeSocket, HaproxyProcess.Backend, TimeSpan.FromMinutes(1));
        var (probe, cancel) = (new HaproxyProbe(runtime, NullLogger.Instance), TestContext.Current.CancellationToken);
        // Both nodes have the same board. Only n1 is in the zone of this machine.
        await runtime.RegisterAsync("n2", "127.0.0.1", (await runtime.StatesAsync(cancel))[0].Port, cancel);
        await runtime.SetStateAsync("n2", TrafficState.Ready, cancel);
        var before = _haproxy.Board.Counts;
        await UntilAsync(_ => _haproxy.Board.Counts.Checks >= before.Checks + Checks);
        var after = _haproxy.Board.Counts;
        Assert.InRange(after.Connections - before.Connections, 0, (after.Checks - before.Checks) / 2);

        await runtime.SetWeightAsync("n1", ZonePreference.Preferred, cancel);
        _haproxy.Board.ProbeStatus = HttpStatusCode.ServiceUnavailable;
        await UntilAsync(states => states == "DOWN DOWN");
        _haproxy.Board.ProbeDelay = TimeSpan.FromMilliseconds(400);
        _haproxy.Board.ProbeStatus = HttpStatusCode.NoContent;
        await UntilAsync(states => states == "DOWN UP");
        Assert.Equal(["watched"], (await _haproxy.GetAsync(Visitor, Https)).Headers.GetValues("Seen-X-Connect-Probe"));

        Task UntilAsync(Func<string, bool> condition) =>
            Eventually.IsTrueAsync(async () =>
            {
                await probe.KeepAsync(cancel);
                var servers = HaproxyServer.Parse(await runtime.CommandAsync($"show stat {HaproxyProbe.Backend} 4 -1", cancel));
                return condition(string.Join(' ', servers.Take(2).Select(s => s.Status)));
            });
    }

    [Fact]
    public async Task A_failed_check_says_whether_the_machine_the_handshake_or_the_board_has_failed()
    {
        await _haproxy.StartAsync(await ProgramAsync(), []);
        var runtime = new HaproxyRuntime(_haproxy.RuntimeSocket, HaproxyProcess.Backend, TimeSpan.FromMinutes(1));
        var cancel = TestContext.Current.CancellationToken;
        _haproxy.Board.IsReady = false;
        // Nothing listens at the first port, and the second one has no TLS.
        foreach (var (node, port) in new[] { ("n2", FreePorts.Next()), ("n3", _haproxy.HttpPort) })
        {
            await runtime.RegisterAsync(node, "127.0.0.1", port, cancel);
            await runtime.SetStateAsync(node, TrafficState.Ready, cancel);
        }
        await ExpectAsync(HaproxyProcess.Backend, "n1 DOWN L7STS, n2 DOWN L4CON, n3 DOWN L6RSP slow");
        await ExpectAsync("readable", "n1 UP L7OK, n2 DOWN L4CON, n3 DOWN L6RSP slow");

        Task ExpectAsync(string backend, string states) =>
            Eventually.IsTrueAsync(async () =>
            {
                var found = HaproxyServer
                    .Parse(await runtime.CommandAsync("show stat -1 4 -1", cancel))
                    .Where(s => s.Backend == backend && !s.IsInMaintenance)
                    .Select(s => $"{s.Name} {s.Status} {s.Check.TrimStart('*', ' ')}{(s.IsSlow ? " slow" : "")}");
                return string.Join(", ", found) == states;
            });
    }

    /// <summary>The path of HAProxy.</summary>
    protected abstract Task<string> ProgramAsync();

    private async Task<HttpStatusCode> StatusAsync(string user, string path, string proxy = Proxy) =>
        (await _haproxy.GetAsync(proxy, Http + path, $"X-Forwarded-For: {user}")).StatusCode;

    private async Task<bool> PassesAsync(string from, params string[] headers) =>
        (await _haproxy.GetAsync(from, Https, headers)).IsSuccessStatusCode;

    /// <summary>Sends requests that the board does not answer before its release.</summary>
    /// <remarks>One after the other, because many handshakes at once can exceed HAProxy's time-outs on a busy machine.</remarks>
    private async Task HoldAsync(int requests, params string[] headers)
    {
        var client = _haproxy.Client("127.0.0.1", headers);
        for (var i = 0; i < requests; i++)
        {
            var before = _haproxy.Board.Bodies.Count;
            var held = client.GetAsync(Https + "/held");
            await Eventually.IsTrueAsync(() => held.IsCompleted || _haproxy.Board.Bodies.Count > before);
            if (held.IsCompleted)
                Assert.Fail($"Request {i} got {(await held).StatusCode}.");
        }
    }

    /// <summary>Over HTTP/2, .NET ends a request with a frame of its own, which a lost packet or a busy machine can delay.</summary>
    private sealed class ContentWithLateEnd(string text) : ByteArrayContent(Encoding.UTF8.GetBytes(text))
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            await base.SerializeToStreamAsync(stream, context, cancellationToken);
            await stream.FlushAsync(cancellationToken);
            await Task.Delay(TimeSpan.FromMilliseconds(300), CancellationToken.None);
        }
    }
}
