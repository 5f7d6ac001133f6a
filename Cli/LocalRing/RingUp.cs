using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>Starts a ring. Servers, daemons, boards and the load balancer are started at the same time and wait for each other.</summary>
internal sealed class RingUp(UpOptions options, IRingProgress progress)
{
    private readonly RingFolder _folder = new(options.Folder);

    public async Task<LocalRing> RunAsync(CancellationToken cancel)
    {
        var programs = Programs.Find();
        RefuseForeignFolder();
        _folder.Create();
        var locked = await FolderLock.TakeAsync(_folder, cancel);
        try
        {
            return await RunAsync(programs, locked.Dispose, cancel);
        }
        finally
        {
            locked.Dispose();
        }
    }

    /// <summary>Checks that a new ring can be created in the folder. An interrupted creation does not count as a board.</summary>
    /// <exception cref="LocalRingException">The folder contains a board or other files.</exception>
    public void RefuseBoard()
    {
        RefuseForeignFolder();
        if (RingDescription.TryLoad(_folder) is { Founded: true })
            throw new LocalRingException(
                $"{_folder.Path} already contains a board, which is never overwritten. Choose a new folder with --data, "
                    + $"or delete the board with '{_folder.Commands.Verb("down --wipe")}'."
            );
    }

    /// <param name="unlock">Releases the folder when all programs are started, because a daemon may have to renew its database server
    /// before the ring is closed.</param>
    private async Task<LocalRing> RunAsync(Programs programs, Action unlock, CancellationToken cancel)
    {
        if (options.Fill is not null)
            RefuseBoard();
        var existing = RingDescription.TryLoad(_folder);
        if (existing is not null)
            RefuseRunning(existing);
        if (existing is { Founded: false })
        {
            _folder.DeleteRing(); // an interrupted up left an unusable ring without posts
            existing = null;
        }
        if (existing is not null)
        {
            RefuseContradiction(existing);
            foreach (var node in existing.Nodes.Where(node => _folder.Node(node.Name).Release is null))
                ReleaseGuard.Require(new() { Name = node.Name, StateFolder = _folder.Node(node.Name).State }, []);
        }
        if (existing is null && options.Port > Ports.Highest)
            throw new LocalRingException(
                $"--port must be {Ports.Lowest} to {Ports.Highest}. With a higher one, the database servers would get ports that this "
                    + "system uses for outgoing connections."
            );
        var binaries = await ServerPrograms.FindAsync(existing?.Engine ?? options.Engine, progress, cancel);
        var ring = existing is null ? Plan(binaries) : Resume(existing);
        ring = ring with
        {
            Minority = options.Minority ?? ring.Minority,
            SecondSource = options.SecondSource ?? existing?.SecondSource ?? true,
            RepairByItself = options.RepairByItself ?? ring.RepairByItself,
        };
        if (options.Zones is { } zones)
            ring = ring.WithZones(zones);
        RefuseBusyPorts(ring);

        var guard = Guard.Start(["dotnet", programs.Cli, "down", "--data", _folder.Path], _folder.GuardLog);
        var started = new LocalRing(_folder, guard);
        try
        {
            ring = await StartAsync(ring with { Phase = RingPhase.Starting }, binaries, programs, cancel);
            unlock();
            progress.Doing("Waiting for the ring to close and the board to answer");
            var processes = new NodeProcesses(_folder, ring, binaries, programs);
            await new NodeReadiness(_folder, ring, processes).ClosedAsync(options.Timeout, progress, cancel);
        }
        catch (Exception e)
        {
            progress.Doing("Stopping the started processes");
            await RingDown.StopAllAsync(_folder);
            started.Release();
            if (e is OperationCanceledException)
                throw;
            throw e as LocalRingException ?? new LocalRingException($"The ring could not be started: {e.Message}", e);
        }
        using (await FolderLock.TakeAsync(_folder, cancel))
        {
            // Create the ring only after the daemons have found each other. Otherwise a daemon could wait forever to join.
            ring = RingDescription.Load(_folder) with { Phase = RingPhase.Running, Founded = true };
            ring.Nodes.Aggregate(ring, (settled, node) => settled.WithSettled(node.Name)).Save(_folder);
        }
        if (options.Detach)
            started.Release();
        return started;
    }

