using System.Diagnostics;
using Connect.Cli.Local;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>A real OpenID Connect provider. It sends a claim only for its scope, and only through UserInfo.</summary>
public sealed class OidcProvider : IAsyncDisposable
{
    private readonly int _port = Server.FreePort();
    private Process? _process;

    public string Url => $"http://127.0.0.1:{_port}";

    public SignInSettings Named(string name) =>
        new()
        {
            Name = name,
            Title = "Acme",
            Authority = Url,
            ClientId = "board",
            ClientSecret = "the secret of the board",
        };

    /// <summary>Does nothing if it runs.</summary>
    public async Task StartAsync(IEnumerable<string> redirects)
    {
        if (_process is not null)
            return;
        using var install = Start(Path.Combine(Programs.Repository, "scripts/get-javascript"), []);
        var faults = install.StandardError.ReadToEndAsync();
        var tools = (await install.StandardOutput.ReadToEndAsync()).Trim();
        Assert.True(tools.Length > 0, await faults);
        var script = Path.Combine(Programs.Repository, "BoardWeb.Tests/Stage/oidc-provider.mjs");
        _process = Start("node", [script, tools, $"{_port}", .. redirects]);
        faults = _process.StandardError.ReadToEndAsync();
        while (await _process.StandardOutput.ReadLineAsync().WaitAsync(Wait.Deadline) is { } line)
            if (line == "ready")
                return;
        Assert.Fail(await faults);
    }

    public async Task StopAsync()
    {
        using var process = _process;
        _process = null;
        process?.Kill();
        await (process?.WaitForExitAsync() ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private static Process Start(string program, string[] arguments) =>
        Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
}
