using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication.Acknowledgement;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// The main loop of the daemon. It passes the results of checks, gossip and requests of operators to <see cref="AgentCore"/>, one at a
/// time, and carries out the actions that it requests. Longer actions run in parallel, and their results come back to the loop. The
/// simulator runs this class with a simulated clock, network and servers.
/// </summary>
public sealed partial class RingAgent(
    NodeSettings settings,
    AgentCore core,
    OwnServerWatch own,
    ServerActions work,
    INodeWatches watches,
    IMembership membership,
    Acknowledgements acknowledgements,
    ITrafficControl traffic,
    StoredState state,
    IAudit audit,
    TimeProvider time,
    ILogger<RingAgent> log
) : BackgroundService
{
    private readonly EventLoop _loop = new(log);
    private readonly List<AgentEffect> _effects = [];
    private readonly WakeSignal _lookNow = new();
    private readonly long _began = time.GetTimestamp();
    private AgentInput.Written? _written;
    private CancellationToken _stopping;

    /// <summary>What this node decided last, for the API. Every step replaces the whole object.</summary>
    public AgentReport Report => core.Report;

    private TimeSpan Now => time.GetElapsedTime(_began);

    /// <summary>Must be called when the node has joined. From now on it reports its state to the other members and acts.</summary>
    public void Joined() => Enqueue(new AgentInput.Joined(state.Resync.Current?.Damage, state.Server.Current));

    /// <summary>Checks everything again, because an operator requested it. Completes when that has started.</summary>
    public Task RejoinAsync()
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _loop.Post(() =>
        {
            Step(new AgentInput.Rejoin());
            begun.SetResult();
        });
        return begun.Task;
    }

    /// <summary>The same as a decision of the daemon.</summary>
    public void Rejoin(string why) => Enqueue(new AgentInput.Rejoin(why));

    /// <summary>Completes when the loop has handled all earlier events, which shows that it does not hang.</summary>
    public Task PassAsync()
    {
        var passed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _loop.PostRepeated(passed.SetResult);
        return passed.Task;
    }

    /// <summary>Must be called if somebody else set the server to read-only. It is opened again if it should be open.</summary>
    public void ServerWasClosed() => Enqueue(new AgentInput.WritesChanged(Open: false, Done: true));

    /// <summary>Must be called if this node lacks too much of what other nodes wrote. It then catches up before it serves again.</summary>
    public void FallBehind(string why) => Repeat(new AgentInput.TooFarBehind(why));

    /// <summary>Do not use these members as a source for a few seconds (<see cref="RingTimings.ObjectionHolds"/>), unless there is no
    /// other.</summary>
    public void Avoid(IReadOnlyCollection<string> members, string why) => Repeat(new AgentInput.Lagging(members, why));

    /// <summary>Must be called after a repair has copied rows to the own server.</summary>
    public async Task RowsCopiedAsync(CancellationToken cancel) =>
        Enqueue(new AgentInput.RowsCopied(await own.Server.PositionAsync(cancel)));

    /// <summary>Must be called after a request of an operator was stored.</summary>
    public void RequestsChanged() => Enqueue(new AgentInput.RequestsChanged(state.Requests.Current));

    /// <summary>Must be called when the board waits for copies of a position. This shows which GTIDs its server has used.</summary>
    public void Wrote(GtidSet position)
    {
        own.Activity.Note();
        if (own.Identity is not { } identity || position[identity.Origin] is not [.., var last])
            return;
        var written = new AgentInput.Written(identity.Origin, last.Last);
        // The core gets it with the next tick. If two calls race, the lower number may win until the next write.
        if (_written is not { } before || before.Origin != written.Origin || before.Number < written.Number)
            _written = written;
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    /// <summary>Runs until <paramref name="stop"/> is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        _stopping = stop;
        RequestsChanged();
        watches.Start(
            (part, finding) => _loop.Post(() => OwnPart(part, finding)),
            (member, part, finding) => _loop.Post(() => MemberPart(member, part, finding))
        );
        acknowledgements.RowMissing += RowMissing;
        own.Activity.Began += _lookNow.Wake;
        try
        {
            var feeding = Task.WhenAll(PollServerAsync(stop), FollowViewsAsync(stop), TickAsync(stop));
            await _loop.RunAsync(stop);
            await feeding;
        }
        finally
        {
            acknowledgements.RowMissing -= RowMissing;
            own.Activity.Began -= _lookNow.Wake;
            await watches.StopAsync();
        }
    }

    // ---- inputs ----

    private async Task TickAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(AgentCore.TickInterval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
            {
                if (Interlocked.Exchange(ref _written, null) is { } wrote)
                    Repeat(wrote);
                Repeat(new AgentInput.Tick());
            }
        }
        catch (OperationCanceledException)
        {
            // Stopping.
        }
    }

    private async Task FollowViewsAsync(CancellationToken stop)
    {
        try
        {
            while (await membership.Views.WaitToReadAsync(stop))
            while (membership.Views.TryRead(out var view))
                _loop.Post(() => Step(new AgentInput.ViewChanged(view, membership.Discovered, membership.KnowsSeeds)));
        }
        catch (OperationCanceledException)
        {
            // Stopping.
        }
    }

    private async Task PollServerAsync(CancellationToken stop)
    {
        try
        {
            while (!stop.IsCancellationRequested)
            {
                var asked = Now;
                if (Report.Phase != Phase.Serving)
                    own.Activity.Note();
                await own.LookAsync(stop);
                Repeat(new AgentInput.ServerChecked(asked, own.Replica, own.Fault, own.Identity, own.LogEnd));
                await _lookNow.WaitAsync(time.UntilTick(AgentCore.PollInterval), time, stop);
            }
        }
        catch (OperationCanceledException)
        {
            // Stopping.
        }
    }

    /// <summary>A missing row is the first sign of a reset binary log, so check the server now and not half a second later.</summary>
    private void RowMissing(string peer, RowKey row)
    {
        Log.RowMissing(log, peer, row.Table, row.Id);
        _lookNow.Wake();
    }

    private void OwnPart(Part part, Finding finding)
    {
        Log.OwnPart(log, part, finding);
        if (part == Part.Web)
        {
            Step(new AgentInput.BoardChecked(finding == Finding.Up));
            return;
        }
        own.Found(finding);
        // An open port says nothing about replication, and the last look can be older than a change of the source.
        if (finding == Finding.Up)
            _lookNow.Wake();
        else
            Step(new AgentInput.ServerChecked(Now, own.Replica, own.Fault, own.Identity));
    }

    private void MemberPart(Member member, Part part, Finding finding)
    {
        Log.MemberPart(log, member.Name, part, finding);
        Step(new AgentInput.MemberChecked(member, part, finding));
    }

    // ---- actions ----

    private void Enqueue(AgentInput input) => _loop.Post(() => Step(input));

    private void Repeat(AgentInput input) => _loop.PostRepeated(() => Step(input));

    private void Step(AgentInput input)
    {
        _effects.Clear();
        // Before every input, so that none can make such a server a source.
        if (Report.Condition.Damage is null && own.Data?.Damage is { } damage)
            core.Step(Now, new AgentInput.Damaged(damage), _effects);
        core.Step(Now, input, _effects);
        foreach (var effect in _effects)
        {
            try
            {
                Execute(effect);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The state folder is full or belongs to another user. The other effects must still happen.
                Log.NotSaved(log, e.Message);
            }
        }
    }

    private void Execute(AgentEffect effect)
    {
        switch (effect)
        {
            case AgentEffect.ChangeSource(var change):
                ChangeSource(change);
                break;
            case AgentEffect.ForgetGoal:
                work.ForgetGoal();
                break;
            case AgentEffect.Compare compare:
                RunInBackground(work.CompareAsync(compare, _stopping), r => new AgentInput.Compared(r), new AgentInput.Compared(null));
                break;
            case AgentEffect.CheckCopy(var others, var log):
                RunInBackground(
                    work.IsHeldElsewhereAsync(others, log, _stopping),
                    held => new AgentInput.CopyChecked(held),
                    new AgentInput.CopyChecked(false)
                );
                break;
            case AgentEffect.AllowWrites(var open):
                _loop.RunInBackground(
                    work.OpenAsync(open, _stopping),
                    () => Step(new AgentInput.WritesChanged(open, Done: true)),
                    () => Step(new AgentInput.WritesChanged(open, Done: false))
                );
                break;
            case AgentEffect.SaveHistory(var remembered):
                state.Server.Write(remembered);
                break;
            case AgentEffect.ResyncCompleted:
                if (state.Resync.Current is not null)
                    state.Resync.Write(null);
                break;
            case AgentEffect.Resync(var damage, var donor, var history):
                _loop.RunInBackground(work.ResyncAsync(damage, donor, history, _stopping), ResyncEnded, failed: () =>
                    ResyncEnded(new("unexpected error; see the log", null))
                );
                break;
            case AgentEffect.RepairAll:
                _loop.RunInBackground(work.RepairAllAsync(_stopping), () => { });
                break;
            case AgentEffect.Leave:
                _loop.RunInBackground(work.LeaveAsync(), () => { });
                break;
            case AgentEffect.Announce facts:
                Announce(facts);
                break;
            case AgentEffect.WatchMember(var member):
                watches.WatchMember(member);
                break;
            case AgentEffect.ProbeLink(var member):
                RunInBackground(
                    work.ProbeAsync(member, _stopping),
                    probe => probe,
                    new AgentInput.LinkProbed(member.Name, LinkFinding.Silent)
                );
                break;
            case AgentEffect.SignOfLife(var member):
                membership.SignOfLife(member);
                break;
            case AgentEffect.HardEvidence(var member, var incarnation, var why):
                membership.HardEvidence(member, incarnation, why);
                break;
            case AgentEffect.SetPeers(var view, var usable):
                UsePeers(view, usable);
                break;
            case AgentEffect.SetTraffic(var states, var view, var reserve):
                traffic.Want(states, view, reserve);
                break;
            case AgentEffect.RemoveFromTraffic(var member):
                _loop.RunInBackground(traffic.TakeOutAsync(member, _stopping), () => { });
                break;
            case AgentEffect.Audit(var action, var evidence, var outcome):
                audit.Add(action, evidence, outcome);
                break;
            default:
                throw new InvalidOperationException(effect.ToString());
        }
    }

    private void ChangeSource(RingEffect change)
    {
        Log.Effect(log, change);
        _loop.RunInBackground(work.ChangeSourceAsync(change, _stopping), SourceChanged, failed: () =>
            SourceChanged(new((change as RingEffect.PointAt)?.Source.Name, "unexpected error; see the log", BlamesMember: false))
        );
    }

    private void SourceChanged(RingInput.Ended ended)
    {
        if (ended.Refusal is { } refusal)
            Log.NotDone(log, ended.Target ?? "nobody", refusal);
        Step(new AgentInput.SourceChanged(ended));
        _lookNow.Wake();
    }

    private void ResyncEnded(ResyncResult result)
    {
        if (result.Fault is null)
        {
            own.Data?.Restart(result.HadDonor);
            own.Changed();
        }
        Step(new AgentInput.ResyncEnded(result));
        _lookNow.Wake();
    }

    private void RunInBackground<T>(Task<T> work, Func<T, AgentInput> toInput, AgentInput failed) =>
        _loop.RunInBackground(work, result => Step(toInput(result)), () => Step(failed));

    private void UsePeers(View view, Member[] usable)
    {
        work.Viewed(view);
        acknowledgements.SetAlive(
            [.. usable.Select(m => new AckPeer(m.Name, new(m.Facts.MysqlHost, m.Facts.MysqlPort), m.Facts.Origin, m.Facts.Zone))],
            alone: view.Members.All(m => m.Name == settings.Name || m.Liveness == Liveness.Left),
            ZoneRule.Of(view, settings.Name, settings.Zone)
        );
    }

    private void Announce(AgentEffect.Announce facts)
    {
        if (own.Identity is not { } identity)
            return;
        membership.SetFacts(
            new MemberFacts
            {
                Name = settings.Name,
                Zone = settings.Zone,
                Place = settings.Place,
                Engine = identity.Engine,
                EngineVersion = identity.Version + (settings.Database.MemberTls().Client is null ? "" : MemberFacts.WithCertificate),
                // A server that has lost its tables reports step 1. It must not stop the posts on all other nodes.
                SchemaStep = identity.SchemaStep > 1 ? identity.SchemaStep : BoardSchema.Floor,
                IsForeground = Installation.IsForeground,
                ServerId = identity.ServerId,
                Origin = identity.Origin,
                DaemonUrl = settings.Daemon.Url,
                MysqlHost = settings.Database.Host,
                MysqlPort = settings.Database.Port,
                WebUrl = settings.Web.Url,
                Phase = facts.Phase,
                MysqlUp = facts.MysqlUp,
                WebUp = facts.WebUp,
                Source = facts.Source,
                SourceRunning = facts.SourceRunning,
                Unreached = facts.Unreached,
            }.With(own.Logs, facts.Gaps)
        );
    }

    private static partial class Log
    {
        [LoggerMessage(100, LogLevel.Information, "This node's {Part} is {Finding}")]
        public static partial void OwnPart(ILogger logger, Part part, Finding finding);

        [LoggerMessage(101, LogLevel.Information, "Watched member {Member}: its {Part} is {Finding}")]
        public static partial void MemberPart(ILogger logger, string member, Part part, Finding finding);

        [LoggerMessage(108, LogLevel.Warning, "{Peer} has executed a write of this server by its number, and lacks the row: {Table} {Id}")]
        public static partial void RowMissing(ILogger logger, string peer, string table, Guid id);

        [LoggerMessage(110, LogLevel.Error, "The state of this daemon cannot be saved: {Reason}")]
        public static partial void NotSaved(ILogger logger, string reason);

        [LoggerMessage(102, LogLevel.Information, "Decided: {Effect}")]
        public static partial void Effect(ILogger logger, RingEffect effect);

        [LoggerMessage(107, LogLevel.Warning, "Not replicating from {Target}: {Refusal}")]
        public static partial void NotDone(ILogger logger, string target, string refusal);
    }
}