    private RingDescription Plan(ServerBinaries binaries)
    {
        var port = options.Port ?? UpOptions.DefaultPort;
        var ring = RingDescription.New(
            binaries.Engine,
            port,
            options.Nodes ?? UpOptions.DefaultNodes,
            $"local-{Guid.CreateVersion7():N}"[..24],
            options.FirstServerId
        );
        return options.Namespaces ? ring with { Network = RingNetwork.Plan(_folder) } : ring;
    }

    /// <summary>Checks the data of a stopped ring before anything is started.</summary>
    private RingDescription Resume(RingDescription ring)
    {
        foreach (var node in ring.Nodes.Where(n => !n.Newcomer))
        {
            var missing = DataCheck.Missing(ring.Engine, _folder.Node(node.Name).Data);
            if (missing.Count == 0)
                continue;
            if (!options.Reseed)
            {
                throw new LocalRingException(
                    $"The data of {node.Name} is damaged: {string.Join(", ", missing)} {(missing.Count == 1 ? "is" : "are")} missing. "
                        + $"'{_folder.Commands.Verb("up --reseed")}' gives {node.Name} a fresh copy from the other nodes; "
                        + $"'{_folder.Commands.Verb("down --wipe")}' deletes the whole ring."
                );
            }
            ring = ring.WithRebuilt(node.Name);
        }
        if (ring.Nodes.All(n => n.Newcomer))
            throw new LocalRingException(
                $"The data of all nodes in {_folder.Path} is missing. '{_folder.Commands.Verb("down --wipe")}' deletes the rest."
            );
        return ring;
    }

    private async Task<RingDescription> StartAsync(
        RingDescription ring,
        ServerBinaries binaries,
        Programs programs,
        CancellationToken cancel
    )
    {
        if (!File.Exists(_folder.KeyFile))
            ClusterKeys.Create(_folder.KeyFile);
        ring.Save(_folder);
        await RingNetwork.RemoveAsync(_folder); // removes the remains of a killed run
        await RingNetwork.MakeAsync(ring, cancel);
        var processes = new NodeProcesses(_folder, ring, binaries, programs);
        var haproxy = new HaproxyProcess(_folder, ring);

        progress.Doing($"Preparing {ring.Nodes.Count} {binaries.Engine} {binaries.Version} server{(ring.Nodes.Count == 1 ? "" : "s")}");
        haproxy.Start();
        var shared = SharedAccounts(ring);
        await Task.WhenAll(ring.Nodes.Select(node => NodePreparation.RunAsync(_folder, ring, node, binaries, shared, cancel)));
        if (options.SecondSource is not null)
            UnsetSecondSource(ring);

        progress.Doing("Starting database servers, daemons, web servers and the load balancer");
        foreach (var node in ring.Nodes)
            processes.Start(node, NodePart.Mysql);
        if (options.Fill is { } fill)
        {
            await Task.WhenAll(ring.Nodes.Select(node => RingReadiness.ServerAnswersAsync(_folder, ring, node, options.Timeout, cancel)));
            await fill([.. ring.Nodes.Select(node => NodeSettings.Load(_folder.Node(node.Name).SettingsFile))], cancel);
        }
        foreach (var node in ring.Nodes)
            processes.Start(node, NodePart.Daemon);
        var creation = ring.Founded || options.Fill is not null ? Task.CompletedTask : CreateRingAsync(ring, processes, cancel);
        foreach (var node in ring.Nodes)
            processes.Start(node, NodePart.Web);
        await Task.WhenAll([
            creation,
            .. ring.Nodes.Select(node => RingReadiness.ServerAnswersAsync(_folder, ring, node, options.Timeout, cancel)),
        ]);
        return ring;
    }

