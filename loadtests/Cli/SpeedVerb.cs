using Connect.LoadTests.Performance.Speed;

namespace Connect.LoadTests.Cli;

internal static class SpeedVerb
{
    private const string What = "Measures pages and posts per second on one new node, and compares members with guests.";

    public static Measurement Create() => new("speed", What, Site.Ring(nodes: 1), [], MeasureAsync);

    private static async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
    {
        using var speed = new SpeedRun(run.Ring, Console.Out, cancel);
        var numbers = await speed.RunAsync(run.SparePort);
        return new($"Pages and posts per second, {run.Server}", numbers, numbers.Body(), numbers.Verdicts, numbers.Void);
    }
}
