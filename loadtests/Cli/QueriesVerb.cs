using Connect.LoadTests.Performance.Queries;

namespace Connect.LoadTests.Cli;

internal static class QueriesVerb
{
    public static Measurement Create()
    {
        var small = Options.Number("--small", "Documents in the small collection.", 100_000, 1000, 10_000_000);
        var large = Options.Number("--large", "Documents in the large collection.", 1_000_000, 1000, 10_000_000);
        var count = Options.Number("--queries", "Queries of each kind in each collection.", 200, 10, 10_000);
        const string What = "Measures queries with indexes in a small and in a large collection of documents.";
        return new("queries", What, Site.Ring(nodes: 1), [small, large, count], async (run, cancel) =>
        {
            using var queries = new QueryRun(run.Ring);
            var report = await queries.RunAsync(run.Get(small), run.Get(large), run.Get(count), cancel);
            Console.WriteLine(report.Body());
            return new($"Queries with indexes, {run.Server}", report, report.Body(), report.Verdicts());
        });
    }
}