    /// <summary>A value from <c>connect settings set</c> would win over the option.</summary>
    private void UnsetSecondSource(RingDescription ring)
    {
        var files = ring.Nodes.Select(node => new RingSettingsFile(NodeSettings.Load(_folder.Node(node.Name).SettingsFile))).ToList();
        var shared = files.Aggregate(RingSettings.Empty, (all, file) => all.Merge(file.TryRead() ?? RingSettings.Empty));
        if (shared.ValuesOf(RingSettings.SecondSource).IsEmpty)
            return;
        shared = shared.With(RingSettings.SecondSource, [], ring.Nodes[0].Name, DateTimeOffset.UtcNow);
        foreach (var file in files)
            file.Write(shared, ClusterKeys.Load(_folder.KeyFile));
    }

    private async Task CreateRingAsync(RingDescription ring, NodeProcesses processes, CancellationToken cancel)
    {
        await RingReadiness.ServerAnswersAsync(_folder, ring, ring.Nodes[0], options.Timeout, cancel);
        await processes.CreateRingAsync(ring.Nodes[0], cancel);
    }

    private DatabaseAccounts SharedAccounts(RingDescription ring) =>
        ring.Nodes.Select(n => _folder.Node(n.Name).AccountsFile).FirstOrDefault(File.Exists) is { } file
            ? DatabaseAccounts.Load(file)
            : DatabaseAccounts.Generate();

    private void RefuseForeignFolder()
    {
        if (
            Directory.Exists(_folder.Path)
            && !_folder.Exists
            && Directory.EnumerateFileSystemEntries(_folder.Path).Any(e => e != _folder.LockFile && e != _folder.GuardLog)
        )
            throw new LocalRingException($"{_folder.Path} contains other files and no ring. Choose an empty or new folder with --data.");
    }

    private void RefuseRunning(RingDescription ring)
    {
        if (ProcessTable.Marked(_folder.Path).Any())
        {
            throw new LocalRingException(
                ring.Phase == RingPhase.Running
                    ? $"The ring in {_folder.Path} is already running: {ring.BoardUrl}. "
                        + $"'{_folder.Commands.Verb("status")}' shows its state and how to start a stopped node."
                    : $"Some processes of the ring in {_folder.Path} are still running. "
                        + $"Stop them first: {_folder.Commands.Verb("down")}"
            );
        }
    }

    /// <summary>Options that contradict the existing ring are an error.</summary>
    private void RefuseContradiction(RingDescription ring)
    {
        string? contradiction = null;
        if (options.Nodes is { } nodes && nodes != ring.Nodes.Count)
            contradiction = $"has {ring.Nodes.Count} nodes, not {nodes}";
        if (options.Engine is { } engine && engine != ring.Engine)
            contradiction = $"runs on {ring.Engine}, not on {engine}";
        if (options.Port is { } port && port != ring.Port)
            contradiction = $"uses port {ring.Port}, not {port}";
        if (options.Namespaces && ring.Network is null)
            contradiction = "shares this machine's network";
        if (contradiction is not null)
        {
            throw new LocalRingException(
                $"The ring in {_folder.Path} {contradiction}. "
                    + "Leave the option out to start the ring as it is, choose another folder with --data, "
                    + $"or delete it with '{_folder.Commands.Verb("down --wipe")}'."
            );
        }
    }

    private static void RefuseBusyPorts(RingDescription ring)
    {
        var busy = Ports.Busy(Ports.All(ring.Port, ring.Nodes.Select(n => n.Index)));
        if (busy.Count > 0)
            throw new LocalRingException(
                $"{(busy.Count == 1 ? "A port is" : "Ports are")} in use: {string.Join(", ", busy)}. "
                    + $"Choose another port for the board, for example --port {ring.Port + 100}."
            );
    }
}
