using Connect.Node.Database;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>The data on a simulated server, and how an empty server gets the data of the ring.</summary>
internal sealed class SimulatedData(SimulatedDaemon daemon, NetworkCalls calls, IReplicationServer own, SimulatedRing ring) : IOwnData
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CopyTakes = TimeSpan.FromSeconds(1);

    /// <summary>There is only one ring in a simulation.</summary>
    private static readonly DataOwner Ring = new(Ownership.Ring, "connect", new Guid(1, 0, 0, new byte[8]), "the data of the ring");

    private static readonly DataOwner Empty = new(Ownership.Empty, null, null, "nothing");

    public Task<DataOwner> DataOwnerAsync(CancellationToken cancel) =>
        calls.AskAsync(daemon.Server, Deadline, s => s.Disk.IsFresh ? Empty : Ring);

    public async Task<SeedResult> CopyAsync(MemberFacts donor, CancellationToken cancel)
    {
        ring.Checks.Copying(daemon);
        var there = ring[donor.Name].Server;
        var copy = await calls.AskAsync(there, Deadline, s =>
        {
            ring.Skipped.Copied(s.Disk, ring.Disks);
            return s.Disk.IsFresh ? null : s.Disk.SeededAs(daemon.Server.Identity);
        });
        await calls.PassAsync(CopyTakes);
        if (copy is null || ring.World.DropsLarge(donor.Name, daemon.Name) || daemon.Server is not { Power: Power.On, Disk.IsFresh: true })
            throw new DatabaseUnavailableException($"the data of {donor.Name} could not be copied");
        daemon.Server.Disk.Add(copy);
        await own.AdoptAsync(copy.Executed, cancel);
        return new(SeedOutcome.Done, copy.Executed, copy.Rows.Count);
    }

    public Task<GtidSet> AfterRestartAsync(CancellationToken cancel) => own.PositionAsync(cancel);
}
