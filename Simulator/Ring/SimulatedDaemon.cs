using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>A daemon and its machine: the settings, the state folder, and the current process (<see cref="DaemonProcess"/>).</summary>
internal sealed class SimulatedDaemon : IAudit
{
    private readonly World _world;
    private readonly SimulatedRing _ring;
    private readonly SimulatedFile<OperatorRequests> _requests;
    private DaemonProcess _process;
    private int _statementsLeft;
    private bool _serving;

    public SimulatedDaemon(SimulatedNode gossip, SimulatedServer server, World world, SimulatedRing ring)
    {
        (Gossip, Server, _world, _ring) = (gossip, server, world, ring);
        _requests = new(requests =>
        {
            if (requests is not { HasLeft: true })
                return;
            ring.Note($"{Name}: has left");
            ring.Checks.Left(this);
        });
        State = new(
            new SimulatedFile<ServerHistory>(),
            new SimulatedFile<ResyncState>(),
            new OperatorRequestStore(_requests),
            new SimulatedFile<OwnRing>(),
            new(new SimulatedFile<RunningCopy>())
        );
        Settings = SettingsOf(gossip.Facts, ring.Story);
        Gossip.Viewed = view => _process!.Membership.Viewed(view);
        world.CutChanged += LookAround;
        Watcher = new(this, ring);
        _process = new(this, ring);
    }

    public string Name => Gossip.Name;

    public NodeSettings Settings { get; }

    /// <summary>The contents of its state folder.</summary>
    public StoredState State { get; }

    /// <summary>Also in its state folder.</summary>
    public SimulatedFile<DeletionNote> Deletions { get; } = new();

    public SimulatedNode Gossip { get; }

    public SimulatedServer Server { get; }

    public SimulatedWatcher Watcher { get; }

    public Power Power { get; private set; } = Power.Down;

    /// <summary>When it was last started or resumed.</summary>
    public TimeSpan AwakeSince { get; private set; }

    public event Action? PowerChanged;

    public AgentReport Report => _process.Agent.Report;

    /// <inheritdoc cref="SimulatedClockCheck.Report"/>
    public ClockReport? Clock => _process.ClockCheck.Report;

    public SimulatedRepair Repair => _process.Repair;

    public IReadOnlyList<RingProblem> SecondSourceWarnings => _process.SecondSourceResult.Warnings;

    /// <summary>It replicates from the source in its plan.</summary>
    public bool FollowsItsPlan => Report.Plan.Source is { } wanted && wanted == Server.Source?.Name;

    public TimeSpan LastSourceChange { get; private set; }

    public OperatorRequests Requests => State.Requests.Current;

    // ---- the process ----

    public void Start()
    {
        if ((Power != Power.Down && Power != Power.Gone) || Requests.HasLeft)
            return;
        Settings.Daemon.Join = [.. _ring.Present.Where(d => d != this).Select(d => d.Settings.Daemon.Url)];
        _process = new(this, _ring);
        Power = Power.On;
        AwakeSince = _world.Now;
        Says(Phase.Joining);
        PowerChanged?.Invoke();
        _process.Start();
    }

    public void Kill(Power how)
    {
        Power = how;
        _process.Kill();
        Gossip.Stop(how);
        PowerChanged?.Invoke();
    }

    public void Pause()
    {
        if (Power != Power.On)
            return;
        Power = Power.Paused;
        _process.Pause();
        Gossip.Pause();
        PowerChanged?.Invoke();
    }

    public void Resume()
    {
        if (Power != Power.Paused)
            return;
        Power = Power.On;
        AwakeSince = _world.Now;
        PowerChanged?.Invoke();
        Gossip.Resume();
        _process.Resume();
    }

    /// <summary>Stops its process and its server permanently, because the node has left.</summary>
    public void ShutDown()
    {
        Kill(Power.Down);
        Server.Crash(Power.Down);
        _ring.Boards.Kill(Name);
    }

    /// <summary>Kills the daemon during a change of its source.</summary>
    /// <param name="after">The number of statements until then.</param>
    public void DieAfterStatements(int after) => _statementsLeft = after;

    /// <summary>Its server has executed a statement of such a change.</summary>
    public void StatementDone()
    {
        if (_statementsLeft > 0 && --_statementsLeft == 0)
            Kill(Power.Down);
    }

