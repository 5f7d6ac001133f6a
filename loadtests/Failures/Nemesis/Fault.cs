namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>A fault with all its details.</summary>
public abstract class Fault
{
    /// <summary>A description of what is done.</summary>
    public abstract string Story { get; }

    /// <summary>How long it lasts.</summary>
    public required TimeSpan Hold { get; init; }

    /// <summary>Whether a disk's data is lost. Posts that only that node had (answered with 202) may then be missing.</summary>
    public virtual bool LosesDisk => false;

    /// <summary>Whether it lasts until rights were changed during it. Others end on time, also if such a request hangs.</summary>
    public virtual bool AwaitsRights => false;

    /// <summary>The node that cannot save posts meanwhile; null if there is none, or if that is not measured.</summary>
    public virtual BlockedNode? Blocks => null;

    /// <summary>What <c>status</c> must say meanwhile; null if the fault changes too quickly, or if no daemon runs.</summary>
    public abstract Symptom? Symptom { get; }

    public abstract Task BeginAsync(FaultContext context, CancellationToken cancel);

    /// <summary>Runs while the fault lasts. By default it only waits.</summary>
    public virtual Task HoldAsync(FaultContext context, CancellationToken cancel) => Task.Delay(Hold, cancel);

    /// <summary>Removes the cause, and does what an operator would have to do. It does not have to wait for a healthy ring.</summary>
    public abstract Task RepairAsync(FaultContext context, CancellationToken cancel);

    protected static string Shown(TimeSpan span) =>
        span < TimeSpan.FromSeconds(1) ? $"{span.TotalMilliseconds:0} ms" : $"{span.TotalSeconds:0.0} s";
}

/// <summary>A fault that begins and ends several times.</summary>
/// <param name="what">A description of one flap.</param>
public abstract class FlappingFault(string what, IReadOnlyList<(TimeSpan Down, TimeSpan Up)> flaps) : Fault
{
    public override string Story =>
        $"{what} {flaps.Count} times: {string.Join(", ", flaps.Select(f => $"{Shown(f.Down)} down, {Shown(f.Up)} up"))}";

    public override Symptom? Symptom => null;

    public override Task BeginAsync(FaultContext context, CancellationToken cancel) => Task.CompletedTask;

    public override async Task HoldAsync(FaultContext context, CancellationToken cancel)
    {
        foreach (var (down, up) in flaps)
        {
            await BreakAsync(context, cancel);
            await Task.Delay(down, cancel);
            await RepairAsync(context, cancel);
            await Task.Delay(up, cancel);
        }
    }

    protected abstract Task BreakAsync(FaultContext context, CancellationToken cancel);
}

/// <summary>A kind of fault.</summary>
/// <param name="Name">The name on the command line and in reports.</param>
/// <param name="What">What it breaks, for reports and help.</param>
/// <param name="Create">Creates a random fault of this kind.</param>
public sealed record FaultKind(string Name, string What, Func<FaultRandom, Fault> Create)
{
    /// <summary>The minimum number of nodes.</summary>
    public int Nodes { get; init; } = 2;

    /// <summary>The number of zones of a ring on which it can occur.</summary>
    public int Zones { get; init; } = 1;

    /// <summary>Whether the ring must be started with <see cref="Ring.SteppedClocks"/>.</summary>
    public bool StepsClocks { get; init; }
}
