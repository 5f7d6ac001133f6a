using Connect.LoadTests.Performance.Drawings;

namespace Connect.LoadTests.Cli;

internal static class DrawingsVerb
{
    /// <summary>The busiest hour that Reddit has published for its canvas of 2022.</summary>
    private const int RedditRate = 1667;

    public static Measurement Create()
    {
        var seconds = Options.Of("--seconds", "How long 50 people draw on a whiteboard.", 300);
        var canvasSeconds = Options.Number("--canvas-seconds", "Length of each load on the busy canvas.", 60, 1, 300);
        var rate = Options.Of("--rate", "Pixels per second on the busy canvas.", RedditRate);
        var watchers = Options.Of("--watchers", "Open pages of the busy canvas.", 5000);
        string[] names = [.. new DrawingPlan(0, 0, 0, 0).Loads().Keys];
        var only = Options.Many("--only", "Only these loads, after the warm-up.", names).AcceptOnly(names);
        return new(
            "drawings",
            "Measures whiteboards and canvases: on an idle ring, under load, and while a node is killed.",
            Site.Ring(nodes: 3),
            [seconds, canvasSeconds, rate, watchers, only],
            async (run, cancel) =>
            {
                var plan = new DrawingPlan(run.Get(rate), run.Get(watchers), run.Get(canvasSeconds), run.Get(seconds));
                var runs = await DrawingRun.RunAllAsync(run.Ring, [plan.WarmUp, .. plan.Chosen(run.Get(only))], cancel);
                return new($"Whiteboards and canvases, {run.Server}", runs, DrawingNumbers.Body(runs), runs.SelectMany(r => r.Verdicts()));
            }
        );
    }
}
