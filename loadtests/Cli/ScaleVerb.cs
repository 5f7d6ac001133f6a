using Connect.LoadTests.Harness;
using Connect.LoadTests.Operations.Scale;

namespace Connect.LoadTests.Cli;

internal static class ScaleVerb
{
    /// <summary>A local ring has at most 32 nodes, and one more node joins.</summary>
    private const int MaxNodes = 31;

    public static Measurement Create()
    {
        var sizes = Options.Many("--nodes", "Sizes of the rings.", 3, 6, 12).AcceptRange(3, MaxNodes);
        var during = Options.Number("--during", "Seconds in which the lag is measured, and again for the idle ring.", 8, 1, 600);
        var kills = Options.Number("--kills", "Failovers in each ring.", 3, 1, 100);
        var posts = Options.Number("--posts", "Posts that a new node must copy.", 20_000, 0, 10_000_000);
        return new(
            "scale",
            "Measures lag, gossip traffic, memory, failover time and seeding in rings of several sizes.",
            Site.Servers(),
            [sizes, during, kills, posts],
            async (run, cancel) =>
            {
                // Twelve nodes that optimize their code would use both processors for minutes. This delays it by an hour (hexadecimal ms).
                Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "36EE80");
                var options = new ScaleOptions(run.Engine, run.Get(during), run.Get(kills), run.Get(posts));
                var (scale, numbers) = (new ScaleRun(options, run.Port, Console.Out), new List<SizeNumbers>());
                foreach (var nodes in run.Get(sizes))
                {
                    if (await run.Series.RunAsync($"{nodes} nodes", () => scale.RunAsync(nodes, cancel), cancel) is { } size)
                        numbers.Add(size);
                }
                var report = new ScaleReport(options, RunSeries.FileSystem, numbers);
                return new($"Rings of several sizes, {run.Server}", report, report.Body(), report.Verdicts());
            }
        );
    }
}
