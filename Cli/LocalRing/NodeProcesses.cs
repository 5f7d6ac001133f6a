using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>Starts the three processes of a node, in any order.</summary>
internal sealed class NodeProcesses(RingFolder folder, RingDescription ring, ServerBinaries binaries, Programs programs)
{
    private const string NewObjects = "DOTNET_GCgen0size";

    /// <summary>Nine .NET processes and three database servers share a machine, so use little memory, and do not recompile code again and
    /// again. The units in <c>config/systemd</c> have the same values.</summary>
    private static readonly Dictionary<string, string> SharedEnvironment = new()
    {
        ["DOTNET_TieredPGO"] = "0",
        // The default size of generation 0 depends on the processor's cache, which is large on servers. 4 MiB (in hexadecimal) are enough.
        [NewObjects] = "400000",
        // By default, glibc keeps memory for up to 8 threads per core.
        ["MALLOC_ARENA_MAX"] = "2",
        ["DOTNET_EnableDiagnostics"] = "0",
        ["ASPNETCORE_ENVIRONMENT"] = "Production",
    };

    /// <summary>A daemon mostly waits. Optimizing each method after 30 calls took a third of its processor time in its first minute, when
    /// the node catches up. So it is done after 512 (hexadecimal 200) calls.</summary>
    internal static readonly Dictionary<string, string> DaemonEnvironment = new(SharedEnvironment)
    {
        ["DOTNET_TC_CallCountThreshold"] = "200",
    };

    /// <summary>Pages need many objects for a short time. 16 MiB: with 4 MiB, members get their pages more slowly. With 64 MiB,
    /// each collection moves more cached posts, and delays a page noticeably.</summary>
    internal static readonly Dictionary<string, string> BoardEnvironment = new(SharedEnvironment) { [NewObjects] = "1000000" };

    /// <summary>Starts one part of a node, unless it runs.</summary>
    public ProcessHandle Start(RingNode node, NodePart part)
    {
        var place = folder.Node(node.Name);
        var file = place.Process(part);
        if (ProcessHandle.Find(file) is { } running)
        {
            running.Identity.Send(Signal.Cont);
            return running;
        }
        if (part == NodePart.Mysql)
        {
            DataFolder.ForgetSocket(place.Data);
            DataFolder.ForgetReplacedPages(place.Data);
        }
        var own = Programs.OfNode(folder, node.Name) ?? programs;
        IReadOnlyList<string> command = part switch
        {
            NodePart.Mysql => ServerCommand(place),
            NodePart.Daemon => ["dotnet", own.Daemon, "--settings", place.SettingsFile],
            _ => ["dotnet", own.Board, "--settings", place.SettingsFile],
        };
        return ProcessHandle.Start(
            new([.. RingNetwork.CommandOn(ring, node), .. command], place.Log(part), folder.Path)
            {
                WorkingFolder = place.Path,
                Environment = part switch
                {
                    NodePart.Mysql => new Dictionary<string, string>(),
                    NodePart.Daemon => WithBackupFolder(DaemonEnvironment),
                    _ => BoardEnvironment,
                },
            },
            file
        );
    }

    /// <summary>Each daemon has another working folder, so a relative target for backups is completed here.</summary>
    private static Dictionary<string, string> WithBackupFolder(Dictionary<string, string> variables) =>
        Environment.GetEnvironmentVariable(BackupSettings.TargetVariable) is { Length: > 0 } target
        && !target.Contains("://", StringComparison.Ordinal)
            ? new(variables) { [BackupSettings.TargetVariable] = Path.GetFullPath(target) }
            : variables;

    /// <summary>Creates the ring's keys, administrator and token.</summary>
    public async Task CreateRingAsync(RingNode first, CancellationToken cancel)
    {
        var place = folder.Node(first.Name);
        var environment = new Dictionary<string, string>(DaemonEnvironment) { [ProcessTable.Mark] = folder.Path };
        string[] found = ["dotnet", programs.Board, "found", "--settings", place.SettingsFile, "--token-file", folder.TokenFile];
        NodePart[] needed = [NodePart.Mysql, NodePart.Daemon];
        Task<bool> RunsAsync() => Task.FromResult(needed.All(part => place.Process(part).Running is not null));
        if (await RingFounding.RunAsync(found, RunsAsync, cancel, environment) is { } fault)
            throw new LocalRingException($"The ring could not be created on {first.Name}:\n{fault}");
    }

    private string[] ServerCommand(NodeFolder place)
    {
        var call = binaries.Start(place.OptionFile);
        return ServerPrograms.OfNode(place.Data, [call.Executable, .. call.Arguments]);
    }
}
