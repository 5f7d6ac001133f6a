using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>No node may get a source that has purged logs which the node needs. Such a source refuses it, and the ring is open.</summary>
internal sealed class SourcesHaveTheNeededLogs(SimulatedRing ring) : Checker("hopeless-source")
{
    /// <summary>A purge after the check of the source is allowed, and so is a reset of the own log, which empties the position. With a
    /// frozen server, a change of the source can take this long.</summary>
    private static readonly TimeSpan LookIsGood = TimeSpan.FromSeconds(10);

    public override void Pointed(SimulatedServer server, SimulatedServer source)
    {
        if (ring.World.Now - source.LogsChangedAt <= LookIsGood || server.Executed.Contains(source.Disk.Purged))
            return;
        if (server.Disk.IsReset && ring.World.Now - server.LogsChangedAt <= LookIsGood)
            return;
        Violated(
            $"{server.Name} was pointed at {source.Name}, which purged {source.Disk.Purged.Except(server.Executed)} "
                + $"{(ring.World.Now - source.LogsChangedAt).TotalSeconds:0} s before"
        );
    }
}
