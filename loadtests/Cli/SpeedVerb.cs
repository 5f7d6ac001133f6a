using System.CommandLine;
using Connect.LoadTests.Results;
using Connect.LoadTests.Speed;

namespace Connect.LoadTests.Cli;

internal static class SpeedVerb
{
    public static Command Create()
    {
        var (data, port, engine, results) = (Options.Data(), Options.Port(), Options.Engine(), Options.ResultFolder());
        var verb = new Command("speed", "Measures pages and posts per second on one new node, and compares members with guests.")
        {
            data,
            port,
            engine,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    1,
                    parse.GetValue(port),
                    async ring =>
                    {
                        // The last port that a ring of this size may use.
                        var numbers = await new SpeedRun(ring, parse.GetValue(port) + 99, Console.Out).RunAsync(cancel);
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        return MeasurementCommand.Store(
                            new(
                                $"speed-{server}",
                                $"Pages and posts per second, {server}",
                                provenance,
                                numbers.Verdicts,
                                numbers.Void,
                                numbers
                            ),
                            parse.GetValue(results)!,
                            numbers.Body()
                        );
                    },
                    cancel
                );
            }
        );
        return verb;
    }
}
