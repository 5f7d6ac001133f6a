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
        return await AskAsync<long?>(ring[donor.Name], other =>
        {
            if (other.Report.Phase != Phase.Serving || other.Server.Identity.Origin != donor.Facts.Origin)
                return null;
            var missing = daemon.Server.Disk.Rows.Except(other.Server.Disk.Rows);
            if (!ring.Plant.ResyncsWithoutSaving)
                foreach (var row in missing)
                    other.Server.Write(row, _ => { });
            return missing.Count;
        }) ?? throw new ResyncException($"{donor.Name} no longer serves");
    }

    public Task<GtidSet> SettledPositionAsync(Member donor, CancellationToken cancel) =>
        process.Calls.AskAsync(ring[donor.Name].Server, Deadline, s => s.Executed);

    public async Task<long> CopyRowsAsync(Member donor, CancellationToken cancel)
    {
        await process.Calls.PassAsync(RowsTake);
        return await AskAsync(ring[donor.Name], other =>
        {
            var before = daemon.Server.Disk.Rows.Count;
            daemon.Server.Disk.Add(other.Server.Disk);
            return (long)daemon.Server.Disk.Rows.Count - before;
        });
    }

    public async Task RepairAllAsync(CancellationToken cancel)
    {
        if (ring.Plant.ResyncsWithoutSaving)
            return; // this would save them anyway
        await process.Calls.PassAsync(RowsTake);
        SimulatedDaemon[] all = [.. process.Membership.Current.TrustworthyExcept(daemon.Name).Select(m => ring[m.Name]).Append(daemon)];
        foreach (var other in all.SkipLast(1))
        {
            try
            {
                await AskAsync(other, o =>
                {
                    foreach (var donor in all.Where(d => d.Server.Power == Power.On && ring.World.Reach(o.Name, d.Name)))
                        o.Server.Disk.Add(donor.Server.Disk);
                    return true;
                });
            }
            catch (ResyncException)
            {
                // The next comparison with its neighbour finds the missing rows.
            }
        }
    }

    /// <summary>Rows are read from the server of the other node, so both servers must work.</summary>
    private Task<T> AskAsync<T>(SimulatedDaemon other, Func<SimulatedDaemon, T> question) =>
        process.Calls.AskAsync(other, Deadline, o =>
            o.Server.Power == Power.On && daemon.Server.Power == Power.On
                ? Task.FromResult(question(o))
                : new TaskCompletionSource<T>().Task
        );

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
