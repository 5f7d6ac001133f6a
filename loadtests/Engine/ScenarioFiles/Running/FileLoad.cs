using System.Net;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.ScenarioFiles.Running;

/// <summary>Runs a scenario file against a board.</summary>
public static class FileLoad
{
    /// <summary>Iterations with pauses stay open for long: this is enough for 500 per second that take 40 s each.</summary>
    internal const int MaxInFlight = 20_000;

    private const string NoToken = "this needs an administrator's token (--token-file FILE)";

    private static readonly TimeSpan QueryDeadline = TimeSpan.FromSeconds(30);

    /// <param name="load">Adds the load and the thresholds.</param>
    /// <param name="from">The first of the IPv4 addresses from which people connect; null for any.</param>
    /// <param name="output">Gets the progress.</param>
    /// <param name="terminal">True if a line can be overwritten.</param>
    /// <param name="stop">Ends the load. Posts are checked, and the result is returned nevertheless.</param>
    /// <exception cref="MeasurementException">The load could not begin.</exception>
    public static async Task<BoardLoadResult> RunAsync(
        LoadTarget target,
        ScenarioFile file,
        Func<Scenario, Scenario> load,
        IPAddress? from,
        TextWriter output,
        bool terminal,
        CancellationToken stop
    )
    {
        await BoardLoad.HealthyAsync(target, stop);
        using var crowd = new Crowd(file, target, from);
        var scenario = Scenario.Create(file.Name, crowd.RunAsync).WithStepsAsRequests();
        await crowd.PrepareAsync(load(scenario), stop);
        var (measured, stopped) = await BoardLoad.MeasureAsync(scenario, s => load(s).WithMaxInFlight(MaxInFlight), output, terminal, stop);
        if (crowd.OpenPages > 0)
            await output.WriteLineAsync($"{crowd.OpenPages} of {crowd.Count} people had an open page at the end.", CancellationToken.None);
        crowd.ClosePages();
        foreach (var error in crowd.TakeFirstErrors())
            await output.WriteLineAsync($"First error of {error}", CancellationToken.None);
        var order = file.Requests.Index().ToDictionary(request => request.Item, request => request.Index);
        measured = measured with { ByStep = [.. measured.ByStep.OrderBy(step => order.GetValueOrDefault(step.Name, order.Count))] };
        var described = new BoardScenario(file.Name, file.Description, Rate: 0, PostEvery: 0, SignedIn: false);
        var (result, posts) = (new BoardLoadResult(described, target.Url, measured, null, null, stopped), crowd.Posts);
        if (posts.Ledger.Acknowledged.Count == 0)
            return result;
        if (target.Token is null)
            return result with { LedgerError = NoToken };
        return await BoardLoad.CompareAsync(result, posts.Ledger.Acknowledged.Count, cancel => CompareAsync(target, posts, cancel), output);
    }

    internal static Task<LedgerVerdict> CompareAsync(LoadTarget target, AcknowledgedPosts posts, CancellationToken cancel) =>
        LedgerCheck.RunAsync(
            async () =>
            {
                var nodes = target.Ring is { } ring
                    ? await ReadAsync(ring.WithoutStopped(), posts.Topics, cancel)
                    : await TopicReading.ReadAsync(target.Url, target.Token!, posts.Topics, cancel);
                return nodes.ToDictionary(node => node.Key, node => posts.AsTokens(node.Value));
            },
            posts.Ledger,
            BoardLoad.RingTimeout,
            cancel
        );

    private static async Task<Dictionary<string, IReadOnlyDictionary<Guid, StoredPost[]>>> ReadAsync(
        RingUnderTest ring,
        IReadOnlyCollection<Guid> topics,
        CancellationToken cancel
    )
    {
        var nodes = new Dictionary<string, IReadOnlyDictionary<Guid, StoredPost[]>>();
        foreach (var node in ring.Nodes)
        {
            using var database = node.OpenDatabase((int)QueryDeadline.TotalSeconds);
            var rows = new Dictionary<Guid, StoredPost[]>();
            foreach (var topic in topics)
                rows[topic] = await LedgerCheck.ReadAsync(database, topic, QueryDeadline, cancel);
            nodes[node.Name] = rows;
        }
        return nodes;
    }
}
