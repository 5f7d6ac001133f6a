using System.Collections.Concurrent;
using System.Net;
using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Zones;

/// <summary>Lets the zones of a ring in network namespaces fail in turn: first the network, then the power. People post through the load
/// balancer, which the zone loses with its network, and inside the zone, directly on its boards.</summary>
public sealed class ZoneRun(RingUnderTest ring, TextWriter progress)
{
    /// <summary>Posts per second through the load balancer, and again inside the zone.</summary>
    private const int Rate = 25;

    /// <summary>The power of the first outage fails at once, that of the last one this much later than its network.</summary>
    private static readonly TimeSpan LatestPower = TimeSpan.FromSeconds(10);

    /// <summary>People post for this time before a cut, and at least for this time after the power has failed.</summary>
    private static readonly TimeSpan Lead = TimeSpan.FromSeconds(1.5);

    /// <summary>An outage ends after this time, even if posts are still slow.</summary>
    private static readonly TimeSpan LongestOutage = TimeSpan.FromSeconds(40);

    /// <summary>The time in which the nodes of a zone must exchange the posts that one of them has.</summary>
    private static readonly TimeSpan ExchangeTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan ReturnTimeout = TimeSpan.FromSeconds(150);

    private readonly FaultContext _faults = new(ring.Folder, progress);
    private readonly Ledger _all = new();

    /// <exception cref="MeasurementException">A zone did not return.</exception>
    public async Task<ZoneReport> RunAsync(int outages, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        using var balancer = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        var near = await _faults.Wires.AddNearClientAsync(cancel);
        await daemons.HealthyAsync(ReturnTimeout, cancel);
        var topic = (await BoardTopic.CreateAsync(balancer, "Outages of zones", cancel)).Id;
        var results = new List<ZoneOutage>();
        for (var i = 0; i < outages; i++)
        {
            var (zone, began) = (ring.Zones[i % ring.Zones.Count], Clock.Now);
            await WarmUpAsync(topic, cancel);
            var outage = await FailAsync(zone, LatestPower * i / Math.Max(1, outages - 1), balancer, near, topic, cancel);
            results.Add(outage);
            await _faults.Wires.MendAsync(cancel);
            await Task.WhenAll(ring.Divide(zone).Inside.Nodes.Select(node => _faults.StartAsync(node.Name, cancel)));
            await daemons.HealthyAsync(ReturnTimeout, cancel);
            progress.WriteLine(
                $"{i + 1}: {zone}, power off after {outage.Power:0.0} s: {outage.Missing} missing, can post after {outage.CanPost:0.0} s, "
                    + $"no wait after {outage.NoWait:0.0} s ({SecondsSince(began):0} s in all)"
            );
        }
        return new(results, await LedgerCheck.RunAsync(ring, topic, _all, ExchangeTimeout, cancel));
    }

    private static double SecondsSince(long stamp) => Clock.Milliseconds(stamp, Clock.Now) / 1000;

    private static Task<LoadResult> PostAsync(Func<long, Task<Response>> post, CancellationToken stop) =>
        LoadRunner.RunAsync(
            Scenario.Create("post", context => post(context.Number)).WithLoad(LoadSimulation.Inject(Rate, Lead + LongestOutage)),
            stop
        );

    /// <summary>The first post of a board that has just started is slow, and would count as a consequence of the cut.</summary>
    private Task<Response[]> WarmUpAsync(Guid topic, CancellationToken cancel) =>
        Task.WhenAll(
                ring.Nodes.Select(async node =>
                {
                    using var http = PostingClient.Connect(node.Settings.Web.Url, ring.BoardToken);
                    return await new PostingClient(http, topic, _all).PostAsync(LedgerJudge.NewToken());
                })
            )
            .WaitAsync(cancel);

