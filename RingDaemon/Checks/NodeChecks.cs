using System.Collections.Concurrent;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>Runs all checks of this node, each on its own schedule, and has their latest findings for <c>GET /v1/node</c>. Checks that are
/// due start together, because waking this program costs more than most checks.</summary>
public sealed partial class NodeChecks(IEnumerable<INodeCheck> checks, TimeProvider time, ILogger<NodeChecks> log) : BackgroundService
{
    /// <summary>A check that takes longer has failed. Checks ask few questions, and most of these have shorter deadlines.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    /// <summary>The time between two looks for checks that are due. The shortest time between two runs of a check.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<INodeCheck, CheckResult> _results = [];

    /// <summary>What makes the ring unhealthy, from all checks.</summary>
    public IReadOnlyList<RingProblem> Problems => [.. Results.SelectMany(r => r.Problems)];

    /// <summary>What an operator should know, from all checks.</summary>
    public IReadOnlyList<RingProblem> Warnings => [.. Results.SelectMany(r => r.Warnings)];

    private IEnumerable<CheckResult> Results =>
        checks.Select(check => check.Findings ?? _results.GetValueOrDefault(check, CheckResult.Passed));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var schedule = checks.Select(check => new Schedule(check)).ToArray();
        try
        {
            while (true)
            {
                // Not on this thread, because a check can wait for a disk.
                foreach (var due in schedule.Where(s => s.IsDue(time)))
                    due.Begin(time, Task.Run(() => RunAsync(due.Check, stoppingToken), CancellationToken.None));
                await time.NextTickAsync(Tick, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            await Task.WhenAll(schedule.Select(s => s.Running));
        }
    }

    /// <summary>A check that fails has no findings. It fails when the database server or another node does not answer, and
    /// <c>status</c> reports that anyway.</summary>
    private async Task RunAsync(INodeCheck check, CancellationToken stop)
    {
        using var deadline = new CancellationTokenSource(Deadline, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stop);
        try
        {
            _results[check] = await check.RunAsync(either.Token).WaitAsync(either.Token);
        }
        catch (Exception e)
        {
            if (!stop.IsCancellationRequested)
                Log.Failed(log, check.GetType().Name, e.Message);
            _results[check] = CheckResult.Passed;
        }
    }

    /// <summary>When a check runs.</summary>
    private sealed class Schedule(INodeCheck check)
    {
        private long? _begun;

        public INodeCheck Check => check;

        public Task Running { get; private set; } = Task.CompletedTask;

        /// <summary>Ticks are not exact, so a run may begin half a tick early.</summary>
        public bool IsDue(TimeProvider time) =>
            Running.IsCompleted && (_begun is not { } begun || time.GetElapsedTime(begun) > check.Every - (Tick / 2));

        public void Begin(TimeProvider time, Task running) => (_begun, Running) = (time.GetTimestamp(), running);
    }

    private static partial class Log
    {
        [LoggerMessage(500, LogLevel.Debug, "The check {Check} failed: {Reason}")]
        public static partial void Failed(ILogger logger, string check, string reason);
    }
}
