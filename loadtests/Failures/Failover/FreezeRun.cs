using System.Collections.Concurrent;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>One freeze of a whole node. Times are in ms.</summary>
/// <param name="FlowMs">As in <see cref="Round"/>.</param>
/// <param name="PageMs">The longest wait for a page, including the client's own repetitions.</param>
/// <param name="PostMs">The same for a post.</param>
public sealed record Freeze(string Victim, double FlowMs, double PageMs, double PostMs)
{
    public double WaitMs => Math.Max(PageMs, PostMs);
}

/// <summary>The results of one ring.</summary>
/// <param name="PostsPerSecond">At full load, without a fault.</param>
/// <param name="Posts">The posts that were acknowledged in that time.</param>
/// <param name="Repeated">The requests that HAProxy repeated in that time.</param>
/// <param name="Ledger">Of all posts, at full load and during the freezes.</param>
public sealed record FreezeNumbers(double PostsPerSecond, int Posts, long Repeated, IReadOnlyList<Freeze> Freezes, LedgerVerdict Ledger)
{
    public double RepeatedPerThousand => 1000.0 * Repeated / Posts;

    /// <summary>The value that nine of ten freezes do not exceed.</summary>
    public double NineOfTen(Func<Freeze, double> value) => new Percentiles(Freezes.Select(value))[90];
}

/// <summary>Puts a ring under full load, and then freezes its nodes in turn while people read and post.</summary>
/// <param name="environment">With it, <see cref="ConnectCommand"/> runs the programs of this ring.</param>
public sealed class FreezeRun(RingUnderTest ring, IReadOnlyDictionary<string, string> environment, TextWriter progress)
{
    /// <summary>The clients of the full load. Each sends its next post when it has an answer.</summary>
    public const int Clients = 128;

    /// <summary>Pages per second during the freezes, and as many posts.</summary>
    public const int Rate = 25;

    private const int WarmUpPages = 300;

    private static readonly FailoverOptions Options = new("node", KillSignal.Stop, Rounds: 0, Load: 0, Seed: 1);

    /// <summary>A node stays frozen for at least so long, so that its thaw ends nobody's wait.</summary>
    private static readonly TimeSpan FrozenFor = TimeSpan.FromSeconds(3.5);

    private readonly Ledger _ledger = new();

    /// <param name="warmUp">The time of full load before it is measured.</param>
    /// <param name="measured">The time for which it is measured.</param>
    public async Task<FreezeNumbers> RunAsync(TimeSpan warmUp, TimeSpan measured, int freezes, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        using var http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        await daemons.HealthyAsync(FailoverOptions.HealTimeout, cancel);
        var (topic, probes) = (await BoardTopic.CreateAsync(http, "Posts", cancel), await BoardTopic.CreateAsync(http, "Probes", cancel));
        await daemons.HealthyAsync(FailoverOptions.HealTimeout, cancel);
        var client = new PostingClient(http, topic.Id, _ledger);
        var (posts, repeated) = await FloodAsync(client, warmUp, measured, cancel);
        await progress.WriteLineAsync($"{posts / measured.TotalSeconds:0} posts a second; {repeated} of {posts} were repeated", cancel);

        // The full load has compiled only the code of posts.
        for (var page = 0; page < WarmUpPages; page++)
            await ReadAsync(http, cancel);

        var (random, found) = (new Random(Options.Seed), new List<Freeze>());
        var run = new RoundRun(ring, daemons, probes, new Uuid7(TimeProvider.System), Options);
        for (var number = 1; number <= freezes; number++)
        {
            var state = await daemons.HealthyAsync(FailoverOptions.HealTimeout, cancel);
            var victim = state.Ring.Order[(number - 1) % state.Ring.Order.Count];
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            var pages = SteadilyAsync(() => ReadAsync(http, cancel), stop.Token);
            var replies = SteadilyAsync(() => client.PostAsync(LedgerJudge.NewToken()), stop.Token);
            var round = await run.RunAsync(number, victim, state, TimeSpan.FromMilliseconds(random.Next(1000)), cancel);
            var rest = Clock.Milliseconds(Clock.Now, Clock.After(round.KilledAt, FrozenFor));
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(rest, 0)), cancel);
            await stop.CancelAsync();
            var flow = round.FlowMs ?? FailoverOptions.RoundTimeout.TotalMilliseconds;
            found.Add(new(victim, flow, Longest(await pages, round.KilledAt), Longest(await replies, round.KilledAt)));
            await progress.WriteLineAsync(
                $"{number}. {victim}: the flow pauses {flow:0} ms, a page waits {found[^1].PageMs:0} ms, a post {found[^1].PostMs:0} ms",
                cancel
            );
            await ConnectCommand.RunAsync(FailoverOptions.HealTimeout, environment, cancel, "start", victim, "--data", ring.Folder);
        }
        var ledger = await LedgerCheck.RunAsync(ring, topic.Id, _ledger, FailoverOptions.HealTimeout, cancel);
        return new(posts / measured.TotalSeconds, posts, repeated, found, ledger);
    }

    private static double Longest((long Sent, long Ended)[] requests, long since) =>
        requests.Where(r => r.Ended > since).Max(r => Clock.Milliseconds(r.Sent, r.Ended));

    /// <summary>A reader who gets no page asks again.</summary>
    private static async Task ReadAsync(HttpClient http, CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(PostingClient.Timeout, TimeSpan.FromMilliseconds(50), () => http.SucceedsAsync("/", cancel), cancel))
            throw new MeasurementException($"The front page did not come within {PostingClient.Timeout.TotalSeconds:0} s.");
    }

    /// <summary>Sends <see cref="Rate"/> requests a second, without waiting for the answers.</summary>
    private static async Task<(long Sent, long Ended)[]> SteadilyAsync(Func<Task> send, CancellationToken stop)
    {
        var (times, open) = (new ConcurrentQueue<(long, long)>(), new List<Task>());
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / Rate));
        while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
            open.Add(TimeAsync());
        await Task.WhenAll(open);
        return times.ToArray();

        async Task TimeAsync()
        {
            var sent = Clock.Now;
            await send();
            times.Enqueue((sent, Clock.Now));
        }
    }

    private async Task<(int Posts, long Repeated)> FloodAsync(
        PostingClient client,
        TimeSpan warmUp,
        TimeSpan measured,
        CancellationToken cancel
    )
    {
        var balancer = new BalancerSocket(ring.BalancerSocket);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var clients = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => PostAsync(stop.Token)));
        await Task.Delay(warmUp, cancel);
        var (posts, repeated) = (_ledger.Acknowledged.Count, balancer.Retries());
        await Task.Delay(measured, cancel);
        var counts = (_ledger.Acknowledged.Count - posts, balancer.Retries() - repeated);
        await stop.CancelAsync();
        await clients;
        return counts;

        async Task PostAsync(CancellationToken end)
        {
            while (!end.IsCancellationRequested)
                await client.PostAsync(LedgerJudge.NewToken());
        }
    }
}
