namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>Cuts network links and restores them.</summary>
/// <param name="what">A description.</param>
/// <param name="cuts">The directions that are cut.</param>
public sealed class CutWires(string what, IReadOnlyList<(string From, string To)> cuts) : Fault
{
    public override string Story => $"{what} for {Shown(Hold)}";

    public override Symptom Symptom => new("network", [.. cuts.SelectMany(c => new[] { c.From, c.To })]);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        foreach (var (from, to) in cuts)
            await context.Wires.CutAsync(from, to, cancel);
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.Wires.MendAsync(cancel);

    /// <summary>Both directions between one node and each of the others.</summary>
    public static IEnumerable<(string From, string To)> Between(string one, IEnumerable<string> others) =>
        others.SelectMany(other => new[] { (one, other), (other, one) });
}

/// <summary>Cuts and restores a node's network links several times.</summary>
public sealed class FlappingWires(string node, IReadOnlyList<(TimeSpan Down, TimeSpan Up)> flaps)
    : FlappingFault($"the network of {node} fails and returns", flaps)
{
    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.Wires.MendAsync(cancel);

    protected override async Task BreakAsync(FaultContext context, CancellationToken cancel)
    {
        foreach (var other in context.Ring.Nodes.Select(n => n.Name).Where(n => n != node).Append(Wires.Machine))
            await context.Wires.CutBothAsync(node, other, cancel);
    }
}

/// <summary>A firewall drops all UDP packets to a node.</summary>
public sealed class BlockedUdp(string node) : Fault
{
    public override string Story => $"UDP packets to {node} are dropped for {Shown(Hold)}";

    public override Symptom Symptom => new("UDP", node) { IsHarmless = true };

    public override Task BeginAsync(FaultContext context, CancellationToken cancel) => context.Wires.BlockUdpAsync(node, cancel);

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.Wires.MendAsync(cancel);
}
