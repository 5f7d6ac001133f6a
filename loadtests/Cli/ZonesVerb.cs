using Connect.LoadTests.Failures.Zones;

namespace Connect.LoadTests.Cli;

internal static class ZonesVerb
{
    public static Measurement Create()
    {
        var outages = Options.Number("--outages", "Number of outages. The zones fail in turn.", 20, 1, 1000);
        return new(
            "zones",
            "Measures what is lost, and how long people cannot post, when one of two zones fails. Needs root.",
            Site.NewRing(4, "--zones", "2", "--namespaces"),
            [outages],
            async (run, cancel) =>
            {
                var report = await new ZoneRun(run.Ring, Console.Out).RunAsync(run.Get(outages), cancel);
                return new($"Outages of a zone, {run.Engine}", report, report.Body(), report.Verdicts(), report.Void());
            }
        );
    }
}
