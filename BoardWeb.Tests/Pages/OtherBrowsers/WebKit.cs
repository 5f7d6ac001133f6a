using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>WebKitGTK, which stands in for Safari.</summary>
internal sealed class WebKit : DrivenBrowser
{
    /// <summary>It cannot run without a screen. This one has only an abstract socket, which belongs to the network namespace.</summary>
    private static readonly string Commands = $"""
        Xvfb -displayfd 3 -nolock -nolisten unix -extension GLX -screen 0 1280x900x24 3>display &
        until [ -s display ]; do sleep 0.2; done
        DISPLAY=:$(cat display) WEBKIT_DISABLE_COMPOSITING_MODE=1 WebKitWebDriver --host=127.0.0.1 --port={BrowserNetwork.DriverPort}
        """;

    private readonly HttpClient _driver;
    private string _session = "";

    public WebKit(Uri board)
        : base(new(board, Commands))
    {
        var sockets = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => Network.ConnectToDriverAsync() };
        _driver = new(sockets) { BaseAddress = new($"http://127.0.0.1:{BrowserNetwork.DriverPort}"), Timeout = 2 * Deadline };
    }

    public override async Task BeginAsync() =>
        _session = $"session/{(await CallAsync("NewSession", "session", new { capabilities = new { } }))!["sessionId"]}/";

    public override void Dispose()
    {
        _driver.Dispose();
        base.Dispose();
    }

    protected override async Task<JsonNode?> CallAsync(string name, string path, object parameters)
    {
        var call = JsonSerializer.Serialize(parameters);
        using var content = new StringContent(call, Encoding.UTF8, "application/json");
        using var answer = await _driver.PostAsync(_session + path, content);
        var value = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["value"];
        return answer.IsSuccessStatusCode ? value : throw new InvalidOperationException($"{name} {call}: {value}");
    }
}
