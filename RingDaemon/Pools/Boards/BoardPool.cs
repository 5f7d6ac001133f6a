using Connect.Node.Pools;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Pools.Boards;

/// <summary>Keeps the ring at the wanted size, one node at a time. It never removes a node that an operator added.</summary>
/// <param name="host">Null if this ring has no way to start nodes.</param>
public sealed class BoardPool(IMembership membership, UpgradeLock upgrade, IAudit audit, TimeProvider time, IBoardHost? host = null) : IPool
{
    /// <summary>A worker is replaced when it has been down for this time, so that restarts by others can finish. 10 s.</summary>
    private static readonly TimeSpan MaxDown = TimeSpan.FromSeconds(10);

    /// <summary>The pause after an action that failed. 30 s.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(30);

    /// <summary>Gossip needs a moment to show the result of an action. 3 s.</summary>
    private static readonly TimeSpan GossipDelay = TimeSpan.FromSeconds(3);

    /// <summary>A worker that is still starting after this time is reported. 10 minutes.</summary>
    private static readonly TimeSpan SlowStart = TimeSpan.FromMinutes(10);

    private IReadOnlyList<BoardWorker> _workers = [];
    private Dictionary<(string Name, WorkerState State), long> _since = [];

    /// <summary>A worker that could not be recovered. It does not count, so that the pool can still grow. One is the limit,
    /// because a fault that hits every new node must not start machines without end.</summary>
    private volatile string? _broken;

    private Task _action = Task.CompletedTask;
    private volatile string? _fault;

    public PoolKind Kind => PoolKind.Board;

    public string? WhyImpossible =>
        host is null
            ? "This ring cannot start board nodes. That needs a local ring, or workers:ec2:boardTemplate (docs/operate/pools.md)."
            : null;

    public int FixedNodes => Members.Count(m => _workers.All(w => w.Member?.Name != m.Name));

    private List<Member> Members => [.. membership.Current.Members.Where(m => m.Liveness != Liveness.Left)];

    public async Task<PoolState> StepAsync(PoolSettings settings, CancellationToken cancel)
    {
        if (host is null)
            return new(Members.Count, true, [], settings.Board.Mode == PoolMode.Off ? null : WhyImpossible);
        var isIdle = _action.IsCompleted; // before the list, which must show the result of the action
        _workers = await host.ListAsync(Members, cancel);
        _since = _workers
            .Select(w => (w.Name, StateOf(w)))
            .Distinct()
            .ToDictionary(state => state, state => _since.GetValueOrDefault(state, time.GetTimestamp()));
        var wanted = settings.Board.Mode == PoolMode.Off ? 0 : Math.Max(0, settings.Board.Size - FixedNodes);
        var isSettled = isIdle && _workers.Count == wanted && _workers.All(w => StateOf(w) == WorkerState.Ready);
        if (isSettled)
            _fault = null;
        else if (isIdle && upgrade.HeldBy is null)
            _action = Begin(host, wanted, cancel);
        return new(
            Members.Count,
            isSettled,
            [.. _workers.Select(w => new Worker(w.Name, StateOf(w), w.Member?.Facts.WebUrl ?? "", w.Id))],
            _fault
        );
    }

    public Task KillAsync(string name, CancellationToken cancel) => host!.KillAsync(_workers.First(w => w.Name == name), cancel);

    public Usage TakeUsage(Usage boards) => boards;

    public void Release() => (_workers, _since, _broken, _fault) = ([], [], null, null);

    private static WorkerState StateOf(BoardWorker worker) =>
        worker switch
        {
            { HasEnded: true } or { Member.Liveness: Liveness.Unreachable } => WorkerState.Failed,
            { Member.Facts.Phase: Phase.Leaving } => WorkerState.Draining,
            { Member.Facts: { Phase: Phase.Maintenance } or { Phase: Phase.Serving, MysqlUp: true, WebUp: true } } => WorkerState.Ready,
            { Member.Facts: { MysqlUp: false } or { Phase: Phase.Serving } } => WorkerState.Failed,
            _ => WorkerState.Starting,
        };

    private bool HasBeen(BoardWorker worker, WorkerState state, TimeSpan duration) =>
        _since.TryGetValue((worker.Name, state), out var at) && time.GetElapsedTime(at) > duration;

    private Task Begin(IBoardHost nodes, int wanted, CancellationToken cancel)
    {
        var counted = _workers.Where(w => w.Name != _broken || StateOf(w) != WorkerState.Failed).ToList();
        var need = $"the pool needs {FixedNodes + wanted} nodes, and has {FixedNodes + counted.Count}";
        var isSteady = !counted.Exists(w => StateOf(w) is WorkerState.Starting or WorkerState.Failed);
        if (isSteady && counted.Count < wanted)
            return RunAsync("add a board node", need, AddAsync, cancel);
        if (_workers.Where(w => HasBeen(w, WorkerState.Failed, MaxDown)).MinBy(w => w.Name == _broken) is { } failed)
            return RunAsync($"replace {failed.Name}", "it is down", () => RecoverAsync(failed), cancel);
        if (_workers.FirstOrDefault(w => HasBeen(w, WorkerState.Starting, SlowStart)) is { } slow)
            _fault =
                $"{slow.Name} is still starting after {SlowStart.TotalMinutes:0} minutes. "
                + $"If it is not copying data, give it up: connect pool kill {slow.Name}";
        if (!isSteady || counted.Count <= wanted)
            return Task.CompletedTask;
        // A smaller ring could lose its majority.
        if (Members.Find(m => m.Liveness == Liveness.Unreachable) is { } missing)
        {
            _fault = $"It removes no node while {missing.Name} is unreachable. To see why: connect status";
            return Task.CompletedTask;
        }
        // A removal that an earlier controller began is completed first. The controller's own node is the last one.
        var surplus = counted.Find(w => StateOf(w) == WorkerState.Draining)
            ?? counted.FindLast(w => w.Name != PoolController.ControllerOf(membership.Current)?.Name)
            ?? counted[^1];
        return RunAsync($"remove {surplus.Name}", need, RemoveAsync, cancel);

        async Task<string> RecoverAsync(BoardWorker worker)
        {
            _broken = counted.Count < _workers.Count ? _broken : worker.Name;
            var outcome = await nodes.RecoverAsync(worker, cancel);
            _broken = _broken == worker.Name ? null : _broken;
            return outcome;
        }

        async Task<string> AddAsync()
        {
            await nodes.AddAsync(cancel);
            return "it was started";
        }

        async Task<string> RemoveAsync()
        {
            try
            {
                await nodes.RemoveAsync(surplus, cancel);
                return "it has left the ring";
            }
            catch (WorkerException e) when (!Members.Exists(m => m.Name == surplus.Name))
            {
                return $"it is no member any more ({e.Message})"; // the previous controller may have removed it
            }
        }
    }

    private async Task RunAsync(string action, string reason, Func<Task<string>> run, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        audit.Add($"begin to {action}", reason, "in progress"); // the action can outlive this daemon
        try
        {
            audit.Add(action, reason, $"{await run()}, after {time.GetElapsedTime(began).TotalSeconds:0} s");
            _fault = null;
            await Task.Delay(GossipDelay, time, cancel);
        }
        catch (WorkerException e)
        {
            _fault = $"It could not {action}: {e.Message}";
            audit.AddFailure(action, reason, $"failed: {e.Message}");
            await Task.Delay(RetryAfter, time, cancel);
        }
    }
}
