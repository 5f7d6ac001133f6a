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
            .. Load.Thresholds.Select(t => new Verdict(t.Name, t.Limit, t.Measured < 0 ? null : t.Measured)),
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
    private static readonly TimeSpan RingTimeout = TimeSpan.FromSeconds(60),
        MaxLateness = TimeSpan.FromMilliseconds(50);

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
        if (target.Ring is { } ring)
        {
            using var daemons = new DaemonApi(ring);
            await daemons.HealthyAsync(RingTimeout, stop);
        }
        using var http = PostingClient.Connect(target.Url, target.Token ?? "");
        if (scenario.PostsOnce)
            http.Timeout = PostingClient.Timeout;
        var (topic, readers) = await PrepareAsync(http, target, scenario, stop);
        using var _ = readers;
        var ledger = new Ledger();
        var posts = new PostingClient(http, topic, ledger) { Repeats = !scenario.PostsOnce };
        var progress = new LoadProgress(output, terminal);
        var run = LoadRunner.RunAsync(
            load(
                Scenario
                    .Create(scenario.Name, context => progress.CountAsync(context, RequestAsync))
                    .WithMaxLateness(MaxLateness)
                    .WithMaxInFlight(MaxInFlight)
            ),
            stop
        );
        var other = meanwhile?.Invoke(run) ?? Task.CompletedTask;
        await progress.PrintAsync(run);
        var (result, stopped) = (await run, stop.IsCancellationRequested);
        await other;
        if (!scenario.HasPosts)
            return new(scenario, target.Url, result, null, null, stopped);
        await output.WriteLineAsync($"Comparing {ledger.Acknowledged.Count} acknowledged posts with all nodes");
        try
        {
            return new(scenario, target.Url, result, await CompareAsync(target, topic, ledger), null, stopped);
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException or OperationCanceledException or DatabaseUnavailableException or DbException)
        {
            return new(scenario, target.Url, result, null, e.Message, stopped);
        }

        Task<Response> RequestAsync(ScenarioContext context) =>
            readers is null || (scenario.HasPosts && context.Number % scenario.PostEvery == 0)
                ? context.StepAsync("post", () => posts.PostAsync(LedgerJudge.NewToken()))
                : readers.ReadAsync(context);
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

    private static async Task<LedgerVerdict> CompareAsync(LoadTarget target, Guid topic, Ledger ledger)
    {
        using var limited = new CancellationTokenSource(RingTimeout * 2); // the posts are compared after Ctrl-C, too
        return target.Ring is { } ring
            ? await LedgerCheck.RunAsync(ring, topic, ledger, RingTimeout, limited.Token)
            : await LedgerCheck.RunAsync(
                () => TopicReading.ReadAsync(target.Url, target.Token!, topic, limited.Token),
                ledger,
                RingTimeout,
                limited.Token
            );
    }
}
