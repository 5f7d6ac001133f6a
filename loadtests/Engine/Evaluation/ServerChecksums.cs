using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Evaluation;

/// <summary>The posts on one database server.</summary>
/// <param name="Checksum">Of all rows, in any order.</param>
public sealed record ServerPosts(long Posts, long Checksum);

/// <summary>The posts on all servers at about the same time.</summary>
/// <param name="Second">Since the start of the load.</param>
/// <param name="Servers">The keys are the names of the nodes.</param>
public sealed record ServerCheck(double Second, IReadOnlyDictionary<string, ServerPosts> Servers)
{
    public bool AreEqual => Servers.Values.Distinct().Count() == 1;
}

/// <summary>Compares the database servers during a load. As with mk-table-checksum, each server computes a checksum of its own
/// rows.</summary>
/// <param name="Checks">Every two seconds.</param>
/// <param name="EqualAfter">Seconds from the end of the load until all servers were equal; null if they were not after a minute.</param>
public sealed record ServerChecksums(IReadOnlyList<ServerCheck> Checks, double? EqualAfter)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2),
        Pause = TimeSpan.FromMilliseconds(50),
        QueryTimeout = TimeSpan.FromSeconds(10),
        Timeout = TimeSpan.FromMinutes(1);

    /// <summary>The share of the checks in which all servers had the same checksum, in percent; NaN if there were no checks.</summary>
    public double EqualPercent => Checks.Count == 0 ? double.NaN : Checks.Count(c => c.AreEqual) * 100.0 / Checks.Count;

    /// <exception cref="DatabaseUnavailableException">A server did not answer.</exception>
    public static Task<ServerChecksums> RunAsync(RingUnderTest ring, Task load) => RunAsync(ring, load, "post", Pause);

    /// <inheritdoc cref="RunAsync(RingUnderTest, Task)"/>
    /// <param name="table">In the board's schema, with the columns <c>id</c> and <c>body</c>.</param>
    /// <param name="pause">Between the checks after the load. Each reads the whole table, and slows a server that catches up.</param>
    public static async Task<ServerChecksums> RunAsync(RingUnderTest ring, Task load, string table, TimeSpan pause)
    {
        var databases = ring.Nodes.ToDictionary(n => n.Name, n => n.OpenDatabase((int)QueryTimeout.TotalSeconds));
        try
        {
            var (began, checks) = (Clock.Now, new List<ServerCheck>());
            while (await Task.WhenAny(load, Task.Delay(Interval)) != load)
                checks.Add(await CheckAsync());
            var ended = Clock.Now;
            var areEqual = await Poll.WithinAsync(Timeout, pause, async () => (await CheckAsync()).AreEqual, CancellationToken.None);
            return new(checks, areEqual ? Clock.Milliseconds(ended, Clock.Now) / 1000 : null);

            async Task<ServerCheck> CheckAsync()
            {
                var second = Clock.Milliseconds(began, Clock.Now) / 1000;
                var read = await Task.WhenAll(databases.Select(async d => (Node: d.Key, Posts: await ReadAsync(d.Value, table))));
                return new(second, read.ToDictionary(r => r.Node, r => r.Posts));
            }
        }
        finally
        {
            foreach (var database in databases.Values)
                database.Dispose();
        }
    }

    private static Task<ServerPosts> ReadAsync(Database database, string table) =>
        database.RunAsync(
            connection =>
            {
                var (posts, checksum) = connection.QuerySingle<(long, long)>(
                    $"SELECT COUNT(*), CAST(COALESCE(BIT_XOR(CRC32(CONCAT(id, body))), 0) AS SIGNED) FROM {table}"
                );
                return new ServerPosts(posts, checksum);
            },
            QueryTimeout
        );
}
