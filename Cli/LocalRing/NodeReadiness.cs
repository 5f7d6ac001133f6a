using Connect.Node;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Local;

/// <summary>
/// Waits until a node is alive. Meanwhile it restarts a MySQL server that ended after a clone, as a supervisor would do. (<see
/// cref="NodeRenewal"/> restarts a server that gets a new identity.)
/// </summary>
internal sealed class NodeReadiness(RingFolder folder, RingDescription ring, NodeProcesses processes)
{
    private const int MaxRestarts = 5;

    private readonly Dictionary<string, int> _restarts = [];

    public async Task RunAsync(string name, TimeSpan timeout, IRingProgress progress, CancellationToken cancel)
    {
        var node = ring.Node(name);
        await new RingReadiness(folder, ring).AliveAsync(node, timeout, progress, () => Supervise(node), cancel);
        if (!node.Newcomer)
            return;
        using var locked = await FolderLock.TakeAsync(folder, cancel);
        RingDescription.Load(folder).WithSettled(name).Save(folder);
    }

    /// <summary>Waits until a ring that starts is closed. Its nodes without data copy it meanwhile.</summary>
    public Task ClosedAsync(TimeSpan timeout, IRingProgress progress, CancellationToken cancel)
    {
        var newcomers = ring.Nodes.Where(node => node.Newcomer).ToList();
        return new RingReadiness(folder, ring).ClosedAsync(timeout, progress, () => newcomers.ForEach(Supervise), cancel);
    }

    private void Supervise(RingNode node)
    {
        var place = folder.Node(node.Name);
        if (place.Process(NodePart.Daemon).Running is null)
            throw new LocalRingException($"The daemon of {node.Name} has ended. {LogTail.Of(place.Log(NodePart.Daemon))}");
        if (place.Process(NodePart.Mysql).Running is not null || File.Exists(Path.Combine(place.State, ResyncFile.File)))
            return;
        _restarts[node.Name] = _restarts.GetValueOrDefault(node.Name) + 1;
        if (!node.Newcomer || _restarts[node.Name] > MaxRestarts)
            throw new LocalRingException($"The database server of {node.Name} has ended. {LogTail.Of(place.Log(NodePart.Mysql))}");
        processes.Start(node, NodePart.Mysql);
    }
}