    private async Task<ZoneOutage> FailAsync(
        string zone,
        TimeSpan power,
        HttpClient balancer,
        IPAddress near,
        Guid topic,
        CancellationToken cancel
    )
    {
        var (inside, outside) = ring.Divide(zone);
        var (ledger, posts) = (new Ledger(), new ConcurrentDictionary<string, (long Sent, long? Answered)>());
        var client = new PostingClient(balancer, topic, ledger);
        HttpClient[] boards = [.. inside.Nodes.Select(node => PostingClient.Connect(node.Settings.Web.Url, ring.BoardToken, near))];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var stopInside = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        var loads = Task.WhenAll(PostAsync(_ => ThroughBalancerAsync(), stop.Token), PostAsync(InsideAsync, stopInside.Token));
        RingProcess[] processes = [.. inside.Nodes.SelectMany(node => node.Processes)];
        long cut;
        double killed;
        try
        {
            await Task.Delay(Lead, cancel);
            cut = Clock.Now;
            await _faults.Wires.CutZoneAsync(zone, cancel);
            await Task.Delay(power, cancel);
            killed = SecondsSince(cut);
            Array.ForEach(processes, process => process.Send(KillSignal.Kill));
            await stopInside.CancelAsync();
            await FaultContext.UntilAsync(() => !processes.Any(p => p.IsAlive), ReturnTimeout, $"the processes of {zone} to end", cancel);
            await Task.Delay(Lead, cancel);
            await Poll.UntilAsync(
                "posts are prompt",
                () => Task.FromResult(ArePrompt() || SecondsSince(cut) > LongestOutage.TotalSeconds),
                cancel
            );
        }
        finally
        {
            await stop.CancelAsync();
            await loads;
            Array.ForEach(boards, board => board.Dispose());
        }

        var (promised, ofZone) = (new Ledger(), new List<int>());
        foreach (var post in ledger.Acknowledged)
        {
            var isInside = inside.Nodes.Any(node => node.Name == post.BoardNode);
            _all.Add(post);
            if (isInside)
                ofZone.Add(post.Status);
            if (post.Status == 201 || !isInside)
                promised.Add(post);
        }
        var missing = (await LedgerCheck.RunAsync(outside, topic, promised, ExchangeTimeout, cancel)).Lost.DistinctBy(l => l.Token).Count();
        var failed = ledger.Failed.Where(attempt => posts.ContainsKey(attempt.Token)).ToLookup(attempt => attempt.Token);
        TimedPost[] timed =
        [
            .. posts.Select(p => new TimedPost(AfterCut(p.Value.Sent), AfterCut(p.Value.Answered), failed.Contains(p.Key))),
        ];
        return new(zone, killed, ofZone.Count(status => status == 201), ofZone.Count(status => status == 202), missing)
        {
            CanPost = ZoneOutage.Recovery(timed, ZoneOutage.Patient),
            NoWait = ZoneOutage.Recovery(timed, ZoneOutage.Prompt),
            FailedRequests =
            [
                .. failed.SelectMany(attempts => attempts).Select(a => $"{AfterCut(a.Ended):0.0} s: {a.BoardNode} {a.Detail} {a.Reason}"),
            ],
        };

        double AfterCut(long? stamp) => Clock.Milliseconds(cut, stamp ?? Clock.Now) / 1000;

        Task<Response> InsideAsync(long number) =>
            new PostingClient(boards[number % boards.Length], topic, ledger) { Repeats = false }.PostAsync(LedgerJudge.NewToken());

        async Task<Response> ThroughBalancerAsync()
        {
            var (token, sent) = (LedgerJudge.NewToken(), Clock.Now);
            posts[token] = (sent, null);
            var response = await client.PostAsync(token);
            posts[token] = (sent, Clock.Now);
            return response;
        }

        // No post that is under way, or has ended in the last second, is slow.
        bool ArePrompt() =>
            posts.Values.All(p =>
                SecondsSince(p.Answered ?? Clock.Now) > ZoneOutage.Prompt
                || Clock.Milliseconds(p.Sent, p.Answered ?? Clock.Now) / 1000 <= ZoneOutage.Prompt
            );
    }
}
