using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.CatchUp;

/// <summary>Lets the nodes of a ring of three fail and return, one after the other, while people post.</summary>
/// <param name="environment">The variables with which <c>connect</c> runs the ring's programs.</param>
/// <param name="missed">The posts that a node misses in the long absence.</param>
internal sealed class ReturnRun(RingUnderTest ring, IReadOnlyDictionary<string, string> environment, int missed, TextWriter progress)
{
    /// <summary>Posts per second during a return.</summary>
    public const int Rate = 100;

    /// <summary>They write the missed posts. With more, a transaction would hold more posts than it does on a real board.</summary>
    private const int Writers = 6;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(15),
        Away = TimeSpan.FromSeconds(2),
        After = TimeSpan.FromSeconds(3),
        Patience = TimeSpan.FromMinutes(5);

    /// <summary>In this order, each failure is the first that the node's successor remembers, so no hold-down is doubled.</summary>
    private static readonly (ReturnKind Kind, string Node)[] Turns =
    [
        (ReturnKind.Server, "n1"),
        (ReturnKind.Server, "n2"),
        (ReturnKind.ShortAbsence, "n3"),
        (ReturnKind.ShortAbsence, "n2"),
        (ReturnKind.ShortAbsence, "n1"),
        (ReturnKind.LongAbsence, "n3"),
        (ReturnKind.Server, "n2"),
    ];

    private readonly Ledger _ledger = new();

    public async Task<RingReturns> RunAsync(string name, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        using var http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        var topic = await BoardTopic.CreateAsync(http, "Posts while nodes return", cancel);
        await daemons.HealthyAsync(Patience, cancel);
        var client = new PostingClient(http, topic.Id, _ledger);
        var posts = Scenario.Create("posts", _ => client.PostAsync(LedgerJudge.NewToken())).WithMaxInFlight(60 * Rate);
        await LoadRunner.RunAsync(posts.WithLoad(LoadSimulation.Inject(Rate, WarmUp)), cancel);
        var returns = new List<NodeReturn>();
        foreach (var (kind, node) in Turns)
        {
            await daemons.HealthyAsync(Patience, cancel);
            var found = await ReturnAsync(kind, ring[node], posts, cancel);
            returns.Add(found);
            await progress.WriteLineAsync(
                $"  {kind}, {node}: traffic after {found.Traffic:0.00} s, longest wait {found.Wait:0.00} s",
                cancel
            );
        }
        await daemons.HealthyAsync(Patience, cancel);
        return new(name, returns, await LedgerCheck.RunAsync(ring, topic.Id, _ledger, Patience, cancel));
    }

    /// <summary>Runs a load until <paramref name="work"/> has ended.</summary>
    private static async Task<LoadResult> DuringAsync(Scenario load, Func<Task> work)
    {
        using var stop = new CancellationTokenSource();
        var running = LoadRunner.RunAsync(load, stop.Token);
        try
        {
            await work();
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
        return await running;
    }

    private static async Task UntilAsync(string what, Func<bool> condition, CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(Patience, CatchUpOptions.SampleInterval, () => Task.FromResult(condition()), cancel))
            throw new MeasurementException($"After {Patience.TotalMinutes:0} minutes, this is still not true: {what}.");
    }

    private async Task<NodeReturn> ReturnAsync(ReturnKind kind, RingMember node, Scenario posts, CancellationToken cancel)
    {
        foreach (var process in node.Running(kind == ReturnKind.Server ? ["mysql"] : RingMember.Parts))
            process.Send(KillSignal.Kill);
        await Task.Delay(Away, cancel);
        var enough = _ledger.Acknowledged.Count + missed;
        if (kind == ReturnKind.LongAbsence)
            await DuringAsync(posts.WithLoad(LoadSimulation.KeepConstant(Writers, Patience)), () =>
                UntilAsync($"{missed} posts are written", () => _ledger.Acknowledged.Count >= enough, cancel)
            );

        var begun = Clock.Now;
        Acknowledged? FirstPost() => _ledger.Acknowledged.FirstOrDefault(post => post.At > begun && post.BoardNode == node.Name);
        var load = await DuringAsync(posts.WithLoad(LoadSimulation.Inject(Rate, 2 * Patience)), async () =>
        {
            await ConnectCommand.RunAsync(Patience, environment, cancel, "start", node.Name, "--no-wait", "--data", ring.Folder);
            await UntilAsync($"{node.Name} gets traffic", () => FirstPost() is not null, cancel);
            await Task.Delay(After, cancel);
        });
        var started = node.Running(["mysql"])[0].StartedAt;
        return new(kind, node.Name, Clock.Milliseconds(started, FirstPost()!.At) / 1000, load.Latency.Max / 1000);
    }
}
