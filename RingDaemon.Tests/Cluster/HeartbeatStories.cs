using System.Diagnostics;
using System.Net;
using Connect.Node.Ring;
using Connect.RingDaemon.LoadBalancing;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>]
public sealed class MariaDbHeartbeatStories(MariaDbRing ring) : HeartbeatStories(ring);

[Collection<MySqlRing>]
public sealed class MySqlHeartbeatStories(MySqlRing ring) : HeartbeatStories(ring);

/// <summary>A database server that answers, but takes no posts.</summary>
public abstract class HeartbeatStories(TestRing ring)
{
    /// <summary>In this time, waiting posts could take all connections that readers need.</summary>
    private const string Backup = "FLUSH TABLES WITH READ LOCK; DO SLEEP(13)";

    private const int PagesInARow = 10;

    [Fact, Trait("Engine", "MariaDB")]
    public async Task While_a_backup_locks_a_server_its_node_gets_no_traffic_and_no_post_is_lost()
    {
        await ring.BeginAsync();
        await ring.UntilAsync(s => s.Nodes.All(n => n is { Behind.Count: 2, LagSeconds: 0 }), "every node has the others' heartbeats");
        // n3 gets the topic through n2.
        await ring.PostAsync(ring.Balancer, "before the backup");
        await ring.EverywhereAsync();
        await using var posts = new SteadyPosts(ring, postsPerSecond: 5);
        var began = Stopwatch.GetTimestamp();
        var (copied, checkedAll) = (
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously),
            new TaskCompletionSource()
        );
        var backup = ring.Administrator("n2")
            .RunAsync(connection =>
            {
                connection.Execute(Backup);
                copied.SetResult();
                checkedAll.Task.Wait();
                return connection.Execute("UNLOCK TABLES");
            });
        try
        {
            await SessionIsNamedAsync();
            await TrafficAsync(false);
            TestContext.Current.TestOutputHelper?.WriteLine($"out after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");
            await ring.UntilAsync(
                s =>
                    s.Problems.Any(p =>
                        p is { Node: "n2", Problem: RingProblem.CannotWrite }
                        && p.Reason.Contains("Lock wait timeout", StringComparison.Ordinal)
                    ),
                "n1 reports the lock on n2",
                from: "n1"
            );
            await Task.WhenAny(copied.Task, backup);
            // People can still read, on this node too. On a busy machine, some pages miss their deadline.
            foreach (var board in new[] { ring.Balancer, ring.BoardOf("n2") })
                await Eventually.IsTrueAsync(() => CanReadAsync(board), TimeSpan.Zero, () => Task.FromResult($"{board} shows no pages"));
            Assert.False(backup.IsCompleted, $"The lock has ended too early. {backup.Exception}");
        }
        finally
        {
            checkedAll.SetResult();
        }
        await backup;
        var ended = Stopwatch.GetTimestamp();
        await TrafficAsync(true);
        TestContext.Current.TestOutputHelper?.WriteLine($"back after {Stopwatch.GetElapsedTime(ended).TotalSeconds:0.0} s");
        await posts.StopAsync();
        await ring.HealthyAsync();
        await ring.EverywhereAsync();
        await ring.EqualAsync();
    }

    private async Task<bool> CanReadAsync(string board)
    {
        for (var n = 0; n < PagesInARow; n++)
        {
            using var page = await ring.GetAsync(board + "/");
            if (page.StatusCode != HttpStatusCode.OK)
                return false;
        }
        return true;
    }

    /// <summary>Waits until n2 reports the command that ends the lock.</summary>
    private Task SessionIsNamedAsync() =>
        Eventually.IsTrueAsync(
            async () =>
                (await ring.AskDaemonAsync<NodeReport>(HttpMethod.Get, "n2", "/v1/node?position=false")).Problems.Any(p =>
                    p.Problem == RingProblem.CannotWrite && p.Fix.Contains("'KILL ", StringComparison.Ordinal)
                ),
            TimeSpan.Zero
        );

    /// <summary>Waits until n2 gets traffic, or gets none. Asks HAProxy itself: a status takes a second while a node is behind.</summary>
    private async Task TrafficAsync(bool wanted)
    {
        var balancer = new HaproxyRuntime(ring.Local.Folder.HaproxySocket, "boards", TimeSpan.FromMinutes(1));
        Assert.True(
            await Eventually.TrueAsync(
                async c => (await balancer.StatesAsync(c)).Any(b => b.Node == "n2" && b.TakesTraffic == wanted),
                TimeSpan.FromSeconds(60),
                TimeSpan.FromMilliseconds(50),
                TestContext.Current.CancellationToken
            )
        );
    }
}
