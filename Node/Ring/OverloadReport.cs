using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>The requests that a board has turned away in the last <see cref="Seconds"/>, by who sent them
/// (docs/operate/overload.md).</summary>
public sealed record OverloadReport
{
    /// <summary>Longer than the pauses between the refusals of a crowd, and short enough to describe the present.</summary>
    public const int Seconds = 20;

    /// <summary>A longer wait is no short peak.</summary>
    private const int MaxMemberWaitSeconds = 3;

    /// <summary>Also people who wanted to sign in.</summary>
    public long Members { get; init; }

    public long Guests { get; init; }

    public long Crawlers { get; init; }

    /// <summary>Guests and crawlers that HAProxy has answered itself.</summary>
    public long AtBalancer { get; init; }

    /// <summary>The requests of guests and crawlers that were in no cache, and got their turn.</summary>
    public long Served { get; init; }

    /// <summary>The longest time that a member has waited for a turn.</summary>
    public double MemberWaitSeconds { get; init; }

    /// <summary>All refused requests but those of members.</summary>
    [JsonIgnore]
    public long Others => Guests + Crawlers + AtBalancer;

    [JsonIgnore]
    public bool HurtsMembers => Members > 0 || MemberWaitSeconds >= MaxMemberWaitSeconds;
}
