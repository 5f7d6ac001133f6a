using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>A wrong MTU between a node and the others. These must copy long posts to each other, and get all traffic.</summary>
/// <param name="others">At least two.</param>
public sealed class LostLargePackets(string node, IReadOnlyList<string> others) : Fault
{
    /// <summary>A full packet has 1,500 bytes, and gossip stays below this.</summary>
    private const int LargestBytes = 1400;

    /// <summary>Random words of 37 bytes, which no compression gets into one packet.</summary>
    private const int Words = 200;

    public override string Story => $"packets over {LargestBytes} bytes between {node} and the other nodes are dropped for {Shown(Hold)}";

    public override Symptom Symptom => new("^cannot be reached from .*large packets", [node, .. others]);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        foreach (var (from, to) in CutWires.Between(node, others))
            await context.Wires.DropLargeAsync(from, to, LargestBytes, cancel);
        await context.Round.PostAsync(node, LongText());
    }

    public override async Task HoldAsync(FaultContext context, CancellationToken cancel)
    {
        await Task.Delay(Hold, cancel);
        var balancer = new BalancerSocket(context.Ring.BalancerSocket);
        await Task.WhenAll([
            .. others.Select(other =>
                context.ExpectAsync(
                    $"long posts on {other} get no copy",
                    async () => await context.Round.PostAsync(other, LongText()) is { Copies: > 0 },
                    cancel
                )
            ),
            context.ExpectAsync(
                $"the traffic does not go to exactly {string.Join(", ", others)}",
                () => Task.FromResult(ServesOthers(balancer)),
                cancel
            ),
        ]);
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.Wires.MendAsync(cancel);

    private static string LongText() => string.Concat(Enumerable.Range(0, Words).Select(_ => $" {Guid.NewGuid()}"));

    /// <summary>The list also has the server that lets requests wait.</summary>
    private bool ServesOthers(BalancerSocket balancer) =>
        balancer.Serving() is { } serving && !serving.Contains(node) && serving.IsSupersetOf(others);
}
