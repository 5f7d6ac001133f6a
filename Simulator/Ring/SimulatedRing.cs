using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>A ring in virtual time: servers, daemons, boards, people who post, and the checkers.</summary>
internal sealed class SimulatedRing
{
    private readonly World _world;
    private readonly SortedDictionary<string, SimulatedDaemon> _daemons = new(StringComparer.Ordinal);
    private readonly List<string> _told = [];
    private readonly RunOptions _options;
    private uint _lastServerId;
    private readonly Prng _places;

    public SimulatedRing(Story story, RunOptions options)
    {
        (Story, _options) = (story, options);
        _world = new(
            new WorldOptions
            {
                Nodes = story.Nodes,
                Seed = story.Seed,
                Loss = story.Loss,
                Duplicates = story.Duplicates,
                UnevenLinks = story.UnevenLinks,
                MaximumLatency = story.Latency,
                Membership = options.Plant.Membership(new()),
            }
        );
        Checks = new(this, story);
        _world.Storm = name => Checks.Fail("packet-storm", $"{name} sends thousands of packets a second");
        Boards = new(this, story);
        // Use a separate generator, so that the place of a node does not depend on the number of nodes.
        _places = new(story.Seed ^ 0x504C414345);
        foreach (var gossip in _world.Nodes)
            Add(gossip, new(SimulatedServer.IdentityOf(NextServerId(), story.Engine)));
    }

    public Story Story { get; }

    public World World => _world;

    public PlantedBug Plant => _options.Plant;

    public Checks Checks { get; }

    public SimulatedBoards Boards { get; }

    public Prng Chance => _world.Chance;

    public IReadOnlyCollection<SimulatedDaemon> Daemons => _daemons.Values;

    /// <summary>The nodes that have not left permanently.</summary>
    public IEnumerable<SimulatedDaemon> Present => _daemons.Values.Where(d => !d.Requests.HasLeft);

    /// <summary>All disks that still exist.</summary>
    public IEnumerable<ServerDisk> Disks => Present.Select(d => d.Server.Disk);

    public SimulatedDaemon this[string name] => _daemons[name];

    public bool IsPosting => Boards.Posting;

    public int Posted => Boards.Posted;

    /// <summary>Everything is repaired, equal and closed. From now on, no node has a reason to change anything.</summary>
    public bool IsAtRest { get; set; }

    /// <summary>The state of disks at the start of faults that restore them later.</summary>
    public Dictionary<Fault, ServerDisk> Backups { get; } = [];

    /// <summary>The rows that somebody has deleted with SQL, also if the deletion was lost.</summary>
    public RowSet Deleted { get; } = new();

    /// <summary>The rows that a repair has copied. These copies are in no binary log, so other nodes can still lack them.</summary>
    public HashSet<int> CopiedByRepair { get; } = [];

    public SkippedRows Skipped { get; } = new();

    /// <summary>Half of the deleted rows grant a right, like a token. All other rows are posts.</summary>
    public bool GrantsRight(int row) => Deleted.Contains(row) && row % 2 == 0;

    /// <summary>A server id that was never used.</summary>
    public uint NextServerId() => ++_lastServerId;

    /// <summary>The events, one line each, if they are recorded.</summary>
    public IReadOnlyList<string> Told => _told;

    /// <summary>The first violation of a rule, or the first error in the simulation itself.</summary>
    public Violation? Violation => Checks.Found;

    public void Defect(string what) => Checks.Fail("defect", $"the simulation itself failed: {what}");

    public void Note(string what)
    {
        _world.Trace(what);
        if (_options.Tells)
            _told.Add($"{_world.Now.TotalSeconds, 8:0.000}  {what}");
    }

    public void Run(TimeSpan duration)
    {
        for (var end = _world.Now + duration; _world.Now < end && Violation is null; )
            _world.Run(TimeSpan.FromTicks(Math.Min((end - _world.Now).Ticks, TimeSpan.TicksPerSecond / 10)));
    }

    /// <returns>False if the condition did not become true within the limit.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan limit)
    {
        for (var end = _world.Now + limit; _world.Now < end; )
        {
            if (Violation is not null || condition())
                return Violation is null;
            _world.Run(TimeSpan.FromMilliseconds(100));
        }
        return condition();
    }

    /// <summary>Repairs a node like an operator: resumes what is paused and starts what has stopped.</summary>
    public void Recover(SimulatedDaemon node)
    {
        if (node.Requests.HasLeft)
            return;
        node.Server.Thaw();
        if (node.Server.Power != Power.On)
            node.Server.Start();
        node.Resume();
        node.Start();
        Boards.Start(node.Name);
    }

