using Connect.Cli.Local;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed class MariaDbSecondSourceStories(MariaDbRing ring) : SecondSourceStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlSecondSourceStories(MySqlRing ring) : SecondSourceStories(ring);

/// <summary>A new ring has a second source, so the other stories of failures have one. These also have a ring without it.</summary>
public abstract class SecondSourceStories(TestRing ring)
{
    [Theory]
    [InlineData(Signal.Kill)]
    [InlineData(Signal.Stop, Traits = ["Run", "all"])]
    public async Task One_command_turns_it_off_and_on_while_people_post_and_a_failover_without_it_loses_no_post(Signal signal)
    {
        await ring.BeginAsync();
        await ShownAsync();
        await using var posts = new SteadyPosts(ring, postsPerSecond: 20);
        await ring.RunAsync("settings set secondSource=off");
        try
        {
            await SourcesAsync(1, "n1", "n2", "n3");
            if (ring.Engine == Engine.MariaDB)
                await Eventually.IsTrueAsync(() =>
                    ring.Administrator("n1").RunAsync(c => c.ExecuteScalar<int>("SELECT @@GLOBAL.slave_parallel_threads") > 0)
                );
            await ring.KillAsync("n2", Target.Node, signal);
            await ring.RingOfAsync("n1", "n3");
            await ring.StartAsync("n2");
            // A new daemon does not know how the appliers of its server were stopped.
            await ring.KillAsync("n3", Target.Daemon);
            await ring.StartAsync("n3");
            await ring.UntilAsync(s => s.Nodes.All(n => n is { UsesSecondSource: false, SecondSource: null }), "no second source");
            await ring.RunAsync("settings set secondSource=on");
            await ShownAsync();
        }
        finally
        {
            await ring.RunAsync("settings unset secondSource");
        }
        await posts.StopAsync();
        await ring.WholeAsync();

        // What an operator does in maintenance must reach no other node.
        await ring.RunAsync("maintenance on n3");
        var channels = await ChannelsAsync("n2");
        await ring.RunAsync("maintenance off n3");
        Assert.Single(channels);

        Task ShownAsync() => ring.UntilAsync(s => s.Nodes.Select(n => n.SecondSource).ToList() is ["n2", "n3", "n1"], "second sources");
    }

    [Fact, Trait("Run", "all")]
    public async Task Every_node_has_two_sources_again_after_a_freeze_and_after_a_kill()
    {
        await ring.BeginAsync();
        await using var posts = new SteadyPosts(ring, postsPerSecond: 10);
        await SourcesAsync(2, "n1", "n2", "n3");
        foreach (var signal in new[] { Signal.Stop, Signal.Kill })
        {
            await ring.KillAsync("n2", Target.Node, signal);
            await ring.RingOfAsync("n1", "n3");
            await SourcesAsync(1, "n1", "n3");
            await ring.StartAsync("n2");
            await SourcesAsync(2, "n1", "n2", "n3");
        }
        await posts.StopAsync();
        await ring.EverywhereAsync();
        await ring.EqualAsync();

        await ring.Administrator("n3").ExecuteAsync(FilterSecond);
        await Eventually.IsTrueAsync(async () =>
            await ring.AskDaemonAsync<ExplainReport>(HttpMethod.Get, "n3", "/v1/explain") is var report
            && report.Recent.Any(entry => entry.Evidence.Contains("Replicate_Wild_Ignore_Table", StringComparison.Ordinal))
            && report.Doing.EndsWith("its second source is n1", StringComparison.Ordinal)
        );
        await SourcesAsync(2, "n3");
    }

    private string FilterSecond =>
        ring.Engine == Engine.MariaDB
            ? "STOP SLAVE 'second'; SET default_master_connection = 'second'; SET GLOBAL replicate_wild_ignore_table = '%.post'"
            : "STOP REPLICA FOR CHANNEL 'second'; CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('%.post') FOR CHANNEL 'second'";

    /// <summary>Waits until the nodes have this many channels, which all run without a filter.</summary>
    private async Task SourcesAsync(int count, params string[] nodes)
    {
        var word = ring.Engine == Engine.MariaDB ? "Slave" : "Replica";
        foreach (var node in nodes)
            await Eventually.IsTrueAsync(async () =>
                await ChannelsAsync(node) is var rows
                && rows.Count == count
                && rows.TrueForAll(row => $"{row[word + "_IO_Running"]}{row[word + "_SQL_Running"]}" == "YesYes")
                && rows.TrueForAll(row => $"{row["Replicate_Wild_Ignore_Table"]}" == "")
            );
    }

    private Task<List<IDictionary<string, object>>> ChannelsAsync(string node)
    {
        var sql = ring.Engine == Engine.MariaDB ? "SHOW ALL SLAVES STATUS" : "SHOW REPLICA STATUS";
        return ring.Administrator(node).RunAsync(connection => connection.Query(sql).Cast<IDictionary<string, object>>().ToList());
    }
}
