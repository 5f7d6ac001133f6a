using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>A node of a compared system.</summary>
/// <param name="Topic">The topic of all writes that are sent to this node.</param>
/// <param name="WriteAsync">Writes one post or row, and records its acknowledgement in the ledger. Thread-safe.</param>
/// <param name="OpenDatabase">Opens a connection to the node's server, which has the table <c>post</c>.</param>
/// <param name="Processes">All processes of the node.</param>
public sealed record ClusterNode(
    string Name,
    Guid Topic,
    Func<Task<Response>> WriteAsync,
    Func<Database> OpenDatabase,
    IReadOnlyList<RingProcess> Processes
)
{
    public void Send(KillSignal signal) => Cluster.Send(signal, Processes);
}

/// <summary>The nodes of a compared system. Disposing stops them and deletes their data, also if the start has failed.</summary>
public abstract class Cluster : IAsyncDisposable
{
    /// <summary>The pause before each write that is measured alone. 50 ms.</summary>
    public static readonly TimeSpan QuietPause = TimeSpan.FromMilliseconds(50);

    /// <summary>The time for reading all rows of a server, and for missing rows to arrive. 30 s.</summary>
    protected static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The pause between two looks at a node that is catching up. Each look slows it.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Empty before the start. In a ring, each node replicates from the one before it.</summary>
    public IReadOnlyList<ClusterNode> Nodes { get; protected set; } = [];

    /// <summary>Set before the start: each node gets a zone and a network namespace.</summary>
    public bool InZones { get; set; }

    /// <summary>Null unless it has started in zones.</summary>
    public ZoneNetwork? Network { get; protected set; }

    /// <summary>All acknowledged writes.</summary>
    public Ledger Ledger { get; } = new();

    /// <summary>Writes on the nodes in turn. The caller adds the load.</summary>
    public Scenario Writes => Scenario.Create("writes", context => Nodes[(int)(context.Number % Nodes.Count)].WriteAsync());

    /// <summary>All processes of the system.</summary>
    protected virtual IEnumerable<RingProcess> Processes => Nodes.SelectMany(n => n.Processes);

    /// <summary>Sends a signal to those of the processes that are alive.</summary>
    public static void Send(KillSignal signal, IEnumerable<RingProcess> processes) =>
        processes.Where(p => p.IsAlive).ToList().ForEach(p => p.Send(signal));

    /// <summary>Returns when all nodes accept writes.</summary>
    /// <exception cref="MeasurementException">The system did not start.</exception>
    public abstract Task StartAsync(CancellationToken cancel);

    /// <summary>The version that the first database server reports.</summary>
    public Task<string> VersionAsync(CancellationToken cancel) => ScalarAsync<string>(Nodes[0], "SELECT VERSION()", cancel);

    /// <summary>The size of the first database server's buffer pool, in bytes.</summary>
    public Task<long> BufferPoolAsync(CancellationToken cancel) => ScalarAsync<long>(Nodes[0], "SELECT @@innodb_buffer_pool_size", cancel);

    /// <summary>Stops all processes at once, so that the system uses no processor time while another one is measured.</summary>
    public void Suspend() => Send(KillSignal.Stop, Processes);

    /// <summary>Continues all processes, and returns when all nodes work again.</summary>
    /// <exception cref="MeasurementException">They do not.</exception>
    public Task ResumeAsync(CancellationToken cancel)
    {
        Send(KillSignal.Continue, Processes);
        return WorkingAsync(cancel);
    }

    /// <summary>Writes as fast as possible with the <see cref="LightClient"/>, in a new topic on each node. Then it waits until all nodes
    /// have all accepted writes. These are not in the <see cref="Ledger"/>.</summary>
    /// <exception cref="MeasurementException">The client has failed.</exception>
    public async Task<LoadTrial> LoadAsync(int clients, int seconds, CancellationToken cancel)
    {
        var topics = await NewTopicsAsync(cancel);
        var log = await LightClient.RunAsync(
            client => Connect(client % Nodes.Count, topics[client % Nodes.Count]),
            clients,
            seconds,
            cancel
        );
        var (ended, accepted) = (Clock.Now, log.Accepted.Count());
        var rows = $"FROM post WHERE topic_id IN ({string.Join(", ", topics.Select(t => $"x'{t:N}'"))})";
        foreach (var node in Nodes)
            await WhileGrowingAsync(node);
        var catchUp = Clock.Milliseconds(ended, Clock.Now) / 1000;
        double? search = await SearchedAsync(topics, cancel) ? Clock.Milliseconds(ended, Clock.Now) / 1000 : null;
        // Comparing the ids takes time that is not the system's.
        var lost = new HashSet<Guid>();
        foreach (var node in Nodes)
            lost.UnionWith(await MissingAsync(node, $"SELECT id {rows}", [.. log.Accepted], cancel));
        return new(log, catchUp, search, lost.Count);

        // Rows that a node still lacks when it gets no more are counted as lost.
        async Task WhileGrowingAsync(ClusterNode node)
        {
            for (long known = -1, count = 0; count > known && count < accepted; )
            {
                known = count;
                await Poll.WithinAsync(ReadTimeout, ReadInterval, HasAllAsync, cancel);

                async Task<bool> HasAllAsync()
                {
                    count = await ScalarAsync<long>(node, $"SELECT COUNT(*) {rows}", cancel);
                    return count >= accepted;
                }
            }
        }
    }

