using Connect.Node;
using Connect.Node.Pools;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Pools.Boards;
using Connect.RingDaemon.Pools.Cache;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Pools;

/// <summary>Controls both pools while this node is the controller (<see cref="ControllerOf"/>): collects the work of all boards, lets the
/// policies judge it, brings the pools to their sizes, and tells all members (docs/operate/pools.md).</summary>
public sealed class PoolController(
    NodeSettings node,
    IMembership membership,
    MemberClient members,
    PoolCopy copy,
    CachePool cache,
    BoardPool boards,
    IAudit audit,
    TimeProvider time
) : BackgroundService
{
    /// <summary>The time between two steps.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    /// <summary>The same while there are no workers. Members still exchange their settings.</summary>
    private static readonly TimeSpan IdlePace = TimeSpan.FromSeconds(10);

    /// <summary>A member answers from memory.</summary>
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly WakeSignal _wake = new();
    private readonly Controlled[] _pools = [new(cache), new(boards)];
    private readonly long _began = time.GetTimestamp();
    private Usage _sampled = Usage.None;
    private long _sampledSince = time.GetTimestamp();
    private PoolSample? _sample;

    /// <summary>The first member by name that has joined and answers. There is no election. Without a majority there is none, so that
    /// the sides of a partition do not remove each other's workers.</summary>
    public static Member? ControllerOf(View view) =>
        Quorum.Of(view).Holds
            ? view
                .Members.Where(m =>
                    m is { Liveness: Liveness.Alive or Liveness.Suspect, Facts.Phase: not (Phase.Joining or Phase.Leaving) }
                )
                .MinBy(m => m.Name, StringComparer.Ordinal)
            : null;

    /// <summary>Runs an operator's request between two steps. Reachable members have new settings before it returns.</summary>
    /// <returns>The answer, or why the request was refused.</returns>
    public async Task<ConsoleAnswer> RunAsync(PoolOrder order, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            await SyncAsync(cancel);
            var answer = order switch
            {
                { Change: { Pool: not PoolKind.Unknown } change, Kill: null, Clear: false } => Change(change, order.DryRun),
                { Change: null, Kill: { } name, Clear: false } => await KillAsync(name, order.DryRun, cancel),
                { Change: null, Kill: null, Clear: true } => await ClearAsync(order.DryRun),
                _ => new(null, "Send exactly one of change (with the pool cache or board), kill and clear."),
            };
            await SyncAsync(cancel);
            return answer;
        }
        catch (WorkerException e)
        {
            return new(null, e.Message);
        }
        finally
        {
            _turn.Release();
            _wake.Wake();
        }
    }

    public override void Dispose()
    {
        base.Dispose();
        _turn.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                await _turn.WaitAsync(stoppingToken);
                try
                {
                    if (ControllerOf(membership.Current)?.Name == node.Name)
                        await StepAsync(stoppingToken);
                    else
                        Release();
                }
                finally
                {
                    _turn.Release();
                }
                var isBusy =
                    copy.Report is { Settings.IsOn: true } or { Controller: null } || _pools.Any(pool => pool.State.Workers.Count > 0);
                await _wake.WaitAsync(time.UntilTick(isBusy ? Pace : IdlePace), time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            Release();
        }
    }

    private static ConsoleAnswer Answer(bool dryRun, string done, string step) =>
        new(new(!dryRun, dryRun ? "Nothing was changed." : done, [step]), null);

    private void Release()
    {
        foreach (var pool in _pools)
        {
            pool.Workers.Release();
            // After a takeover, the members see this state first.
            (pool.State, pool.Judged) = (new(pool.Workers.FixedNodes, IsSettled: false, []), null);
        }
        (_sample, _sampled, _sampledSince) = (null, Usage.None, time.GetTimestamp());
    }

    private async Task StepAsync(CancellationToken cancel)
    {
        await SyncAsync(cancel); // first, because another member may have newer settings
        foreach (var pool in _pools)
        {
            try
            {
                pool.State = await pool.Workers.StepAsync(copy.Settings, cancel) with { Judgement = pool.State.Judgement };
            }
            catch (WorkerException e)
            {
                pool.State = pool.State.InDoubt() with { Fault = e.Message };
            }
            await JudgeAsync(pool);
        }
        var now = time.GetUtcNow().ToUnixTimeSeconds();
        if (now - (now % PoolSample.EverySeconds) is var at && at != _sample?.At)
        {
            var workers = _pools[0].State.Workers;
            var seconds = time.GetElapsedTime(_sampledSince).TotalSeconds;
            var (items, bytes) = (workers.Sum(w => w.Items ?? 0), workers.Sum(w => w.Bytes ?? 0));
            _sample = new(at, seconds, _pools[0].State.Size, _pools[1].State.Size, items, bytes, _sampled)
            {
                CacheReady = workers.Count(w => w.State == WorkerState.Ready),
                BoardsReady = membership.Current.Members.Count(m =>
                    m is { Liveness: Liveness.Alive, Facts: { Phase: Phase.Serving, MysqlUp: true, WebUp: true } }
                ),
            };
            (_sampled, _sampledSince) = (Usage.None, time.GetTimestamp());
        }
    }

    /// <summary>Only periods that began after the last change took effect are judged.</summary>
    private async Task JudgeAsync(Controlled pool)
    {
        var (kind, settings) = (pool.Workers.Kind, copy.Settings);
        var policy = settings.Of(kind);
        if (policy.Mode != PoolMode.Automatic)
            pool.State = pool.State with { Judgement = null };
        if (policy.Mode != PoolMode.Automatic || !pool.State.IsSettled || policy != pool.Judged)
        {
            pool.Judge.Restart();
            (pool.Judged, pool.Usage, pool.Since) = (policy, Usage.None, time.GetTimestamp());
            return;
        }
        // Steps are not exactly one second apart.
        if (time.GetElapsedTime(pool.Since) + (Pace / 2) < TimeSpan.FromSeconds(policy.EverySeconds))
            return;
        var busy = policy.Metric == PoolMetric.Misses ? await cache.BusyNodesAsync(settings, pool.Judge.ShrinkAfterSeconds(policy)) : 0;
        var (size, bounded) = (pool.State.Size, policy with { Minimum = Math.Max(policy.Minimum, pool.Workers.FixedNodes) });
        var judgement = pool.Judge.Judge(bounded, size, pool.Usage, busy, time.GetElapsedTime(_began));
        (pool.Usage, pool.Since) = (Usage.None, time.GetTimestamp());
        pool.State = pool.State with { Judgement = judgement.Reason, IsSettled = judgement.Size == size };
        if (judgement.Size == size)
            return;
        Save(settings.With(kind, policy with { Size = judgement.Size }));
        var verb = judgement.Size > size ? "grow" : "shrink";
        audit.Add($"{verb} the {kind.Word()} pool", judgement.Reason, $"its size is set from {size} to {judgement.Size}");
    }

    private void Save(PoolSettings settings) =>
        copy.Merge(settings with { Version = Math.Max(settings.Version + 1, time.GetUtcNow().ToUnixTimeMilliseconds()) });

    private async Task SyncAsync(CancellationToken cancel)
    {
        var report = new PoolReport(node.Name, copy.Settings, _pools[0].State, _pools[1].State, _sample is null ? [] : [_sample]);
        var sync = new PoolSync(report, cache.Layout);
        var answers = await Task.WhenAll(
            membership
                .Current.Members.Where(m => m.Liveness is Liveness.Alive or Liveness.Suspect)
                .Select(async m =>
                    (
                        m.Facts.Phase,
                        Answer: m.Name == node.Name
                            ? copy.Receive(sync)
                            : await members.PostAsync<PoolSyncAnswer>(m.Facts.DaemonUrl, "/v1/pools/sync", sync, MemberTimeout, cancel)
                    )
                )
        );
        foreach (var (_, answer) in answers)
            copy.Merge(answer?.Settings);
        // Boards without traffic would lower the mean.
        var usage = answers.Where(a => a.Phase == Phase.Serving).Aggregate(Usage.None, (sum, a) => sum.Plus(a.Answer?.Usage ?? Usage.None));
        _sampled = _sampled.Plus(usage);
        foreach (var pool in _pools)
            pool.Usage = pool.Usage.Plus(pool.Workers.TakeUsage(usage));
    }

    private ConsoleAnswer Change(PoolChange change, bool dryRun)
    {
        var (pool, old) = (_pools.Single(p => p.Workers.Kind == change.Pool), copy.Settings);
        var (next, name) = (change.ApplyTo(old), change.Pool.Word());
        var policy = next.Of(change.Pool);
        if (string.Join(' ', next.Faults()) is { Length: > 0 } faults)
            return new(null, faults);
        if (policy.Mode != PoolMode.Off && pool.Workers.WhyImpossible is { } why)
            return new(null, why);
        var (largest, least) = (policy.Mode == PoolMode.Manual ? policy.Size : policy.Maximum, pool.Workers.FixedNodes);
        if (policy.Mode != PoolMode.Off && largest < least)
            return new(null, $"The ring has {least} nodes that the pool did not add, and it never removes them. Use {least} or more.");
        if (!dryRun && next != old)
        {
            Save(next);
            pool.State = pool.State with { IsSettled = false };
            audit.Add($"change the {name} pool", $"{Requester.Reason}; it was {old.Describe(change.Pool)}", next.Describe(change.Pool));
        }
        return Answer(
            dryRun,
            $"The {name} pool is now {next.Describe(change.Pool)}.",
            $"set the {name} pool to {next.Describe(change.Pool)}"
        );
    }

    private async Task<ConsoleAnswer> KillAsync(string name, bool dryRun, CancellationToken cancel)
    {
        if (_pools.FirstOrDefault(p => p.State.Workers.Any(w => w.Name == name)) is not { } pool)
        {
            var names = _pools.SelectMany(p => p.State.Workers).Select(w => w.Name).DefaultIfEmpty("none");
            return new(null, $"The pools have no worker '{name}'. Their workers: {string.Join(", ", names)}.");
        }
        if (!dryRun)
        {
            await pool.Workers.KillAsync(name, cancel);
            pool.State = pool.State with { IsSettled = false };
            audit.Add($"kill {name}", Requester.Reason, "killed");
        }
        return Answer(dryRun, $"{name} was killed. The pool replaces it.", $"kill {name}; the pool then replaces it");
    }

    private async Task<ConsoleAnswer> ClearAsync(bool dryRun)
    {
        if (!dryRun)
            audit.Add("clear the cache", Requester.Reason, $"{await cache.ClearAsync()} nodes are empty");
        return Answer(dryRun, "The cache is empty.", "remove all items from all cache nodes");
    }

    /// <summary>A pool, and the period that is judged next.</summary>
    private sealed class Controlled(IPool workers)
    {
        public IPool Workers => workers;

        public PoolJudge Judge { get; } = new();

        public PoolState State { get; set; } = PoolState.Empty with { IsSettled = false };

        /// <summary>The policy at the start of the period.</summary>
        public PoolPolicy? Judged { get; set; }

        public Usage Usage { get; set; } = Usage.None;

        public long Since { get; set; }
    }
}
