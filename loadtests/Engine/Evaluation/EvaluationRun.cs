using System.Data.Common;
using System.Net.Sockets;
using System.Text.Json.Serialization;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.LoadTests.Scenarios;
using Connect.Node.Database;

namespace Connect.LoadTests.Evaluation;

/// <summary>The results of one or several figures.</summary>
/// <param name="Processors">A sentence about the processor time of the nodes.</param>
/// <param name="Fault">Why not everything was measured; null if it was, or if the run was stopped.</param>
/// <param name="Stopped">True if the run was stopped before its end.</param>
public sealed record EvaluationResult(IReadOnlyList<FigureRun> Runs, string Processors, string? Fault, bool Stopped)
{
    /// <summary>The runs together with their unthrottled ones.</summary>
    [JsonIgnore]
    public IEnumerable<FigureRun> Loads => Runs.Select(run => run.Unthrottled).OfType<FigureRun>().Concat(Runs);

    /// <summary>Why no SQL was sent, as sentences for the report; null if it was, or if no figure has any.</summary>
    public string? WithoutSql { get; init; }

    /// <summary>What was refused or failed while the nodes were warmed up.</summary>
    public IReadOnlyList<Refusal> WarmUpRefusals { get; init; } = [];
}

/// <summary>Measures figures on new rings, one after the other, and deletes them.</summary>
/// <param name="port">The port of each ring.</param>
/// <param name="during">The length of all loads with HTTP together.</param>
/// <param name="output">Gets the progress.</param>
/// <param name="terminal">True if a line can be overwritten.</param>
public sealed class EvaluationRun(int port, TimeSpan during, TextWriter output, bool terminal)
{
    /// <summary>The highest share of failed requests, with those after a node was killed. Above it, latencies mean nothing.</summary>
    private const double MaxFailed = 0.1;

    /// <summary>The clients of each node during the warm-up. They are few, so that the compiler gets processor time.</summary>
    private const int WarmUpClients = 4;

    /// <summary>The least number of requests for each node. A method is optimized after 30 calls, and few requests render a page.</summary>
    private const int WarmUpRequests = 1000;

    private static readonly TimeSpan LongestWarmUp = TimeSpan.FromMinutes(2);

    /// <summary>A new board needs about this much processor time to optimize the code of posts and pages. 4 s.</summary>
    private static readonly TimeSpan WarmUpOfNode = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(5);

    /// <summary>All clients have the same address, so HAProxy's limit for one address is raised to that for all.</summary>
    private static readonly Dictionary<string, string> Limits = new() { ["CONNECT_MAX_CONNECTIONS_PER_ADDRESS"] = "20000" };

    private readonly string _folder = Directory.CreateTempSubdirectory("connect-load-").FullName;

