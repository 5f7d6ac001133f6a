using System.CommandLine;
using Connect.LoadTests.Results;
using Connect.LoadTests.SecondSource;
using Connect.Node.Settings;

namespace Connect.LoadTests.Cli;

internal static class SecondSourceVerb
{
    private const string Name = "second-source";

    public static Command Create()
    {
        var (port, results) = (Options.FreePort(), Options.ResultFolder());
        var during = Options.Number("--during", "Seconds of each load.", 8, 1, 120);
        var verb = new Command(Name, "Measures on plain servers of both engines what a second replication source for each server costs.")
        {
            during,
            port,
            results,
        };
        verb.SetAction((parse, cancel) => MeasurementCommand.UntilInterruptedAsync(() => RunAsync(parse, cancel), cancel));
        return verb;

        async Task<int> RunAsync(ParseResult parse, CancellationToken cancel)
        {
            var provenance = Provenance.Now(CommandText.Of(parse));
            var series = new RunSeries(Console.Out);
            var run = new SecondSourceRun(TimeSpan.FromSeconds(parse.GetValue(during)), parse.GetValue(port));
            var rings = new List<SourceNumbers>();
            foreach (var engine in (Engine[])[Engine.MariaDB, Engine.MySQL])
            {
                foreach (var sources in (int[])[1, 2])
                {
                    if (
                        await series.RunAsync($"{engine}, sources: {sources}", () => run.RunAsync(engine, sources, cancel), cancel) is
                        { } ring
                    )
                        rings.Add(ring);
                }
            }
            var report = new SecondSourceReport(parse.GetValue(during), RunSeries.FileSystem, rings);
            return MeasurementCommand.Store(
                new(Name, "The cost of a second replication source", provenance, report.Verdicts(), series.Void, report),
                parse.GetValue(results)!,
                report.Body()
            );
        }
    }
}
