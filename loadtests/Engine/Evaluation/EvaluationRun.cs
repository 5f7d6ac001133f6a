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

/// <summary>Measures figures on a new ring, from its largest size to its smallest, and deletes it.</summary>
/// <param name="port">The port of the ring.</param>
/// <param name="plan">What to measure.</param>
/// <param name="output">Gets the progress.</param>
/// <param name="terminal">True if a line can be overwritten.</param>
public sealed class EvaluationRun(int port, EvaluationPlan plan, TextWriter output, bool terminal)
{
    /// <summary>The highest share of failed requests, with those after a node was killed. Above it, latencies mean nothing.</summary>
    private const double MaxFailed = 0.1;

    /// <summary>The clients of each node during the warm-up: enough for full load.</summary>
    private const int WarmUpClients = 16;

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(5);

    /// <summary>All clients have the same address, so HAProxy's limit for one address is raised to that for all.</summary>
    private static readonly Dictionary<string, string> Limits = new() { ["CONNECT_MAX_CONNECTIONS_PER_ADDRESS"] = "20000" };

    private readonly string _folder = Directory.CreateTempSubdirectory("connect-load-").FullName;

    /// <param name="stop">Ends the run. What was measured until then is returned.</param>
    public async Task<EvaluationResult> RunAsync(CancellationToken stop)
    {
        var figures = plan.Figures;
        using var shares = new ProcessorShares(port); // deletes its groups after the ring was stopped
        var runs = new List<FigureRun>();
        var refusals = new List<Refusal>();
        var (slap, withoutSql) = figures.Any(f => f.SendsSql) ? FindSlap() : (null, null);
        string? fault = null;
        try
        {
            int[] sizes = [.. figures.SelectMany(f => f.Rings).Distinct().OrderDescending()];
            var board = await StartAsync(sizes[0], stop);
            refusals.AddRange(await WarmUpAsync(board, stop));
            foreach (var nodes in sizes)
            {
                var ring = await ShrinkAsync(nodes, stop);
                board = board with { Ring = ring };
                // A node that was killed has lost its optimized code.
                foreach (var figure in figures.Where(f => f.Rings.Contains(nodes)).OrderBy(f => f.StopsNode))
                {
                    await output.WriteLineAsync($"{figure.Name}: {figure.Description}", CancellationToken.None);
                    var length = plan.LengthOf(figure);
                    var unthrottled = figure.AlsoUnthrottled ? await MeasureAsync(figure, board, shares: null, length, stop) : null;
                    if (unthrottled is not null && slap is not null)
                        unthrottled = unthrottled with { Sql = await SqlRun.RunAsync(slap, figure, ring, shares: null, stop) };
                    runs.Add(await MeasureAsync(figure, board, shares, length, stop) with { Unthrottled = unthrottled });
                    if (!figure.SendsSql || slap is null)
                        continue;
                    await output.WriteLineAsync($"{figure.Name}: the same clients send SQL with {slap.Path}.", CancellationToken.None);
                    runs[^1] = runs[^1] with { Sql = await SqlRun.RunAsync(slap, figure, ring, shares, stop) };
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Ctrl-C between two loads, or while a ring was started.
        }
        catch (Exception e)
            when (e is MeasurementException or HttpRequestException or DatabaseUnavailableException or DbException or SocketException)
        {
            fault = e.Message;
        }
        finally
        {
            await ConnectCommand.CleanUpAsync(["down", "--wipe", "--data", _folder], Limits);
        }
        return new(runs, shares.Note, fault, stop.IsCancellationRequested) { WithoutSql = withoutSql, WarmUpRefusals = refusals };
    }

    private (SlapProgram? Program, string? WhyNone) FindSlap()
    {
        if (!plan.SendsSql)
            return (null, "No SQL was sent, because only HTTP was asked for.");
        if (SlapProgram.Find(Environment.GetEnvironmentVariable("PATH")) is not { } slap)
            return (null, "No SQL was sent, because neither mariadb-slap nor mysqlslap is installed. Install the package mariadb-client.");
        return Environment.IsPrivilegedProcess
            ? (slap, null)
            : (null, "No SQL was sent, because only root can create a table on the database servers. Use sudo.");
    }

    /// <summary>Gives the boards full load without limits. A throttled board would take many minutes to optimize its code.</summary>
    private async Task<List<Refusal>> WarmUpAsync(LoadTarget board, CancellationToken stop)
    {
        var nodes = board.Ring!.Nodes.Count;
        var refusals = new List<Refusal>();
        await output.WriteLineAsync($"Warming up the nodes for {(plan.WarmUp * nodes).TotalSeconds:0} s", CancellationToken.None);
        foreach (var (people, length) in plan.WarmUpsOf(nodes))
        {
            var result = await BoardLoad.RunAsync(
                board,
                people,
                load =>
                    load.WithLoad(
                        LoadSimulation.RampingConstant(1, WarmUpClients * nodes, length / 2), // a few clients keep cold boards busy
                        LoadSimulation.KeepConstant(WarmUpClients * nodes, length / 2)
                    ),
                TextWriter.Null,
                terminal: false,
                stop
            );
            stop.ThrowIfCancellationRequested();
            if (result.Ledger is { Kept: false })
                throw new MeasurementException("A post of the warm-up is missing on a node, or visible twice.");
            refusals.AddRange(Refusal.Of("warm-up", result.Load.Samples));
        }
        return refusals;
    }

    /// <summary>All loads read the topics that the ring has at its start, although each one adds a topic to the front page.</summary>
    private async Task<LoadTarget> StartAsync(int nodes, CancellationToken cancel)
    {
        await output.WriteLineAsync($"Starting a ring of {nodes} in {_folder}", CancellationToken.None);
        await ConnectAsync(cancel, "up", "--nodes", $"{nodes}", "--port", $"{port}", "--demo", "--detach");
        var ring = RingUnderTest.Open(_folder);
        using var guest = new Browser(ring.BoardUrl, CommandTimeout);
        return new(ring.BoardUrl, ring.BoardToken, ring) { Topics = await PageReaders.TopicsAsync(guest, ring.BoardUrl, cancel) };
    }

    /// <summary>Removes the last nodes. The others keep running, so they stay warm.</summary>
    private async Task<RingUnderTest> ShrinkAsync(int nodes, CancellationToken cancel)
    {
        foreach (var node in RingUnderTest.Open(_folder).Nodes.Skip(nodes).Reverse())
        {
            await output.WriteLineAsync($"Removing {node.Name} from the ring", CancellationToken.None);
            await ConnectAsync(cancel, "leave", node.Name, "--yes");
        }
        return RingUnderTest.Open(_folder);
    }

    private async Task<FigureRun> MeasureAsync(
        Figure figure,
        LoadTarget board,
        ProcessorShares? shares,
        TimeSpan length,
        CancellationToken stop
    )
    {
        var ring = board.Ring!;
        NodeFailure? failure = null;
        ServerChecksums? checksums = null;
        var part = length / figure.Clients.Count;
        var result = await BoardLoad.RunAsync(
            board,
            figure.People with
            {
                Name = figure.Name,
                Description = figure.Description,
            },
            load =>
                load.WithLoad([.. figure.Clients.Select(clients => LoadSimulation.KeepConstant(clients, part))])
                    .WithStepsAsRequests()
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