    /// <summary>Waits until every node has at least as many rows as were acknowledged.</summary>
    /// <exception cref="MeasurementException">A node did not catch up.</exception>
    public async Task CaughtUpAsync(CancellationToken cancel)
    {
        foreach (var node in Nodes)
        {
            var (known, deadline) = (-1L, 0L);
            await Poll.UntilAsync($"{node.Name} has all rows", HasAllAsync, cancel);

            async Task<bool> HasAllAsync()
            {
                var rows = await ScalarAsync<long>(node, "SELECT COUNT(*) FROM post", cancel);
                if (rows > known)
                    (known, deadline) = (rows, Clock.After(Clock.Now, ReadTimeout));
                else if (Clock.Now > deadline)
                    throw new MeasurementException($"{node.Name} lacks rows, and got none for {ReadTimeout.TotalSeconds:0} s.");
                return rows >= Ledger.Acknowledged.Count;
            }
        }
    }

    /// <summary>The number of acknowledged writes that at least one of these nodes lacks.</summary>
    /// <exception cref="DatabaseUnavailableException">A server does not answer.</exception>
    public async Task<int> LostAsync(IReadOnlyList<ClusterNode> on, CancellationToken cancel)
    {
        return (await LedgerCheck.RunAsync(ReadAsync, Ledger, ReadTimeout, cancel)).Lost.DistinctBy(l => l.Token).Count();

        async Task<IReadOnlyDictionary<string, IReadOnlyCollection<StoredPost>>> ReadAsync()
        {
            var stored = new Dictionary<string, IReadOnlyCollection<StoredPost>>();
            foreach (var node in on)
            {
                using var database = node.OpenDatabase();
                var posts = new List<StoredPost>();
                foreach (var writer in Nodes)
                    posts.AddRange(await LedgerCheck.ReadAsync(database, writer.Topic, ReadTimeout, cancel));
                stored[node.Name] = posts;
            }
            return stored;
        }
    }

    public abstract ValueTask DisposeAsync();

    /// <summary>Waits until all nodes work together.</summary>
    protected abstract Task WorkingAsync(CancellationToken cancel);

    /// <returns>One for each node.</returns>
    protected abstract Task<Guid[]> NewTopicsAsync(CancellationToken cancel);

    /// <param name="node">Its index.</param>
    private protected abstract WriteConnection Connect(int node, Guid topic);

    /// <summary>Waits until the search of every node has all posts of these topics.</summary>
    /// <returns>False if the system has no search.</returns>
    protected virtual Task<bool> SearchedAsync(Guid[] topics, CancellationToken cancel) => Task.FromResult(false);

    /// <summary>Waits for rows as long as some of them arrive.</summary>
    /// <returns>Those that did not.</returns>
    private static async Task<HashSet<Guid>> MissingAsync(ClusterNode node, string sql, HashSet<Guid> missing, CancellationToken cancel)
    {
        using var database = node.OpenDatabase();
        for (var deadline = Clock.After(Clock.Now, ReadTimeout); ; await Task.Delay(ReadInterval, cancel))
        {
            var before = missing.Count;
            missing.ExceptWith(await database.RunAsync(c => c.Query<byte[]>(sql).Select(id => Uuid7.FromBytes(id)), ReadTimeout, cancel));
            if (missing.Count < before)
                deadline = Clock.After(Clock.Now, ReadTimeout);
            if (missing.Count == 0 || Clock.Now > deadline)
                return missing;
        }
    }

    protected static async Task<T> ScalarAsync<T>(ClusterNode node, string sql, CancellationToken cancel)
    {
        using var database = node.OpenDatabase();
        return await database.RunAsync(c => c.QuerySingle<T>(sql), ReadTimeout, cancel);
    }
}
