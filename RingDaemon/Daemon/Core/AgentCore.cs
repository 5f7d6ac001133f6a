using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>
/// Decides what a node does, from the results of its checks. Pure: time and results come in, effects go out. <see cref="RingAgent"/>
/// carries them out. Each rule has its own type, and this class calls them in the right order.
/// </summary>
/// <param name="ownsBalancer">No other node controls this node's load balancer.</param>
public sealed class AgentCore(string me, RingTimings timings, MinorityPolicy minority = MinorityPolicy.Writable, bool ownsBalancer = false)
{
    /// <summary>The time between two <see cref="AgentInput.Tick"/> inputs.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The time between two checks of the own server: its replication, and whether its binary log was reset. After a reset, new
    /// posts have no copy until the server is closed.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The time between two comparisons while a node catches up: short if it is nearly done, longer if it lacks so much that more
    /// queries would only slow it down.</summary>
    private static readonly TimeSpan CompareSoon = TimeSpan.FromMilliseconds(50),
        CompareLater = TimeSpan.FromSeconds(1);

    /// <summary>More transactions than a server applies between two comparisons.</summary>
    private const int ManyMissing = 5000;

    /// <summary>After this time without an input, the other members may have removed this node from the ring. Two seconds.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    /// <summary>The longest wait for the expected members after the start. Then the node continues without them.</summary>
    private static readonly TimeSpan DiscoveryTimeout = TimeSpan.FromSeconds(4);

    private readonly RingController _controller = new(me, timings);
    private readonly NodeLifecycle _life = new();
    private readonly DamageDetector _detector = new(me);
    private readonly SharedIdentityRule _shared = new(me);
    private readonly OwnReplication _own = new();
    private readonly CatchUpState _catchUp = new(me);
    private readonly WriteGate _gate = new();
    private readonly MinorityRule _minority = new(minority);
    private readonly Draining _draining = new(me);
    private readonly SuccessorRule _successor = new(me);
    private readonly MemberTraffic _memberTraffic = new(me);
    private readonly WatchedMember _watched = new(me);
    private readonly BrokenLinks _links = new(timings);
    private readonly LinkProbes _probes = new(me);
    private readonly SourceProgress _progress = new();
    private RingInput.Probed _probed = new(NameList.None, NameList.None);
    private NodeCondition _condition = new();
    private View _view = new(0, []);
    private List<AgentEffect> _effects = [];
    private TimeSpan _now;
    private TimeSpan _lastTick;
    private TimeSpan? _joinedAt;
    private bool _webUp;
    private bool _held;

    /// <summary>What it knows and decided last. Every step replaces the whole object.</summary>
    public AgentReport Report { get; private set; } = AgentReport.Starting;

    /// <summary>The pause before the next comparison. Null means that the last one failed.</summary>
    public static TimeSpan CompareAgainAfter(CatchUpResult? result) =>
        result switch
        {
            { Done: true } => TimeSpan.Zero,
            { Missing: > ManyMissing } => CompareLater,
            _ => CompareSoon,
        };

    /// <param name="now">The time on a monotonic clock.</param>
    /// <param name="input">What has happened.</param>
    /// <param name="effects">The actions to carry out are added here, in order.</param>
    public void Step(TimeSpan now, AgentInput input, List<AgentEffect> effects)
    {
        (_now, _effects) = (now, effects);
        Handle(input);
        Decide();
    }

    // ---- inputs ----

