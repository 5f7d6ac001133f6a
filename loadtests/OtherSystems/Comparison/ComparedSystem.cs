using Connect.LoadTests.OtherSystems.Peers;
using Connect.Node.Settings;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>A system that can be compared.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Title">Its name in the report.</param>
/// <param name="PortOffset">From the first port of a comparison to its own. The systems exist at the same time.</param>
/// <param name="Create">Creates a cluster that uses the ports after the argument.</param>
/// <param name="Replicated">False for a single server, which cannot survive a fault.</param>
public sealed record ComparedSystem(string Name, string Title, int PortOffset, Func<int, Cluster> Create, bool Replicated = true)
{
    public const string ConnectName = "connect",
        SecondSourceName = "connect-second-source",
        ReleaseName = "connect-release",
        GroupName = "group-replication",
        GaleraName = "galera";

    public static IReadOnlyList<ComparedSystem> All { get; } =
    [
        new("mariadb", "one MariaDB server", 30, port => new SqlCluster(Engine.MariaDB, port, StartOneAsync), Replicated: false),
        new("mysql", "one MySQL server", 32, port => new SqlCluster(Engine.MySQL, port, StartOneAsync), Replicated: false),
        new(GaleraName, "Galera", 40, port => new SqlCluster(Engine.MariaDB, port, Galera.StartAsync)),
        new(GroupName, "Group Replication", 70, port => new SqlCluster(Engine.MySQL, port, GroupReplication.StartAsync)),
        new(ConnectName, "Connect on MariaDB", 0, port => new ConnectCluster(Engine.MariaDB, port)),
        new("connect-mysql", "Connect on MySQL", 20, port => new ConnectCluster(Engine.MySQL, port)),
        new(SecondSourceName, "Connect, second source", 10, port => new ConnectCluster(Engine.MariaDB, port) { SecondSource = true }),
        new("connect-mysql-second-source", "Connect on MySQL, second source", 85, port => new ConnectCluster(Engine.MySQL, port)
        {
            SecondSource = true,
        }),
    ];

    public bool IsConnect => Name.StartsWith(ConnectName, StringComparison.Ordinal);

    /// <summary>Whether it is measured if no system is named.</summary>
    public bool IsUsual(bool far) =>
        far ? Name is GaleraName or GroupName or ConnectName : !Name.Contains("mysql", StringComparison.Ordinal);

    /// <summary>A ring on MariaDB with the programs of a commit, which these variables choose.</summary>
    public static ComparedSystem OfRelease(string commit, Dictionary<string, string> environment) =>
        new(ReleaseName, $"Connect {commit}", 90, port => new ConnectCluster(Engine.MariaDB, port, environment));

    private static Task StartOneAsync(PlainServers servers, CancellationToken cancel) => servers.StartAsync(1, _ => [], cancel);
}