    /// <summary>
    /// Removes members that have left, if all nodes that knew this have lost their disks. Otherwise the others wait for such a member, and
    /// with <c>minority: readonly</c> they count it forever.
    /// </summary>
    public void ForgetDepartedMembers()
    {
        foreach (var gone in Daemons.Where(d => d.Requests.HasLeft))
        {
            var known = Present.Select(d => (Daemon: d, Member: d.Gossip.View.Find(gone.Name))).Where(k => k.Member is not null).ToArray();
            if (known.Any(k => k.Member!.Liveness == Liveness.Left))
                continue;
            foreach (var (daemon, _) in known.Where(k => k.Member!.Liveness == Liveness.Unreachable).Take(1))
            {
                Note($"forget {gone.Name}, at {daemon.Name}");
                daemon.Gossip.Take(new Forget(gone.Name));
            }
        }
    }

    /// <summary>Starts all nodes. Returns when the ring is closed.</summary>
    public bool Found()
    {
        foreach (var daemon in Daemons)
            _world.After(Chance.Within(TimeSpan.FromMilliseconds(300)), daemon.Start);
        return RunUntil(
            () => IsClosedAtRest() && Daemons.All(d => d.Report is { Serving: true, Writable: true }),
            TimeSpan.FromSeconds(60)
        );
    }

    // ---- checks ----

    /// <summary>The ring is closed, and every node has the source in its plan.</summary>
    public bool IsClosedAtRest() => IsClosed() && (Present.Count() == 1 || Present.All(d => d.FollowsItsPlan));

    /// <summary>Following the running links from any node visits all nodes.</summary>
    public bool IsClosed()
    {
        var first = Present.First().Server;
        var (at, visited, all) = (first, 0, Present.Count());
        if (all == 1)
            return true;
        do
        {
            if (!at.Replicating || at.Source is not { } source)
                return false;
            (at, visited) = (source, visited + 1);
        } while (at != first && visited <= all);
        return at == first && visited == all;
    }

    /// <summary>Describes the source and state of each node, for a message.</summary>
    public string Shape() =>
        string.Join(
            ", ",
            Present.Select(d =>
                $"{d.Name} {d.Report.Phase} from {d.Server.Source?.Name ?? "nobody"}{(d.Server.Replicating ? "" : " (not running)")}"
                + $"{(d.FollowsItsPlan ? "" : $" (wants {d.Report.Plan.Source ?? "nobody"})")} at [{d.Server.Executed}]: "
                + $"{d.Report.Doing}; {d.Report.Why}"
            )
        );

    /// <summary>All nodes have the same rows and the same position.</summary>
    public bool IsEqual()
    {
        var first = Present.First().Server.Disk;
        return Disks.All(d => d.Rows.SetEquals(first.Rows) && d.Executed.Equals(first.Executed));
    }

    /// <summary>Describes the rows that some nodes lack, for a message.</summary>
    public string Differences()
    {
        var all = new RowSet();
        foreach (var disk in Disks)
            all.Add(disk.Rows);
        return string.Join(
            ", ",
            Present.SelectMany(d =>
                all.Except(d.Server.Disk.Rows)
                    .Take(5)
                    .Select(row =>
                        Disks.SelectMany(o => o.Log).FirstOrDefault(t => t.Row == row) is { Origin: not null } wrote
                            ? $"{d.Name} lacks row {row}, {wrote.Origin}:{wrote.Number} of server {wrote.ServerId}"
                            : $"{d.Name} lacks row {row}, which is in no log"
                    )
            )
        );
    }

    /// <summary>Adds a node with a copy of the donor's data and a new identity.</summary>
    public SimulatedDaemon Enter(SimulatedDaemon donor)
    {
        Skipped.Copied(donor.Server.Disk, Disks);
        var daemon = Add(
            _world.Add($"n{_daemons.Count + 1}"),
            donor.Server.Disk.SeededAs(SimulatedServer.IdentityOf(NextServerId(), Story.Engine))
        );
        daemon.Start();
        if (IsPosting)
            Boards.LearnOn(daemon);
        return daemon;
    }

    private void LookAround()
    {
        foreach (var daemon in _daemons.Values)
            daemon.LookAround();
    }

    private SimulatedDaemon Add(SimulatedNode gossip, ServerDisk disk)
    {
        gossip.Facts = gossip.Facts with { Zone = $"z{_places.Below(Story.Zones)}", Place = _places.Below(3) };
        gossip.ClockIsOff = Story.Skew * ((2 * _places.Unit()) - 1);
        var server = new SimulatedServer(gossip.Name, disk, _world, Plant.Server);
        server.Committing = transaction => Checks.Committing(server, transaction);
        server.Committed = (transaction, isNew) =>
        {
            Skipped.Committed(server, transaction);
            Checks.Committed(server, transaction, isNew);
        };
        server.Pointed = source => Checks.Pointed(server, source);
        server.DiskReplaced = before => Checks.DiskReplaced(server, before);
        var daemon = new SimulatedDaemon(gossip, server, _world, this);
        server.Started = () =>
        {
            if (daemon.Power == Power.On)
                Checks.ServerStarted(daemon);
        };
        _daemons.Add(gossip.Name, daemon);
        server.PowerChanged += LookAround;
        daemon.PowerChanged += LookAround;
        daemon.Watcher.Start();
        return daemon;
    }
}
