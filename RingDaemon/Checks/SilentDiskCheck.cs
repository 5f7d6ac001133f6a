using System.Globalization;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Health.Heartbeats;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Finds out that the database server waits for its disk. It still accepts connections then, but nobody can post. Neither a start
/// nor a restart helps, because a process cannot end while it waits for a disk.</summary>
public sealed class SilentDiskCheck(NodeSettings settings, OwnServerWatch own, BoardHeartbeats heartbeats) : INodeCheck
{
    /// <summary>A busy disk can need a second or two for a single request, for example during a backup. Five runs, one a second.</summary>
    private const int SilentRuns = 5;

    private IReadOnlyList<DiskWait> _waits = [];
    private int _runs;
    private int? _process;
    private Task<int?>? _reading;

    public TimeSpan Every => TimeSpan.FromSeconds(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (own.FaultBesidesTables is null && heartbeats.Current?.CannotWrite is null)
        {
            // Read now, because this thread would have to wait for a silent disk too.
            (_process, _waits, _runs) = (ServerProcess(), [], 0);
            return Task.FromResult(CheckResult.Passed);
        }
        // A daemon that started after the fault does not know the process yet. Reading its file may wait for the disk.
        _reading ??= Task.Run(ServerProcess, CancellationToken.None);
        if (_reading.IsCompleted)
            (_process, _reading) = (_reading.Result ?? _process, null);
        var now = _process is { } process ? DiskWait.Of(process) : [];
        DiskWait[] same = [.. _waits.Intersect(now)];
        _runs = same.Length > 0 ? _runs + 1 : 0;
        _waits = same.Length > 0 ? same : now;
        return Task.FromResult(_runs >= SilentRuns ? CheckResult.Problem(Problem()) : CheckResult.Passed);
    }

    private string? Folder => settings.Database.DataFolder is { } folder ? settings.Resolve(folder) : null;

    private RingProblem Problem() =>
        new(
            settings.Name,
            ProblemKind.SilentDisk,
            $"the database server waits for the disk of {Folder}, and a restart does not help",
            RingCommands.On(settings.Name, "find out with dmesg what is wrong with the disk. The node returns when the disk responds")
        )
        {
            IsCause = true,
        };

    /// <summary>Null if the server runs on another machine, or the daemon must not read its data folder.</summary>
    private int? ServerProcess()
    {
        try
        {
            return Folder is { } folder
                ? int.Parse(File.ReadAllText(Path.Combine(folder, OptionFile.ProcessFile)), CultureInfo.InvariantCulture)
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }
}
