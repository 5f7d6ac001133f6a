using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Comparison;

/// <summary>A ring of three. A write is a post through a board's API. It bypasses the load balancer, because the other systems have
/// none.</summary>
public sealed class ConnectCluster(Engine engine, int port) : Cluster
{
    /// <summary>Posts per second during the warm-up. Under full load, the compiler's thread would need minutes.</summary>
    private const int WarmUpRate = 30;

    private static readonly TimeSpan HealthyTimeout = TimeSpan.FromSeconds(120);

    private readonly TemporaryRing _ring = new();
    private readonly List<HttpClient> _clients = [];

    /// <summary>Valid after the start.</summary>
    public RingUnderTest Ring { get; private set; } = null!;

    public override async Task StartAsync(CancellationToken cancel)
    {
        var ring = Ring = await _ring.StartAsync(engine, 3, port, cancel);
        using var daemons = new DaemonApi(ring);
        var nodes = new List<ClusterNode>();
        foreach (var node in ring.Nodes)
        {
            await daemons.HealthyAsync(HealthyTimeout, cancel); // until this node has the channel that the one before has created
            var http = PostingClient.Connect(node.Settings.Web.Url, ring.BoardToken);
            _clients.Add(http);
            var topic = await BoardTopic.CreateAsync(http, $"Posts on {node.Name}", cancel);
            var client = new PostingClient(http, topic.Id, Ledger);
            nodes.Add(
                new(
                    node.Name,
                    topic.Id,
                    () => client.PostAsync(LedgerJudge.NewToken()),
                    () => node.OpenDatabase((int)ReadTimeout.TotalSeconds),
                    [.. node.Processes]
                )
            );
        }
        Nodes = nodes;
    }

    /// <summary>Posts for some time, so that .NET optimizes the code of the boards and daemons.</summary>
    public Task WarmUpAsync(TimeSpan during, CancellationToken cancel) =>
        LoadRunner.RunAsync(Writes.WithLoad(LoadSimulation.Inject(WarmUpRate, during)), cancel);

    public override ValueTask DisposeAsync()
    {
        _clients.ForEach(http => http.Dispose());
        return _ring.DisposeAsync();
    }
}
