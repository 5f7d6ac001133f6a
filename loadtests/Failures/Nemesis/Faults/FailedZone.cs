using System.Net;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>A zone loses its network while people in it post, and then its power. Before it returns, the other zone must have all posts
/// with status 201, and take new ones.</summary>
/// <param name="node">A node of that zone.</param>
/// <param name="power">From the loss of the network to that of the power.</param>
public sealed class FailedZone(string node, TimeSpan power) : Fault
{
    /// <summary>Between two posts on one node of the zone.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public override string Story =>
        $"the zone of {node} loses its network, and {Shown(power)} later its power; both return after {Shown(Hold)}";

    public override Symptom Symptom => Symptom.Down(node);

    /// <summary>The number of posts that none of the compared nodes has. The others get a post only when the ring is closed.</summary>
    public static int OnNoNode(LedgerVerdict verdict) =>
        verdict.Lost.CountBy(lost => lost.Token).Count(post => post.Value == verdict.Nodes.Count);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        var (inside, near) = (Divide(context).Inside.Nodes, await context.Wires.AddNearClientAsync(cancel));
        using var stop = new CancellationTokenSource();
        var posting = Task.WhenAll(inside.Select(member => PostAsync(context.Round, member.Name, near, stop.Token)));
        try
        {
            await context.Wires.CutZoneAsync(ZoneOf(context), cancel);
            await Task.Delay(power, cancel);
            await Task.WhenAll(inside.Select(member => context.KillAsync(member.Name, cancel)));
        }
        finally
        {
            await stop.CancelAsync();
            await posting;
        }
    }

    public override async Task HoldAsync(FaultContext context, CancellationToken cancel)
    {
        await Task.Delay(Hold, cancel);
        var (outside, round, promised) = (Divide(context).Outside, context.Round, new Ledger());
        foreach (var name in outside.Nodes.Select(member => member.Name))
            await context.ExpectAsync($"{name} takes no posts", async () => await round.PostAsync(name) is not null, cancel);
        foreach (var post in round.Ledger.Acknowledged.Where(post => post.Status == 201))
            promised.Add(post);
        var verdict = await LedgerCheck.RunAsync(outside, round.Topic, promised, TimeSpan.Zero, cancel);
        if (OnNoNode(verdict) is > 0 and var missing)
            context.Violate($"{missing} of {verdict.Acknowledged} posts with status 201 are only in the failed zone {ZoneOf(context)}");
    }

    public override async Task RepairAsync(FaultContext context, CancellationToken cancel)
    {
        await context.Wires.MendAsync(cancel);
        foreach (var member in Divide(context).Inside.Nodes)
            await context.StartAsync(member.Name, cancel);
    }

    private static async Task PostAsync(RoundLoad round, string board, IPAddress from, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await round.PostAsync(board, from: from);
            await Task.Delay(Pause, CancellationToken.None);
        }
    }

    private string ZoneOf(FaultContext context) => context.Ring[node].Settings.Zone;

    private (RingUnderTest Inside, RingUnderTest Outside) Divide(FaultContext context) => context.Ring.Divide(ZoneOf(context));
}