    private void Handle(AgentInput input)
    {
        switch (input)
        {
            case AgentInput.Tick:
                OnTick();
                break;
            case AgentInput.Joined(var interrupted, var history):
                _joinedAt = _now;
                _detector.Joined(history);
                Hold(true);
                if (interrupted is not null)
                    SetDamage(interrupted);
                break;
            case AgentInput.Written(var origin, var number):
                _detector.Written(origin, number);
                break;
            case AgentInput.ViewChanged(var view, var complete, var knowsSeeds):
                _draining.Viewed(view, knowsSeeds);
                OnView(view, complete);
                break;
            case AgentInput.ServerChecked server when _own.IsCurrent(server.AskedAt):
                OnServer(server);
                break;
            case AgentInput.BoardChecked(var up):
                _webUp = up;
                break;
            case AgentInput.LinkProbed probe:
                OnProbed(probe);
                break;
            case AgentInput.MemberChecked found:
                OnPredecessor(found.Member, found.Part, found.Finding);
                break;
            case AgentInput.SourceChanged(var ended):
                _own.SourceChanged(_now, ended.Target);
                Control(ended);
                OnSourceRefused(ended);
                break;
            case AgentInput.Compared(var result) when _catchUp.IsInService:
                OnComparedInService(result);
                break;
            case AgentInput.Compared(var result):
                OnCompared(result);
                break;
            case AgentInput.Damaged(var damage):
                ReportDamage(damage);
                break;
            case AgentInput.RowsCopied(var position):
                AddGaps(position);
                break;
            case AgentInput.ResyncEnded(var result):
                OnResyncEnded(result);
                break;
            case AgentInput.WritesChanged(var open, var done):
                _gate.Changed(_now, open, done);
                break;
            case AgentInput.CopyChecked(var elsewhere):
                _draining.Answered(elsewhere);
                break;
            case AgentInput.RequestsChanged(var requests):
                _draining.SetRequests(requests);
                break;
            case AgentInput.Rejoin(var reason):
                OnRejoin(reason);
                break;
            case AgentInput.TooFarBehind(var why) when _life.Phase == Phase.Serving:
                CompareAgain(why);
                break;
            case AgentInput.Lagging(var members, var why):
                Control(new RingInput.Lagging(members, why));
                break;
        }
    }

    private void OnTick()
    {
        var gap = _now - _lastTick;
        _lastTick = _now;
        if (gap >= MaxPause)
        {
            // This process was stopped for a while. Its information about itself and the other members is outdated.
            _links.Paused(_now);
            _progress.Paused(_now);
            var paused = $"this daemon was paused for {gap.TotalSeconds:0.0} s";
            CompareAgain(paused);
            Audit("join again", paused, "comparing data with the other members before serving");
        }
        if (_detector.HasUnsavedHistory)
            SaveHistory(_detector.History!);
        if (_watched is { Name: { } watched, ServerAnswers: true })
            _effects.Add(new AgentEffect.SignOfLife(watched));
        if (!_condition.Discovered && _now - _joinedAt > DiscoveryTimeout)
        {
            _condition = _condition with { Discovered = true };
            Control(new RingInput.ViewChanged(_view));
        }
        else
        {
            Control(new RingInput.Tick());
        }
    }

    private void OnView(View view, bool complete)
    {
        _view = view;
        var apart = RingOrder.Of(view).ApartFrom(me);
        var receivers = view.HoldersExcept(me).Where(m => !apart.Contains(m.Name) || (m.Facts.Source is { } s && !apart.Contains(s)));
        _effects.Add(new AgentEffect.SetPeers(view, [.. receivers]));
        // All expected members are known, so the discovery can end early.
        if (complete)
            _condition = _condition with { Discovered = true };
        // A plan with half of the members would be replaced a moment later.
        if (_condition.Discovered)
            Control(new RingInput.ViewChanged(view));
    }

    private void OnServer(AgentInput.ServerChecked server)
    {
        _own.Looked(server.Identity, server.Replica, _view);
        _progress.Looked(server.Fault is null ? _own.Source : null, server.Replica, _now);
        _condition = _condition with { MysqlFault = server.Fault, CaughtUp = _condition.CaughtUp && server.Fault is null };
        if (server.Fault is null)
        {
            // A new node's binary log starts again when its data has been copied, just before it joins. That is no damage.
            if (server.LogEnd is { } end && server.AskedAt >= _joinedAt)
                ReportDamage(_detector.LogReset(_own.Identity, end));
            Control(new RingInput.Observed(_own.Source, _own.Status.Running));
            return;
        }
        _gate.ServerFailed();
        _effects.Add(new AgentEffect.ForgetGoal());
        Hold(true); // it may return with old data, so compare it with the others before it replicates
    }

