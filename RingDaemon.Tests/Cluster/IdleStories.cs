using System.Diagnostics;
using Connect.LoadTests.Harness;
using Connect.Node;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>What a ring costs while nobody posts. A slower machine sends no more statements.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class IdleStories(ITestOutputHelper output)
{
    private const double MostPerSecond = 20;

    /// <summary>While a page is open, the feed reads the replication position five times a second, and runs two more statements after
    /// each heartbeat.</summary>
    private const double MostWithOpenPage = 30;

    /// <summary>For some seconds after a post, board and daemon expect more.</summary>
    private static readonly TimeSpan UntilIdle = TimeSpan.FromSeconds(10);

    /// <summary>Every regular check runs in this time, also the comparison of rows.</summary>
    private static readonly TimeSpan Counted = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task An_idle_server_gets_at_most_20_statements_a_second_and_30_with_an_open_page(Engine engine)
    {
        await using var ring = new OwnRing(engine, nodes: 3);
        await ring.UpAsync();
        await ring.HealthyAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors())
        {
            BaseAddress = new(ring.BoardOf("n1")),
        };
        using var page = await OpenPage.OpenAsync(http, Guid.Parse(await ring.TopicAsync(ring.BoardOf("n1"))), Cancel);
        await Task.Delay(UntilIdle, Cancel);

        var rates = await Task.WhenAll(ring.Names.Select(node => RateAsync(ring.Administrator(node))));

        output.WriteLine($"{engine}, statements a second: {rates[0]:0.0} with an open page, {rates[1]:0.0} and {rates[2]:0.0} without");
        Assert.Null(page.End);
        Assert.InRange(rates[0], 1, MostWithOpenPage);
        Assert.All(rates[1..], rate => Assert.InRange(rate, 1, MostPerSecond));
    }

    /// <summary>By the server's own count, so with the statements of other nodes, and each statement of a packet.</summary>
    private static async Task<double> RateAsync(AdministratorSql server)
    {
        var (watch, before) = (Stopwatch.StartNew(), await QuestionsAsync());
        await Task.Delay(Counted, Cancel);
        return (await QuestionsAsync() - before) / watch.Elapsed.TotalSeconds;

        Task<long> QuestionsAsync() => server.RunAsync(c => c.QuerySingle<(string, long)>("SHOW GLOBAL STATUS LIKE 'Questions'").Item2);
    }
}
