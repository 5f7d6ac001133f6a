using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>Kills processes of a node (kill -9) and starts them again.</summary>
public sealed class KilledProcesses(string node, params string[] parts) : Fault
{
    public override string Story => $"kill -9 {string.Join(", ", parts)} of {node}; started again after {Shown(Hold)}";

    public override Symptom Symptom => Symptom.Down(node, parts);

    public override Task BeginAsync(FaultContext context, CancellationToken cancel) => context.KillAsync(node, cancel, parts);

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.StartAsync(node, cancel);
}

/// <summary>Stops processes of a node with SIGSTOP and continues them later.</summary>
public sealed class FrozenProcesses(string node, params string[] parts) : Fault
{
    public override string Story => $"SIGSTOP {string.Join(", ", parts)} of {node} for {Shown(Hold)}";

    public override Symptom Symptom => Symptom.Down(node, parts);

    public override Task BeginAsync(FaultContext context, CancellationToken cancel) =>
        context.SignalAsync(node, KillSignal.Stop, cancel, parts);

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) =>
        context.SignalAsync(node, KillSignal.Continue, cancel, parts);
}

/// <summary>Kills a server several times, a second or two after each start.</summary>
public sealed class FlappingServer(string node, IReadOnlyList<(TimeSpan Down, TimeSpan Up)> flaps)
    : FlappingFault($"mysqld of {node} is killed and started", flaps)
{
    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.StartAsync(node, cancel);

    protected override Task BreakAsync(FaultContext context, CancellationToken cancel) => context.KillAsync(node, cancel, "mysql");
}

/// <summary>Kills a server, and shortly after that the daemon of its replica, which is then changing its source.</summary>
public sealed class CrashWhileRepointing(string predecessor, string successor, TimeSpan after) : Fault
{
    public override string Story =>
        $"kill -9 mysqld of {predecessor}, {after.TotalMilliseconds:0} ms later the daemon of {successor}, which replicates from it; "
        + $"both started again after {Shown(Hold)}";

    public override Symptom Symptom => Symptom.Down(predecessor, "mysql");

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        var (server, daemon) = (context.Ring[predecessor].Process("mysql"), context.Ring[successor].Process("daemon"));
        server?.Send(KillSignal.Kill);
        var due = Load.Clock.After(Load.Clock.Now, after);
        while (Load.Clock.Now < due)
            Thread.SpinWait(50); // a thread pool delay would be less exact than the random delay
        daemon?.Send(KillSignal.Kill);
        await context.KillAsync(predecessor, cancel, "mysql");
        await context.KillAsync(successor, cancel, "daemon");
    }

    public override async Task RepairAsync(FaultContext context, CancellationToken cancel)
    {
        await context.StartAsync(successor, cancel);
        await context.StartAsync(predecessor, cancel);
    }
}

/// <summary>Kills the load balancer.</summary>
public sealed class KilledBalancer(IReadOnlyList<string> nodes) : Fault
{
    public override string Story => $"kill -9 HAProxy; started again after {Shown(Hold)}";

    public override Symptom Symptom =>
        new("^the load balancer does not answer|^start the load balancer", ["", .. nodes]) { IsRepairedByDaemon = true };

    public override Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        context.Balancer?.Send(KillSignal.Kill);
        return Task.CompletedTask;
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) =>
        context.StartAsync(context.Ring.Nodes[0].Name, cancel);
}

/// <summary>Simulates a power failure: kills all processes at once and starts them together.</summary>
public sealed class PowerLoss : Fault
{
    public override string Story => $"kill -9 of every process of the ring; ./connect up after {Shown(Hold)}";

    public override Symptom? Symptom => null;

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        var all = context.Ring.Nodes.SelectMany(n => n.Processes).Append(context.Balancer).OfType<RingProcess>().ToArray();
        foreach (var process in all)
            process.Send(KillSignal.Kill);
        await FaultContext.UntilAsync(() => !all.Any(p => p.IsAlive), TimeSpan.FromSeconds(30), "every process to end", cancel);
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.ConnectAsync(cancel, "up", "--detach");
}

/// <summary>Runs a node's daemon and board with a clock that is an hour wrong.</summary>
public sealed class WrongClock(string node, TimeSpan off) : Fault
{
    public override string Story => $"the clock of {node}'s daemon and board is wrong by {off.TotalSeconds:+0;-0} s for {Shown(Hold)}";

    public override Symptom Symptom => new("clock", node);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        await context.KillAsync(node, cancel, "daemon", "web");
        var wrong = new Dictionary<string, string> { ["CONNECT__ClockOffsetSeconds"] = $"{off.TotalSeconds:0}" };
        await context.ConnectAsync(wrong, cancel, "start", node, "--no-wait");
    }

    public override async Task RepairAsync(FaultContext context, CancellationToken cancel)
    {
        await context.KillAsync(node, cancel, "daemon", "web");
        await context.StartAsync(node, cancel);
    }
}