    private void OnPredecessor(Member member, Part part, Finding finding)
    {
        _watched.Found(member.Name, part, finding);
        if (part == Part.Mysql)
        {
            // A greeting does not show that a broken link works again. Only a probe does.
            if (member.Name == _watched.Name && (finding == Finding.Silent || !_links.Names.Names.Contains(member.Name)))
                _links.Found(member.Name, finding != Finding.Silent, _now);
            Control(
                finding switch
                {
                    Finding.Up => new RingInput.ObjectionOver(member.Name),
                    Finding.Refused => new RingInput.Objection(member.Name, "its database server refuses connections"),
                    _ => new RingInput.Objection(member.Name, "its database server does not answer"),
                }
            );
        }
        // After the change of the source has begun, because posts wait for that.
        if (finding == Finding.Refused)
            _effects.Add(new AgentEffect.RemoveFromTraffic(member.Name));
        // The watch knows the member from its own start. Gossip would ignore evidence about that incarnation, which is old by now.
        if (_watched.IsGone)
            _effects.Add(
                new AgentEffect.HardEvidence(
                    member.Name,
                    (_view.Find(member.Name) ?? member).Incarnation,
                    $"{me} found that its database server and its daemon refuse connections"
                )
            );
    }

    private void OnProbed(AgentInput.LinkProbed probe)
    {
        var (member, isStalled) = (probe.Member, probe.Member == _progress.Stalled);
        if (_links.Names.Names.Contains(member))
            _links.Found(member, probe.Finding == LinkFinding.Works, _now);
        // On an overloaded machine a probe can fail although replication works.
        if (_probes.Ended(member, member == _own.Source && !isStalled ? LinkFinding.Works : probe.Finding))
            _links.Failed(
                new(member, "its database server greets, but long answers do not arrive: the network probably drops large packets", true)
            );
        else if (isStalled && _progress.Withheld(probe.Awaited, _now) is { } waited)
            _links.Failed(new(member, $"its database server has new transactions, but has sent nothing for {waited.TotalSeconds:0} s"));
    }

    private void OnCompared(CatchUpResult? result)
    {
        _catchUp.IsComparing = false;
        if (result is null)
            return;
        if (
            result.Damage is null or { Kind: DamageKind.LogsPurged }
            && _detector.LostTransactions(_own.Identity, result.Written) is null
            && _condition is { MysqlFault: null, Damage: null }
        )
            Hold(false);
        // A node that has all data but does not replicate would fall behind as soon as it serves.
        var follows = _controller.Plan.Source is null || _own.Status.Running;
        _condition = _condition with { CaughtUp = (result.Done && follows) || _catchUp.MayBeginFirst(_now, result, _view) };
        if (_condition is { CaughtUp: true, Damage: null })
            _effects.Add(new AgentEffect.ResyncCompleted());
        ReportDamage(_detector.LostTransactions(_own.Identity, result.Written));
        ReportDamage(_detector.SkippedTransactions(_now, result, _own.IsIdle));
        ReportDamage(_detector.Confirmed(_now, result.Damage));
    }

    private void OnComparedInService(CatchUpResult? result)
    {
        (_catchUp.IsComparing, _catchUp.IsInService) = (false, false);
        if (result is null || _life.Phase != Phase.Serving)
            return;
        if (result.Done)
            _shared.Cleared();
        ReportDamage(_detector.SkippedTransactions(_now, result, _own.IsIdle));
        ReportDamage(_detector.Confirmed(_now, result.Damage));
    }

    private void OnResyncEnded(ResyncResult result)
    {
        _detector.ResyncEnded(_now, result);
        if (result.Fault is { } fault)
        {
            _condition = _condition with { ResyncFault = fault };
            return;
        }
        SaveHistory(_detector.History!); // save it now: without it, the next daemon would take the server for a copy of another one
        // On MariaDB, a replica that continues in the new log counts the transactions that it missed as executed. No node sends them again.
        // The same holds for two transactions that servers with one identity gave the same number.
        if (_condition.Damage is { Kind: DamageKind.LogReset or DamageKind.SharedIdentity })
            _effects.Add(new AgentEffect.RepairAll());
        _own.Repaired(_now);
        _condition = _condition with { Damage = null, ResyncFault = null, MysqlFault = "not checked yet after its repair" };
        CompareAgain("its data was repaired");
    }

    private void OnRejoin(string why)
    {
        CompareAgain(why);
        _detector.EndPause(_now); // the damage remains, but the next attempt need not wait
        if (_condition.Damage is not null)
            return;
        _own.Forget();
        if (_own.Source is not null)
            _effects.Add(new AgentEffect.ChangeSource(new RingEffect.StopReplication(why)));
    }

