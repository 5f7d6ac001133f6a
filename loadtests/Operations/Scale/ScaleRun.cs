using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Scale;

/// <summary>What is measured on a ring of each size.</summary>
/// <param name="During">The seconds in which the lag is measured, and again those of the idle ring.</param>
/// <param name="Kills">The number of failovers.</param>
/// <param name="Posts">The number of posts that are added before a new node joins.</param>
public sealed record ScaleOptions(Engine Engine, int During, int Kills, int Posts);

/// <summary>The results of one ring.</summary>
/// <param name="Failovers">One for each kill of a whole node.</param>
/// <param name="JoinSeconds">The duration of <c>./connect join</c>: starting a node, copying the data, and catching up.</param>
/// <param name="MissingAfterJoin">Posts that the new node lacked when that command had ended.</param>
public sealed record SizeNumbers(
    int Nodes,
    Lag Lag,
    IdleCost Idle,
    IReadOnlyList<Round> Failovers,
    double JoinSeconds,
    long MissingAfterJoin
);

/// <summary>Measures a new ring of one size.</summary>
public sealed class ScaleRun(ScaleOptions options, int port, TextWriter progress)
{
    private const int PerTransaction = 5000;

    /// <exception cref="MeasurementException">A step failed.</exception>
    public async Task<SizeNumbers> RunAsync(int nodes, CancellationToken cancel)
    {
        await using var temporary = new TemporaryRing();
        var ring = await temporary.StartAsync(options.Engine, nodes, port, cancel);
        using var daemons = new DaemonApi(ring);
        await daemons.HealthyAsync(FailoverOptions.HealTimeout, cancel);
        var during = TimeSpan.FromSeconds(options.During);
        var lag = await Lag.MeasureAsync(ring, during, cancel);
        await progress.WriteLineAsync($"  on the last node after {lag.OnLastNode.P50:0} ms", cancel);
        var idle = await IdleCost.MeasureAsync(ring, during, cancel);
        await progress.WriteLineAsync($"  idle: {idle.Kilobytes:0} kB per second and {idle.Megabytes:0} MB for each node", cancel);

        var failover = await new FailoverRun(ring, new("node", KillSignal.Kill, options.Kills, Load: 0, Seed: 1), progress).RunAsync(
            cancel
        );
        if (failover.Ended.Length > 0)
            throw new MeasurementException(failover.Ended);

        var posts = await FillAsync(ring, cancel);
        var began = Clock.Now;
        var larger = await temporary.JoinAsync(cancel);
        var join = Clock.Milliseconds(began, Clock.Now) / 1000;
        await progress.WriteLineAsync($"  a new node joined in {join:0.0} s", cancel);
        return new(nodes, lag, idle, failover.Rounds, join, posts - await larger.Nodes[^1].CountAsync("post", cancel));
    }

    /// <summary>Inserts posts on the first node, and waits until the last one has them.</summary>
    /// <returns>The number of all posts.</returns>
    private async Task<long> FillAsync(RingUnderTest ring, CancellationToken cancel)
    {
        using var database = ring.Nodes[0].OpenDatabase(driverSeconds: 60);
        var (random, from) = (new Random(1), DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeMilliseconds());
        foreach (var numbers in Enumerable.Range(0, options.Posts).Chunk(PerTransaction))
        {
            var rows = numbers.Select(n =>
                $"(x'{BulkRows.Id(from + n, 0, random):N}',1,x'{n % 1000:x32}',x'{n % 300:x32}',REPEAT('{random.NextInt64():x16} ',16))"
            );
            await BulkRows.InsertAsync(database, "post (id, node, topic_id, author_id, body)", rows, cancel);
        }
        var posts = await ring.Nodes[0].CountAsync("post", cancel);
        await Poll.UntilAsync("the last node has all posts", async () => await ring.Nodes[^1].CountAsync("post", cancel) >= posts, cancel);
        return posts;
    }
}
