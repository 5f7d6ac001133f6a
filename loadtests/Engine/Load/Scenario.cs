namespace Connect.LoadTests.Load;

/// <summary>What one virtual user does, the load, and the thresholds. Immutable.</summary>
public sealed record Scenario
{
    private Scenario(string name, Func<ScenarioContext, Task<Response>> run) => (Name, Run) = (name, run);

    public string Name { get; }

    /// <summary>Sends one request. An exception counts as <see cref="Outcome.Failed"/>.</summary>
    public Func<ScenarioContext, Task<Response>> Run { get; }

    /// <summary>Requests due in this time are sent but not counted. None by default.</summary>
    public TimeSpan WarmUp { get; private init; }

    /// <summary>Parts of the load, one after the other.</summary>
    public IReadOnlyList<LoadSimulation> Simulations { get; private init; } = [];

    public IReadOnlyList<Threshold> Thresholds { get; private init; } = [];

    /// <summary>The maximum number of open requests. A request that is due beyond it is not sent, counts as overflow, and makes the run
    /// void. 1000.</summary>
    public int MaxInFlight { get; private init; } = 1000;

    /// <summary>The largest accepted 99th percentile of the generator's lateness (sent - due). If it is exceeded, the generator was the
    /// bottleneck. 20 ms.</summary>
    public TimeSpan MaxLateness { get; private init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>True if an iteration sends several requests, and records each as a step. Otherwise, it is one request.</summary>
    public bool CountsSteps { get; private init; }

    /// <summary>Gets each sample during the run, on any thread.</summary>
    public Action<Sample>? Observer { get; private init; }

    /// <summary>True if a part of the load is closed.</summary>
    public bool IsClosed => Simulations.Any(s => s.MostCopies > 0);

    /// <summary>True if a part of the load is open, and no pause.</summary>
    public bool IsOpen => Simulations.Any(s => s is not (PauseSimulation or ConstantSimulation));

    public bool IsRequest(Sample sample) => CountsSteps == (sample.Step is not null);

    public static Scenario Create(string name, Func<ScenarioContext, Task<Response>> run) => new(name, run);

    public Scenario WithWarmUp(TimeSpan duration) => this with { WarmUp = duration };

    /// <exception cref="ArgumentException">Open and closed parts are mixed. Their latencies are not comparable.</exception>
    public Scenario WithLoad(params LoadSimulation[] simulations) =>
        WithAnyLoad(simulations) is { IsOpen: false } or { IsClosed: false }
            ? WithAnyLoad(simulations)
            : throw new ArgumentException("A scenario is either open or closed.", nameof(simulations));

    /// <summary>Also accepts open and closed parts together. The result then says <c>mixed</c>.</summary>
    public Scenario WithAnyLoad(IReadOnlyList<LoadSimulation> simulations) => this with { Simulations = simulations };

    public Scenario WithStepsAsRequests() => this with { CountsSteps = true };

    public Scenario WithObserver(Action<Sample> observer) => this with { Observer = observer };

    public Scenario WithThresholds(params Threshold[] thresholds) => this with { Thresholds = thresholds };

    public Scenario WithMaxInFlight(int requests) => this with { MaxInFlight = requests };

    public Scenario WithMaxLateness(TimeSpan p99) => this with { MaxLateness = p99 };
}
