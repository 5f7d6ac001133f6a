using Connect.Node.Ring;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>Restarts the daemon and the server of one machine when <see cref="RestartRule"/> says so. It looks only in stories with
/// <see cref="Story.RestartAfter"/>. It decides and restarts in one step, which stands for the lease of a real watcher.</summary>
internal sealed class SimulatedWatcher(SimulatedDaemon node, SimulatedRing ring)
{
    private static readonly TimeSpan StartTakes = TimeSpan.FromSeconds(1);

    private readonly RestartRule _rule = new(node.Name);
    private readonly List<ProgramRestart> _earlier = [];
    private int _daemonRestarts;

    /// <summary>Its whole machine is paused.</summary>
    public bool IsPaused { get; set; }

    /// <summary>What the machine shows about a silent server.</summary>
    public Excuse ServerExcuse { get; set; }

    /// <summary>The life of the server whose accounts only a restart restores; null if there was none.</summary>
    public int? BrokenLife { get; set; }

    public bool HasBrokenAccounts => BrokenLife == node.Server.Life;

    private string ServerProcess => $"server {node.Server.Life}";

    private TimeSpan Interval => RestartRule.Interval(ring.Story.RestartAfter);

    public void Start()
    {
        if (ring.Story.RestartAfter == 0)
            return;
        Look();
        ring.World.After(Interval, Start);
    }

    public void Look()
    {
        if (IsPaused || ring.Story.RestartAfter == 0)
            return;
        var situation = new NodeSituation
        {
            IsInMaintenance = node.Requests is { Maintenance: true } or { Leave: true },
            IsCopying = node.State is not { Copy.Current: null, Resync.Current: null, Server.Current: not null },
            Ring = _rule.NeedsRing && node.Power == Power.On ? Status() : null,
        };
        if (_rule.Step(ring.World.WallClock, Interval, Samples(), situation, _earlier) is not (var restart, null))
            return;
        _earlier.Add(restart);
        ring.Note($"{node.Name}: {(restart.GaveUp ? "gives up" : "restarts")} its {restart.Name()}: {restart.Reason()}");
        if (restart.GaveUp)
            return;
        ring.Checks.Restarting(node, restart.Look.Program);
        if (restart.Look.Program == NodeProgram.Daemon)
        {
            _daemonRestarts++;
            node.Kill(Power.Down);
            ring.World.After(StartTakes, node.Start);
            return;
        }
        node.Server.Crash(Power.Down);
        ring.World.After(StartTakes, () =>
        {
            if (node.Server.Power == Power.Down)
                node.Server.Start();
        });
    }

    /// <summary>Only a daemon that answers says what is wrong with its server.</summary>
    private ProgramSample[] Samples() =>
        (node.Power, node.Server.Power) switch
        {
            (Power.Paused, _) => [new(NodeProgram.Daemon, $"daemon {_daemonRestarts}", Symptom.Silent)],
            (Power.On, Power.Paused) => [new(NodeProgram.Database, ServerProcess, Symptom.Silent, ServerExcuse)],
            (Power.On, Power.On) when HasBrokenAccounts => [new(NodeProgram.Database, ServerProcess, Symptom.BrokenAccounts)],
            _ => [],
        };

    /// <summary>A real daemon reports broken accounts until it has noticed that their server has ended.</summary>
    private static bool IsAlive(SimulatedDaemon one) => one is { Power: Power.On, Report.Phase: Phase.Serving, Server.Power: Power.On };

    private RingReport Status() =>
        new()
        {
            Nodes =
            [
                .. ring.Present.Select(one => new NodeStatus
                {
                    Name = one.Name,
                    State = IsAlive(one) ? NodeState.Alive : NodeState.Joining,
                    Writable = one is { Power: Power.On, Report.Writable: true },
                    Web = new("", Up: true),
                }),
            ],
        };
}
