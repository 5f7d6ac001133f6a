using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

internal static class FailoverVerb
{
    public static Measurement Create()
    {
        var what = Options.Choice("--what", "Part of the node that fails.", "mysql", "node");
        var signal = Options.Choice("--signal", "KILL: a crash. STOP: the processes stop responding.", "KILL", "STOP");
        var rounds = Options.Of("--rounds", "Number of kills; the nodes take turns.", 30);
        var load = Options.Of("--load", "Posts per second through the load balancer; 0 for none.", 50.0);
        var seed = Options.Of("--seed", "Seed of the random waits before kills.", 1);
        return new(
            "failover",
            "Kills nodes in turn and measures the failover time: until data uses the new link and the load balancer avoids the node.",
            Site.Ring(),
            [what, signal, rounds, load, seed],
            async (run, cancel) =>
            {
                var sent = Enum.Parse<KillSignal>(run.Get(signal), ignoreCase: true);
                var options = new FailoverOptions(run.Get(what), sent, run.Get(rounds), run.Get(load), run.Get(seed));
                var numbers = await new FailoverRun(run.Ring, options, Console.Out).RunAsync(cancel);
                var title = $"Failover: {(options.What == "node" ? "whole node" : "database server")}, SIG{run.Get(signal)}, {run.Server}";
                return new(title, numbers, FailoverReport.Body(numbers), FailoverReport.Verdicts(numbers), FailoverReport.Void(numbers))
                {
                    Name = $"{run.Name}-{options.What}-{run.Get(signal).ToLowerInvariant()}",
                };
            }
        );
    }
}
