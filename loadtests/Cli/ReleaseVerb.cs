using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Speed;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

internal static class ReleaseVerb
{
    public static Measurement Create()
    {
        var beside = Options.Required("--beside", "Data folder of a new, running node of the release.");
        var rounds = Options.Number("--rounds", "Turns of each node for each kind of request.", 7, 1, 100);
        var seconds = Options.Number("--seconds", "Length of a turn.", 2, 1, 60);
        const string What = "Measures pages and posts per second on one new node, in turns with one of an earlier release.";
        return new("release", What, Site.Own(Options.FreePort()), [beside, rounds, seconds], async (run, cancel) =>
        {
            var releaseRing = RingUnderTest.Open(run.Get(beside));
            var engine = releaseRing.Nodes[0].Settings.Database.Engine;
            await using var own = new TemporaryRing();
            using var current = new SpeedRun(await own.StartAsync(engine, 1, run.Port, cancel), Console.Out, cancel);
            using var release = new SpeedRun(releaseRing, Console.Out, cancel);
            var numbers = await ReleaseRun.RunAsync(current, release, run.Get(rounds), run.Get(seconds));
            var (title, name) = ($"Pages and posts beside a release, {engine}", $"release-{engine}".ToLowerInvariant());
            return new(title, numbers, ReleaseRun.Body(numbers), ReleaseRun.Verdicts(numbers), current.Void) { Name = name };
        });
    }
}
