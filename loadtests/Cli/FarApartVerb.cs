using Connect.LoadTests.Failures.FarApart;

namespace Connect.LoadTests.Cli;

internal static class FarApartVerb
{
    public static Measurement Create()
    {
        var minutes = Options.Real("--minutes", "How long the zones are far apart.", 10, 0.1, 600);
        var rate = Options.Number("--rate", "Posts per second.", 20, 1, 1000);
        const string description = "Measures failovers and acknowledgements of four nodes in two zones that are far apart. Needs root.";
        return new("far-apart", description, Site.Ring(nodes: 4, "--zones", "2", "--namespaces"), [minutes, rate], MeasureAsync);

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var far = TimeSpan.FromMinutes(run.Get(minutes));
            var near = TimeSpan.FromSeconds(Math.Max(4, far.TotalSeconds / 10));
            var report = await new FarApartRun(run.Ring, run.Get(rate), Console.Out).RunAsync(near, far, cancel);
            return new("Two zones that are far apart", report, report.Body(), report.Verdicts(), report.Void());
        }
    }
}
