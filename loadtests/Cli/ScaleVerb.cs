using System.CommandLine;
using Connect.LoadTests.Results;
using Connect.LoadTests.Scale;
using Connect.Node.Settings;

namespace Connect.LoadTests.Cli;

internal static class ScaleVerb
{
    /// <summary>A local ring has at most 32 nodes, and one more node joins.</summary>
    private const int MaxNodes = 31;

    public static Command Create()
    {
        var (port, engine, results) = (Options.FreePort(), Options.Engine(), Options.ResultFolder());
        var sizes = new Option<int[]>("--nodes")
        {
            Description = "Sizes of the rings.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [3, 6, 12],
        }.AcceptRange(3, MaxNodes);
        var during = Options.Number("--during", "Seconds in which the lag is measured, and again for the idle ring.", 8, 1, 600);
        var kills = Options.Number("--kills", "Failovers in each ring.", 3, 1, 100);
        var posts = Options.Number("--posts", "Posts that a new node must copy.", 20_000, 0, 10_000_000);
        var verb = new Command("scale", "Measures lag, gossip traffic, memory, failover time and seeding in rings of several sizes.")
        {
            sizes,
            engine,
            during,
            kills,
            posts,
            port,
            results,
        };
        verb.SetAction((parse, cancel) => MeasurementCommand.UntilInterruptedAsync(() => RunAsync(parse, cancel), cancel));
        return verb;

        async Task<int> RunAsync(ParseResult parse, CancellationToken cancel)
        {
            var (provenance, server) = (Provenance.Now(CommandText.Of(parse)), parse.GetValue(engine)!);
            var options = new ScaleOptions(
                Enum.Parse<Engine>(server, ignoreCase: true),
                parse.GetValue(during),
                parse.GetValue(kills),
                parse.GetValue(posts)
            );
            // Twelve nodes that optimize their code would use both processors for minutes. This delays it by an hour (in hexadecimal ms).
            Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "36EE80");
            var series = new RunSeries(Console.Out);
            var run = new ScaleRun(options, parse.GetValue(port), Console.Out);
            var numbers = new List<SizeNumbers>();
            foreach (var nodes in parse.GetValue(sizes)!)
            {
                if (await series.RunAsync($"{nodes} nodes", () => run.RunAsync(nodes, cancel), cancel) is { } size)
                    numbers.Add(size);
            }
            var report = new ScaleReport(options, RunSeries.FileSystem, numbers);
            return MeasurementCommand.Store(
                new($"scale-{server}", $"Rings of several sizes, {server}", provenance, report.Verdicts(), series.Void, report),
                parse.GetValue(results)!,
                report.Body()
            );
        }
    }
}
