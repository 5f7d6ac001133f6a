using Connect.LoadTests.Idle;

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
}
