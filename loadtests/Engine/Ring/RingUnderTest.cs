using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Dapper;

namespace Connect.LoadTests.Ring;

/// <summary>
/// A ring in a folder, seen from outside: its files as <c>./connect up</c> lays them out, its daemons' HTTP API, its servers, its
/// processes. The measurements share no code with what they measure, beyond settings, the database driver and the types of the daemon's
/// answers.
/// </summary>
public sealed class RingUnderTest
{
    private RingUnderTest(string folder, IReadOnlyList<RingMember> nodes) => (Folder, Nodes) = (folder, nodes);

    /// <summary>An absolute path.</summary>
    public string Folder { get; }

    /// <summary>In the order n1, n2, ...</summary>
    public IReadOnlyList<RingMember> Nodes { get; }

    /// <summary>The load balancer's address.</summary>
    public string BoardUrl => Nodes[0].Settings.Web.PublicUrl;

    /// <summary>An administrator's token. Posting limits do not apply to it.</summary>
    public string BoardToken => File.ReadAllText(Path.Combine(Folder, "token")).Trim();

    /// <summary>The token for the daemons' API.</summary>
    public string DaemonToken => ClusterKeys.Load(Path.Combine(Folder, "cluster.key")).ApiToken;

    public string BalancerSocket => Nodes[0].Settings.LoadBalancer.Socket;

    public RingMember this[string name] => Nodes.First(n => n.Name == name);

    /// <summary>The zones of the nodes, sorted.</summary>
    public IReadOnlyList<string> Zones => ZoneName.In(Nodes.Select(n => n.Settings.Zone));

    /// <summary>The nodes by whether they are in this zone.</summary>
    public (RingUnderTest Inside, RingUnderTest Outside) Divide(string zone)
    {
        var isInside = Nodes.ToLookup(n => ZoneName.Of(n.Settings.Zone) == zone);
        return (new(Folder, [.. isInside[true]]), new(Folder, [.. isInside[false]]));
    }

    /// <summary>Without the nodes whose database server is killed or frozen now, unless that is all of them.</summary>
    public RingUnderTest WithoutStopped() =>
        Nodes.Where(n => n.Process("mysql") is { } server && ProcessUsage.TryRead(server.Pid) is { State: not 'T' }).ToList()
            is { Count: > 0 } running
            ? new(Folder, running)
            : this;

    /// <exception cref="MeasurementException">There is no ring in the folder.</exception>
    public static RingUnderTest Open(string folder)
    {
        var path = Path.GetFullPath(folder);
        var nodes = Directory.Exists(path)
            ? Directory
                .EnumerateDirectories(path)
                .Where(d => !d.EndsWith(".left", StringComparison.Ordinal)) // the files of a node that has left
                .Select(d => Path.Combine(d, "node.json"))
                .Where(File.Exists)
                .Select(file => new RingMember(NodeSettings.Load(file), Path.GetDirectoryName(file)!))
                .OrderBy(n => n.Settings.Place)
                .ToArray()
            : [];
        return nodes.Length > 0 ? new(path, nodes) : throw new MeasurementException($"There is no ring in {path}.");
    }
}

/// <summary>One node of the ring.</summary>
public sealed class RingMember(NodeSettings settings, string folder)
{
    public static IReadOnlyList<string> Parts { get; } = ["mysql", "web", "daemon"];

    public string Name => settings.Name;

    public NodeSettings Settings => settings;

    /// <summary>An absolute path.</summary>
    public string Folder => folder;

    /// <summary>That of its database server.</summary>
    public string DataFolder => settings.Resolve(settings.Database.DataFolder ?? "data");

    /// <summary>One of the node's processes; null if it does not run.</summary>
    /// <param name="part"><c>mysql</c>, <c>web</c> or <c>daemon</c>.</param>
    public RingProcess? Process(string part) => RingProcess.Find(Path.Combine(folder, part + ".pid"));

    /// <summary>The node's processes that run.</summary>
    public IEnumerable<RingProcess> Processes => Parts.Select(Process).OfType<RingProcess>();

    /// <exception cref="MeasurementException">One of these processes does not run.</exception>
    public RingProcess[] Running(IEnumerable<string> parts) =>
        [.. parts.Select(part => Process(part) ?? throw new MeasurementException($"{part} of {Name} is not running."))];

    /// <summary>Opens one connection to the node's own server with the board's account.</summary>
    public Database OpenDatabase(int driverSeconds = 5) => OpenDatabase(accounts => accounts.Board, driverSeconds);

    /// <summary>Opens one connection to the node's own server with one of its accounts.</summary>
    public Database OpenDatabase(Func<DatabaseAccounts, Account> account, int driverSeconds = 5) =>
        new(
            new(settings.Database.Host, settings.Database.Port),
            account(DatabaseAccounts.Load(settings.Resolve(settings.Database.AccountsFile))),
            settings.Database.Schema,
            settings.Database.ServerTls(),
            maxThreads: 1,
            driverSeconds
        );

    /// <summary>Opens one connection to the node's own server as its superuser. This needs root.</summary>
    public Database OpenAsRoot(int driverSeconds)
    {
        var socket = Path.Combine(DataFolder, DatabaseSettings.Socket);
        return new(new(socket, 0), new("root", ""), settings.Database.Schema, tls: false, maxThreads: 1, driverSeconds);
    }

    /// <summary>The number of rows on the node's own server.</summary>
    /// <param name="rows">The part of the query after FROM.</param>
    public async Task<long> CountAsync(string rows, CancellationToken cancel)
    {
        using var database = OpenDatabase(driverSeconds: 60);
        return await database.RunAsync(c => c.ExecuteScalar<long>($"SELECT COUNT(*) FROM {rows}"), TimeSpan.FromMinutes(1), cancel);
    }
}

/// <summary>A measurement was not possible. The message says why.</summary>
public sealed class MeasurementException(string message, Exception? inner = null) : Exception(message, inner);
