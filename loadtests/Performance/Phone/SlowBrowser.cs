using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;
using Connect.Node;

namespace Connect.LoadTests.Performance.Phone;

/// <summary>A new Chromium with the screen and the processor of a cheap phone, driven through the DevTools protocol.</summary>
internal sealed class SlowBrowser : IDisposable
{
    private const int Slowdown = 4;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30),
        SampleInterval = TimeSpan.FromMilliseconds(10);

    private readonly DirectoryInfo _profile = Directory.CreateTempSubdirectory("connect-phone-");
    private readonly ClientWebSocket _socket = new();
    private readonly ChildProcess _process;
    private readonly CancellationToken _cancel;
    private int _calls;

    /// <param name="trustedKey">The SHA-256 of a public key in Base64. With an ignored error, the browser would cache nothing.</param>
    public SlowBrowser(string trustedKey, CancellationToken cancel)
    {
        _cancel = cancel;
        _process = ChildProcess.Start(
            Environment.GetEnvironmentVariable("CONNECT_CHROMIUM") ?? "chromium-headless-shell",
            [
                .. "--headless --no-sandbox --log-level=3 --enable-bfcache --remote-debugging-port=0".Split(' '),
                .. "--no-proxy-server --disable-background-networking --disable-component-update".Split(' '),
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                $"--user-data-dir={_profile.FullName}",
                $"--ignore-certificate-errors-spki-list={trustedKey}",
                "about:blank",
            ]
        );
    }

    public async Task ConnectAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
        var (file, tab) = (Path.Combine(_profile.FullName, "DevToolsActivePort"), (string?)null);
        await Poll.UntilAsync(
            "the browser has a tab",
            async () =>
            {
                if (File.Exists(file) && await File.ReadAllLinesAsync(file, _cancel) is [var port, _])
                    tab = (string?)
                        (await http.GetFromJsonAsync<JsonArray>($"http://127.0.0.1:{port}/json", _cancel))!
                            .FirstOrDefault(target => (string?)target!["type"] == "page")
                            ?["webSocketDebuggerUrl"];
                return tab is not null;
            },
            _cancel
        );
        _socket.Options.Proxy = null;
        await _socket.ConnectAsync(new(tab!), _cancel);
        await CallAsync(
            "Emulation.setDeviceMetricsOverride",
            new
            {
                width = 360,
                height = 640,
                deviceScaleFactor = 1,
                mobile = true,
            }
        );
        await CallAsync("Emulation.setTouchEmulationEnabled", new { enabled = true });
        await CallAsync("Emulation.setFocusEmulationEnabled", new { enabled = true });
        await CallAsync("Emulation.setCPUThrottlingRate", new { rate = Slowdown });
    }

    /// <returns>Null if the call fails, as between two pages.</returns>
    public async Task<JsonNode?> CallAsync(string method, object parameters)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_cancel);
        limit.CancelAfter(Deadline);
        var id = ++_calls;
        var call = JsonSerializer.SerializeToUtf8Bytes(
            new
            {
                id,
                method,
                @params = parameters,
            }
        );
        await _socket.SendAsync(call, WebSocketMessageType.Text, endOfMessage: true, limit.Token);
        while (true)
        {
            await using var message = WebSocketStream.CreateReadableMessageStream(_socket);
            if (await JsonNode.ParseAsync(message, cancellationToken: limit.Token) is { } answer && (int?)answer["id"] == id)
                return answer["result"];
        }
    }

    /// <summary>In the script, <c>$</c> finds an element.</summary>
    public async Task<JsonNode?> ValueAsync(string script)
    {
        var expression = $"($ => {script})(selector => document.querySelector(selector))";
        var answer = await CallAsync(
            "Runtime.evaluate",
            new
            {
                expression,
                returnByValue = true,
                awaitPromise = true,
            }
        );
        return answer?["exceptionDetails"] is null ? answer?["result"]?["value"] : null;
    }

    /// <summary>Ends when the condition holds and the browser has drawn a frame.</summary>
    public async Task UntilAsync(string condition)
    {
        if (!await Poll.WithinAsync(Deadline, SampleInterval, async () => (bool?)await ValueAsync($"!!({condition})") == true, _cancel))
            throw new MeasurementException($"The page does not get to this state: {condition}");
        await ValueAsync("new Promise(done => requestAnimationFrame(() => setTimeout(done)))");
    }

    /// <summary>The milliseconds from an action until its result is drawn.</summary>
    public async Task<double> TimeAsync(string action, string result)
    {
        var clock = Stopwatch.StartNew();
        await ValueAsync($"void ({action})");
        await UntilAsync(result);
        return clock.Elapsed.TotalMilliseconds;
    }

    public void Dispose()
    {
        _socket.Dispose();
        _process.Dispose();
        try
        {
            _profile.Delete(recursive: true);
        }
        catch (IOException e)
        {
            Console.Error.WriteLine($"{_profile.FullName} remains: {e.Message}"); // the browser's other processes end a moment later
        }
    }
}
