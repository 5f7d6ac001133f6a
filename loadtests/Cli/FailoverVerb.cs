using System.CommandLine;
using Connect.LoadTests.Failover;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

internal static class FailoverVerb
{
    public static Command Create()
    {
        var (data, port, engine, size, results) = (
            Options.Data(),
            Options.Port(),
            Options.Engine(),
            Options.RingSize(),
            Options.ResultFolder()
        );
        var what = new Option<string>("--what")
        {
            Description = "Part of the node that fails.",
            DefaultValueFactory = _ => "mysql",
        }.AcceptOnly("mysql", "node");
        var signal = new Option<string>("--signal")
        {
            Description = "KILL: a crash. STOP: the processes stop responding.",
            DefaultValueFactory = _ => "KILL",
        }.AcceptOnly("KILL", "STOP");
        var rounds = new Option<int>("--rounds") { Description = "Number of kills; the nodes take turns.", DefaultValueFactory = _ => 30 };
        var load = new Option<double>("--load")
        {
            Description = "Posts per second through the load balancer; 0 for none.",
            DefaultValueFactory = _ => 50,
        };
        var seed = new Option<int>("--seed") { Description = "Seed of the random waits before kills.", DefaultValueFactory = _ => 1 };
        var verb = new Command(
            "failover",
            "Kills nodes in turn and measures the failover time: until data uses the new link and the load balancer avoids the node."
        )
        {
            data,
            port,
            engine,
            size,
            what,
            signal,
            rounds,
            load,
            seed,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                var options = new FailoverOptions(
                    parse.GetValue(what)!,
                    Enum.Parse<KillSignal>(parse.GetValue(signal)!, ignoreCase: true),
                    parse.GetValue(rounds),
                    parse.GetValue(load),
                    parse.GetValue(seed)
                );
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    parse.GetValue(size),
                    parse.GetValue(port),
                    async ring =>
                    {
                        var numbers = await new FailoverRun(ring, options, Console.Out).RunAsync(cancel);
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        var name = $"failover-{server}-{options.What}-{options.Signal.ToString().ToLowerInvariant()}";
                        var part = options.What == "node" ? "whole node" : "database server";
                        var result = new StoredResult(
                            name,
                            $"Failover: {part}, SIG{options.Signal.ToString().ToUpperInvariant()}, {server}",
                            provenance,
                            FailoverReport.Verdicts(numbers),
                            FailoverReport.Void(numbers),
                            numbers
                        );
                        return MeasurementCommand.Store(result, parse.GetValue(results)!, FailoverReport.Body(numbers));
                    },
                    cancel
                );
            }
        );
        return verb;
    }
}
