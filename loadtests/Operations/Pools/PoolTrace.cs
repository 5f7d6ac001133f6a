using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Pools;
using Connect.Node.Ring;

namespace Connect.LoadTests.Operations.Pools;

/// <summary>A pool at one moment of a load.</summary>
/// <param name="Second">Since the start of the load.</param>
/// <param name="Wanted">The size that was decided.</param>
/// <param name="Size">The size that it has.</param>
/// <param name="MissRate">In the last complete step of 10 s, in %.</param>
public sealed record PoolMoment(int Second, int Wanted, int Size, bool IsSettled, double MissRate);

/// <summary>A load, and a pool during it.</summary>
/// <param name="Errors">The requests that were not answered correctly, or not sent.</param>
/// <param name="Latency">In milliseconds, from the time at which a request was due.</param>
public sealed record PoolTrace(string Name, int Requests, int Errors, Summary Latency, IReadOnlyList<PoolMoment> Moments)
{
    [System.Text.Json.Serialization.JsonIgnore]
    public IReadOnlyList<SecondOfRun> Seconds { get; init; } = [];

    /// <summary>The decided sizes in their order.</summary>
    public IReadOnlyList<int> Sizes => [.. Moments.Select(m => m.Wanted).Where((size, i) => i == 0 || size != Moments[i - 1].Wanted)];

    /// <summary>Without the moments at which nothing changed.</summary>
    public PoolTrace OnlyChanges() =>
        this with
        {
            Moments = [.. Moments.Where((m, i) => i == 0 || m with { Second = 0 } != Moments[i - 1] with { Second = 0 })],
        };

    /// <summary>The first second from which this is true until the end; null if it is false then.</summary>
    public int? Since(Func<PoolMoment, bool> condition) => Moments.Reverse().TakeWhile(condition).LastOrDefault()?.Second;
}

/// <summary>Changes a pool as an operator does, and watches it under load.</summary>
public sealed class PoolOperator(RingUnderTest ring, PoolKind pool) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DaemonApi _daemons = new(ring);

    /// <exception cref="MeasurementException">The daemon refused it.</exception>
    public async Task OrderAsync(PoolOrder order, CancellationToken cancel)
    {
        var answer = await _daemons.PostAsync<ConsoleAnswer>(ring.Nodes[0], "/v1/pools", order, Timeout, cancel);
        if (answer?.Answer is null)
            throw new MeasurementException($"The pool was not changed: {answer?.Fault ?? "the daemon does not answer"}");
    }

    public Task ChangeAsync(PoolChange change, CancellationToken cancel) =>
        OrderAsync(new() { Change = change with { Pool = pool } }, cancel);

    /// <summary>Waits until the last change has taken effect.</summary>
    public Task SettledAsync(CancellationToken cancel) =>
        Poll.UntilAsync("the pool has its size", async () => (await ReportAsync(cancel))?.Of(pool).IsSettled == true, cancel);

    /// <summary>Runs a load, and looks at the pool once a second.</summary>
    /// <param name="each">Gets each moment. If it returns true, the load ends early.</param>
    public async Task<PoolTrace> WatchAsync(Scenario load, Func<PoolMoment, Task<bool>>? each, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var seconds = new PeriodicTimer(TimeSpan.FromSeconds(1));
        var (moments, began, running) = (new List<PoolMoment>(), Clock.Now, LoadRunner.RunAsync(load, stop.Token));
        do
        {
            if (await ReportAsync(cancel) is not { } report)
                continue;
            var (state, misses) = (report.Of(pool), report.History is [.., var last] ? last.MissRate : null);
            var second = (int)(Clock.Milliseconds(began, Clock.Now) / 1000);
            moments.Add(new(second, report.Settings.Of(pool).Size, state.Size, state.IsSettled, Math.Round(misses ?? 0, 1)));
            if (each is not null && await each(moments[^1]))
                await stop.CancelAsync();
        } while (await seconds.WaitForNextTickAsync(cancel) && !running.IsCompleted);
        var result = await running;
        var errors = result.Samples.Count - result.Outcomes[Outcome.Ok] + result.Overflow;
        var trace = new PoolTrace(load.Name, result.Samples.Count, errors, result.Latency, moments) { Seconds = result.PerSecond };
        Console.WriteLine($"{load.Name}: sizes {string.Join(", ", trace.Sizes)}; {errors} errors {string.Join(", ", result.Failures)}");
        return trace;
    }

    public void Dispose() => _daemons.Dispose();

    private Task<PoolReport?> ReportAsync(CancellationToken cancel) =>
        _daemons.GetAsync<PoolReport>(ring.Nodes[0], "/v1/pools", Timeout, cancel);
}
