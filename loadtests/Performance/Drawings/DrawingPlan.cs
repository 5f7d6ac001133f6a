namespace Connect.LoadTests.Performance.Drawings;

/// <summary>The loads of a measurement of drawings.</summary>
/// <param name="Rate">Pixels per second on the busy canvas.</param>
/// <param name="Watchers">Its open pages.</param>
public sealed record DrawingPlan(int Rate, int Watchers, int CanvasSeconds, int WhiteboardSeconds)
{
    public DrawingLoad WarmUp => Busy("warm-up", Rate, watchers: 0, maxLag: null) with { Seconds = 20 };

    /// <summary>By their names on the command line. The kill comes last, because the node loses its optimized code.</summary>
    public OrderedDictionary<string, DrawingLoad> Loads() =>
        new()
        {
            ["whiteboard"] = new("idle whiteboard", IsCanvas: false, People: 3, Rate: 10, Seconds: 15, Watchers: 0, MaxLag: 300),
            ["canvas"] = new("idle canvas", IsCanvas: true, People: 30, Rate: 10, Seconds: 15, Watchers: 0, MaxLag: 300),
            ["third"] = Busy("a third of the load, watched", Rate / 3.0, Watchers, maxLag: 1000),
            ["half"] = Busy("half of the load, watched", Rate / 2.0, Watchers, maxLag: 1000),
            ["busy"] = Busy("busy canvas", Rate, watchers: 0, maxLag: 1000),
            ["watched"] = Busy("busy canvas, watched", Rate, Watchers, maxLag: 1000),
            ["kill"] = new("whiteboard with a kill", IsCanvas: false, People: 50, Rate: 25, WhiteboardSeconds, 0, null, KillsNode: true),
        };

    /// <summary>In the order of <see cref="Loads"/>.</summary>
    public DrawingLoad[] Chosen(IEnumerable<string> names) => [.. Loads().IntersectBy(names, load => load.Key).Select(load => load.Value)];

    /// <summary>Each person can place a pixel once a second, and at the full load does so every two.</summary>
    private DrawingLoad Busy(string name, double rate, int watchers, int? maxLag) =>
        new(name, IsCanvas: true, People: 2 * Rate, Math.Round(rate), CanvasSeconds, watchers, maxLag);
}
