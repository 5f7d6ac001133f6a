using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Ring;

namespace Connect.Cli.Machines;

/// <summary>The processes of one of the node's programs at one moment.</summary>
/// <param name="Main">The process that systemd or the supervisor watches. If it ends, they end the others and start it again.</param>
/// <param name="Samples">That of <paramref name="Main"/> first.</param>
internal sealed record ServiceProcesses(ProcessIdentity Main, IReadOnlyList<ProcessSample> Samples)
{
    public static string UnitOf(NodeProgram program) =>
        program switch
        {
            NodeProgram.Daemon => Installation.DaemonService,
            NodeProgram.Database => Installation.DatabaseService,
            NodeProgram.Balancer => Installation.BalancerService,
            _ => Installation.BoardService,
        };

    /// <returns>Null unless its service runs. One that is being stopped has a deadline of its own.</returns>
    public static async Task<ServiceProcesses?> OfAsync(NodeProgram program, CancellationToken cancel)
    {
        if (await MainAsync(UnitOf(program), cancel) is not { } main || ProcessSample.Of(main.Pid, withThreads: true) is not { } sample)
            return null;
        // HAProxy's main process only waits for its workers.
        var workers = program == NodeProgram.Balancer ? ProcessTable.Pids().Where(id => ProcessSample.Of(id)?.Parent == main.Pid) : [];
        return new(main, [sample, .. workers.Select(id => ProcessSample.Of(id, withThreads: true)).OfType<ProcessSample>()]);
    }

    /// <inheritdoc cref="ProcessSample.ExcuseSince"/>
    public Excuse ExcuseSince(ServiceProcesses? before, TimeSpan elapsed) =>
        Samples.Max(now => now.ExcuseSince(before?.Samples.FirstOrDefault(then => then.Identity == now.Identity), elapsed));

    /// <summary>One line for all threads of a process that do the same.</summary>
    public IEnumerable<string> DescribeThreads() =>
        Samples.SelectMany(sample =>
            sample
                .Threads.CountBy(thread => thread)
                .Select(same =>
                    $"process {sample.Identity.Split(' ')[0]}: {same.Value} x {same.Key.Name}, state {same.Key.State} in {same.Key.WaitsIn}"
                )
        );

    private static async Task<ProcessIdentity?> MainAsync(string unit, CancellationToken cancel)
    {
        if (Installation.IsForeground)
        {
            var service = new SupervisedService(unit);
            return File.Exists(service.WantedFile) && !File.Exists(service.ReloadFile) ? service.Process.Running : null;
        }
        var id = await Services.RunAsync(["systemctl", "show", "--value", "--property", "MainPID", unit], cancel);
        return await Services.IsRunningAsync(unit, cancel) ? ProcessIdentity.Of(int.Parse(id)) : null;
    }
}
