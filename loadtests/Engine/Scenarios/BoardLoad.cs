using System.Data.Common;
using System.Text.Json;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.LoadTests.Scenarios;

/// <summary>The result of a load test.</summary>
/// <param name="Ledger">The comparison of all acknowledged posts with the nodes; null if nobody posted, or if it failed.</param>
/// <param name="LedgerError">Why the posts could not be compared; null if they were, or if nobody posted.</param>
/// <param name="Stopped">True if the run was stopped before its end.</param>
public sealed record BoardLoadResult(
    BoardScenario Scenario,
    string Target,
    LoadResult Load,
    LedgerVerdict? Ledger,
    string? LedgerError,
    bool Stopped
)
{
    /// <summary>Reasons why the result is not valid; empty if it is.</summary>
    public IReadOnlyList<string> Void =>
        [
            .. Load.Void,
            .. Stopped ? ["the run was stopped before its end"] : Array.Empty<string>(),
            .. LedgerError is null ? Array.Empty<string>() : [$"the acknowledged posts could not be compared: {LedgerError}"],
        ];

    /// <summary>The thresholds, and that no acknowledged post is missing.</summary>
    public IReadOnlyList<Verdict> Verdicts =>
        [
            .. Load.Thresholds.Select(t => new Verdict(t.Name, t.Limit, t.Measured < 0 ? null : t.Measured) { AtLeast = t.AtLeast }),
            .. Ledger is null
                ? (Verdict[])[]
                :
                [
                    new("acknowledged posts that are missing on a node", 0, Ledger.Lost.Count),
                    new("posts that are visible more than once", 0, Ledger.Doubled.Count + Ledger.SharedIds),
                ],
        ];
}

/// <summary>Runs a scenario against a board.</summary>
public static class BoardLoad
{
    /// <summary>The time in which a ring must get healthy, and in which posts must reach all nodes.</summary>
    internal static readonly TimeSpan RingTimeout = TimeSpan.FromSeconds(60);

    internal static readonly TimeSpan MaxLateness = TimeSpan.FromMilliseconds(50);

    private const int MaxInFlight = 2000;

    /// <param name="target">The board.</param>
    /// <param name="scenario">What people do.</param>
    /// <param name="load">Adds the load and the thresholds.</param>
    /// <param name="output">Gets the progress.</param>
    /// <param name="terminal">True if a line can be overwritten.</param>
    /// <param name="stop">Ends the load. Posts are checked, and the result is returned nevertheless.</param>
    /// <param name="meanwhile">Runs during the load, which is its argument. Posts are checked after both have ended.</param>
    /// <exception cref="MeasurementException">The load could not begin.</exception>
    public static async Task<BoardLoadResult> RunAsync(
        LoadTarget target,
        BoardScenario scenario,
        Func<Scenario, Scenario> load,
        TextWriter output,
        bool terminal,
        CancellationToken stop,
        Func<Task, Task>? meanwhile = null
    )
    {
        await HealthyAsync(target, stop);
        using var http = PostingClient.Connect(target.Url, target.Token ?? "");
        if (scenario.PostsOnce)
            http.Timeout = PostingClient.Timeout;
        var (topic, readers) = await PrepareAsync(http, target, scenario, stop);
        using var _ = readers;
        var ledger = new Ledger();
        var pace = new PostPace(scenario);
        var posts = new PostingClient(http, topic, ledger) { Repeats = !scenario.PostsOnce };
        var (result, stopped) = await MeasureAsync(Scenario.Create(scenario.Name, RequestAsync), load, output, terminal, stop, meanwhile);
        var measured = new BoardLoadResult(scenario, target.Url, result, null, null, stopped);
        return scenario.HasPosts
            ? await CompareAsync(measured, ledger.Acknowledged.Count, limit => CompareAsync(target, topic, ledger, limit), output)
            : measured;

        Task<Response> RequestAsync(ScenarioContext context) =>
            readers is null || pace.IsPost(context.Number, Clock.Now)
                ? context.StepAsync(BoardScenario.PostStep, () => posts.PostAsync(LedgerJudge.NewToken()))
                : readers.ReadAsync(context);
    }

    /// <summary>Waits until a ring on this machine is healthy.</summary>
    internal static async Task HealthyAsync(LoadTarget target, CancellationToken stop)
    {
        if (target.Ring is not { } ring)
            return;
        using var daemons = new DaemonApi(ring);
        await daemons.HealthyAsync(RingTimeout, stop);
    }

    /// <summary>Runs the load, and prints its progress.</summary>
    internal static async Task<(LoadResult Result, bool Stopped)> MeasureAsync(
        Scenario scenario,
        Func<Scenario, Scenario> load,
        TextWriter output,
        bool terminal,
        CancellationToken stop,
        Func<Task, Task>? meanwhile = null
    )
    {
        var progress = new LoadProgress(output, terminal);
        var observed = scenario.WithObserver(sample =>
        {
            if (scenario.IsRequest(sample))
                progress.Count(sample);
        });
        var run = LoadRunner.RunAsync(load(observed.WithMaxLateness(MaxLateness).WithMaxInFlight(MaxInFlight)), stop);
        var other = meanwhile?.Invoke(run) ?? Task.CompletedTask;
        await progress.PrintAsync(run);
        var (result, stopped) = (await run, stop.IsCancellationRequested);
        await other;
        return (result, stopped);
    }

    /// <summary>Adds the comparison of the acknowledged posts to a result, or the reason why it failed.</summary>
    internal static async Task<BoardLoadResult> CompareAsync(
        BoardLoadResult result,
        int posts,
        Func<CancellationToken, Task<LedgerVerdict>> compare,
        TextWriter output
    )
    {
        await output.WriteLineAsync($"Comparing {posts} acknowledged posts with all nodes that run");
        using var limited = new CancellationTokenSource(RingTimeout * 2); // the posts are compared after Ctrl-C, too
        try
        {
            return result with { Ledger = await compare(limited.Token) };
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException or OperationCanceledException or DatabaseUnavailableException or DbException)
        {
            return result with { LedgerError = e.Message.TrimEnd('.') };
        }
    }

    /// <summary>Creates a topic for the posts, and the readers.</summary>
    private static async Task<(Guid Topic, PageReaders? Readers)> PrepareAsync(
        HttpClient http,
        LoadTarget target,
        BoardScenario scenario,
        CancellationToken cancel
    )
    {
        try
        {
            var topic = scenario.HasPosts ? (await BoardTopic.CreateAsync(http, $"Load test: {scenario.Name}", cancel)).Id : Guid.Empty;
            return (topic, scenario.HasReaders ? await PageReaders.CreateAsync(target, scenario.SignedIn, cancel) : null);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            throw new MeasurementException($"{target.Url} cannot be tested: {e.Message}", e);
        }
    }

    private static Task<LedgerVerdict> CompareAsync(LoadTarget target, Guid topic, Ledger ledger, CancellationToken cancel) =>
        target.Ring is { } ring
            ? LedgerCheck.RunAsync(ring.WithoutStopped(), topic, ledger, RingTimeout, cancel)
            : LedgerCheck.RunAsync(() => TopicReading.ReadAsync(target.Url, target.Token!, topic, cancel), ledger, RingTimeout, cancel);
}
