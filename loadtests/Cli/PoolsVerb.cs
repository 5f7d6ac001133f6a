using Connect.LoadTests.Operations.Pools;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Cli;

internal static class PoolsVerb
{
    private const string Parts =
        "cache: eight charts, kills and tenfold load. boards: a node joins and leaves. swing: load around a threshold.";

    public static Measurement Create()
    {
        var part = Options.Choice("--part", Parts, "cache", "boards", "swing");
        var minutes = Options.Number("--minutes", "How long the load swings.", 60, 1, 600);
        return new(
            "pools",
            "Measures the pools of cache nodes and board nodes with reads of a gallery.",
            Site.Ring(nodes: 3),
            [part, minutes],
            async (run, cancel) =>
            {
                using var pools = new PoolRun(run.Ring, cancel);
                var measuring = run.Get(part) switch
                {
                    "boards" => pools.BoardsAsync(),
                    "swing" => pools.SwingAsync(run.Get(minutes)),
                    _ => pools.CacheAsync(),
                };
                await measuring;
                var (name, traces) = ($"pools-{run.Get(part)}-{run.Server}", pools.Traces.ConvertAll(trace => trace.OnlyChanges()));
                return new($"Pools: {run.Get(part)}, {run.Server}", traces, pools.Body(name + ".svg"), pools.Verdicts)
                {
                    Name = name,
                    Attachment = (".svg", pools.Charts.Count > 0 ? ChartImage.Of(pools.Charts) : null),
                };
            }
        );
    }
}
