using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// A row whose deletion was replicated must be on no node in the end. A post may return if other faults can have kept the nodes from
/// knowing of its deletion. A row that grants a right may return only if the ring has lost the transaction that deleted it. A
/// deletion on a node that is out of service counts only while another disk has it.
/// </summary>
internal sealed class DeletedRowsStayAway(SimulatedRing ring, Story story) : Checker("deletion-undone")
{
    private readonly bool _nodesKnow =
        story.Faults.All(f => f.Kind is FaultKinds.DeleteRows or FaultKinds.RestoreSnapshot or "purge-logs" or "recover")
        && story.Faults.Count(f => f.Kind == FaultKinds.RestoreSnapshot) <= 1;

    private readonly List<Transaction> _replicated = [];
    private readonly List<Transaction> _outOfService = [];

    public override void Committed(SimulatedServer server, in Transaction transaction, bool isNew)
    {
        if (!transaction.Deletes || _replicated.Contains(transaction))
            return;
        if (transaction.ServerId != server.Identity.ServerId)
            _replicated.Add(transaction);
        else if (ring[server.Name] is not { Power: Power.On or Power.Paused, Report.Phase: Phase.Serving })
            _outOfService.Add(transaction);
    }

    public override void DiskReplaced(SimulatedServer server, ServerDisk before) =>
        _replicated.RemoveAll(deletion =>
            !ring.Disks.Any(disk =>
                disk.Knows(deletion) && (disk.Identity.ServerId != deletion.ServerId || !_outOfService.Contains(deletion))
            )
        );

    public override void Rested()
    {
        foreach (var deletion in _replicated.Where(d => _nodesKnow || ring.GrantsRight(d.Row)))
        {
            if (ring.Present.FirstOrDefault(d => d.Server.Disk.Knows(deletion) && d.Server.Disk.Rows.Contains(deletion.Row)) is { } node)
                Violated(
                    $"{node.Name} has {(ring.GrantsRight(deletion.Row) ? "the right" : "the post")} in row {deletion.Row} again, "
                        + $"which {deletion.Origin}:{deletion.Number} has deleted"
                );
        }
    }
}
