using Connect.LoadTests.Harness;
using Connect.LoadTests.OtherSystems.Comparison;
using Connect.LoadTests.Performance.Burst;

namespace Connect.LoadTests.Cli;

internal static class BurstVerb
{
    public static Measurement Create()
    {
        var clients = Options.Many("--clients", "Clients of each burst.", 750, 350).AcceptRange(1, 3000);
        var each = Options.Number("--posts", "Posts of each client.", 100, 1, 1000);
        var warmUp = Options.Number("--warm-up", "Seconds of light load before the first burst.", 35, 1, 120);
        return new(
            "burst",
            "Measures a ring of three while hundreds of clients post as fast as they can.",
            Site.Servers(),
            [clients, each, warmUp],
            async (run, cancel) =>
            {
                var bursts = new List<BurstNumbers>(); // those before a failure are reported
                await run.Series.RunAsync("bursts", () => MeasureAsync(run, bursts, cancel), cancel);
                var report = new BurstReport(RunSeries.FileSystem, run.Get(warmUp), bursts);
                return new($"Hundreds of clients post at once, {run.Server}", report, report.Body(), report.Verdicts());
            }
        );

        async Task<List<BurstNumbers>> MeasureAsync(Run run, List<BurstNumbers> bursts, CancellationToken cancel)
        {
            await using var cluster = new ConnectCluster(run.Engine, run.Port);
            await cluster.StartAsync(cancel);
            await cluster.WarmUpAsync(TimeSpan.FromSeconds(run.Get(warmUp)), cancel);
            foreach (var count in run.Get(clients))
            {
                await cluster.CaughtUpAsync(cancel);
                bursts.Add(await BurstRun.RunAsync(cluster, count, run.Get(each), cancel));
                Console.WriteLine($"  {count} clients: {bursts[^1].Posts} posts in {bursts[^1].Seconds:0.0} s");
            }
            return bursts;
        }
    }
}
