using Connect.LoadTests.Ring;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>Steps the wall clock of running nodes, and corrects it.</summary>
/// <param name="node">Null for all nodes. The ring then takes the wrong time, and writes rows with it.</param>
public sealed class SteppedClock(string? node, TimeSpan step) : Fault
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Much less than any step, and more than a request takes.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    public override string Story =>
        $"{(node is null ? "all clocks jump" : $"the clock of {node} jumps")} {step.Duration().TotalHours:0} h "
        + $"{(step > TimeSpan.Zero ? "ahead" : "back")}; corrected after {Shown(Hold)}";

    public override bool AwaitsRights => true;

    public override Symptom Symptom => node is null ? new("the clocks jumped", "") { IsHarmless = true } : new("clock", node);

    public override Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        Set(context, step);
        return Task.CompletedTask;
    }

    public override async Task RepairAsync(FaultContext context, CancellationToken cancel)
    {
        Set(context, TimeSpan.Zero);
        using var daemons = new DaemonApi(context.Ring);
        foreach (var member in context.Ring.Nodes)
            await Poll.UntilAsync($"{member.Name} uses the corrected time", () => IsRightAsync(member), cancel);

        async Task<bool> IsRightAsync(RingMember member) =>
            await daemons.GetAsync<ClockReport>(member, "/v1/clock", RequestTimeout, cancel) is { } clock
            && (clock.Now - DateTimeOffset.UtcNow).Duration() < Tolerance;
    }

    private void Set(FaultContext context, TimeSpan ahead)
    {
        var clocks = context.Clocks ?? throw new InvalidOperationException("The ring was started without stepped clocks.");
        foreach (var member in context.Ring.Nodes.Where(n => node is null || n.Name == node))
            clocks.Set(member.Name, ahead);
    }
}
