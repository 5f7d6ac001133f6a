using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Harness;

/// <summary>Steps the wall clocks of single nodes of a local ring while they run: of the database server, the daemon and the board. The
/// machine's clock is not changed. Needs a C compiler.</summary>
public sealed class SteppedClocks : IDisposable
{
    private const string Source = "stepped-clock.c";

    private readonly string _folder = Directory.CreateTempSubdirectory("connect-clocks-").FullName;

    private SteppedClocks() { }

    /// <summary>For every command that starts processes of nodes, like <c>up</c> and <c>start</c>.</summary>
    public IReadOnlyDictionary<string, string> Environment =>
        new Dictionary<string, string> { ["LD_PRELOAD"] = Library, ["CONNECT_CLOCKS"] = _folder };

    private string Library => Path.Combine(_folder, "stepped-clock.so");

    /// <param name="nodes">The names of the nodes. Their clocks are right at first.</param>
    /// <exception cref="MeasurementException">The library cannot be compiled.</exception>
    public static async Task<SteppedClocks> CreateAsync(IEnumerable<string> nodes, CancellationToken cancel)
    {
        var clocks = new SteppedClocks();
        try
        {
            await clocks.CompileAsync(cancel);
            foreach (var node in nodes)
                clocks.Set(node, TimeSpan.Zero);
            return clocks;
        }
        catch
        {
            clocks.Dispose();
            throw;
        }
    }

    /// <summary>Sets how far the clock of a node is ahead, in whole seconds. It applies at once, and also after a restart.</summary>
    public void Set(string node, TimeSpan ahead)
    {
        // In place, because running processes have mapped the file.
        using var file = File.OpenHandle(Path.Combine(_folder, $"{node}.seconds"), FileMode.OpenOrCreate, FileAccess.Write);
        RandomAccess.Write(file, BitConverter.GetBytes((long)ahead.TotalSeconds), 0);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task CompileAsync(CancellationToken cancel)
    {
        var source = Path.Combine(_folder, Source);
        var embedded = typeof(SteppedClocks).Assembly.GetManifestResourceStream(Source)
            ?? throw new MeasurementException($"This build lacks {Source}. Build the load tests again.");
        using (var text = new StreamReader(embedded))
            await File.WriteAllTextAsync(source, await text.ReadToEndAsync(cancel), cancel);
        await SystemProgram.RunAsync("cc", cancel, "-shared", "-fPIC", "-O2", "-o", Library, source);
    }
}
