using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>What people noticed of a fault.</summary>
/// <param name="LongestWait">Of the requests that ended after the fault, in seconds.</param>
/// <param name="Failed">Requests that were not answered with 201 or 202.</param>
public sealed record PeopleNumbers(double LongestWait, int Requests, int Failed);

/// <summary>Breaks the second node of a ring while one person on each node posts through the load balancer. They never repeat a
/// request.</summary>
public static class PostingPeople
{
    /// <summary>Tries to get the load balancer's cookie for a node. It offers the nodes in turn.</summary>
    private const int MaxTries = 30;

    private static readonly TimeSpan Before = TimeSpan.FromSeconds(2),
        After = TimeSpan.FromSeconds(4);

    /// <summary>A request that takes longer has failed. 15 s.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <param name="cluster">A healthy ring. Its second node stays broken.</param>
    /// <param name="signal">Sent to all processes of the node, just after its person has sent a request.</param>
    /// <exception cref="MeasurementException">The load balancer does not use a node.</exception>
    public static async Task<PeopleNumbers> RunAsync(ConnectCluster cluster, KillSignal signal, CancellationToken cancel)
    {
        var (victim, people) = (cluster.Nodes[1], new List<HttpClient>());
        long failAt,
            failedAt = long.MaxValue;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            foreach (var node in cluster.Nodes)
                people.Add(await ArriveAsync(cluster.Ring, node, cancel));
            failAt = Clock.After(Clock.Now, Before);
            var requests = (await Task.WhenAll(cluster.Nodes.Zip(people, KeepPostingAsync))).SelectMany(all => all).ToList();
            cancel.ThrowIfCancellationRequested();
            return new(
                requests.Where(r => r.Ended > failedAt).Max(r => Clock.Milliseconds(r.Began, r.Ended)) / 1000,
                requests.Count,
                requests.Count(r => !r.Saved)
            );
        }
        finally
        {
            people.ForEach(person => person.Dispose());
        }

        async Task<List<(long Began, long Ended, bool Saved)>> KeepPostingAsync(ClusterNode node, HttpClient http)
        {
            var requests = new List<(long, long, bool)>();
            using var timer = new PeriodicTimer(OutageRun.Pace);
            while (await timer.WaitForNextTickAsync(CancellationToken.None) && !stop.IsCancellationRequested)
            {
                var began = Clock.Now;
                var saving = new PostingClient(http, node.Topic, cluster.Ledger) { Repeats = false }.PostAsync(LedgerJudge.NewToken());
                if (node == victim && began > failAt && failedAt == long.MaxValue)
                {
                    await Task.Delay(1, CancellationToken.None); // the request reaches the board
                    failedAt = Clock.Now;
                    victim.Send(signal);
                    stop.CancelAfter(After);
                }
                var saved = (await saving).Outcome is Outcome.Ok or Outcome.Pending;
                requests.Add((began, Clock.Now, saved));
            }
            return requests;
        }
    }

    /// <summary>A client whose cookie leads to this node.</summary>
    private static async Task<HttpClient> ArriveAsync(RingUnderTest ring, ClusterNode node, CancellationToken cancel)
    {
        for (var tries = 0; tries < MaxTries; tries++)
        {
            var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors())
            {
                BaseAddress = new(ring.BoardUrl),
                Timeout = Patience,
            };
            http.DefaultRequestHeaders.Authorization = new("Bearer", ring.BoardToken);
            using var answer = await http.GetAsync("/api/v1/channels", cancel);
            if (NodeHeader.Of(answer) == node.Name)
                return http;
            http.Dispose();
        }
        throw new MeasurementException($"The load balancer sends no request to {node.Name}.");
    }
}
