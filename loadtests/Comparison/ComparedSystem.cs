using Connect.LoadTests.Peers;
using Connect.Node.Settings;

namespace Connect.LoadTests.Comparison;

/// <summary>A system that can be compared.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Title">Its name in the report.</param>
/// <param name="Replicated">False for a single server, which cannot survive a fault.</param>
/// <param name="Create">Creates a cluster that uses the ports after the argument.</param>
public sealed record ComparedSystem(string Name, string Title, bool Replicated, Func<int, Cluster> Create)
{
    public const string ConnectName = "connect",
        SecondSourceName = "connect-second-source",
        GaleraName = "galera";

    public static IReadOnlyList<ComparedSystem> All { get; } =
    [
        new("mariadb", "one MariaDB server", false, port => new SqlCluster(Engine.MariaDB, port, StartOneAsync)) { PortOffset = 30 },
        new("mysql", "one MySQL server", false, port => new SqlCluster(Engine.MySQL, port, StartOneAsync)) { PortOffset = 32 },
        new(GaleraName, "Galera", true, port => new SqlCluster(Engine.MariaDB, port, Galera.StartAsync)) { PortOffset = 40 },
        new("group-replication", "Group Replication", true, port => new SqlCluster(Engine.MySQL, port, GroupReplication.StartAsync))
        {
            PortOffset = 70,
        },
        new(ConnectName, "Connect on MariaDB", true, port => new ConnectCluster(Engine.MariaDB, port)),
        new("connect-mysql", "Connect on MySQL", true, port => new ConnectCluster(Engine.MySQL, port)) { PortOffset = 20 },
        new(SecondSourceName, "Connect, second source", true, port => new ConnectCluster(Engine.MariaDB, port) { SecondSource = true })
        {
            PortOffset = 10,
            OnlyFrozen = true,
        },
    ];

    /// <summary>The distance of its ports from the first port of a comparison. The systems exist at the same time.</summary>
    public int PortOffset { get; init; }

    /// <summary>True if neither its throughput nor a kill is measured.</summary>
    public bool OnlyFrozen { get; init; }

    public bool IsConnect => Name.StartsWith(ConnectName, StringComparison.Ordinal);

    private static Task StartOneAsync(PlainServers servers, CancellationToken cancel) => servers.StartAsync(1, _ => [], cancel);
}
