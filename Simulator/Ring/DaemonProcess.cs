using System.Diagnostics.CodeAnalysis;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Replication.Acknowledgement;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// One process of a daemon: the production classes, connected as in <see cref="RingDaemon.DaemonHost"/>, with a simulated clock, network,
/// database server and disk. It is the synchronization context of its own code. So the code runs on the thread of the simulation, in an
/// order that depends only on the seed, and it stops when the process is paused or killed.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A process that is killed disposes nothing.")]
internal sealed class DaemonProcess : SynchronizationContext
{
    private static readonly TimeSpan AuthorWaits = TimeSpan.FromSeconds(2);

    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly List<Action> _held = [];
    private readonly SimulatedDaemon _daemon;
    private readonly SimulatedRing _ring;
    private readonly SimulatedTraffic _traffic;
    private readonly Departure _departure;
    private readonly Acknowledgements _acknowledgements;
    private readonly OwnServerWatch _own;
    private readonly NodeClock _time;
    private readonly SecondSourceCheck _second;
    private bool _paused;
    private bool _ended;

    public DaemonProcess(SimulatedDaemon daemon, SimulatedRing ring)
    {
        (_daemon, _ring) = (daemon, ring);
        var (settings, plant) = (daemon.Settings, ring.Plant);
        _time = new(new VirtualTime(ring.World, Deliver, daemon.Gossip));
        Calls = new(daemon, this, ring.World, _time);
        Membership = new(daemon, ring, _time);
        Watches = new(daemon, this, ring);
        ClockCheck = new(daemon, this, ring, _time);
        _traffic = new(ring.Boards);
        var server = new SimulatedReplication(daemon, Calls, name => ring[name].Server, plant, _time);
        var peers = new Peers(facts => Peer(facts.Name));
        _own = new(server, settings.Database, _time);
        _acknowledgements = new(settings.Database.Engine, peer => Peer(peer.Name), _time);
        _departure = new(server, peers, Membership, daemon.State.Requests, daemon, _time);
        Repair = new(daemon, this, ring, new(daemon, server, _own));
        var actions = new SimulatedResyncActions(daemon, this, ring);
        var account = new Account("r", "r");
        var work = new ServerActions(
            _own,
            peers,
            new PlantedCatchUp(server, peers, plant, _time, apart => ring.Checks.Compared(daemon, apart)),
            new SourceSwitch(server, peers, account, tls: false, daemon, new DecisionCounts(), _time),
            new Resync(server, actions, daemon.State.Resync, daemon, _time),
            _departure,
            _time
        );
        var state = plant.MissesLostTail
            ? daemon.State with
            {
                Server = new ForgottenFile<ServerHistory>(daemon.State.Server),
            }
            : daemon.State;
        Agent = new(
            settings,
            new AgentCore(settings.Name, plant.Ring(new()), settings.Minority),
            _own,
            work,
            Watches,
            Membership,
            _acknowledgements,
            _traffic,
            state,
            daemon,
            _time,
            new SimulatedLog<RingAgent>(daemon.Name, ring)
        );
        RingJoin = new(
            settings,
            _own,
            new SimulatedData(daemon, Calls, server, ring),
            Membership,
            new SimulatedJoinCalls(daemon, Calls, ring),
            Agent,
            state,
            () => null,
            daemon,
            _time,
            new SimulatedLog<RingJoin>(daemon.Name, ring)
        );
        var accounts = new DatabaseAccounts(account, account, account, account, account);
        _second = new(settings, accounts, Agent, Membership, server, peers, RingCommands.InFolder("ring"), daemon, _time);

        SimulatedPeer Peer(string name) => new(Calls, ring[name].Server, daemon.Server, plant);
    }

    public RingAgent Agent { get; }

    public RingJoin RingJoin { get; }

    public SimulatedMembership Membership { get; }

    public SimulatedWatches Watches { get; }

    public NetworkCalls Calls { get; }

    public SimulatedClockCheck ClockCheck { get; }

    public SimulatedRepair Repair { get; }

    public CheckResult SecondSourceResult { get; private set; } = CheckResult.Passed;

    public void Start()
    {
        _daemon.Gossip.Time = _time;
        Run(() => Agent.RunAsync(CancellationToken.None));
        Run(async () =>
        {
            await ClockCheck.StartAsync();
            Run(ClockCheck.RepeatAsync);
            await RingJoin.RunAsync(CancellationToken.None);
        });
        Run(Repair.FollowLogAsync);
        Run(Repair.CompareAsync);
        if (_daemon.Settings.Database.SecondSource)
            Run(KeepSecondSourceAsync);
        Run(() => _traffic.RepeatAsync(_time));
        Run(async () =>
        {
            await _departure.Gone;
            _daemon.ShutDown();
        });
    }

    public void Pause() => _paused = true;

    public void Resume()
    {
        _paused = false;
        Action[] held = [.. _held];
        _held.Clear();
        foreach (var action in held)
            Deliver(action);
    }

    /// <summary>Ends the process. None of its code runs any more.</summary>
    public void Kill()
    {
        _ended = true;
        _held.Clear();
        Watches.Stop();
    }

    /// <summary>Waits for copies of a post, as the board requests it.</summary>
    public void WaitForCopies(Transaction post, Acknowledgement level, Action satisfied) =>
        Run(async () =>
        {
            var position = _daemon.Server.PositionOf(post);
            Agent.Wrote(position);
            if (level == Acknowledgement.Zone && _ring.Plant.IgnoresZones)
                level = Acknowledgement.One;
            if ((await _acknowledgements.WaitAsync(position, [RowKeys.Of(post.Row)], level, AuthorWaits)).Satisfied)
                satisfied();
        });

    /// <summary>Runs this code in the process: now, when the process is resumed, or never.</summary>
    public void Deliver(Action what)
    {
        if (_ended)
            return;
        if (_paused)
        {
            _held.Add(what);
            return;
        }
        var before = Current;
        SetSynchronizationContext(this);
        try
        {
            what();
        }
        finally
        {
            SetSynchronizationContext(before);
        }
    }

    /// <summary>Runs this code in the process. An exception is a defect.</summary>
    public void Run(Func<Task> work) =>
        Deliver(async () =>
        {
            try
            {
                await work();
            }
            catch (Exception e)
            {
                _ring.Defect($"{_daemon.Name}: {e}");
            }
        });

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (_ended)
            return; // the garbage collector can also cause this later, on its own thread
        if (Environment.CurrentManagedThreadId != _thread)
            _ring.Defect($"code of {_daemon.Name} left the simulation's thread: {Environment.StackTrace}");
        else
            _ring.World.Next(() => Deliver(() => d(state)));
    }

    private async Task KeepSecondSourceAsync()
    {
        while (true)
        {
            try
            {
                SecondSourceResult = await _second.RunAsync(CancellationToken.None);
            }
            catch (DatabaseUnavailableException)
            {
                SecondSourceResult = CheckResult.Passed; // as in NodeChecks
            }
            await Calls.PassAsync(_second.Every);
        }
    }
}
