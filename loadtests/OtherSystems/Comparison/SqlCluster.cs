using System.Data.Common;
using System.Security.Cryptography;
using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>Plain database servers. A write is one INSERT of the row that a board writes for a post.</summary>
/// <param name="engine">The engine of all servers.</param>
/// <param name="port">The port before that of the first server.</param>
/// <param name="start">Starts the servers and connects them.</param>
public sealed class SqlCluster(Engine engine, int port, Func<PlainServers, CancellationToken, Task> start) : Cluster
{
    private const string Insert =
        "INSERT INTO post (id, node, topic_id, author_id, body, request_key) VALUES (@id, @node, @topic, @topic, @body, @key)";

    /// <summary>After a suspension, the overdue timers of Galera dissolve its group for a few seconds. A write before that would hide it,
    /// and the next turn would pay for it. 500 ms.</summary>
    private static readonly TimeSpan TimersFire = TimeSpan.FromMilliseconds(500);

    private readonly List<Database> _writers = [];

    public PlainServers Servers { get; } = new(engine, port);

    public override async Task StartAsync(CancellationToken cancel)
    {
        Servers.Network = Network = InZones ? await ZoneNetwork.CreateAsync(Servers.Port, cancel) : null;
        await start(Servers, cancel);
        Nodes = [.. Servers.All.Select((server, index) => NodeOf(server, index + 1))];
    }

    public override ValueTask DisposeAsync()
    {
        _writers.ForEach(writer => writer.Dispose());
        Servers.Dispose();
        return new(Network?.RemoveAsync() ?? Task.CompletedTask);
    }

    /// <summary>A node outside of its group refuses writes.</summary>
    protected override async Task WorkingAsync(CancellationToken cancel)
    {
        await Task.Delay(TimersFire, cancel);
        foreach (var node in Nodes)
            await Poll.UntilAsync($"{node.Name} accepts writes", async () => (await node.WriteAsync()).Outcome == Outcome.Ok, cancel);
    }

    /// <summary>Also logs in on each server, as <see cref="RowConnection"/> needs it.</summary>
    protected override async Task<Guid[]> NewTopicsAsync(CancellationToken cancel)
    {
        foreach (var node in Nodes)
            await ScalarAsync<int>(node, "SELECT 1", cancel);
        return [.. Nodes.Select(_ => Guid.CreateVersion7())];
    }

    private protected override WriteConnection Connect(int node, Guid topic) => new RowConnection(Servers.All[node], node + 1, topic);

    private ClusterNode NodeOf(PlainServer server, int node)
    {
        var ids = new Uuid7(TimeProvider.System);
        var (name, topic) = ($"n{node}", ids.Next());
        var writer = server.Open(Throughput.MaxClients, PostingClient.Timeout);
        _writers.Add(writer);
        return new(name, topic, WriteAsync, () => server.Open(connections: 1, ReadTimeout), [server.Process]);

        async Task<Response> WriteAsync()
        {
            var (id, token) = (ids.Next(), LedgerJudge.NewToken());
            var row = new
            {
                id = Uuid7.ToBytes(id),
                node,
                topic = Uuid7.ToBytes(topic),
                body = $"Measured: {token}",
                key = RandomNumberGenerator.GetBytes(32),
            };
            try
            {
                await writer.RunAsync(c => c.Execute(Insert, row), PostingClient.Timeout);
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException or ObjectDisposedException)
            {
                return Response.Fail($"error {Database.ErrorNumber(e)}");
            }
            Ledger.Add(new Acknowledged(token, token, id, name, Clock.Now, Status: 201, Attempts: 1));
            return Response.Ok();
        }
    }
}