    /// <param name="figures">What to measure.</param>
    /// <param name="stop">Ends the run. What was measured until then is returned.</param>
    public async Task<EvaluationResult> RunAsync(IReadOnlyList<Figure> figures, CancellationToken stop)
    {
        using var shares = new ProcessorShares(port); // deletes its groups after the last ring was stopped
        var runs = new List<FigureRun>();
        var refusals = new List<Refusal>();
        var (slap, withoutSql) = figures.Any(f => f.SendsSql) ? FindSlap() : (null, null);
        string? fault = null;
        try
        {
            foreach (var nodes in figures.SelectMany(f => f.Rings).Distinct().Order())
            {
                var ring = await StartAsync(nodes, stop);
                refusals.AddRange(await WarmUpAsync(ring, stop));
                // A node that was killed has lost its optimized code.
                foreach (var figure in figures.Where(f => f.Rings.Contains(nodes)).OrderBy(f => f.StopsNode))
                {
                    await output.WriteLineAsync($"{figure.Name}: {figure.Description}");
                    var length =
                        during * figure.Length / figures.Sum(f => f.AlsoUnthrottled ? 2 * f.Length : f.Length) / figure.Rings.Count;
                    var unthrottled = figure.AlsoUnthrottled ? await MeasureAsync(figure, ring, shares: null, length, stop) : null;
                    if (unthrottled is not null && slap is not null)
                        unthrottled = unthrottled with { Sql = await SqlRun.RunAsync(slap, figure, ring, shares: null, stop) };
                    runs.Add(await MeasureAsync(figure, ring, shares, length, stop) with { Unthrottled = unthrottled });
                    if (!figure.SendsSql || slap is null)
                        continue;
                    await output.WriteLineAsync($"{figure.Name}: the same clients send SQL with {slap.Path}.");
                    runs[^1] = runs[^1] with { Sql = await SqlRun.RunAsync(slap, figure, ring, shares, stop) };
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Ctrl-C between two loads, or while a ring was started.
        }
        catch (Exception e) when (e is MeasurementException or DatabaseUnavailableException or DbException or SocketException)
        {
            fault = e.Message;
        }
        finally
        {
            await ConnectCommand.CleanUpAsync(["down", "--wipe", "--data", _folder], Limits);
        }
        return new(runs, shares.Note, fault, stop.IsCancellationRequested) { WithoutSql = withoutSql, WarmUpRefusals = refusals };
    }

    private static (SlapProgram? Program, string? WhyNone) FindSlap()
    {
        if (SlapProgram.Find(Environment.GetEnvironmentVariable("PATH")) is not { } slap)
            return (null, "No SQL was sent, because neither mariadb-slap nor mysqlslap is installed. Install the package mariadb-client.");
        return Environment.IsPrivilegedProcess
            ? (slap, null)
            : (null, "No SQL was sent, because only root can create a table on the database servers. Use sudo.");
    }

    /// <summary>Runs the board's code with all processors. On a slow machine, this takes longer.</summary>
    private async Task<IEnumerable<Refusal>> WarmUpAsync(RingUnderTest ring, CancellationToken stop)
    {
        var nodes = ring.Nodes.Count;
        await output.WriteLineAsync("Warming up the nodes");
        using var warm = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var earliestEnd = Clock.After(Clock.Now, WarmUpOfNode * (nodes + 1));
        var result = await BoardLoad.RunAsync(
            new(ring.BoardUrl, ring.BoardToken, ring),
            new("warm-up", "", Rate: 0, PostEvery: 2, SignedIn: false) { PostsOnce = true },
            load =>
                Scenario
                    .Create(load.Name, context => SendAsync(load, context))
                    .WithLoad(
                        LoadSimulation.KeepConstant(1, WarmUpOfNode * nodes / 2), // the first page of a board takes seconds
                        LoadSimulation.KeepConstant(WarmUpClients * nodes, LongestWarmUp)
                    ),
            TextWriter.Null,
            terminal: false,
            warm.Token
        );
        stop.ThrowIfCancellationRequested();
        return result.Ledger is { Kept: false }
            ? throw new MeasurementException("A post of the warm-up is missing on a node, or visible twice.")
            : Refusal.Of($"warm-up of a ring of {nodes}", result.Load.Samples);

        Task<Response> SendAsync(Scenario load, ScenarioContext context)
        {
            if (context.Number >= WarmUpRequests * nodes && Clock.Now > earliestEnd)
                warm.Cancel();
            return load.Run(context);
        }
    }

    /// <summary>Starts a ring in place of the last one.</summary>
    private async Task<RingUnderTest> StartAsync(int nodes, CancellationToken cancel)
    {
        await ConnectAsync(cancel, "down", "--wipe");
        await output.WriteLineAsync($"Starting a ring of {nodes} in {_folder}");
        await ConnectAsync(cancel, "up", "--nodes", $"{nodes}", "--port", $"{port}", "--demo", "--detach");
        return RingUnderTest.Open(_folder);
    }

    private async Task<FigureRun> MeasureAsync(
        Figure figure,
        RingUnderTest ring,
        ProcessorShares? shares,
        TimeSpan length,
        CancellationToken stop
    )
    {
        NodeFailure? failure = null;
        ServerChecksums? checksums = null;
        var part = length / figure.Clients.Count;
        var result = await BoardLoad.RunAsync(
            new(ring.BoardUrl, ring.BoardToken, ring),
            new(figure.Name, figure.Description, Rate: 0, figure.PostEvery, SignedIn: false) { PostsOnce = true },
            load =>
                load.WithLoad([.. figure.Clients.Select(clients => LoadSimulation.KeepConstant(clients, part))])
                    .WithThresholds(Threshold.Failed(MaxFailed), Threshold.Wrong()),
            output,
            terminal,
            stop,
            async load =>
            {
                shares?.Limit(ring);
                if (figure.ComparesServers)
                    checksums = await ServerChecksums.RunAsync(ring, load);
                if (figure.StopsNode)
                    failure = await NodeFailure.RunAsync(ring, length / 3, load);
                await load;
                shares?.Lift();
                if (figure.StopsNode) // The posts are compared on all nodes.
                    await ConnectAsync(CancellationToken.None, "start", NodeFailure.Victim);
            }
        );
        return new(figure.Name, ring.Nodes.Count, figure.Clients, part, result, failure, checksums);
    }

    private Task<double> ConnectAsync(CancellationToken cancel, params string[] command) =>
        ConnectCommand.RunAsync(CommandTimeout, Limits, cancel, [.. command, "--data", _folder]);
}
