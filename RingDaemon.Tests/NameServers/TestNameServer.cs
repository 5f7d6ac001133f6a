using System.Net;
using System.Net.NetworkInformation;
using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.NameServers;

/// <summary>A real gdnsd on loopback.</summary>
internal sealed class TestNameServer(string address, int port) : IAsyncDisposable
{
    public const string Board = "board.example.test";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(15);

    private static readonly Lazy<Task<Tool.Result>> Fetched = new(() =>
        Tool.RunAsync([Path.Combine(Programs.Repository, "scripts/get-gdnsd")], Deadline, CancellationToken.None)
    );

    private readonly TemporaryFolder _folder = new();
    private ProcessHandle? _process;

    public string Log => File.ReadAllText(_folder.At("log"));

    /// <summary>The folder with gdnsd and dig.</summary>
    public static async Task<string> ProgramsAsync()
    {
        var (exitCode, output) = await Fetched.Value;
        Assert.True(exitCode == 0, output);
        return output.Trim().Split('\n')[^1];
    }

    /// <param name="reloads">Starts it as the service does.</param>
    public Task StartAsync(DnsPlan plan, bool reloads = false)
    {
        Write(plan);
        return RunAsync(reloads);
    }

    /// <summary>Serves the zone above <see cref="Board"/>. For the names in it, it also stands in for a resolver.</summary>
    public Task StartParentAsync(string records)
    {
        var options = $"listen => \"{address}:{port}\", run_dir => \"{_folder.At("run")}\", state_dir => \"{_folder.At("run")}\"";
        SecretFile.Write(_folder.At("config"), $"options => {{ {options} }}\n");
        SecretFile.Write(_folder.At("zones/example.test"), $"@ 60 SOA ns hostmaster 1 60 60 60 60\n@ NS ns\nns A {address}\n{records}\n");
        return RunAsync(reloads: false);
    }

    public void Reload(DnsPlan plan)
    {
        Write(plan);
        _process!.Identity.Send(Signal.User2);
    }

    public async Task<DigAnswer?> AskAsync(string name, string type, params string[] options) =>
        await new Dig($"{await ProgramsAsync()}/dig", port).AskAsync(address, name, type, options, CancellationToken.None);

    /// <summary>The board's addresses of both families, sorted.</summary>
    public async Task<string> AnswerAsync(params string[] options)
    {
        DigAnswer?[] answers = [await AskAsync(Board, "A", options), await AskAsync(Board, "AAAA", options)];
        return string.Join(' ', answers.SelectMany(one => one?.Of($"{Board}.", "A", "AAAA") ?? ["silent"]).Order(StringComparer.Ordinal));
    }

    /// <summary>Waits for an answer, because a health check can be late on a busy machine.</summary>
    public async Task AnswersAsync(string expected, params string[] options)
    {
        var last = "";
        await Eventually.IsTrueAsync(
            async () => (last = await AnswerAsync(options)) == expected,
            () => $"The answer is '{last}', not '{expected}'.",
            TimeSpan.FromMilliseconds(500)
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
            await _process.StopAsync(TimeSpan.FromMinutes(1));
        _folder.Dispose();
    }

    private void Write(DnsPlan plan)
    {
        var here = plan with { Listen = [address], Settings = plan.Settings with { Port = port } };
        foreach (var (path, text) in GdnsdFiles.Of(here, _folder.At("run")))
            SecretFile.Write(_folder.At(path), text);
    }

    private async Task RunAsync(bool reloads)
    {
        var gdnsd = $"{await ProgramsAsync()}/gdnsd";
        string[] command = reloads ? [Programs.Configuration("run-gdnsd"), gdnsd, _folder.Path] : [gdnsd, "-c", _folder.Path, "start"];
        _process = ProcessHandle.Start(new(command, _folder.At("log"), _folder.Path), new(_folder.At("pid")));
        await Eventually.IsTrueAsync(() =>
        {
            if (!_process.IsAlive)
                Assert.Fail(Log);
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Contains(new(IPAddress.Parse(address), port));
        });
    }
}
