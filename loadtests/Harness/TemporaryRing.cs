using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Harness;

/// <summary>A new ring in a temporary folder. Disposing kills its processes and deletes it.</summary>
public sealed class TemporaryRing : IAsyncDisposable
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(5);

    private readonly string _folder = Directory.CreateTempSubdirectory("connect-measure-").FullName;
    private RingUnderTest? _ring;

    /// <summary>Further variables of its commands, like <c>CONNECT_PROGRAM</c> for another release.</summary>
    public Dictionary<string, string> Environment { get; init; } = [];

    /// <summary>Before the start, it can get the files of a stopped ring.</summary>
    public string Folder => _folder;

    /// <exception cref="MeasurementException">The ring did not start.</exception>
    public Task<RingUnderTest> StartAsync(Engine engine, int nodes, int port, CancellationToken cancel) =>
        StartAsync(engine, nodes, port, [], cancel);

    /// <param name="options">Further options of <c>connect up</c>.</param>
    /// <exception cref="MeasurementException">The ring did not start.</exception>
    public Task<RingUnderTest> StartAsync(Engine engine, int nodes, int port, string[] options, CancellationToken cancel) =>
        RunAsync(
            cancel,
            ["up", "--engine", engine.ToString().ToLowerInvariant(), "--nodes", $"{nodes}", "--port", $"{port}", "--detach", .. options]
        );

    /// <summary>Adds a node, and returns when it has the data and is alive.</summary>
    /// <exception cref="MeasurementException">The node did not join.</exception>
    public Task<RingUnderTest> JoinAsync(CancellationToken cancel) => RunAsync(cancel, "join");

    /// <summary>Stops the ring cleanly. Its files remain until it is disposed.</summary>
    public Task StopAsync(CancellationToken cancel) => RunAsync(cancel, "down");

    public async ValueTask DisposeAsync()
    {
        // The data is not needed any more, and a clean shutdown takes many seconds.
        foreach (var process in _ring?.Nodes.SelectMany(n => n.Processes) ?? [])
            process.Send(KillSignal.Kill);
        try
        {
            await ConnectCommand.RunAsync(CommandTimeout, Environment, CancellationToken.None, "down", "--wipe", "--data", _folder);
            if (Directory.Exists(_folder))
                Directory.Delete(_folder, recursive: true);
        }
        catch (Exception e) when (e is MeasurementException or IOException)
        {
            await Console.Error.WriteLineAsync(e.Message);
        }
    }

    private async Task<RingUnderTest> RunAsync(CancellationToken cancel, params string[] command)
    {
        await ConnectCommand.RunAsync(CommandTimeout, Environment, cancel, [.. command, "--data", _folder]);
        return _ring = RingUnderTest.Open(_folder);
    }
}
