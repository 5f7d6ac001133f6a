using System.Text.Json.Serialization;
using Connect.Node.Settings;

namespace Connect.Node.Ring;

/// <summary>
/// The whole ring: the answer to <c>GET /v1/status</c>, and what <c>status --json</c> prints. Other tools read it: properties can be added,
/// not renamed or removed.
/// </summary>
public sealed record RingReport
{
    /// <summary>The name for which the nodes answer (docs/start/dns.md); null while DNS is off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DnsName { get; init; }

    /// <summary>Whether the nodes answer for the board's name, and nothing is known against their delegation or their ports.</summary>
    public bool NameFollowsRing() =>
        DnsName is not null
        && !Problems.Concat(Warnings).Any(one => one.Runbook == ProblemKind.NotInDns.Runbook && one.Problem != ProblemKind.NoGeoIp.Name);

    /// <summary>The board's public address.</summary>
    public string Board { get; init; } = "";

    public RingShape Ring { get; init; } = new(false, [], 0);

    /// <summary>All nodes have executed the same transactions, and no comparison found rows that differ.</summary>
    public bool Converged { get; init; }

    /// <summary>There are no <see cref="Problems"/>. The exit code of <c>status</c> says the same.</summary>
    public bool Healthy { get; init; }

    /// <summary>What makes the ring unhealthy; empty if it is healthy.</summary>
    public IReadOnlyList<RingProblem> Problems { get; init; } = [];

    /// <summary>What an operator should know. It changes neither <see cref="Healthy"/> nor the exit code.</summary>
    public IReadOnlyList<RingProblem> Warnings { get; init; } = [];

    public LoadBalancerStatus LoadBalancer { get; init; } = new(LoadBalancerKind.None, true);

    /// <summary>Those of <see cref="RingShape.Order"/> in this order, then nodes that the ring does not know yet.</summary>
    public IReadOnlyList<NodeStatus> Nodes { get; init; } = [];

    /// <summary>Which other nodes must have a post of the answering node before its author is told that it is saved; null if it is not
    /// known. Without several zones, the level <c>zone</c> is reported as <c>one</c>.</summary>
    [JsonConverter(typeof(OptionalWordConverter<Acknowledgement>))]
    public Acknowledgement? Acknowledge { get; init; }

    /// <summary>How the commands in the fixes begin and end; null in a local ring. Programs and key files are in other places on another
    /// machine.</summary>
    public CommandForm? Commands { get; init; }

    /// <summary>Null if it is not known.</summary>
    public BackupStatus? Backup { get; init; }

    /// <summary>The members by their zones, in ring order. Members that have left or have no zone are left out.</summary>
    public IReadOnlyList<IGrouping<string, NodeStatus>> ByZone() =>
        [.. Nodes.Where(n => n.State != NodeState.Left && ZoneName.Of(n.Zone) is not null).GroupBy(n => ZoneName.Of(n.Zone)!)];
}

/// <param name="Closed">Following the source from any alive node visits every alive node once, and each of those links runs.</param>
/// <param name="Order">Names in ring order: each node replicates from the one before it.</param>
/// <param name="View">Version of the answering node's membership view; 0 if no node that answered is in the ring.</param>
public sealed record RingShape(bool Closed, IReadOnlyList<string> Order, long View);

/// <param name="Kind">What it is.</param>
/// <param name="Up">It answers, so people reach the boards through it. True if there is none.</param>
public sealed record LoadBalancerStatus(LoadBalancerKind Kind, bool Up)
{
    /// <summary>Its API does not answer, so <see cref="NodeStatus.InLoadBalancer"/> is only the last known state.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Stale { get; init; }
}

/// <summary>One node of a <see cref="RingReport"/>.</summary>
public sealed record NodeStatus
{
    public string Name { get; init; } = "";

    public NodeState State { get; init; }

    /// <summary>The database server's name and version, like <c>MariaDB 10.11.19</c>.</summary>
    public string Engine { get; init; } = "";

    /// <summary>The node that it replicates from; null if there is none.</summary>
    public string? Source { get; init; }

    public ReplicationState Replication { get; init; }

    /// <summary>The replication error of the database server; null if it reports none.</summary>
    public string? ReplicationError { get; init; }

