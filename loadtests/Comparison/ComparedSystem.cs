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
        GaleraName = "galera";

    public static IReadOnlyList<ComparedSystem> All { get; } =
    [
        new("mariadb", "one MariaDB server", false, port => new SqlCluster(Engine.MariaDB, port, StartOneAsync)),
        new("mysql", "one MySQL server", false, port => new SqlCluster(Engine.MySQL, port, StartOneAsync)),
        new(GaleraName, "Galera", true, port => new SqlCluster(Engine.MariaDB, port, Galera.StartAsync)),
        new("group-replication", "Group Replication", true, port => new SqlCluster(Engine.MySQL, port, GroupReplication.StartAsync)),
        new(ConnectName, "Connect on MariaDB", true, port => new ConnectCluster(Engine.MariaDB, port)),
        new("connect-mysql", "Connect on MySQL", true, port => new ConnectCluster(Engine.MySQL, port)),
    ];

    private static Task StartOneAsync(PlainServers servers, CancellationToken cancel) => servers.StartAsync(1, _ => [], cancel);
}