    /// <summary>It starts to change its source.</summary>
    public void ChangesSource(string change)
    {
        LastSourceChange = _world.Now;
        _world.Trace($"{Name} {change}");
    }

    /// <summary>It reports this phase to the other members.</summary>
    public void Says(Phase phase)
    {
        // A node that leaves has the same data as before.
        if (phase == Phase.Leaving || _serving == (phase == Phase.Serving))
            return;
        _serving = !_serving;
        _ring.Checks.Serves(this, _serving);
    }

    // ---- requests of operators, boards and other daemons ----

    public void Request(OperatorRequests requests)
    {
        if (Requests.HasLeft)
            return;
        State.Requests.Set(requests);
        _process.Deliver(_process.Agent.RequestsChanged);
    }

    public void Rejoin() => _process.Run(() => _process.Agent.RejoinAsync());

    /// <inheritdoc cref="DaemonProcess.WaitForCopies"/>
    public void WaitForCopies(Transaction post, Acknowledgement level, Action satisfied)
    {
        if (Power == Power.On)
            _process.WaitForCopies(post, level, satisfied);
    }

    /// <summary>Answers another node that asks to join.</summary>
    public Task<JoinReply> AnswerAsync(JoinRequest request) => _process.RingJoin.AnswerAsync(request, CancellationToken.None);

    /// <summary>Runs this code in its process.</summary>
    public void Run(Func<Task> work) => _process.Run(work);

    public void Add(string action, string evidence, string outcome) => _ring.Note($"{Name}: {action} ({evidence}) -> {outcome}");

    /// <summary>Must be called when a watched service may have changed.</summary>
    public void LookAround() => _process.Watches.LookAround();

    // ---- its machine ----

    /// <summary>Does the same as <c>renew</c> in a local ring: restarts the server with its data and a new identity.</summary>
    public void RestartServer(uint serverId, TimeSpan takes)
    {
        if (Server.Power == Power.Gone)
            return;
        Server.Crash(Power.Down);
        _world.After(takes, () =>
        {
            if (Server.Power != Power.Down)
                return; // something else happened to it meanwhile
            Server.Replace(Server.Disk.As(SimulatedServer.IdentityOf(serverId, Server.Identity.Engine)));
            Server.Start();
        });
    }

    /// <summary>Does what an operator does when members refuse this node: gives its server another id and restarts its daemon.</summary>
    public void RenewAfterRefusal()
    {
        var refused = _process;
        var takes = TimeSpan.FromSeconds(1);
        RestartServer(_ring.NextServerId(), takes);
        _world.After(takes, Restart);

        void Restart()
        {
            if (_process != refused || Power is Power.Down or Power.Gone)
                return; // it will be started again anyway
            if (Power == Power.Paused)
            {
                _world.After(takes, Restart);
                return;
            }
            Kill(Power.Down);
            Start();
        }
    }

    /// <summary>Whether the daemon can notice from its own records that this copy is old. Also true if it is not old.</summary>
    public bool CanDetect(ServerDisk copy)
    {
        var (origin, last) = (copy.Identity.Origin, copy.LastOf(copy.Identity.Origin));
        if (Server.Identity.Origin == origin && Server.Disk.LastOf(origin) == last)
            return true;
        return State.Server.Current is { } memory && (memory.Identity.Origin != origin || memory.Written > last);
    }

    /// <summary>Replaces its disk by an empty one: nothing is stored, and the server has a new identity. The node must be
    /// stopped.</summary>
    public void Format(uint serverId)
    {
        Server.Replace(new(SimulatedServer.IdentityOf(serverId, Server.Identity.Engine)) { IsFresh = true });
        State.Server.Write(null);
        State.Resync.Write(null);
        State.Ring.Write(null);
        Deletions.Write(null);
        _requests.Write(null);
        Gossip.Disk = [];
    }

    private static NodeSettings SettingsOf(MemberFacts facts, Story story) =>
        new()
        {
            Name = facts.Name,
            Zone = facts.Zone,
            Place = facts.Place,
            Minority = story.Minority,
            Daemon = { Url = facts.DaemonUrl },
            Database =
            {
                Engine = story.Engine,
                Host = facts.MysqlHost,
                Port = facts.MysqlPort,
                SecondSource = story.SecondSource,
            },
            Web = { Url = facts.WebUrl },
        };
}
