using System.Net;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.ScenarioFiles;
using Connect.LoadTests.ScenarioFiles.Running;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>The people of a scenario on one node, and what has been measured with them.</summary>
internal sealed class BuildLoad(BuildNode node, ScenarioFile file) : IDisposable
{
    /// <summary>Not counted in an open load, because the first visits have not reached their later steps.</summary>
    public static readonly TimeSpan LeadIn = TimeSpan.FromSeconds(2);

    /// <summary>Separates the numbers of the visits of two runs. A prime, so that each run begins with another person.</summary>
    private const long VisitsOfRun = 10_000_019;

    /// <summary>An error costs less than a page. With a larger share of them, the result says nothing about pages.</summary>
    private const double MaxErrors = 0.01;

    private readonly Crowd _crowd = new(file, node.Target, IPAddress.Parse("127.0.1.1"));
    private long _runs,
        _visits,
        _requests;

    public BuildResult Result { get; } = new(node.Build.Name, [], [], []);

    /// <summary>Runs the scenario's set-up, and signs its people in.</summary>
    public async Task PrepareAsync(int? clients, CancellationToken cancel)
    {
        LoadSimulation[] loads = [LoadSimulation.Inject(1, LeadIn), LoadSimulation.KeepConstant(clients ?? 0, LeadIn)];
        await _crowd.PrepareAsync(Scenario.Create(file.Name, _crowd.RunAsync).WithAnyLoad(loads), cancel);
        Result.People = _crowd.Count;
    }

    /// <summary>Builds that have had equally many runs get the same visits by the same people.</summary>
    /// <param name="observer">Gets each request.</param>
    public Task<LoadResult> RunAsync(LoadSimulation[] load, TimeSpan leadIn, Action<Sample>? observer, CancellationToken stop)
    {
        var first = _runs++ * VisitsOfRun;
        var scenario = Scenario
            .Create(file.Name, context => _crowd.RunAsync(context with { Number = first + context.Number }))
            .WithStepsAsRequests()
            .WithMaxInFlight(FileLoad.MaxInFlight)
            .WithMaxLateness(BoardLoad.MaxLateness)
            .WithWarmUp(leadIn)
            .WithLoad(load)
            .WithObserver(Count);
        return LoadRunner.RunAsync(scenario, stop);

        void Count(Sample sample)
        {
            Interlocked.Increment(ref sample.Step is null ? ref _visits : ref _requests);
            if (sample.Step is not null)
                observer?.Invoke(sample);
        }
    }

    /// <summary>Since the start. All but the statements are read before it returns its task.</summary>
    public async Task<Work> WorkAsync(CancellationToken cancel) =>
        new(Interlocked.Read(ref _visits), Interlocked.Read(ref _requests), node.ProcessorTime(), await node.StatementsAsync(cancel));

    /// <summary>Adds a turn in which only this node has load and open pages.</summary>
    /// <param name="rate">Visits per second, unless the plan has clients.</param>
    public async Task TurnAsync(BuildPlan plan, double rate, int round, CancellationToken cancel)
    {
        var (length, leadIn) = (plan.LengthOfTurn(rate), plan.Clients is null ? LeadIn : TimeSpan.Zero);
        await _crowd.ReopenPagesAsync(cancel);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var (bytes, before) = (node.BytesSent(), await WorkAsync(cancel));
        var (began, generator, slow) = (Clock.Now, ProcessorClock.Of(Environment.ProcessId), 0);
        var load = await RunAsync([plan.Load(rate, leadIn + length, round)], leadIn, plan.FindsLimit ? GiveUpIfSlow : null, stop.Token);
        cancel.ThrowIfCancellationRequested();
        var (work, percent) = (
            (await WorkAsync(cancel)).Since(before),
            Clock.Milliseconds(began, Clock.Now) * Environment.ProcessorCount / 100
        );
        var processors =
            $"board {work.Time.Board / percent:0}, database {work.Time.Database / percent:0}, balancer {work.Time.Balancer / percent:0}, "
            + $"daemon {work.Time.Daemon / percent:0}, generator {(ProcessorClock.Of(Environment.ProcessId) - generator) / percent:0}";
        var turn = new LoadTrial(
            Result.Name,
            plan.Clients is null ? rate : load.Iterations / LoadTrial.SecondsOf(load),
            _crowd.OpenShare,
            processors,
            load
        )
        {
            Work = work,
            Memory = node.Memory(),
            Bytes = (int)((node.BytesSent() - bytes) / Math.Max(1, work.Requests)),
            LastAnswer = _crowd.LastAnswer?.Text ?? "",
        };
        Result.Alternating.Add(turn);
        Console.WriteLine(turn.Row());
        // The search for the limit overloads a node on purpose, and judges each turn itself.
        if (plan is { FindsLimit: false, Clients: null })
            Result.Void.AddRange(load.Void.Select(reason => $"{file.Name}, {Result.Name}: {reason}"));
        EndTurns(plan.FindsLimit ? null : load);

        // Far more than 1 % of the requests were slow. Going on would only make a long queue.
        void GiveUpIfSlow(Sample sample)
        {
            var isSlow = sample.IterationDue > Clock.After(began, leadIn) && sample.Latency > LoadTrial.MaxMilliseconds;
            if (isSlow && Interlocked.Increment(ref slow) == 10 + (int)(rate * length.TotalSeconds / 4))
                stop.Cancel();
        }
    }

    /// <summary>Ends the turns at the same time.</summary>
    public void EndTogether(LoadResult load)
    {
        Result.Memory = node.Memory();
        (Result.Steps, Result.Failed) = (load.ByStep, LoadTrial.ErrorsOf(load));
        if (!Result.HasKeptUp(load.Iterations))
            Result.Void.Add($"{file.Name}, {Result.Name}: the machine was too slow for this rate");
        EndTurns(load);
    }

    /// <summary>Closes the pages, so that the node can rest.</summary>
    /// <param name="load">Its errors can make the result void; null if they cannot.</param>
    public void EndTurns(LoadResult? load)
    {
        if (load is not null && (load.Latency.Count == 0 || LoadTrial.ErrorsOf(load) + load.Overflow > MaxErrors * load.Latency.Count))
            Result.Void.Add(
                $"{file.Name}, {Result.Name}: {LoadTrial.ErrorsOf(load) + load.Overflow} errors in {load.Latency.Count} requests"
            );
        if (load is not null && _crowd.OpenShare < LoadTrial.MinOpenPages)
            Result.Void.Add($"{file.Name}, {Result.Name}: only {_crowd.OpenShare * 100:0} % of the pages stayed open");
        _crowd.ClosePages();
        foreach (var error in _crowd.TakeFirstErrors())
            Console.WriteLine($"  {Result.Name}: first error of {error}");
    }

    /// <summary>Compares the acknowledged posts with the database server.</summary>
    public async Task CheckPostsAsync(CancellationToken cancel)
    {
        if (_crowd.Posts.Ledger.Acknowledged.Count > 0)
            Result.Lost = (await FileLoad.CompareAsync(node.Target, _crowd.Posts, cancel)).Lost.Count;
    }

    public void Dispose() => _crowd.Dispose();
}
