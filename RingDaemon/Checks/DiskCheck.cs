using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns before the disk of the database server is so full that the daemon takes the node out of the ring (<see
/// cref="DiskWatch"/>).</summary>
public sealed class DiskCheck(NodeSettings settings, TimeProvider time) : INodeCheck
{
    /// <summary>Below this multiple of <see cref="DatabaseSettings.MinFreeBytes"/>, 640 MiB by default, a single import can fill the
    /// disk.</summary>
    private const int Reserve = 10;

    /// <summary>Time to react on the next working day.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromHours(48);

    private readonly DiskForecast _forecast = new();
    private readonly long _began = time.GetTimestamp();

    public TimeSpan Every => TimeSpan.FromMinutes(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (settings.Database.DataFolder is not { } folder || !Directory.Exists(settings.Resolve(folder)))
            return Task.FromResult(CheckResult.Passed);
        return Task.FromResult(Judge(settings.Resolve(folder), new DriveInfo(settings.Resolve(folder)).AvailableFreeSpace));
    }

    internal CheckResult Judge(string folder, long free)
    {
        var needed = settings.Database.MinFreeBytes;
        var left = _forecast.Look(time.GetElapsedTime(_began), free, needed);
        if (free < needed || (free >= needed * Reserve && !(left < Soon))) // below the minimum, the node is out of the ring and says so
            return CheckResult.Passed;
        var when = left < Soon ? $", and at the current rate it is full in {Math.Ceiling(left.Value.TotalHours):0} h" : "";
        return CheckResult.Warning(
            new(
                settings.Name,
                ProblemKind.DiskAlmostFull,
                $"{free >> 20} MiB are free in {folder}{when}. Below {needed >> 20} MiB, the node leaves the ring",
                RingCommands.On(settings.Name, "delete other files on this disk, or enlarge it")
            )
        );
    }
}
