namespace Connect.LoadTests.Ring;

/// <summary>The ring in a folder. If it had to be started, disposing stops it. Only a new ring is deleted.</summary>
/// <param name="keeps">A new ring is not deleted either.</param>
public sealed class FolderRing(string folder, bool keeps = false) : IAsyncDisposable
{
    private readonly bool _isNew = !File.Exists(Path.Combine(folder, "ring.json"));
    private readonly string _path = Path.GetFullPath(folder);
    private bool _wasStarted;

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
        return RingUnderTest.Open(_path);
    }

    public async ValueTask DisposeAsync()
    {
        string[] down = _isNew && !keeps ? ["down", "--data", _path, "--wipe"] : ["down", "--data", _path];
        try
        {
            if (_wasStarted)
                await ConnectCommand.RunAsync(TimeSpan.FromMinutes(2), CancellationToken.None, down);
        }
        catch (MeasurementException e)
        {
            await Console.Error.WriteLineAsync(e.Message);
        }
    }
}
