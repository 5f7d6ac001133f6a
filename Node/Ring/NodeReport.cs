using System.Text.Json.Serialization;
using Connect.Node.Settings;

namespace Connect.Node.Ring;

/// <summary>One node, as its own daemon sees it at this moment: the answer to <c>GET /v1/node</c>.</summary>
public sealed record NodeReport
{
    public string Name { get; init; } = "";

    public NodeState State { get; init; }

    public NodePhase Phase { get; init; }

    /// <summary>The load balancer should send people to it.</summary>
    public bool Serving { get; init; }

    /// <summary>Its board can save posts: it is in the ring, undamaged, and not being drained.</summary>
    public bool Writable { get; init; }

    /// <summary>Why it does not serve, as text; empty if it does.</summary>
    public string Why { get; init; } = "";

    /// <summary>What keeps it out of the ring, for programs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProblemCause Cause { get; init; }

    /// <summary>The <c>server_id</c> of its data; 0 if it is not known yet.</summary>
    public uint ServerId { get; init; }

    /// <summary>The part of a GTID that names its server: the domain (MariaDB) or the server's UUID (MySQL).</summary>
    public string Origin { get; init; } = "";

    /// <summary>The database server's name and version, like <c>MariaDB 10.11.19</c>.</summary>
    public string Engine { get; init; } = "";

    /// <summary>Version of its membership view; 0 while it is not in the ring.</summary>
    public long View { get; init; }

    /// <summary>The GTIDs that its server has executed, in the engine's notation; null if the server does not answer or was not
    /// asked.</summary>
    public string? Position { get; init; }

    /// <summary>The number of executed transactions that are older than its binary logs; null if it is not known.</summary>
    public long? Purged { get; init; }

    /// <summary>The node that it replicates from; null if there is none.</summary>
    public string? Source { get; init; }

    public ReplicationState Replication { get; init; }

    /// <summary>Whether the second source is turned on for it.</summary>
    public bool UsesSecondSource { get; init; }

    /// <summary>The node from which its second channel replicates; null if that does not run.</summary>
    public string? SecondSource { get; init; }

    /// <summary>The nodes at which its second channel points or is about to, also if it does not run.</summary>
    public IReadOnlyList<string> SecondChannelPointsAt { get; init; } = [];

    /// <summary>Seconds, at least 0; null if the lag is not known.</summary>
    public double? LagSeconds { get; init; }

    /// <summary>The replication error of the database server; null if it reports none.</summary>
    public string? LastError { get; init; }

    public bool MysqlUp { get; init; }

    /// <summary>The database server works, even if its tables or its data keep it out of service.</summary>
    public bool MysqlRuns { get; init; }

    /// <summary>Nothing is wrong with its server that keeps other nodes from replicating from it.</summary>
    [JsonIgnore]
    public bool CanBeSource => MysqlFault is null && Phase != NodePhase.Resyncing;

    /// <summary>Why the database server cannot be used; null if it can.</summary>
    public string? MysqlFault { get; init; }

    /// <summary>The database server accepts connections, but cannot be used. Starting it does not help, but a restart can.</summary>
    public bool MysqlNeedsRestart { get; init; }

    /// <summary>Why the database server cannot use its disk; null if it can.</summary>
    public DiskFault? Disk { get; init; }

    public bool WebUp { get; init; }

    /// <summary>Why a member refused its request to join, and what to do; null if none did.</summary>
    public string? Refused { get; init; }

    /// <summary>All members that it knows, including itself.</summary>
    public IReadOnlyList<MemberState> Members { get; init; } = [];

    /// <summary>The result of its last comparison with other nodes; null if there was none.</summary>
    public ComparedRows? Compared { get; init; }

    /// <summary>Data on its database server that is not the board's; null if that is not known.</summary>
    public ForeignData? Foreign { get; init; }

    /// <summary>Why it can be read but saves no posts (<c>minority: readonly</c>); null if that is not so.</summary>
    public string? ReadOnly { get; init; }

    /// <summary>The same as <see cref="ReadOnly"/> for visitors, without the names of nodes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PublicReadOnly { get; init; }

    /// <summary>An operator is taking it out of service: it accepts no new posts, and waits until another node has all of its
    /// data.</summary>
    public bool Draining { get; init; }

    /// <summary>It is new or back from maintenance since less than a minute, and has not served yet.</summary>
    public bool JoinsAsPlanned { get; init; }

    /// <summary>What it does when it sees less than a majority.</summary>
    [JsonConverter(typeof(OptionalWordConverter<MinorityPolicy>))]
    public MinorityPolicy? Minority { get; init; }

    /// <summary>Its setting <c>posts:acknowledge</c>; null if it is not known.</summary>
    [JsonConverter(typeof(OptionalWordConverter<Acknowledgement>))]
    public Acknowledgement? Acknowledge { get; init; }

    /// <summary>How many members it can reach, as text.</summary>
    public string? Quorum { get; init; }

    /// <summary>The last schema step that all members have run. The board writes to no table of a later one.</summary>
    public int SchemaStep { get; init; } = 1;

    /// <summary>Rises when a setting was repaired that open sessions of the database server keep. The board then opens new ones.</summary>
    public int SessionRenewals { get; init; }

    /// <summary>Changes when rows of its server have changed outside the order of the binary log, as by a repair. The board then drops
    /// what it remembers. It survives restarts. Compare it only for equality; it is empty until the first such change.</summary>
    public string RowsVersion { get; init; } = "";

    /// <summary>The time that it uses, which its board takes; null if it is not known.</summary>
    public DateTimeOffset? Now { get; init; }

    /// <summary>Its database server holds the data of another ring. The board must not answer from it.</summary>
    public bool HoldsOtherRing { get; init; }

    /// <summary>Since its start, it has not found out whether another board has taken over. Its board sends only alerts meanwhile.
    /// </summary>
    public bool MayBeReplaced { get; init; }

    /// <summary>It lacks rows that another node has, and has not been able to copy them yet.</summary>
    public bool LacksRows { get; init; }

    /// <summary>What its board last found out with its heartbeats; null if the board has sent none.</summary>
    public HeartbeatReport? Heartbeats { get; init; }

    /// <summary>What is different in the board's tables on its server; null if it is not known.</summary>
    public TableDifferences? Tables { get; init; }

    /// <summary>Null in the short report without a position.</summary>
    public NodeBackup? Backup { get; init; }

    /// <summary>What its own checks found. It makes the ring unhealthy.</summary>
    public IReadOnlyList<RingProblem> Problems { get; init; } = [];

    /// <summary>What an operator should know about this node.</summary>
    public IReadOnlyList<RingProblem> Warnings { get; init; } = [];
}

/// <summary>A member as another node sees it.</summary>
/// <param name="ServerId">The <c>server_id</c> of its data.</param>
/// <param name="WebUp">Its board answers.</param>
public sealed record MemberState(string Name, NodeState State, uint ServerId, bool WebUp = true);
