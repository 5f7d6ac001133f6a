using Connect.Cli.Local;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Tests.Cluster;

public sealed class MariaDbSecondSourceStories() : SecondSourceStories(Engine.MariaDB);

public sealed class MySqlSecondSourceStories() : SecondSourceStories(Engine.MySQL);

/// <summary>A ring that was started with <c>--second-source</c>.</summary>
public abstract class SecondSourceStories(Engine engine)
{
    [Fact, Trait("Run", "all")]
    public async Task Every_node_has_two_sources_again_after_a_freeze_and_after_a_kill()
    {
        await using var ring = new Ring(engine);
        await ring.BeginAsync();
        await using var posts = new SteadyPosts(ring, postsPerSecond: 10);
        await SourcesAsync(ring, 2, "n1", "n2", "n3");
        foreach (var signal in new[] { Signal.Stop, Signal.Kill })
        {
            await ring.KillAsync("n2", Target.Node, signal);
            await ring.RingOfAsync("n1", "n3");
            await SourcesAsync(ring, 1, "n1", "n3");
            await ring.StartAsync("n2");
            await SourcesAsync(ring, 2, "n1", "n2", "n3");
        }
        await posts.StopAsync();
        await ring.EverywhereAsync();
        await ring.EqualAsync();
    }

    private async Task SourcesAsync(TestRing ring, int count, params string[] nodes)
    {
        var (sql, word) = engine == Engine.MariaDB ? ("SHOW ALL SLAVES STATUS", "Slave") : ("SHOW REPLICA STATUS", "Replica");
        foreach (var node in nodes)
            await Eventually.IsTrueAsync(
                () =>
                    ring.Administrator(node)
                        .RunAsync(connection =>
                            connection.Query(sql).Cast<IDictionary<string, object>>().ToList() is var rows
                            && rows.Count == count
                            && rows.TrueForAll(row => $"{row[word + "_IO_Running"]}{row[word + "_SQL_Running"]}" == "YesYes")
                        ),
                TimeSpan.FromMinutes(1)
            );
    }

    private sealed class Ring(Engine engine) : TestRing(engine, secondSource: true);
}
