using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Crawlers;

/// <summary>A control group (cgroup) with a limit for memory, like that of a container. It needs root.</summary>
internal sealed class MemoryLimit : IDisposable
{
    private const string Root = "/sys/fs/cgroup";

    private readonly string _folder;
    private readonly bool _isVersion1;

    /// <exception cref="MeasurementException">The group cannot be created.</exception>
    public MemoryLimit(int mebibytes)
    {
        // In version 1, it is inside the group of this process, whose limit stays in force. Version 2 does not allow that.
        var own = File.ReadLines("/proc/self/cgroup").Select(line => line.Split(':', 3)).FirstOrDefault(parts => parts[1] == "memory");
        _isVersion1 = own is not null;
        _folder = Path.Join(own is null ? Root : $"{Root}/memory{own[2]}", $"connect-crowd-{Environment.ProcessId}");
        try
        {
            Directory.CreateDirectory(_folder);
            File.WriteAllText(FileOf("memory.limit_in_bytes", "memory.max"), $"{(long)mebibytes << 20}");
            if (FileOf("memory.swappiness", "memory.swap.max") is var swap && File.Exists(swap))
                File.WriteAllText(swap, "0");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MeasurementException($"A limit for memory needs root and control groups: {e.Message}", e);
        }
    }

    /// <summary>A line that moves its shell into the group.</summary>
    public string Entering => $"echo $$ >'{_folder}/cgroup.procs'";

    /// <summary>Its processes must have ended.</summary>
    public void Dispose()
    {
        try
        {
            Directory.Delete(_folder);
        }
        catch (IOException e)
        {
            Console.Error.WriteLine(e.Message);
        }
    }

    private string FileOf(string version1, string version2) => Path.Combine(_folder, _isVersion1 ? version1 : version2);
}
