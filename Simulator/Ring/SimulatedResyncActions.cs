using Connect.Node.Database;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>The steps of a resync (<see cref="Resync"/>) on simulated servers. Each takes time, and the daemon can be killed between any
/// two.</summary>
/// <param name="daemon">The daemon that does the resync.</param>
/// <param name="process">Its process.</param>
/// <param name="ring">The ring.</param>
internal sealed class SimulatedResyncActions(SimulatedDaemon daemon, DaemonProcess process, SimulatedRing ring) : IResyncActions
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RowsTake = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RestartTakes = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan RestartMayTake = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    public async Task<long> SaveRowsAsync(Member donor, CancellationToken cancel)
    {
        await process.Calls.PassAsync(RowsTake);
        var there = ring[donor.Name];
        var missing = await process.Repair.AskAsync(there, () => daemon.Server.Disk.Rows.Except(there.Server.Disk.Rows));
        var kept = await process.Repair.ReviewAsync(missing, lacking: there) ?? throw new ResyncException($"{donor.Name} did not answer");
        return await process.Repair.AskAsync<long?>(there, () =>
        {
            if (there.Report.Phase != Phase.Serving || there.Server.Identity.Origin != donor.Facts.Origin)
                return null;
            if (!ring.Plant.ResyncsWithoutSaving)
                foreach (var row in kept.Where(row => !there.Server.Disk.Rows.Contains(row)))
                    there.Server.Write(row, _ => { });
            return kept.Count;
        }) ?? throw new ResyncException($"{donor.Name} no longer serves");
    }

    public Task<GtidSet> SettledPositionAsync(Member donor, CancellationToken cancel) =>
        process.Calls.AskAsync(ring[donor.Name].Server, Deadline, s => s.Executed);

    public async Task<long> CopyRowsAsync(Member donor, CancellationToken cancel)
    {
        await process.Calls.PassAsync(RowsTake);
        var there = ring[donor.Name];
        var copied = await process.Repair.CopyFromAsync(there);
        // The server skips the donor's transactions, also those that have deleted rows since they were saved.
        var onlyHere = await process.Repair.AskAsync(there, () => daemon.Server.Disk.Rows.Except(there.Server.Disk.Rows));
        return await process.Repair.ReviewAsync(onlyHere, lacking: there) is null
            ? throw new ResyncException($"{donor.Name} did not answer")
            : copied.Length;
    }

    /// <remarks>Unlike the real repair, this copies no rows to this node and leaves out resyncing nodes.</remarks>
    public async Task RepairAllAsync(CancellationToken cancel)
    {
        if (ring.Plant.ResyncsWithoutSaving)
            return; // this would save them anyway
        await process.Calls.PassAsync(RowsTake);
        SimulatedDaemon[] all = [.. process.Membership.Current.TrustworthyExcept(daemon.Name).Select(m => ring[m.Name]).Append(daemon)];
        await Task.WhenAll(
            all.SkipLast(1)
                .Select(other => process.Calls.TryAskAsync<SimulatedDaemon>(other, Deadline, async o =>
                    {
                        await Task.WhenAll(all.Where(donor => donor != o).Select(donor => o.Repair.TryCopyFromAsync(donor)));
                        return o;
                    }))
        );
    }

    public uint NewServerId() => ring.NextServerId();

    public async Task RenewIdentityAsync(ServerIdentity retired, uint serverId, CancellationToken cancel)
    {
        // This is a separate process, which continues if the daemon is killed.
        daemon.RestartServer(serverId, RestartTakes);
        for (
            var waited = TimeSpan.Zero;
            daemon.Server.Power != Power.On || daemon.Server.Identity.ServerId != serverId;
            waited += LookEvery
        )
        {
            if (waited > RestartMayTake)
                throw new ResyncException("its database server did not restart with a new identity");
            await process.Calls.PassAsync(LookEvery);
        }
    }
}
