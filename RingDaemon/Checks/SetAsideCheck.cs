using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;

namespace Connect.RingDaemon.Checks;

/// <summary>Reminds of the data that repairs and new set-ups have set aside. No erasure reaches it. It can have rows that no node has, so
/// only an operator deletes it.</summary>
public sealed class SetAsideCheck(NodeSettings settings, TimeProvider time) : INodeCheck
{
    /// <summary>In days. Binary logs keep erased text for as long.</summary>
    private const int Days = 7;

    public TimeSpan Every => TimeSpan.FromMinutes(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var before = time.GetUtcNow().UtcDateTime.AddDays(-Days);
        string[] old = [.. Copies().Where(copy => copy.LastWriteTimeUtc < before).Select(Place).Distinct().Order(StringComparer.Ordinal)];
        return Task.FromResult(
            old.Length == 0
                ? CheckResult.Passed
                : CheckResult.Warning(
                    new(
                        settings.Name,
                        ProblemKind.SetAsideData,
                        $"posts and accounts that were erased later are still in these copies, which are more than {Days} days old: "
                            + string.Join(", ", old),
                        RingCommands.On(settings.Name, "delete them, unless the board lacks rows that they have")
                    )
                )
        );
    }

    /// <summary>One repair can write many files, so their folder is named.</summary>
    private static string Place(FileSystemInfo copy) => copy is FileInfo file ? file.DirectoryName! : copy.FullName;

    private IEnumerable<FileSystemInfo> Copies()
    {
        var state = settings.Resolve(settings.StateFolder);
        var data = settings.Database.DataFolder is { } folder ? Beside(settings.Resolve(folder), ".damaged*") : [];
        return [.. data, .. Beside(state, ".old-*"), .. In(Path.Combine(state, ConflictResolver.Folder), "*.jsonl")];
    }

    private static FileSystemInfo[] Beside(string folder, string ending)
    {
        var path = Path.TrimEndingDirectorySeparator(folder);
        return In(Path.GetDirectoryName(path), Path.GetFileName(path) + ending);
    }

    private static FileSystemInfo[] In(string? folder, string pattern) =>
        Directory.Exists(folder)
            ? new DirectoryInfo(folder).GetFileSystemInfos(pattern, new EnumerationOptions { IgnoreInaccessible = true })
            : [];
}
