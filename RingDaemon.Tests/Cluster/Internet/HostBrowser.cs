using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Playwright;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A new browser with one tab on a host of its own. It accepts every certificate; curl checks them.</summary>
internal abstract class HostBrowser(NetworkHost host) : IAsyncDisposable
{
    /// <summary>A visitor gives up after this time.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(45);

    public NetworkHost Host => host;

    public static async Task<HostBrowser> ChromiumAsync(NetworkHost host)
    {
        var driver = await Playwright.CreateAsync();
        var browser = await driver.Chromium.LaunchAsync(
            new()
            {
                ExecutablePath = host.Script("chromium", $"exec '{host.Enter}' '{BrowserProgram.Path}' \"$@\""),
                Args = ["--no-sandbox", "--ignore-certificate-errors"],
            }
        );
        return new ChromiumTab(host, driver, await browser.NewPageAsync());
    }

    public static async Task<HostBrowser> FirefoxAsync(NetworkHost host)
    {
        const int Port = 2828;
        var home = host.Folder.Path;
        string[] command = ["env", $"HOME={home}", "firefox-esr", "--headless", "--marionette", "--profile", home];
        var tab = new FirefoxTab(host, await host.ServeAsync($"127.0.0.1:{Port}", command), host.Dial(Port));
        await tab.BeginAsync();
        return tab;
    }

    /// <summary>Returns when the page has loaded or failed, at the latest after <see cref="Patience"/>.</summary>
    /// <returns>Whether it has loaded.</returns>
    public abstract Task<bool> OpenAsync(string url);

    /// <summary>Runs the body of an asynchronous function in the page.</summary>
    /// <returns>Its result as text, or the error, as when the page was replaced meanwhile.</returns>
    public Task<string> RunAsync(string script) => EvaluateAsync($"(async () => {{ {script} }})().then(String)");

    public Task UntilAsync(string condition, TimeSpan? deadline = null) =>
        Eventually.IsTrueAsync(
            async () => await RunAsync($"return Boolean({condition})") == "true",
            async () => $"{condition}: {await RunAsync("return location + ' ' + document.body.innerText")}",
            TestInternet.Pause,
            deadline
        );

    /// <summary>The address of the machine that gets the requests of the page.</summary>
    public async Task<string> ServerAsync()
    {
        Assert.Equal("200", await RunAsync("return (await fetch('/health/live')).status"));
        return await host.LastServerAsync();
    }

    public abstract ValueTask DisposeAsync();

    protected abstract Task<string> EvaluateAsync(string expression);

    private sealed class ChromiumTab(NetworkHost host, IPlaywright driver, IPage page) : HostBrowser(host)
    {
        public override async Task<bool> OpenAsync(string url)
        {
            try
            {
                return await page.GotoAsync(url, new() { Timeout = (float)Patience.TotalMilliseconds }) is not null;
            }
            catch (Exception e) when (e is PlaywrightException or TimeoutException)
            {
                return false;
            }
        }

        public override async ValueTask DisposeAsync()
        {
            await page.Context.Browser!.CloseAsync();
            driver.Dispose();
        }

        protected override async Task<string> EvaluateAsync(string expression)
        {
            try
            {
                return await page.EvaluateAsync<string>(expression).WaitAsync(Patience);
            }
            catch (Exception e) when (e is PlaywrightException or TimeoutException)
            {
                return e.Message;
            }
        }
    }

    /// <summary>Playwright drives only its own build of Firefox. So this speaks Marionette, whose messages are LENGTH:JSON.</summary>
    private sealed class FirefoxTab(NetworkHost host, Process browser, Process line) : HostBrowser(host)
    {
        private int _calls;

        public async Task BeginAsync()
        {
            await ReadAsync(); // the greeting
            var wishes = new { acceptInsecureCerts = true, timeouts = new { pageLoad = (int)Patience.TotalMilliseconds } };
            Assert.Null((await CallAsync("NewSession", wishes)).Error);
        }

        public override async Task<bool> OpenAsync(string url) => (await CallAsync("Navigate", new { url })).Error is null;

        public override async ValueTask DisposeAsync()
        {
            browser.Kill(entireProcessTree: true);
            await Eventually.IsTrueAsync(() => browser.HasExited);
        }

        protected override async Task<string> EvaluateAsync(string expression)
        {
            var (error, result) = await CallAsync("ExecuteScript", new { script = $"return {expression}" });
            return error ?? $"{result?["value"]}";
        }

        private async Task<(string? Error, JsonNode? Result)> CallAsync(string command, object parameters)
        {
            var call = JsonSerializer.Serialize<object[]>([0, ++_calls, $"WebDriver:{command}", parameters]);
            await line.StandardInput.WriteAsync($"{call.Length}:{call}");
            var answer = await ReadAsync();
            return ((string?)answer[2]?["message"], answer[3]);
        }

        private async Task<JsonNode> ReadAsync()
        {
            var length = "";
            while (!length.EndsWith(':'))
                length += (char)(await ReadAsync(1))[0];
            return JsonNode.Parse(await ReadAsync(int.Parse(length.TrimEnd(':'), CultureInfo.InvariantCulture)))!;
        }

        private async Task<byte[]> ReadAsync(int count)
        {
            var bytes = new byte[count];
            await line.StandardOutput.BaseStream.ReadExactlyAsync(bytes).AsTask().WaitAsync(Patience * 3);
            return bytes;
        }
    }
}