    /// <summary>The age in seconds of the oldest data that it still lacks from any other node, measured by heartbeats. 0 if it has all;
    /// null if it is not known.</summary>
    public double? LagSeconds { get; init; }

    public ServerPoint Mysql { get; init; } = new("", 0, false);

    public HttpPoint Web { get; init; } = new("", false);

    public HttpPoint Daemon { get; init; } = new("", false);

    /// <summary>The <c>server_id</c> of its data; 0 if it is not known.</summary>
    public uint ServerId { get; init; }

    /// <summary>The load balancer sends people to it.</summary>
    public bool InLoadBalancer { get; init; }

    /// <summary>Why the load balancer sends nobody to it, if the load balancer says so; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? WhyNoTraffic { get; init; }

    /// <summary>Its board can save posts.</summary>
    public bool Writable { get; init; }

    /// <summary>Why it does not serve, as text; empty if it does.</summary>
    public string Why { get; init; } = "";

    /// <inheritdoc cref="NodeReport.Cause"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProblemCause Cause { get; init; }

    /// <summary>Why it can be read but saves no posts (<c>minority: readonly</c>); null if that is not so.</summary>
    public string? ReadOnly { get; init; }

    /// <summary>An operator is taking it out of service: it accepts no new posts, and waits until another node has all of its
    /// data.</summary>
    public bool Draining { get; init; }

    /// <inheritdoc cref="NodeReport.JoinsAsPlanned"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool JoinsAsPlanned { get; init; }

    /// <summary>What it does when it sees less than a majority; null if it does not answer.</summary>
    [JsonConverter(typeof(OptionalWordConverter<MinorityPolicy>))]
    public MinorityPolicy? Minority { get; init; }

    /// <summary>The GTIDs that its server has executed, in the engine's notation; null if they are not known.</summary>
    public string? Position { get; init; }

    /// <summary>The result of its last comparison with other nodes; null if there was none.</summary>
    public ComparedRows? Compared { get; init; }

    /// <inheritdoc cref="NodeReport.MysqlNeedsRestart"/>
    public bool MysqlNeedsRestart { get; init; }

    /// <summary>Why its database server cannot use its disk; null if it can.</summary>
    public DiskFault? Disk { get; init; }

    /// <summary>Data on its database server that is not the board's; null if that is not known.</summary>
    public ForeignData? Foreign { get; init; }

    /// <summary><see cref="LagSeconds"/> for each other node that writes, by name; null if the board sends no heartbeats.</summary>
    public IReadOnlyDictionary<string, double>? Behind { get; init; }

    /// <summary>Why posts cannot be written through it, found by its board; null if they can.</summary>
    public HeartbeatFault? CannotWrite { get; init; }

    /// <summary>How long it can be away and still catch up from binary logs; null if the answering node does not know.</summary>
    public LogOutlook? Logs { get; init; }

    /// <summary>Its setting <c>zone</c> (<see cref="ZoneName"/>); null if it is not known.</summary>
    public string? Zone { get; init; }

    /// <inheritdoc cref="NodeReport.Acknowledge"/>
    [JsonConverter(typeof(OptionalWordConverter<Acknowledgement>))]
    public Acknowledgement? Acknowledge { get; init; }

    /// <summary>Whether the second source is turned on for it; null if it does not answer.</summary>
    public bool? UsesSecondSource { get; init; }

    /// <inheritdoc cref="NodeReport.SecondSource"/>
    public string? SecondSource { get; init; }
}

/// <summary>A database server.</summary>
/// <param name="Host">Name or IP address.</param>
/// <param name="Port">1 to 65535.</param>
/// <param name="Up">It answers.</param>
public sealed record ServerPoint(string Host, int Port, bool Up)
{
    /// <summary>Like <c>10.0.0.5:3306</c> or <c>[fd00::5]:3306</c>.</summary>
    public string Address() => $"{HostName.InUrl(Host)}:{Port}";
}

/// <summary>A board or a daemon.</summary>
/// <param name="Url">Its address.</param>
/// <param name="Up">It answers.</param>
public sealed record HttpPoint(string Url, bool Up);
