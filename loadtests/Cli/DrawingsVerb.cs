using System.CommandLine;
using Connect.LoadTests.Drawings;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class DrawingsVerb
{
    /// <summary>The busiest hour that Reddit has published for its canvas of 2022.</summary>
    private const int RedditRate = 1667;

    public static Command Create()
    {
        var (data, port, engine, results) = (Options.Data(), Options.Port(), Options.Engine(), Options.ResultFolder());
        var seconds = new Option<int>("--seconds")
        {
            Description = "How long 50 people draw on a whiteboard.",
            DefaultValueFactory = _ => 300,
        };
        var rate = new Option<int>("--rate")
        {
            Description = "Pixels per second on the busy canvas.",
            DefaultValueFactory = _ => RedditRate,
        };
        var watchers = new Option<int>("--watchers") { Description = "Open pages of the busy canvas.", DefaultValueFactory = _ => 5000 };
        var verb = new Command("drawings", "Measures whiteboards and canvases: on an idle ring, under load, and while a node is killed.")
        {
            data,
            port,
            engine,
            seconds,
            rate,
            watchers,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                var pixels = parse.GetValue(rate);
                // Each person can place a pixel once a second, and does so every two.
                DrawingLoad busy = new("busy canvas", IsCanvas: true, People: 2 * pixels, pixels, Seconds: 60, Watchers: 0, MaxLag: 1000);
                DrawingLoad[] loads =
                [
                    busy with
                    {
                        Name = "warm-up",
                        Seconds = 20,
                        MaxLag = null,
                    },
                    new("idle whiteboard", IsCanvas: false, People: 3, Rate: 10, Seconds: 15, Watchers: 0, MaxLag: 300),
                    new("idle canvas", IsCanvas: true, People: 30, Rate: 10, Seconds: 15, Watchers: 0, MaxLag: 300),
                    busy with
                    {
                        Name = "a third of the load, watched",
                        Rate = Math.Round(pixels / 3.0),
                        Watchers = parse.GetValue(watchers),
                    },
                    busy,
                    busy with
                    {
                        Name = "busy canvas, watched",
                        Watchers = parse.GetValue(watchers),
                    },
                    new(
                        "whiteboard with a kill",
                        IsCanvas: false,
                        People: 50,
                        Rate: 25,
                        parse.GetValue(seconds),
                        0,
                        MaxLag: null,
                        KillsNode: true
                    ),
                ];
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    size: 3,
                    parse.GetValue(port),
                    async ring =>
                    {
                        var tokens = await DrawingRun.TokensAsync(ring, loads.Max(load => load.People), cancel);
                        var runs = new List<DrawingNumbers>();
                        foreach (var load in loads)
                        {
                            using var run = new DrawingRun(ring, load);
                            runs.Add(await run.RunAsync(tokens, cancel));
                            Console.WriteLine($"{load.Name}: {runs[^1].Rate:N0} edits per second, p99 {runs[^1].Lag.P99:N0} ms");
                        }
                        runs.RemoveAt(0);
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        return MeasurementCommand.Store(
                            new(
                                $"drawings-{server}",
                                $"Whiteboards and canvases, {server}",
                                provenance,
                                [.. runs.SelectMany(run => run.Verdicts())],
                                [],
                                runs
                            ),
                            parse.GetValue(results)!,
                            DrawingNumbers.Body(runs)
                        );
                    },
                    cancel
                );
            }
        );
        return verb;
    }
}
