using Connect.RingDaemon.Daemon;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>Runs the faults of a story and repairs everything at the end.</summary>
internal sealed class FaultPlayer(SimulatedRing ring)
{
    private static readonly TimeSpan RepairTakes = TimeSpan.FromSeconds(2);

    /// <summary>Longer than a daemon needs to notice that a member it remembers is dead.</summary>
    private static readonly TimeSpan OperatorLooks = TimeSpan.FromSeconds(30);

    private readonly List<Fault> _begun = [];
    private readonly List<Fault> _open = [];

    /// <summary>Schedules the faults. Their times count from now.</summary>
    public void Play(IEnumerable<Fault> faults)
    {
        foreach (var fault in faults)
            ring.World.After(fault.At, () => Begin(fault));
    }

    /// <summary>Repairs everything, one node after the other in random order.</summary>
    public void RepairAll()
    {
        ring.Note("everything is repaired");
        foreach (var fault in _open.ToArray())
            End(fault);
        ring.World.Heal();
        ring.World.Calm();
        foreach (var node in ring.Present.ToArray())
        {
            ring.World.After(ring.Chance.Within(RepairTakes), () =>
            {
                node.Request(new OperatorRequests(false, false));
                foreach (var fault in _begun.Where(f => f.Node == node.Name))
                    FaultKinds.Find(fault.Kind).Recover?.Invoke(ring, fault);
                ring.Recover(node);
            });
        }
        ring.World.After(OperatorLooks, ring.ForgetDepartedMembers);
    }

    private void Begin(Fault fault)
    {
        var kind = FaultKinds.Find(fault.Kind);
        ring.Note(fault.What);
        _begun.Add(fault);
        ring.Checks.Began(fault);
        kind.Begin(ring, fault);
        if (kind.End is null)
            return;
        _open.Add(fault);
        if (fault.Lasts > TimeSpan.Zero)
            ring.World.After(fault.Lasts, () => End(fault));
    }

    private void End(Fault fault)
    {
        if (!_open.Remove(fault))
            return; // everything was already repaired
        ring.Note($"over: {fault.What}");
        FaultKinds.Find(fault.Kind).End!(ring, fault);
        ring.Checks.Ended(fault);
    }
}
