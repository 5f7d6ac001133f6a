using Connect.LoadTests.Load;

namespace Connect.LoadTests.Harness.SelfTest;

/// <summary>One freeze, measured by both models at the same time.</summary>
/// <param name="Open">The waiting times that users would have had.</param>
/// <param name="Closed">The waiting times that a closed loop of clients reports.</param>
public sealed record SelfTestResult(LoadResult Open, LoadResult Closed)
{
    /// <summary>A freeze of 2 s in a run of 5 s delays two fifths of all requests. The longest-waiting tenth arrived in its first half
    /// second, so the 90th percentile is about 1.5 s.</summary>
    public bool OpenSeesIt => Open.Void.Count == 0 && Open.Latency.P90 is > 1400 and < 2000 && Open.Latency.Max > 1900;

    /// <summary>A closed loop sends almost nothing during the freeze, so its 99th percentile does not show it.</summary>
    public bool ClosedMissesIt => Closed.Latency.P99 < 300 && Closed.Latency.Max > 1500;

    public bool Passed => OpenSeesIt && ClosedMissesIt;
}

/// <summary>Tests the load generator with a server that freezes for two seconds during a run.</summary>
public static class SelfTestRun
{
    public static readonly TimeSpan Freeze = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Before = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan During = TimeSpan.FromSeconds(5);

    public static async Task<SelfTestResult> RunAsync(CancellationToken cancel = default)
    {
        await using var server = await FreezingServer.StartAsync();
        using var http = PlainHttp.Connect(LoadRunner.Drain, server.Url);
        Scenario Get(string name) =>
            Scenario.Create(name, async _ => await http.GetStringAsync("/", cancel) == "here" ? Response.Ok() : Response.Wrong("body"));
        await LoadRunner.RunAsync(Get("warm-up").WithLoad(LoadSimulation.Inject(100, TimeSpan.FromSeconds(0.5))), cancel);
        server.FreezeAfter(Before, Freeze);
        var open = LoadRunner.RunAsync(
            Get("open").WithLoad(LoadSimulation.Inject(100, During)).WithMaxLateness(TimeSpan.FromMilliseconds(200)),
            cancel
        );
        var closed = LoadRunner.RunAsync(Get("closed").WithLoad(LoadSimulation.KeepConstant(2, During)), cancel);
        return new(await open, await closed);
    }
}
