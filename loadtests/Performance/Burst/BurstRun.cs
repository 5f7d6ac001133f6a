using Connect.LoadTests.Evaluation;
using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Comparison;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Burst;

/// <summary>The results of one burst.</summary>
/// <param name="Seconds">From the first request to the last answer.</param>
/// <param name="Refused">Requests without an acknowledgement, by their status or failure. The clients repeated them.</param>
/// <param name="Pending">Posts that were answered with 202, because their second copy took too long.</param>
/// <param name="Lost">Acknowledged posts that a node lacks at the end.</param>
/// <param name="Latency">From sending a post to its answer, in ms.</param>
/// <param name="Lag">From the time when a post is on its own node until it is on the last one, in ms.</param>
/// <param name="EqualAfter">Seconds from the last answer until all servers had the same checksum; null if they did not.</param>
public sealed record BurstNumbers(
    int Clients,
    int Posts,
    double Seconds,
    IReadOnlyDictionary<string, int> Refused,
    int Pending,
    int Lost,
    Summary Latency,
    Summary Lag,
    double? EqualAfter
);

/// <summary>Many clients start at the same time, and each sends its posts one after the other, as in the report of 2012.</summary>
public static class BurstRun
{
    /// <summary>The lag is this exact. Reading more often would take processor time from the ring. 20 ms.</summary>
    public static readonly TimeSpan ReadEvery = TimeSpan.FromMilliseconds(20);

    /// <param name="cluster">A ring that was started.</param>
    /// <param name="each">The number of posts of each client.</param>
    /// <exception cref="MeasurementException">A post did not arrive on all nodes.</exception>
    public static async Task<BurstNumbers> RunAsync(ConnectCluster cluster, int clients, int each, CancellationToken cancel)
    {
        var (nodes, ledger, began) = (cluster.Nodes, cluster.Ledger, Clock.Now);
        // The posts of a node reach its predecessor last.
        var ways = nodes.Select((node, i) => new Way(node, nodes[(i + nodes.Count - 1) % nodes.Count])).ToArray();
        try
        {
            var sending = Task.WhenAll(Enumerable.Range(0, clients).Select(i => SendAsync(nodes[i % nodes.Count], each, cancel)));
            var checksums = await ServerChecksums.RunAsync(cluster.Ring, sending);
            var posts = ledger.Acknowledged.Where(p => p.At > began).ToArray();
            var lags = new List<double>();
            foreach (var way in ways)
                lags.AddRange(await way.LagsAsync([.. posts.Where(p => p.BoardNode == way.Origin).Select(p => p.Id).Order()], cancel));
            return new(
                clients,
                posts.Length,
                Clock.Milliseconds(began, posts.Select(p => p.At).DefaultIfEmpty(began).Max()) / 1000,
                ledger.Failed.Where(f => f.Began >= began).CountBy(f => $"{f.Detail} {f.Reason}".TrimEnd()).ToDictionary(),
                posts.Count(p => p.Status == 202),
                await cluster.LostAsync(nodes, cancel),
                Summary.Of((await sending).SelectMany(latencies => latencies)),
                Summary.Of(lags),
                checksums.EqualAfter
            );
        }
        finally
        {
            Array.ForEach(ways, way => way.Dispose());
        }
    }

    /// <returns>The latency of each post, in ms.</returns>
    private static async Task<double[]> SendAsync(ClusterNode node, int posts, CancellationToken cancel)
    {
        var latencies = new double[posts];
        for (var i = 0; i < posts; i++)
        {
            cancel.ThrowIfCancellationRequested();
            var sent = Clock.Now;
            await node.WriteAsync();
            latencies[i] = Clock.Milliseconds(sent, Clock.Now);
        }
        return latencies;
    }

    /// <summary>Watches the posts of one node on its own server and on the last one.</summary>
    private sealed class Way : IDisposable
    {
        private readonly ProbeReader _first,
            _last;

        public Way(ClusterNode origin, ClusterNode last)
        {
            Origin = origin.Name;
            (_first, _last) = (new(origin.OpenDatabase(), origin.Topic, ReadEvery), new(last.OpenDatabase(), origin.Topic, ReadEvery));
            _first.Start();
            _last.Start();
        }

        public string Origin { get; }

        public async Task<IEnumerable<double>> LagsAsync(Guid[] posts, CancellationToken cancel)
        {
            if (posts.Length == 0)
                return [];
            await Poll.UntilAsync($"all nodes have the last post of {Origin}", () => Task.FromResult(Has(_first) && Has(_last)), cancel);
            return ProbeReader
                .TimesOf(posts, _first.Seen())
                .Zip(ProbeReader.TimesOf(posts, _last.Seen()), (from, to) => Math.Max(0, Clock.Milliseconds(from, to)));

            bool Has(ProbeReader reader) => reader.Seen() is [.., var last] && last.Newest >= posts[^1];
        }

        public void Dispose()
        {
            _first.Dispose();
            _last.Dispose();
        }
    }
}
