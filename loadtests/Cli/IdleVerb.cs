using Connect.LoadTests.Operations.Idle;
using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class IdleVerb
{
    public static Measurement Create()
    {
        var settle = Options.Of("--settle", "Seconds of warm-up, in which the just-in-time compiler is active.", 120.0);
        var seconds = Options.Of("--seconds", "Seconds measured.", 60.0);
        return new("idle", "Measures processor time and memory of an idle ring.", Site.Ring(), [settle, seconds], async (run, cancel) =>
        {
            var (warmUp, measured) = (TimeSpan.FromSeconds(run.Get(settle)), TimeSpan.FromSeconds(run.Get(seconds)));
            var numbers = await IdleRun.RunAsync(run.Ring, warmUp, measured, cancel);
            return new($"The cost of an idle ring, {run.Server}", numbers, numbers.Body(), numbers.Verdicts);
        });
    }

    public static Measurement CreateMemory()
    {
        var seconds = Options.Number("--seconds", "Seconds of rest after the first page.", 60, 1, 3600);
        var beside = Options.Of("--beside", "The commit of a release.", "67a56ec2");
        return new("memory", "Measures the memory of an idle connect run.", Site.Own(Options.FreePort()), [seconds, beside], MeasureAsync);

        // One after the other, because they would share the pages of their libraries.
        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (rest, commit) = (TimeSpan.FromSeconds(run.Get(seconds)), run.Get(beside));
            string[] ofLaunchers = ["DOTNET_TieredPGO=0", "DOTNET_GCgen0size=400000", "MALLOC_ARENA_MAX=2"];
            string[] earlier = ["env", .. ofLaunchers, "dotnet", Path.Combine(Build.Of(commit).Folder, "Cli.dll")];
            var own = await ForegroundMemory.MeasureAsync([Path.Combine(Provenance.Repository, "connect")], run.Port, rest, cancel);
            var release = await ForegroundMemory.MeasureAsync(earlier, run.Port, rest, cancel);
            own["all"] = own.Values.Sum();
            release["all"] = release.Values.Sum();
            var table = MarkdownTable.Of(own, $"Pss, MiB | this checkout | {commit}", part =>
                $"{part.Key} | {part.Value:0} | {release.GetValueOrDefault(part.Key):0}"
            );
            Verdict ratio = new($"memory, as a share of that of {commit}", 0.75, own["all"] / release["all"]);
            return new("The memory of an idle connect run", new { own, release }, table, [ratio]);
        }
    }
}
