using Connect.RingDaemon.Ring;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// Checks one rule from the outside. It sees disks, commits and changes of sources in the simulated world, but does not use what daemons
/// report.
/// </summary>
/// <param name="rule">The name of the rule, in lower case with hyphens.</param>
internal abstract class Checker(string rule)
{
    public string Rule => rule;

    /// <summary>The first violation; null if there is none.</summary>
    public Violation? Found { get; private set; }

    /// <summary>A server is about to commit a transaction.</summary>
    public virtual void Committing(SimulatedServer server, in Transaction transaction) { }

    /// <summary>A server has committed a transaction.</summary>
    /// <param name="server">The server.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="isNew">The server did not have this row before.</param>
    public virtual void Committed(SimulatedServer server, in Transaction transaction, bool isNew) { }

    /// <summary>The board of a node has put this time into the id of a new post.</summary>
    public virtual void Dated(SimulatedDaemon node, DateTimeOffset time) { }

    /// <summary>A post was acknowledged to its author.</summary>
    public virtual void Acknowledged(in Transaction post) { }

    /// <summary>A server has started with another disk.</summary>
    public virtual void DiskReplaced(SimulatedServer server, ServerDisk before) { }

    /// <summary>A server was given this source.</summary>
    public virtual void Pointed(SimulatedServer server, SimulatedServer source) { }

    /// <summary>A node has started or stopped serving.</summary>
    public virtual void Serves(SimulatedDaemon daemon, bool serving) { }

    /// <summary>A daemon has compared its position with the members, while broken links kept these out of its ring.</summary>
    public virtual void Compared(SimulatedDaemon daemon, IReadOnlyCollection<string> apart) { }

    /// <summary>The server of a running daemon was started.</summary>
    public virtual void ServerStarted(SimulatedDaemon daemon) { }

    /// <summary>A node is about to restart one of its programs.</summary>
    public virtual void Restarting(SimulatedDaemon node, NodeProgram program) { }

    /// <summary>A node begins to copy the data of a member.</summary>
    public virtual void Copying(SimulatedDaemon node) { }

    /// <summary>A node has left permanently.</summary>
    public virtual void Left(SimulatedDaemon daemon) { }

    public virtual void Began(Fault fault) { }

    public virtual void Ended(Fault fault) { }

    /// <summary>All faults were repaired, and no more will come.</summary>
    public virtual void Repaired() { }

    /// <summary>The ring is closed, all nodes are equal, nobody posts any more, and nothing has happened for a while.</summary>
    public virtual void Rested() { }

    protected void Violated(string what) => Found ??= new(rule, what);
}