    private void OnSourceRefused(RingInput.Ended ended)
    {
        _detector.SourceChangeEnded(_now, ended, isServing: _life.Phase == Phase.Serving);
        if (ended is { BlamesMember: true, LogsPurged: false, Target: { } target })
            _probes.Suspect(target);
        if (ended.CannotApply)
            ReportDamage(new(DamageKind.Skipped, $"this server cannot apply a transaction of another one: {ended.Refusal}"));
        if (!ended.LogsPurged)
            return;
        if (_detector.PurgedEverywhere(_now) is { } refusal)
            ReportDamage(refusal);
        else if (_controller.Plan.Source is null && _life.Phase == Phase.Serving)
            CompareAgain($"{ended.Target} has purged logs that this node needs, and there is no other source");
    }

    // ---- decisions ----

    /// <summary>Passes an input to the controller, and requests the changes of the source that it wants.</summary>
    private void Control(RingInput input)
    {
        var wanted = new List<RingEffect>();
        _controller.Step(_now, input, wanted);
        foreach (var effect in wanted)
            _effects.Add(new AgentEffect.ChangeSource(effect));
    }

    /// <summary>
    /// Keeps the server from replicating until it was compared with the other members. If it had lost its latest transactions, its source
    /// would send them back, and the server would skip them as its own and count them as executed.
    /// </summary>
    private void Hold(bool hold)
    {
        if (_held == hold)
            return;
        _held = hold;
        Control(new RingInput.Held(hold));
    }

    private void CompareAgain(string why)
    {
        _life.JoinAgain(why);
        _effects.Add(new AgentEffect.ForgetGoal());
        _condition = _condition with { CaughtUp = false };
    }

    /// <summary>Starts a resync. The first damage that was found remains the reason until it is complete.</summary>
    private void ReportDamage(Damage? damage)
    {
        if (damage is null || _condition.Damage is not null)
            return;
        SetDamage(damage);
        Audit("stop serving", damage.Why, "its data is repaired before any node replicates from it");
    }

    private void SetDamage(Damage damage)
    {
        _condition = _condition with { Damage = damage };
        _detector.DamageFound(_now);
    }

    private void SaveHistory(ServerHistory history)
    {
        _detector.HistorySaved(history);
        _effects.Add(new AgentEffect.SaveHistory(history));
    }

    private GtidSet? Gaps() => _own.Identity is { } mine ? RetentionFloor.Read(mine.Engine, _detector.History?.Gaps) : null;

    private void AddGaps(GtidSet position)
    {
        if (_own.Identity is { } mine)
            SaveHistory((_detector.History ?? ServerHistory.First(mine)) with { Gaps = (Gaps()?.Union(position) ?? position).ToString() });
    }

    private void Audit(string action, string evidence, string outcome) => _effects.Add(new AgentEffect.Audit(action, evidence, outcome));

    /// <summary>Decides this node's phase, reports it to the other members, and starts what the phase needs.</summary>
    private void Decide()
    {
        if (Report.Phase == Phase.Serving)
            _detector.Serves(_now);
        ReportDamage(_detector.WrongIdentity(_now, _own.Identity, _view));
        _condition = _condition with
        {
            MaintenanceWanted = _draining.Requests.Maintenance,
            LeaveWanted = _draining.Requests.Leave,
            Drained = _draining.IsDone,
            DrainObstacle = _draining.Obstacle,
        };
        DecidePhase();
        if (
            _condition is { MysqlFault: null, Damage: null, Discovered: true }
            && (_life.Phase == Phase.Joining || _held)
            && !_catchUp.IsComparing
        )
        {
            _catchUp.IsComparing = true;
            _effects.Add(new AgentEffect.Compare([.. _view.TrustworthyExcept(me)], _own.Source, Gaps(), _controller.Plan.Apart));
        }
        DecideSharedIdentity();
        DecideResync();
        DecideWrites();
        if (_condition is { MysqlFault: null, Damage: null } && _draining.Ask(_now) is { } holders)
            _effects.Add(new AgentEffect.CheckCopy(holders, _detector.History?.Log));
        _successor.Judge(_now, _view, _life.Phase, _own.RunningSource);
        DecideLinks();
        if (_draining.Leaves(_life.MayGo))
            _effects.Add(new AgentEffect.Leave());
        Publish();
    }

