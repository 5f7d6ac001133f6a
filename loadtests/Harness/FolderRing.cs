using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Harness;

/// <summary>The ring in a folder. If it had to be started, disposing stops it. Only a new ring is deleted. In a ring that was
/// running, disposing starts the nodes again that a measurement has left killed or frozen.</summary>
/// <param name="keeps">A new ring is not deleted either.</param>
public sealed class FolderRing(string folder, bool keeps = false) : IAsyncDisposable
{
    private readonly bool _isNew = !File.Exists(Path.Combine(folder, "ring.json"));
    private readonly string _path = Path.GetFullPath(folder);
    private bool _wasStarted;
    private RingMember[] _running = [];

    /// <param name="options">Further options of <c>connect up</c>.</param>
    /// <exception cref="MeasurementException">The ring did not start.</exception>
    public async Task<RingUnderTest> OpenAsync(string engine, int nodes, int port, CancellationToken cancel, params string[] options)
    {
        if (_isNew || RingUnderTest.Open(_path).Nodes.All(n => n.Process("daemon") is null && n.Process("mysql") is null))
        {
            Console.WriteLine($"Starting {nodes} nodes with {engine} in {_path}");
            _wasStarted = true;
            string[] up = ["up", "--engine", engine, "--nodes", $"{nodes}", "--data", _path, "--port", $"{port}", "--detach", .. options];
            await ConnectCommand.RunAsync(TimeSpan.FromMinutes(6), cancel, up);
        }
        var ring = RingUnderTest.Open(_path);
        _running = _wasStarted ? [] : [.. ring.Nodes.Where(Runs)];
        return ring;
    }

    public async ValueTask DisposeAsync()
    {
        if (_wasStarted)
            await ConnectCommand.CleanUpAsync(_isNew && !keeps ? ["down", "--data", _path, "--wipe"] : ["down", "--data", _path]);
        foreach (var node in _running.Where(node => !Runs(node)))
            await ConnectCommand.CleanUpAsync(["start", node.Name, "--no-wait", "--data", _path]);
    }

    private static bool Runs(RingMember node) =>
        node.Processes.Count(p => ProcessUsage.TryRead(p.Pid) is { State: not 'T' }) == RingMember.Parts.Count;
}
