using Connect.LoadTests.Evaluation;
using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Comparison;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>The systems of scripts/compare on real servers. No times are checked.</summary>
[Collection("rings with wires"), Trait("Run", "all")]
public sealed class ComparisonStories
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("galera")]
    [InlineData("group-replication")]
    public async Task A_compared_system_replicates_every_write_and_leaves_no_process(string name)
    {
        using var place = new RingPlace(Engine.MariaDB);
        RingProcess[] processes;
        await using (var cluster = ComparedSystem.All.Single(s => s.Name == name).Create(place.Port))
        {
            await cluster.StartAsync(Cancel);
            processes = [.. cluster.Nodes.SelectMany(n => n.Processes)];
            Assert.Equal(3, processes.Count(p => p.IsAlive));
            foreach (var node in cluster.Nodes)
                Assert.Equal(Outcome.Ok, (await node.WriteAsync()).Outcome);
            await cluster.CaughtUpAsync(Cancel);
            Assert.Equal((3, 0), (cluster.Ledger.Acknowledged.Count, await cluster.LostAsync(cluster.Nodes, Cancel)));
            cluster.Nodes[1].Send(KillSignal.Stop);
        }
        Assert.DoesNotContain(processes, p => p.IsAlive);
    }

    [Theory]
    [InlineData("galera")]
    [InlineData("group-replication")]
    [InlineData("connect")]
    public async Task A_compared_system_works_in_three_zones_with_a_delay_between_each_pair(string name)
    {
        using var place = new RingPlace(Engine.MariaDB);
        await using var cluster = ComparedSystem.All.Single(s => s.Name == name).Create(place.Port);
        cluster.InZones = true;
        await cluster.StartAsync(Cancel);
        await using var link = await DelayedLink.StartAsync(
            cluster.Network!.Name,
            [
                ["n1"],
                ["n2"],
                ["n3"],
            ],
            delay: 20,
            loss: 0,
            Cancel
        );
        Assert.InRange((await cluster.Network.PingAsync(seconds: 2, Cancel)).Min(), 38, double.MaxValue);
        await cluster.ResumeAsync(Cancel);
        foreach (var node in cluster.Nodes)
            Assert.Equal(Outcome.Ok, (await node.WriteAsync()).Outcome);
        Assert.Equal(0, await cluster.LostAsync(cluster.Nodes, Cancel));

        await link.CutAsync(1, Cancel);
        await Assert.ThrowsAsync<MeasurementException>(() => cluster.Network.PingAsync(seconds: 1, Cancel));
    }

    [Theory]
    [InlineData("mariadb")]
    [InlineData("mysql")]
    public async Task The_light_client_knows_each_row_that_a_server_has_accepted(string name)
    {
        using var place = new RingPlace(Engine.MariaDB);
        await using var cluster = ComparedSystem.All.Single(s => s.Name == name).Create(place.Port);
        await cluster.StartAsync(Cancel);
        var turn = await cluster.LoadAsync(clients: 4, seconds: 1, Cancel);
        using var database = cluster.Nodes[0].OpenDatabase();
        var rows = await database.RunAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM post"), TimeSpan.FromMinutes(2), Cancel);
        Assert.Equal((rows, 0, 0), (turn.Log.Accepted.Count(), turn.Log.NotAccepted, turn.Lost));
    }

    [Fact]
    public async Task A_filled_ring_with_a_second_source_takes_posts_of_the_light_client_and_replies_by_form()
    {
        using var place = new RingPlace(Engine.MariaDB);
        await using var cluster = new ConnectCluster(Engine.MariaDB, place.Port) { SecondSource = true };
        await cluster.StartAsync(Cancel);
        await cluster.FillAsync(1000, Cancel);
        var turn = await cluster.LoadAsync(clients: 6, seconds: 3, Cancel);
        Assert.Equal((0, 0), (turn.Log.Unanswered, turn.Lost));
        Assert.NotNull(turn.SearchSeconds);

        var before = await cluster.Ring.Nodes[0].CountAsync("post", Cancel);
        Assert.Equal(3 * FormReplies.Replies, (await FormReplies.RunAsync(cluster.Ring, Cancel)).Count);
        Assert.Equal(before + 1 + (3 * (FormReplies.Replies + 1)), await cluster.Ring.Nodes[0].CountAsync("post", Cancel));
    }

    [Fact]
    public async Task A_burst_of_posts_is_acknowledged_and_all_nodes_end_equal()
    {
        using var place = new RingPlace(Engine.MariaDB);
        await using var cluster = new ConnectCluster(Engine.MariaDB, place.Port);
        await cluster.StartAsync(Cancel);
        var before = cluster.Ledger.Acknowledged.Count;
        await Task.WhenAll(Enumerable.Range(0, 30).Select(client => SendAsync(cluster.Nodes[client % cluster.Nodes.Count])));
        Assert.NotNull((await ServerChecksums.RunAsync(cluster.Ring, Task.CompletedTask)).EqualAfter);
        Assert.Equal((before + 300, 0), (cluster.Ledger.Acknowledged.Count, await cluster.LostAsync(cluster.Nodes, Cancel)));

        static async Task SendAsync(ClusterNode node)
        {
            for (var post = 0; post < 10; post++)
                await node.WriteAsync();
        }
    }
}