    private void DecidePhase()
    {
        var before = _life.Phase;
        if (!_life.Judge(_condition))
            return;
        Audit($"become {_life.Phase.ToString().ToLowerInvariant()}", $"was {before.ToString().ToLowerInvariant()}", _life.Why);
        // Save the identity before the board can write with it.
        if (_life.Phase == Phase.Serving && _own.Identity is { } mine && _detector.History?.Identity != mine)
            SaveHistory(_detector.History?.Next(mine) ?? ServerHistory.First(mine));
        if (_life.Phase == Phase.Maintenance)
            CompareAgain("returned from maintenance"); // compare again when it returns, because it will have missed data
    }

    private void DecideSharedIdentity()
    {
        if (_shared.Judge(_own.Identity, _view))
            _effects.Add(new AgentEffect.ForgetGoal());
        if (!_shared.IsInDoubt || _life.Phase != Phase.Serving || _catchUp.IsComparing)
            return;
        (_catchUp.IsComparing, _catchUp.IsInService) = (true, true);
        _effects.Add(new AgentEffect.Compare([.. _shared.Witnesses(_view)], _own.Source, null, _controller.Plan.Apart));
    }

    private void DecideResync()
    {
        if (_gate.IsOpening)
            return; // a resync closes the server first, and it must stay closed
        if (_detector.StartResync(_now, _condition, _own.Identity, _view, _controller.Plan.Order) is not { } resync)
            return;
        Hold(true);
        _effects.Add(resync);
    }

    private void DecideWrites()
    {
        var serves = _life.Phase == Phase.Serving;
        if (_minority.Judge(_now, _view, _joinedAt, serves && _condition.MysqlFault is null, _gate.IsOpen))
        {
            if (_minority.ReadOnly is { } why)
                Audit("become read-only", why, "minority: readonly; posts can be read but not written");
            else
                Audit("become writable", _minority.Quorum.ToString(), "posts can be written again");
        }
        var wanted = serves && !_draining.IsWanted && _minority.ReadOnly is null;
        if (_condition.MysqlFault is null && _gate.MustChange(_now, wanted))
            _effects.Add(new AgentEffect.AllowWrites(wanted));
    }

    private void DecideLinks()
    {
        foreach (var verdict in _links.Judge(_view, _now))
            Audit(
                verdict.Broken ? $"cannot reach {verdict.Member}" : $"reach {verdict.Member} again",
                verdict.Why,
                verdict.Broken ? "reported to all members, so that the ring order avoids this link" : "the link can be used again"
            );
        foreach (var member in _probes.Due(_view, _links.Names, _progress.Stalled, _now))
            _effects.Add(new AgentEffect.ProbeLink(member));
        var probed = new RingInput.Probed(_probes.Lossy, _probes.Undecided);
        if (probed == _probed)
            return;
        _probed = probed;
        Control(probed);
    }

    private void Publish()
    {
        var (readOnly, readable) = (_minority.ReadOnly, _minority.IsReadable);
        if (_joinedAt is not null)
            _effects.Add(
                new AgentEffect.Announce(
                    _life.Phase,
                    _condition.MysqlFault is null,
                    _webUp,
                    _view.Find(_own.Source ?? "")?.Name,
                    _own.Status.Running,
                    _links.Names,
                    _detector.History?.Gaps
                )
            );
        if (_watched.Choose(_view, _controller.Plan.Order, out var watched))
        {
            _links.Watching(watched?.Name);
            _effects.Add(new AgentEffect.WatchMember(watched));
        }
        var getsReaders = _successor.IsFollowed && readable;
        var traffic = TrafficPolicy.Wanted(_view, _controller.Plan.Order, me, _draining.IsWanted, getsReaders, readOnly is not null);
        if (ownsBalancer)
            traffic = _memberTraffic.Judge(_now, _view, traffic.TryGetValue(me, out var own) ? own : null);
        _effects.Add(new AgentEffect.SetTraffic(traffic, _view, readOnly is not null && !ownsBalancer));
        Report = new(
            _life.Phase,
            _life.Why,
            _condition,
            _webUp,
            _own.Source,
            _own.Status,
            _controller.Plan,
            _controller.Doing,
            _draining.IsWanted,
            _successor.IsFollowed,
            _gate.IsOpen,
            readable,
            _minority.Quorum,
            _life.Phase == Phase.Serving && !_draining.IsWanted ? readOnly : null
        )
        {
            BrokenLinks = _links.Reports,
        };
    }
}
