using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>Starts a node again, and replaces missing data.</summary>
internal sealed class NodeStart(RingFolder folder, IRingProgress progress)
{
    public async Task RunAsync(string name, TimeSpan? timeout, CancellationToken cancel)
    {
        RingDescription ring;
        NodeProcesses processes;
        using (await FolderLock.TakeAsync(folder, cancel))
        {
            ring = RingDescription.Load(folder);
            if (ring.Phase != RingPhase.Running)
                throw new LocalRingException($"The ring in {folder.Path} is not running. Start it: {folder.Commands.Verb("up")}");
            // Only in an upgrade, because a member that hangs would delay every start.
            if (folder.Node(name) is var place && File.Exists(place.TrialFile))
                await ReleaseGuard.RequireAsync(NodeSettings.Load(place.SettingsFile), cancel);
            var binaries = await ServerPrograms.FindAsync(ring.Engine, progress, cancel);
            ring = await PrepareAsync(ring, ring.Node(name), binaries, cancel);
            processes = new(folder, ring, binaries, Programs.Find());
            progress.Doing($"Starting {name}");
            new HaproxyProcess(folder, ring).Start();
            foreach (var part in Enum.GetValues<NodePart>())
                processes.Start(ring.Node(name), part);
        }
        if (timeout is null)
            return;
        progress.Doing($"Waiting for {name} to be ready");
        try
        {
            await new NodeReadiness(folder, ring, processes).RunAsync(name, timeout.Value, progress, cancel);
        }
        catch (RefusedException e)
        {
            throw new LocalRingException($"{name} is started, but it is not let into the ring: {e.Message}", e);
        }
    }

    /// <summary>Replaces unusable data with an empty folder and a new server id. The node then copies the data of the ring.</summary>
    private async Task<RingDescription> PrepareAsync(RingDescription ring, RingNode node, ServerBinaries binaries, CancellationToken cancel)
    {
        var place = folder.Node(node.Name);
        // A server whose data folder was deleted goes on running, and can save nothing.
        var isDeleted = !Directory.Exists(place.Data) || DiskWatch.IsEmptied(place.Data);
        if (isDeleted && ProcessHandle.Find(place.Process(NodePart.Mysql)) is { } server)
            await server.StopAsync(TimeSpan.FromSeconds(5));
        var serverRuns = place.Process(NodePart.Mysql).Running is not null;
        var missing = serverRuns ? [] : DataCheck.Missing(ring.Engine, place.Data);
        if (missing.Count == 0 && File.Exists(place.SettingsFile))
        {
            if (!serverRuns && File.Exists(place.AccountsFile))
                NodeFiles.WriteInitFile(place, ring.Engine, DatabaseAccounts.Load(place.AccountsFile));
            return ring;
        }
        if (missing.Count > 0)
        {
            progress.Doing($"{missing[0]} is missing. Giving {node.Name} a new database server and a copy of the ring's data");
            // Restart the daemon and the board too, because they still have the state of the old data.
            foreach (var part in (NodePart[])[NodePart.Daemon, NodePart.Web])
            {
                if (ProcessHandle.Find(place.Process(part)) is { } process)
                    await process.StopAsync(TimeSpan.FromSeconds(5));
            }
            ring = ring.WithRebuilt(node.Name);
            ring.Save(folder);
        }
        var other = ring.Nodes.Select(n => folder.Node(n.Name).AccountsFile).FirstOrDefault(File.Exists)
            ?? throw new LocalRingException(
                $"No accounts.json was found in {folder.Path}, so the database passwords of the ring are lost."
            );
        await NodePreparation.RunAsync(folder, ring, ring.Node(node.Name), binaries, DatabaseAccounts.Load(other), cancel);
        return ring;
    }
}
