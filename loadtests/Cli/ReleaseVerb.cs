using System.CommandLine;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.LoadTests.Speed;

namespace Connect.LoadTests.Cli;

internal static class ReleaseVerb
{
    public static Command Create()
    {
        var (port, results) = (Options.FreePort(), Options.ResultFolder());
        var beside = new Option<string>("--beside") { Description = "Data folder of a new, running node of the release.", Required = true };
        var rounds = Options.Number("--rounds", "Turns of each node for each kind of request.", 7, 1, 100);
        var seconds = Options.Number("--seconds", "Length of a turn.", 2, 1, 60);
        var verb = new Command("release", "Measures pages and posts per second on one new node, in turns with one of an earlier release.")
        {
            beside,
            rounds,
            seconds,
            port,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
                MeasurementCommand.RunAsync(async () =>
                {
                    var provenance = Provenance.Now(CommandText.Of(parse));
                    var release = RingUnderTest.Open(parse.GetValue(beside)!);
                    var engine = release.Nodes[0].Settings.Database.Engine;
                    await using var own = new TemporaryRing();
                    var numbers = await ReleaseRun.RunAsync(
                        new(await own.StartAsync(engine, 1, parse.GetValue(port), cancel), constantPort: 0, Console.Out),
                        new(release, constantPort: 0, Console.Out),
                        parse.GetValue(rounds),
                        parse.GetValue(seconds),
                        cancel
                    );
                    var name = $"release-{engine}".ToLowerInvariant();
                    return MeasurementCommand.Store(
                        new(name, $"Pages and posts beside a release, {engine}", provenance, ReleaseRun.Verdicts(numbers), [], numbers),
                        parse.GetValue(results)!,
                        ReleaseRun.Body(numbers)
                    );
                })
        );
        return verb;
    }
}
