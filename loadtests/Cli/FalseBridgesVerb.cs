using Connect.LoadTests.Failures.FalseBridges;

namespace Connect.LoadTests.Cli;

internal static class FalseBridgesVerb
{
    public static Measurement Create()
    {
        var minutes = Options.Of("--minutes", "Minutes with all cores busy.", 30.0);
        var busy = Options.Of("--busy", "Number of busy processes; by default one for each core.", Environment.ProcessorCount);
        var rate = Options.Of("--rate", "Posts per second through the load balancer.", 10.0);
        var shorts = Options.Of("--short-pauses", "Pauses of 0.2 to 1 s, for each of node, server and daemon.", 15);
        var longs = Options.Of("--long-pauses", "Pauses of 3 to 20 s, for each of node, server and daemon.", 6);
        var seed = Options.Of("--seed", "Seed of the random lengths and pauses.", 1);
        return new(
            "false-bridges",
            "Counts changes of source that were caused only by a busy machine or a paused process.",
            Site.Ring(),
            [minutes, busy, rate, shorts, longs, seed],
            async (run, cancel) =>
            {
                var time = TimeSpan.FromMinutes(run.Get(minutes));
                var options = new FalseBridgesOptions(time, run.Get(busy), run.Get(rate), run.Get(shorts), run.Get(longs), run.Get(seed));
                var numbers = await new FalseBridgesRun(run.Ring, options, Console.Out).RunAsync(cancel);
                return new($"False bridges, {run.Server}", numbers, numbers.Body(), numbers.Verdicts, numbers.Void);
            }
        );
    }
}
