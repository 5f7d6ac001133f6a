using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Local;

/// <summary>The options of <c>join</c>.</summary>
public sealed record JoinOptions
{
    /// <summary>The engine of the new node; null for that of the ring.</summary>
    public Engine? Engine { get; init; }

    /// <summary>The key file of the new node; null for that of the ring.</summary>
    public string? KeyFile { get; init; }

    /// <summary>The zone of the new node; null for that of the last node.</summary>
    public string? Zone { get; init; }

    /// <summary>Only reports what would be done.</summary>
    public bool DryRun { get; init; }

    /// <inheritdoc cref="RingNode.ForPool"/>
    public bool ForPool { get; init; }

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(180);
}

/// <summary>Adds a node to a running ring. It copies the data before it gets traffic.</summary>
internal sealed class NodeJoin(RingFolder folder, IRingProgress progress)
{
    public async Task<string> RunAsync(JoinOptions options, CancellationToken cancel)
    {
        // The pool tries again and again. Each attempt must not leave another node behind.
        if (options.ForPool && RingDescription.Load(folder).Nodes.FirstOrDefault(n => n is { ForPool: true, Newcomer: true }) is { } begun)
            return await ResumeAsync(begun, options.Timeout, cancel);
        RingDescription ring;
        RingNode node;
        NodeProcesses processes;
        using (await FolderLock.TakeAsync(folder, cancel))
        {
            var before = RingDescription.Load(folder);
            Refuse(before, options);
            ring = before.WithNewNode(options.ForPool, options.Zone);
            node = ring.Nodes[^1];
            var busy = Ports.Busy(Ports.All(ring.Port, [node.Index]).Skip(1));
            if (busy.Count > 0)
                throw new LocalRingException($"{node.Name} cannot be added, because these ports are in use: {string.Join(", ", busy)}.");
            if (options.DryRun)
                return node.Name;
            var binaries = await ServerPrograms.FindAsync(ring.Engine, progress, cancel);
            progress.Doing($"Preparing {node.Name}");
            try
            {
                ring.Save(folder);
                await RingNetwork.MakeAsync(ring, cancel);
                new HaproxyProcess(folder, ring).LinkSockets();
                var any = before.Nodes.Select(n => folder.Node(n.Name).AccountsFile).First(File.Exists);
                await NodePreparation.RunAsync(folder, ring, node, binaries, DatabaseAccounts.Load(any), cancel);
                processes = new(folder, ring, binaries, Programs.Find());
                progress.Doing($"Starting {node.Name}");
                foreach (var part in Enum.GetValues<NodePart>())
                    processes.Start(node, part);
            }
            catch
            {
                await UndoAsync(node.Name);
                throw;
            }
        }
        progress.Doing($"Waiting for {node.Name} to copy the ring's data and become alive");
        try
        {
            await new NodeReadiness(folder, ring, processes).RunAsync(node.Name, options.Timeout, progress, cancel);
            return node.Name;
        }
        catch (RefusedException e)
        {
            using var locked = await FolderLock.TakeAsync(folder, CancellationToken.None);
            await UndoAsync(node.Name);
            throw new LocalRingException($"{node.Name} could not join: {e.Message}", e);
        }
        catch (OperationCanceledException e)
        {
            throw new LocalRingException(
                $"Interrupted. {node.Name} is running and continues to join. To see its state: {folder.Commands.Verb("status")}\n"
                    + $"To remove it: {folder.Commands.Verb($"leave {node.Name}")}",
                e
            );
        }
    }

    private async Task<string> ResumeAsync(RingNode node, TimeSpan timeout, CancellationToken cancel)
    {
        var ring = RingDescription.Load(folder);
        var processes = new NodeProcesses(folder, ring, await ServerPrograms.FindAsync(ring.Engine, progress, cancel), Programs.Find());
        using (await FolderLock.TakeAsync(folder, cancel))
            foreach (var part in Enum.GetValues<NodePart>().Where(part => folder.Node(node.Name).Process(part).Running is null))
                processes.Start(node, part);
        await new NodeReadiness(folder, ring, processes).RunAsync(node.Name, timeout, progress, cancel);
        return node.Name;
    }

    /// <summary>Removes the new node from the ring's folder. The caller has locked the folder.</summary>
    private async Task UndoAsync(string name)
    {
        await new NodeRemoval(folder, progress).StopAsync(name);
        // Before ring.json is written, because the disk may be full.
        if (Directory.Exists(folder.Node(name).Path))
            Directory.Delete(folder.Node(name).Path, recursive: true);
        RingDescription.Load(folder).Without(name).Save(folder);
    }

    /// <summary>Checks the conditions under which the ring would refuse the node, before anything is created.</summary>
    private void Refuse(RingDescription ring, JoinOptions options)
    {
        if (ring.Phase != RingPhase.Running)
            throw new LocalRingException($"The ring in {folder.Path} is not running. Start it: {folder.Commands.Verb("up")}");
        if (options.Engine is { } engine && engine != ring.Engine)
            throw new LocalRingException(
                $"This ring runs on {ring.Engine}; a {engine} server cannot replicate with it. Leave --engine out."
            );
        if (options.KeyFile is not { } keyFile)
            return;
        var ours = ClusterKeys.Load(folder.KeyFile);
        var theirs = ClusterKeys.Load(keyFile);
        if (!ours.IsApiToken(theirs.ApiToken))
            throw new LocalRingException($"{keyFile} contains the key of another cluster. This ring's key is in {folder.KeyFile}.");
    }
}
