using Connect.LoadTests.Failures.CatchUp;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Builds;

namespace Connect.LoadTests.Cli;

internal static class ReturnsVerb
{
    public static Measurement Create()
    {
        var release = Options.Required("--release", "The commit of the release.");
        var missed = Options.Number("--missed", "Posts that a node misses in the long absence.", 12_000, 100, 50_000);
        const string What = "Measures how soon a node that returns gets traffic, beside an earlier release.";
        return new("returns", What, Site.Servers(), [release, missed], MeasureAsync);

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var other = Build.Of(run.Get(release));
            var own = await ReturnsAsync(Build.Checkout);
            var earlier = await ReturnsAsync(other);
            var numbers = new ReturnNumbers(run.Get(missed), own, earlier);
            return new($"Returns beside a release, {run.Server}", numbers, numbers.Body(), numbers.Verdicts());

            async Task<RingReturns> ReturnsAsync(Build build)
            {
                Console.WriteLine($"Starting a ring of {build.Name}");
                await using var temporary = new TemporaryRing { Environment = build.Environment };
                var ring = await temporary.StartAsync(run.Engine, 3, run.Port, [Options.SecondSourceName], cancel);
                return await new ReturnRun(ring, build.Environment, run.Get(missed), Console.Out).RunAsync(build.Name, cancel);
            }
        }
    }
}
