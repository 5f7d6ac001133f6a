using Connect.LoadTests.Harness;
using Connect.LoadTests.OtherSystems.SecondSource;
using Connect.Node.Settings;

namespace Connect.LoadTests.Cli;

internal static class SecondSourceVerb
{
    public static Measurement Create()
    {
        var during = Options.Number("--during", "Seconds of each load.", 8, 1, 120);
        const string description = "Measures on plain servers of both engines what a second replication source for each server costs.";
        return new("second-source", description, Site.Own(Options.FreePort()), [during], MeasureAsync);

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (ring, all) = (new SecondSourceRun(TimeSpan.FromSeconds(run.Get(during)), run.Port), new List<SourceNumbers?>());
            foreach (var engine in (Engine[])[Engine.MariaDB, Engine.MySQL])
            foreach (var count in (int[])[1, 2])
                all.Add(await run.Series.RunAsync($"{engine}, sources: {count}", () => ring.RunAsync(engine, count, cancel), cancel));
            var report = new SecondSourceReport(run.Get(during), RunSeries.FileSystem, [.. all.OfType<SourceNumbers>()]);
            return new("The cost of a second replication source", report, report.Body(), report.Verdicts());
        }
    }
}
