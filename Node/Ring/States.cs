using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>The state of a node, as operators see it.</summary>
[JsonConverter(typeof(WordConverter<NodeState>))]
public enum NodeState
{
    /// <summary>A state of a newer version.</summary>
    Unknown,

    /// <summary>It is catching up, or its data is being repaired. It is not yet a source for others.</summary>
    Joining,

    /// <summary>It is a part of the ring.</summary>
    Alive,

    /// <summary>It did not answer lately. Other nodes are still asked about it.</summary>
    Suspect,

    /// <summary>It does not answer, and the ring is closed without it.</summary>
    Unreachable,

    /// <summary>An operator took it out of service for a while. It still replicates.</summary>
    Maintenance,

    /// <summary>It is being drained, and then leaves the ring permanently.</summary>
    Leaving,

    /// <summary>It has left the ring permanently.</summary>
    Left,
}

/// <summary>The phase that a node reports itself. <see cref="NodeState"/> also contains what the other nodes report.</summary>
[JsonConverter(typeof(WordConverter<NodePhase>))]
public enum NodePhase
{
    /// <summary>A phase of a newer version.</summary>
    Unknown,

    /// <summary>It is catching up.</summary>
    Joining,

    /// <summary>It is in the ring.</summary>
    Serving,

    /// <summary>An operator took it out of service for a while.</summary>
    Maintenance,

    /// <summary>It is being drained, and then leaves the ring permanently.</summary>
    Leaving,

    /// <summary>Its data is being repaired.</summary>
    [JsonStringEnumMemberName("mending")]
    Resyncing,
}

/// <summary>The state of a member according to failure detection.</summary>
[JsonConverter(typeof(WordConverter<MemberLiveness>))]
public enum MemberLiveness
{
    /// <summary>A word of a newer version.</summary>
    Unknown,

    /// <summary>It answers.</summary>
    Alive,

    /// <summary>It did not answer lately.</summary>
    Suspect,

    /// <summary>It does not answer.</summary>
    Unreachable,

    /// <summary>It has left the ring permanently.</summary>
    Left,
}

/// <summary>The state of a node's replication from its source.</summary>
[JsonConverter(typeof(WordConverter<ReplicationState>))]
public enum ReplicationState
{
    /// <summary>The node does not answer, or this is a state of a newer version.</summary>
    Unknown,

    /// <summary>It has no source.</summary>
    None,

    /// <summary>Both replication threads run.</summary>
    Running,

    /// <summary>It cannot reach its source, and tries again.</summary>
    Connecting,

    /// <summary>A replication thread has stopped.</summary>
    Stopped,
}

/// <summary>The kind of load balancer in front of the boards.</summary>
[JsonConverter(typeof(WordConverter<LoadBalancerKind>))]
public enum LoadBalancerKind
{
    /// <summary>A kind of a newer version.</summary>
    Unknown,

    /// <summary>There is none. People use a node's own address.</summary>
    None,

    /// <summary>HAProxy.</summary>
    Haproxy,

    /// <summary>A target group of AWS Elastic Load Balancing.</summary>
    Elbv2,

    /// <summary>A Classic Load Balancer of AWS.</summary>
    [JsonStringEnumMemberName("elb-classic")]
    ElbClassic,
}

/// <summary>Whether a node that is away can still catch up from binary logs when it comes back.</summary>
[JsonConverter(typeof(WordConverter<LogsLeft>))]
public enum LogsLeft
{
    /// <summary>A word of a newer version.</summary>
    Unknown,

    /// <summary>It can, and for a while yet.</summary>
    [JsonStringEnumMemberName("Enough")]
    Enough,

    /// <summary>It can, but less than a quarter of the time for which the logs are kept is left.</summary>
    [JsonStringEnumMemberName("Soon")]
    Soon,

    /// <summary>It cannot: no serving node has the logs any more. Missing rows are copied instead.</summary>
    [JsonStringEnumMemberName("None")]
    None,
}
