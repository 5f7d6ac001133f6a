using Connect.LoadTests.Failures.CatchUp;

namespace Connect.LoadTests.Cli;

internal static class CatchUpVerb
{
    public static Measurement Create()
    {
        var victim = Options.Of("--victim", "Node that is killed and started again.", "n2");
        var away = Options.Of("--away", "Minutes between the kill and the start.", 60.0);
        var rate = Options.Of("--rate", "Posts per second through the load balancer.", 100.0);
        return new(
            "catch-up",
            "Measures how fast a node catches up after a downtime while users continue to post.",
            Site.Ring(),
            [victim, away, rate, Options.SecondSource()],
            async (run, cancel) =>
            {
                var options = new CatchUpOptions(run.Get(victim), TimeSpan.FromMinutes(run.Get(away)), run.Get(rate));
                var numbers = await new CatchUpRun(run.Ring, options, Console.Out).RunAsync(cancel);
                var second = run.Ring.Nodes[0].Settings.Database.SecondSource ? ", with a second source" : "";
                var title = $"Catching up after {run.Get(away):0.#} minutes of downtime, {run.Server}{second}";
                return new(title, numbers, numbers.Body(), numbers.Verdicts, numbers.Void);
            }
        );
    }
}
