using Connect.Node.Ring;

namespace Connect.RingDaemon.Api;

/// <summary>
/// Runs the console's actions without a request that waits for them, because an action can take the node of that request out of the load
/// balancer. All members are told the start and the result, so every board can show them. Thread-safe.
/// </summary>
public sealed class ConsoleRuns(ConsoleActions actions, MemberReports members, TimeProvider time, IHostApplicationLifetime lifetime)
{
    /// <summary>The number of runs that are remembered. Older ones are only in the audit log.</summary>
    private const int MaxRuns = 100;

    /// <summary>Most actions end in this time, so that their first page has the result. The board waits 4 s.</summary>
    private static readonly TimeSpan ResultWait = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>After this time, the daemon that ran the action has failed or is cut off.</summary>
    private static readonly TimeSpan ResultTimeout = ConsoleOrder.Deadline + TimeSpan.FromSeconds(10);

    private static readonly ConsoleAnswer Lost = new(null, "The node that ran it has reported no result. Check the state of the ring.");

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<Guid, (ConsoleRun Run, long Since)> _runs = [];

    /// <summary>Starts a valid order, unless a run with this id is known.</summary>
    public async Task StartAsync(Guid id, ConsoleOrder order)
    {
        var run = new ConsoleRun(id, order);
        if (!Record(run))
            return;
        var others = members.OtherDaemons; // a node that has left no longer follows the members
        await members.TellAsync(others, ConsoleEndpoints.RunsPath, run);
        _ = FinishAsync();

        async Task FinishAsync()
        {
            var ended = run with { Result = await actions.RunAsync(order, dryRun: false, lifetime.ApplicationStopping) };
            Record(ended);
            await members.TellAsync(others, ConsoleEndpoints.RunsPath, ended);
        }
    }

    /// <summary>Remembers a start or a result.</summary>
    /// <returns>False if it is the start of a known run.</returns>
    public bool Record(ConsoleRun run)
    {
        lock (_gate)
        {
            if (run.Result is null && _runs.ContainsKey(run.Id))
                return false;
            _runs[run.Id] = (run, time.GetTimestamp());
            if (_runs.Count > MaxRuns)
                _runs.RemoveAt(0);
            return true;
        }
    }

    /// <summary>The state of a run, after a short wait for its result.</summary>
    public async Task<ConsoleRun> FindAsync(Guid id, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        while (Find(id) is { Order: not null, Result: null } && time.GetElapsedTime(began) < ResultWait)
            await Task.Delay(PollInterval, time, cancel);
        return Find(id);
    }

    private ConsoleRun Find(Guid id)
    {
        lock (_gate)
        {
            if (!_runs.TryGetValue(id, out var known))
                return new(id, null);
            var isLost = known.Run.Result is null && time.GetElapsedTime(known.Since) > ResultTimeout;
            return isLost ? known.Run with { Result = Lost } : known.Run;
        }
    }
}
