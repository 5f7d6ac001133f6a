using Connect.RingDaemon.Ring;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>All checkers of a run. Each one gets all events.</summary>
internal sealed class Checks
{
    private readonly Checker[] _all;

    public Checks(SimulatedRing ring, Story story) =>
        _all = [
            new NoAcknowledgedPostIsLost(ring),
            new NoGtidIsReused(ring),
            new NothingIsAppliedTwice(),
            new SourcesChangeRarely(ring),
            new SourcesHaveTheNeededLogs(ring),
            new PausesChangeNoSource(ring, story),
            new NodesCatchUpBeforeServing(ring),
            new LeavingLosesNoPosts(ring),
            new RingAvoidsACutLink(ring, story),
            new OnlyOneSideWrites(ring, story),
            new WrongClocksAreNotUsed(ring, story),
            new AnotherZoneHasEachPost(ring, story),
            new RingAvoidsAWrongMtu(ring, story),
            new DeletedRowsStayAway(ring, story),
            new TransactionsKeepTheirOrder(),
            new SecondSourcesRun(ring, story),
            new OnlyHungProgramsAreRestarted(ring, story),
        ];

    /// <summary>The first violation.</summary>
    public Violation? Found { get; private set; }

    /// <summary>Records that something expected did not happen.</summary>
    public void Fail(string rule, string what) => Found ??= new(rule, what);

    public void Committing(SimulatedServer server, in Transaction transaction)
    {
        foreach (var checker in _all)
            checker.Committing(server, transaction);
    }

    public void Committed(SimulatedServer server, in Transaction transaction, bool isNew)
    {
        foreach (var checker in _all)
            checker.Committed(server, transaction, isNew);
        Collect();
    }

    public void Acknowledged(in Transaction post)
    {
        foreach (var checker in _all)
            checker.Acknowledged(post);
        Collect();
    }

    public void Dated(SimulatedDaemon node, DateTimeOffset time) => Tell(c => c.Dated(node, time));

    public void DiskReplaced(SimulatedServer server, ServerDisk before) => Tell(c => c.DiskReplaced(server, before));

    public void Pointed(SimulatedServer server, SimulatedServer source) => Tell(c => c.Pointed(server, source));

    public void Serves(SimulatedDaemon daemon, bool serving) => Tell(c => c.Serves(daemon, serving));

    public void Compared(SimulatedDaemon daemon, IReadOnlyCollection<string> apart) => Tell(c => c.Compared(daemon, apart));

    public void ServerStarted(SimulatedDaemon daemon) => Tell(c => c.ServerStarted(daemon));

    public void Restarting(SimulatedDaemon node, NodeProgram program) => Tell(c => c.Restarting(node, program));

    public void Copying(SimulatedDaemon node) => Tell(c => c.Copying(node));

    public void Left(SimulatedDaemon daemon) => Tell(c => c.Left(daemon));

    public void Began(Fault fault) => Tell(c => c.Began(fault));

    public void Ended(Fault fault) => Tell(c => c.Ended(fault));

    public void Repaired() => Tell(c => c.Repaired());

    public void Rested() => Tell(c => c.Rested());

    private void Tell(Action<Checker> of)
    {
        foreach (var checker in _all)
            of(checker);
        Collect();
    }

    private void Collect()
    {
        foreach (var checker in _all)
            Found ??= checker.Found;
    }
}
