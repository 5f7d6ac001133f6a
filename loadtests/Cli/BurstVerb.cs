using System.CommandLine;
using Connect.LoadTests.Burst;
using Connect.LoadTests.Comparison;
using Connect.LoadTests.Results;
using Connect.Node.Settings;

namespace Connect.LoadTests.Cli;

internal static class BurstVerb
{
    public static Command Create()
    {
        var (port, engine, results) = (Options.FreePort(), Options.Engine(), Options.ResultFolder());
        var clients = new Option<int[]>("--clients")
        {
            Description = "Clients of each burst.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [750, 350],
        }.AcceptRange(1, 3000);
        var each = Options.Number("--posts", "Posts of each client.", 100, 1, 1000);
        var warmUp = Options.Number("--warm-up", "Seconds of light load before the first burst.", 35, 1, 120);
        var verb = new Command("burst", "Measures a ring of three while hundreds of clients post as fast as they can.")
        {
            clients,
            each,
            warmUp,
            engine,
            port,
            results,
        };
        verb.SetAction((parse, cancel) => MeasurementCommand.UntilInterruptedAsync(() => RunAsync(parse, cancel), cancel));
        return verb;

        async Task<int> RunAsync(ParseResult parse, CancellationToken cancel)
        {
            var (provenance, server) = (Provenance.Now(CommandText.Of(parse)), parse.GetValue(engine)!);
            var (series, bursts) = (new RunSeries(Console.Out), new List<BurstNumbers>());
            await series.RunAsync("bursts", MeasureAsync, cancel);
            var report = new BurstReport(RunSeries.FileSystem, parse.GetValue(warmUp), bursts);
            return MeasurementCommand.Store(
                new($"burst-{server}", $"Hundreds of clients post at once, {server}", provenance, report.Verdicts(), series.Void, report),
                parse.GetValue(results)!,
                report.Body()
            );

            async Task<List<BurstNumbers>> MeasureAsync()
            {
                await using var cluster = new ConnectCluster(Enum.Parse<Engine>(server, ignoreCase: true), parse.GetValue(port));
                await cluster.StartAsync(cancel);
                await cluster.WarmUpAsync(TimeSpan.FromSeconds(parse.GetValue(warmUp)), cancel);
                foreach (var count in parse.GetValue(clients)!)
                {
                    await cluster.CaughtUpAsync(cancel);
                    bursts.Add(await BurstRun.RunAsync(cluster, count, parse.GetValue(each), cancel));
                    Console.WriteLine($"  {count} clients: {bursts[^1].Posts} posts in {bursts[^1].Seconds:0.0} s");
                }
                return bursts;
            }
        }
    }
}
