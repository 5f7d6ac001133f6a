using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns before the disk of the database server is so full that the daemon takes the node out of the ring (<see
/// cref="DiskWatch"/>). If the state folder is on another disk, it watches that too.</summary>
public sealed class DiskCheck(NodeSettings settings, TimeProvider time) : INodeCheck
{
    /// <summary>Below this multiple of <see cref="DatabaseSettings.MinFreeBytes"/>, 640 MiB by default, a single import can fill the
    /// disk.</summary>
    private const int Reserve = 10;

    /// <summary>The first warning comes when less than one in so many bytes or inodes is free.</summary>
    private const int LowShare = 10;

    /// <summary>A tenth of a large disk can last for years. With more than this, only the rate counts. 20 GiB.</summary>
    private const long AmpleBytes = 20L << 30;

    /// <summary>The same for inodes.</summary>
    private const long AmpleInodes = 500_000;

    /// <summary>With fewer inodes, the next binary log or temporary table can fail.</summary>
    private const long MinInodes = 16;

    /// <summary>Time to react on the next working day.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromHours(48);

    private readonly Dictionary<string, DiskForecast> _forecasts = [];
    private readonly long _began = time.GetTimestamp();

    public TimeSpan Every => TimeSpan.FromMinutes(1);

    private string? DataFolder => settings.Database.DataFolder is { } folder ? settings.Resolve(folder) : null;

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        string?[] folders = [DataFolder, settings.Resolve(settings.StateFolder)];
        var results = folders
            .OfType<string>()
            .Where(Directory.Exists)
            .Select(folder => (Folder: folder, Space: DiskSpace.Of(folder)))
            .DistinctBy(disk => (disk.Space.Id, disk.Space.Bytes))
            .Select(disk => Judge(disk.Folder, disk.Space))
            .ToList();
        return Task.FromResult(new CheckResult([.. results.SelectMany(r => r.Problems)], [.. results.SelectMany(r => r.Warnings)]));
    }

    internal CheckResult Judge(string folder, DiskSpace space)
    {
        RingProblem[] ofBytes = OfBytes(folder, space) is { } warning ? [warning] : [];
        if (space.Inodes <= 0 || space.FreeInodes < 0 || space.FreeInodes >= Math.Min(space.Inodes / LowShare, AmpleInodes))
            return new([], ofBytes);
        var reason = $"{space.FreeInodes} of {space.Inodes} inodes are free in {folder}, and each new file needs one";
        return space.FreeInodes < MinInodes
            ? new([Finding(ProblemKind.DiskFull, reason)], ofBytes)
            : new([], [.. ofBytes, Finding(ProblemKind.FewInodes, reason)]);
    }

    private RingProblem? OfBytes(string folder, DiskSpace space)
    {
        var (free, needed, hasData) = (space.FreeBytes, settings.Database.MinFreeBytes, folder == DataFolder);
        _forecasts.TryAdd(folder, new());
        var left = _forecasts[folder].Look(time.GetElapsedTime(_began), free, needed);
        if (hasData && free < needed)
            return null; // the node is out of the ring, and says so
        var when = left < Soon ? $", and at the current rate it is full in {Math.Ceiling(left.Value.TotalHours):0} h" : "";
        var then = hasData ? $". Below {needed >> 20} MiB, the node leaves the ring" : "";
        var reason = $"{free >> 20} MiB are free in {folder}{when}{then}";
        if (free < needed * Reserve || left < Soon)
            return Finding(ProblemKind.DiskAlmostFull, reason);
        return free < Math.Min(space.Bytes / LowShare, AmpleBytes) ? Finding(ProblemKind.DiskFillsUp, reason) : null;
    }

    private RingProblem Finding(ProblemKind kind, string reason) =>
        new(settings.Name, kind, reason, RingCommands.On(settings.Name, "delete other files on this disk, or enlarge it"));
}
