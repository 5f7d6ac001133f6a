using Connect.RingDaemon.Replication;

namespace Connect.Simulator.Ring;

/// <summary>At rest, each node also replicates from the source of its source, if the story has that setting and at least three
/// nodes. Otherwise, or if its first channel has a filter, it has no second one.</summary>
internal sealed class SecondSourcesRun(SimulatedRing ring, Story story) : Checker("no-second-source")
{
    public override void Rested()
    {
        foreach (var server in ring.Present.Select(d => d.Server))
        {
            var wanted =
                story.SecondSource && ring.Present.Count() > 2 && server.Replica.Filter == ReplicationFilter.Everything
                    ? server.Source?.Source
                    : null;
            if (server.Second.Source != wanted || (wanted is not null && !server.Second.Running))
                Violated($"the second source of {server.Name} should be {wanted?.Name ?? "nobody"}, but is {server.Second.Status}");
        }
    }
}
