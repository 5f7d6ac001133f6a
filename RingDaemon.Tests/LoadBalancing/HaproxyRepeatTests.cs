using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Connect.Node;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.LoadBalancing;

[Trait("Run", "slow")]
public sealed class InstalledHaproxyRepeatTests : HaproxyRepeatTests
{
    protected override Task<string> ProgramAsync()
    {
        Assert.SkipUnless(ServerPrograms.OnPath("haproxy") is not null, "HAProxy is not installed.");
        return Task.FromResult(ServerPrograms.OnPath("haproxy")!);
    }
}

/// <summary>Which requests a real HAProxy repeats, and what the others get. All requests go to n1 first, on one connection.</summary>
public abstract partial class HaproxyRepeatTests : IAsyncLifetime
{
    private const string Reply = "/api/v1/topics/1/posts",
        Form = "FormKey=1&Body=Hello";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(1);

    private readonly TemporaryFolder _folder = new();
    private readonly TinyBoard _first = new("n1"),
        _second = new("n2");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false }.WrapSocketErrors());
    private HaproxyRuntime _runtime = null!;
    private ProcessHandle? _haproxy;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var (program, port, socket) = (await ProgramAsync(), FreePorts.Next(), _folder.At("admin.sock"));
        // The time-outs for people would take a board out of service while this machine is busy.
        string[] lines =
        [
            "  timeout check 10s",
            "  timeout connect 10s",
            $"  server n1 127.0.0.1:{_first.Port} check disabled",
            $"  server n2 127.0.0.1:{_second.Port} check disabled",
        ];
        await File.WriteAllTextAsync(_folder.At("haproxy.cfg"), HaproxyProcess.Configuration(socket, $"127.0.0.1:{port}", "a", lines, 3));
        var start = new ProcessStart([program, "-db", "-f", _folder.At("haproxy.cfg")], _folder.At("haproxy.log"), _folder.Path)
        {
            Environment = new Dictionary<string, string> { ["CONNECT_MAX_CONNECTIONS"] = "100" },
        };
        (_haproxy, _runtime) = (ProcessHandle.Start(start, new(_folder.At("haproxy.pid"))), new(socket, "boards", Deadline));
        _http.BaseAddress = new($"http://127.0.0.1:{port}");
        await Eventually.IsTrueAsync(async () =>
        {
            if (!_haproxy.IsAlive)
                Assert.Fail(await File.ReadAllTextAsync(_folder.At("haproxy.log")));
            try
            {
                return await _runtime.StatesAsync(Cancel) is [_, _];
            }
            catch (LoadBalancerException e) when (e.HasEnded)
            {
                return false; // it has not opened its socket yet
            }
        });
    }

    public async ValueTask DisposeAsync()
    {
        if (_haproxy is not null)
            await _haproxy.StopAsync(Deadline);
        foreach (var part in (IDisposable[])[_http, _first, _second, _folder])
            part.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Exactly_the_declared_routes_are_repeated()
    {
        await BothReadyAsync();
        var faults = new List<string>();
        foreach (var line in File.ReadLines(Path.Combine(Programs.Repository, "BoardWeb.Tests/Access/repeats.txt")))
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [[not '#', ..] kind, var method, var address, ..])
                continue;
            foreach (var hasKeys in (bool[])[true, false])
            {
                var path = Parameter().Replace(address, "a");
                var isRepeated = await IsRepeatedAsync(method, path, new StringContent(hasKeys ? Form : "{}"), hasKeys);
                if (isRepeated != (kind is "state" or "mark" || (hasKeys && kind is "key" or "form")))
                    faults.Add($"{line}: {(isRepeated ? "is" : "is not")} repeated {(hasKeys ? "with" : "without")} keys");
            }
        }
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact]
    public async Task No_copy_of_the_request_is_kept_for_a_live_stream()
    {
        await BothReadyAsync();
        string[] streams = ["/live?channel=1", "/header/live", "/t/1/live?after=", "/t/1/drawing/live", "/c/a/rides/live"];
        foreach (var path in (string[])[.. streams, "/c/live", "/tag/live", "/t/1"])
        {
            using var answer = await SendAsync("GET", path);
            Assert.Equal((path, !streams.Contains(path)), (path, answer.Headers.Contains("Seen-X-Connect-Repeat")));
        }
    }

    [Fact]
    public async Task A_file_a_toggle_a_code_or_a_huge_body_prevents_the_repetition()
    {
        await BothReadyAsync();
        const string Key = "--b\r\nContent-Disposition: form-data; name=\"FormKey\"\r\n\r\n1\r\n";
        const string File = "--b\r\nContent-Disposition: form-data; name=\"Files\"; filename=";
        (string Path, string Body, bool IsRepeated)[] cases =
        [
            ("/t/1", $"{Key}{File}\"\"\r\n\r\n\r\n--b--", true),
            ("/t/1", $"{Key}{File}\"a.txt\"\r\n\r\nHello\r\n--b--", false),
            ("/t/1", $"{Key}{File}a.txt\r\n\r\nHello\r\n--b--", false),
            ("/t/1", "FormKey=&Body=Hello", false),
            ("/t/1", Form + new string('x', 100_000), false),
            ("/t/1", Form + new string('x', 250_000), false),
            ("/p/1?handler=react&toggle=like", "", false),
            ("/p/1?handler=react", "toggle=like", false),
            ("/signin", "Ticket=1&Code=123456", false),
        ];
        foreach (var (index, (path, body, isRepeated)) in cases.Index())
        {
            var type = body.StartsWith("--b", StringComparison.Ordinal) ? "multipart/form-data" : "application/x-www-form-urlencoded";
            Assert.Equal((index, isRepeated), (index, await IsRepeatedAsync("POST", path, new StringContent(body, null, type), true)));
        }
    }

    [Theory]
    [InlineData(TinyFault.Close)]
    [InlineData(TinyFault.Reset)]
    [InlineData(TinyFault.Hold)]
    public async Task The_longest_post_goes_to_another_node_when_its_node_fails(TinyFault fault)
    {
        await BothReadyAsync();
        _first.Faults.Enqueue(fault);
        // In chunks, and as long as a post of 32 KiB can get when all its letters are escaped.
        var answer = SendAsync("POST", Reply, JsonContent.Create(new string('ä', 16 * 1024)), hasKey: true);
        await CutIfHeldAsync(fault);
        Assert.Equal("n2", await (await answer).Content.ReadAsStringAsync(Cancel));
        Assert.Equal(3 * 32 * 1024 + 2, Assert.Single(_second.Bodies).Length);
        Assert.Equal(_first.Bodies.Last(), _second.Bodies.Single());
    }

    [Theory]
    [InlineData(TinyFault.Close, Reply)]
    [InlineData(TinyFault.Reset, "/signup")]
    [InlineData(TinyFault.Hold, Reply)]
    public async Task Another_write_is_sent_once_and_gets_problem_details_or_a_page(TinyFault fault, string path)
    {
        await BothReadyAsync();
        Assert.Equal(HttpStatusCode.OK, (await SendAsync("POST", path, new StringContent("earlier"))).StatusCode);
        _first.Faults.Enqueue(fault);
        var sent = SendAsync("POST", path, new StringContent("once"));
        await CutIfHeldAsync(fault);
        using var answer = await sent;
        if (path == Reply)
            await AssertProblemAsync(HttpStatusCode.BadGateway, answer);
        else
            Assert.Equal(
                (HttpStatusCode.BadGateway, HaproxyProcess.ErrorPage()),
                (answer.StatusCode, await answer.Content.ReadAsStringAsync(Cancel))
            );
        Assert.Single(_first.Bodies.Concat(_second.Bodies), "once");
    }

    [Fact]
    public async Task Requests_wait_while_no_node_answers_but_not_for_the_first_node()
    {
        await AssertProblemAsync(HttpStatusCode.ServiceUnavailable, await SendAsync("GET", Reply));
        Assert.Equal(0, await WaitingAsync());

        await BothReadyAsync();
        await _runtime.SetStateAsync("n1", TrafficState.Maintenance, Cancel);
        await _runtime.SetStateAsync("n2", TrafficState.Maintenance, Cancel);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await SendAsync("GET", "/health/has-nodes")).StatusCode);
        Task<HttpResponseMessage>[] sent = [SendAsync("GET", "/"), SendAsync("POST", "/signup", new StringContent(new('x', 250_000)))];
        await Eventually.IsTrueAsync(async () => await WaitingAsync() == sent.Length);
        await _runtime.SetStateAsync("n2", TrafficState.Ready, Cancel);
        Assert.All(await Task.WhenAll(sent), answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        Assert.Equal([0, 250_000], _second.Bodies.Select(body => body.Length).Order());
    }

    internal static async Task AssertProblemAsync(HttpStatusCode status, HttpResponseMessage answer)
    {
        Assert.Equal((status, "application/problem+json"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        var problem = JsonNode.Parse(await answer.Content.ReadAsStringAsync(Cancel))!;
        Assert.Equal((int)status, (int)problem["status"]!);
        Assert.Contains("Idempotency-Key", (string?)problem["detail"], StringComparison.Ordinal);
        Assert.NotNull(answer.Headers.RetryAfter);
    }

    /// <summary>The path of HAProxy.</summary>
    protected abstract Task<string> ProgramAsync();

    [GeneratedRegex(@"\$\w+|\{[^}]*\}")]
    private static partial Regex Parameter();

    private async Task BothReadyAsync()
    {
        await _runtime.SetStateAsync("n1", TrafficState.Ready, Cancel);
        using var page = await SendAsync("GET", "/");
        _http.DefaultRequestHeaders.Add("Cookie", page.Headers.GetValues("Set-Cookie").Single().Split(';')[0]);
        await _runtime.SetStateAsync("n2", TrafficState.Ready, Cancel);
    }

    /// <summary>Does what a daemon does with a frozen node.</summary>
    private async Task CutIfHeldAsync(TinyFault fault)
    {
        if (fault != TinyFault.Hold)
            return;
        await Eventually.IsTrueAsync(() => Task.FromResult(_first.Holds));
        await _runtime.SetStateAsync("n1", TrafficState.Maintenance, Cancel);
        await _runtime.CutAsync(2 * Deadline, node => Task.FromResult(node == "n1"), Cancel);
    }

    private async Task<bool> IsRepeatedAsync(string method, string path, HttpContent body, bool hasKey)
    {
        body.Headers.Add("X-Connect-Repeat", "forged");
        using var answer = await SendAsync(method, path, body, hasKey);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        return answer.Headers.Contains("Seen-X-Connect-Repeat");
    }

    private async Task<HttpResponseMessage> SendAsync(string method, string path, HttpContent? body = null, bool hasKey = false)
    {
        using var request = new HttpRequestMessage(new(method), path) { Content = body };
        if (hasKey)
            request.Headers.Add("Idempotency-Key", "a");
        return await _http.SendAsync(request, Cancel);
    }

    /// <summary>The number of requests in the backend of the boards.</summary>
    private async Task<int> WaitingAsync()
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(_folder.At("admin.sock")), Cancel);
        await socket.SendAsync("show stat boards 2 -1\n"u8.ToArray(), Cancel);
        using var reader = new StreamReader(new NetworkStream(socket));
        var lines = (await reader.ReadToEndAsync(Cancel)).Split('\n').Select(line => line.Split(',')).ToList();
        return int.Parse(lines[1][Array.IndexOf(lines[0], "scur")], CultureInfo.InvariantCulture);
    }
}
