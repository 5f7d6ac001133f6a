using System.CommandLine;
using Connect.LoadTests.Queries;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class QueriesVerb
{
    public static Command Create()
    {
        var (data, port, engine, results) = (Options.Data(), Options.Port(), Options.Engine(), Options.ResultFolder());
        var small = Options.Number("--small", "Documents in the small collection.", 100_000, 1000, 10_000_000);
        var large = Options.Number("--large", "Documents in the large collection.", 1_000_000, 1000, 10_000_000);
        var queries = Options.Number("--queries", "Queries of each kind in each collection.", 200, 10, 10_000);
        var verb = new Command("queries", "Measures queries with indexes in a small and in a large collection of documents.")
        {
            data,
            port,
            engine,
            small,
            large,
            queries,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    size: 1,
                    parse.GetValue(port),
                    async ring =>
                    {
                        using var run = new QueryRun(ring);
                        var report = await run.RunAsync(parse.GetValue(small), parse.GetValue(large), parse.GetValue(queries), cancel);
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        Console.WriteLine(report.Body());
                        return MeasurementCommand.Store(
                            new($"queries-{server}", $"Queries with indexes, {server}", provenance, [.. report.Verdicts()], [], report),
                            parse.GetValue(results)!,
                            report.Body()
                        );
                    },
                    cancel
                );
            }
        );
        return verb;
    }
}
