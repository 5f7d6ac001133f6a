using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Membership;

/// <summary>The state of a member according to failure detection. <c>Unreachable</c> is the state "dead" of SWIM.</summary>
public enum Liveness
{
    Alive,
    Suspect,
    Unreachable,
    Left,
}

/// <summary>The phase of a member. Only the member itself reports it.</summary>
public enum Phase
{
    /// <summary>It is catching up. It gets no traffic and is not a source yet.</summary>
    Joining,

    /// <summary>It is a part of the ring and gets traffic.</summary>
    Serving,

    /// <summary>An operator took it out of service. It still replicates, but no node replicates from it.</summary>
    Maintenance,

    /// <summary>It is being drained before it leaves permanently.</summary>
    Leaving,

    /// <summary>Its data is repaired by a resync (docs/internals/resync.md). It is not a source, and copies on it do not count.</summary>
    [JsonStringEnumMemberName("mending")]
    Resyncing,
}

/// <summary>What a member reports about itself. Every change raises its incarnation and is sent to all members at once.</summary>
public sealed record MemberFacts
{
    /// <summary>Ends <see cref="EngineVersion"/>. Earlier releases reject a new field, but store this text and pass it on.</summary>
    public const string WithCertificate = " (certificate)";

    public required string Name { get; init; }

    public required string Zone { get; init; }

    public required int Place { get; init; }

    public required Engine Engine { get; init; }

    /// <summary>Like <c>MariaDB 10.11.19</c>, perhaps followed by <see cref="WithCertificate"/>.</summary>
    public required string EngineVersion { get; init; }

    /// <summary><see cref="EngineVersion"/> as people read it.</summary>
    [JsonIgnore]
    public string ServerVersion => HasCertificate ? EngineVersion[..^WithCertificate.Length] : EngineVersion;

    /// <summary>It presents a certificate of the ring to the database servers of other members.</summary>
    [JsonIgnore]
    public bool HasCertificate => EngineVersion.EndsWith(WithCertificate, StringComparison.Ordinal);

    /// <summary>The last step of the database schema that its server has run. Versions without schema steps have run step 1.</summary>
    public int SchemaStep { get; init; } = 1;

    /// <summary>Whether <c>connect run</c> runs its programs. Advice for such a node cannot name systemd.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForeground { get; init; }

    /// <summary>The server id of its database server. Rebuilt data gets a new one.</summary>
    public required uint ServerId { get; init; }

    /// <summary>The origin in the GTIDs of its own transactions: the server UUID (MySQL) or the domain (MariaDB).</summary>
    public required string Origin { get; init; }

    /// <summary>The HTTP address of its daemon. Gossip uses the same host and port over UDP.</summary>
    public required string DaemonUrl { get; init; }

    public required string MysqlHost { get; init; }

    public required int MysqlPort { get; init; }

    public required string WebUrl { get; init; }

    public required Phase Phase { get; init; }

    /// <summary>Whether its database server can be used, as its daemon reports.</summary>
    public required bool MysqlUp { get; init; }

    /// <summary>Whether its web server answers, as its daemon reports.</summary>
    public required bool WebUp { get; init; }

    /// <summary>The name of the member from which it replicates, or null.</summary>
    public string? Source { get; init; }

    /// <summary>Both replication threads run.</summary>
    public bool SourceRunning { get; init; }

    /// <summary>How long its server keeps binary logs, in seconds; 0 for ever, null if unknown.</summary>
    public uint? KeepsLogsSeconds { get; init; }

    /// <summary>The transactions that its binary logs no longer contain (<see cref="RetentionFloor"/>). Empty if there are none; null if
    /// they are unknown or too many to report.</summary>
    public string? Floor { get; init; }

    /// <summary>The members whose database servers it cannot reach although they are up. The links to them are broken.</summary>
    public NameList Unreached { get; init; } = NameList.None;
}

/// <summary>A member, as this node sees it.</summary>
/// <param name="Facts">What it last reported about itself.</param>
/// <param name="Incarnation">The version of its facts. Only the member itself can raise it.</param>
/// <param name="Liveness">Its state according to failure detection.</param>
public sealed record Member(MemberFacts Facts, ulong Incarnation, Liveness Liveness)
{
    public string Name => Facts.Name;

    /// <summary>It is alive or suspect, and its database server is up.</summary>
    public bool HasServer => this is { Liveness: Liveness.Alive or Liveness.Suspect, Facts.MysqlUp: true };

    /// <summary>Its position can be trusted. During a resync it cannot.</summary>
    public bool IsTrustworthy => HasServer && Facts.Phase != Phase.Resyncing;
}

/// <summary>An immutable snapshot of the membership. Versions of different nodes cannot be compared.</summary>
/// <param name="Version">Increases with every change.</param>
/// <param name="Members">All known members by name, including this node and those that left recently.</param>
public sealed record View(long Version, ImmutableArray<Member> Members)
{
    /// <summary>Members that are known only from before the restart of this daemon. Their state may be outdated.</summary>
    public ImmutableArray<string> Remembered { get; init; } = [];

    /// <summary>The last schema step that all members have run. Unreachable members count too, because replication to a member that lacks a
    /// table stops at the first row of it.</summary>
    public int SchemaStep => Members.Where(m => m.Liveness != Liveness.Left).Select(m => m.Facts.SchemaStep).DefaultIfEmpty(1).Min();

    /// <summary>All members, also the unreachable ones, present certificates. Then no database server needs their addresses.</summary>
    public bool AllHaveCertificates => !Members.IsEmpty && Members.All(m => m.Liveness == Liveness.Left || m.Facts.HasCertificate);

    public Member? Find(string name) => Members.FirstOrDefault(m => m.Name == name);

    /// <summary>The other members whose positions can be trusted.</summary>
    public IEnumerable<Member> TrustworthyExcept(string name) => Members.Where(m => m.Name != name && m.IsTrustworthy);

    /// <summary>The other members whose copies of a write count. Those of a node that will leave soon do not.</summary>
    public IEnumerable<Member> HoldersExcept(string name) => TrustworthyExcept(name).Where(m => m.Facts.Phase != Phase.Leaving);

    /// <summary>The other members that serve.</summary>
    public IEnumerable<Member> ServingExcept(string name) => TrustworthyExcept(name).Where(m => m.Facts.Phase == Phase.Serving);

    /// <summary>The member is alive and has sent something to this daemon since its start.</summary>
    public bool HasHeard(string name) => Find(name) is { Liveness: Liveness.Alive } && !Remembered.Contains(name);
}
