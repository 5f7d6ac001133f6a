using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Membership;

/// <summary>The request of a node that wants to join. It is encrypted with the cluster's key, so the sender belongs to the
/// cluster.</summary>
/// <param name="Clock">The time on its clock, UTC.</param>
/// <param name="HoldsRing">The id of the ring whose data its server has, or null if the server is empty.</param>
public sealed record JoinRequest(
    string Name,
    Engine Engine,
    string EngineVersion,
    uint ServerId,
    string Origin,
    string DaemonUrl,
    DateTimeOffset Clock,
    string? HoldsRing
)
{
    /// <inheritdoc cref="MemberFacts.HasCertificate"/>
    public bool HasCertificate { get; init; }

    /// <summary>The last schema step of its release; 0 if that is too old to say.</summary>
    public int SchemaStep { get; init; }
}

/// <summary>The member's answer.</summary>
/// <summary>The answer to a request to join.</summary>
/// <param name="Refusal">Why the node may not join, and what to do; null if it may.</param>
/// <param name="NotNow">Why the question cannot be answered yet. The node asks again.</param>
/// <param name="RingId">The id of the ring; null if the ring was not created yet.</param>
/// <param name="Donor">A serving member to copy data from.</param>
public sealed record JoinReply(string? Refusal, string? NotNow, string? RingId, MemberFacts? Donor);

/// <summary>Decides whether a node may join. Pure.</summary>
public static class Admission
{
    /// <summary>With a larger difference, the order of posts would be wrong, and members would reject each other's packets.</summary>
    public static readonly TimeSpan MaxClockDifference = TimeSpan.FromSeconds(30);

    /// <summary>The answer of the member <paramref name="me"/>.</summary>
    /// <param name="request">The request.</param>
    /// <param name="view">The members that it knows.</param>
    /// <param name="me">Its name.</param>
    /// <param name="ringId">The id of its ring, or null.</param>
    /// <param name="now">The time on its clock.</param>
    /// <param name="executed">Its position, which shows every origin that ever wrote.</param>
    /// <param name="minority">Why no new member is accepted now; null if one is. With <c>minority: readonly</c>, a new member could turn
    /// the smaller side of a partition into the larger one.</param>
    public static JoinReply Judge(
        JoinRequest request,
        View view,
        string me,
        string? ringId,
        DateTimeOffset now,
        GtidSet executed,
        string? minority
    )
    {
        if (view.Find(me) is not { } asked)
            return new(null, $"{me} is not in the ring itself yet", null, null);
        if (minority is not null && !IsMember(request, view))
            return new(null, $"{me} accepts no new members now: {minority}, fewer than a majority", ringId, null);
        if (Refuse(request, view, asked.Facts, ringId, now, executed) is { } refusal)
            return new(refusal, null, ringId, null);
        var donor = view.Members.FirstOrDefault(m =>
            m is { Liveness: Liveness.Alive, Facts: { Phase: Phase.Serving, MysqlUp: true } } && m.Name != request.Name
        );
        return donor is null || ringId is null ? new(null, "no member serves yet", ringId, null) : new(null, null, ringId, donor.Facts);
    }

    /// <summary>A member that returns without its data already counts as a member, so it does not change which side is larger. Without this
    /// exception, the last of two nodes could never become writable again.</summary>
    private static bool IsMember(JoinRequest request, View view) =>
        view.Find(request.Name) is { Liveness: not Liveness.Left } former && former.Facts.DaemonUrl == request.DaemonUrl;

    /// <param name="request">The request.</param>
    /// <param name="view">The known members.</param>
    /// <param name="me">The member that answers.</param>
    /// <param name="ringId">The id of its ring, or null.</param>
    /// <param name="now">The time on its clock.</param>
    /// <param name="executed">Its position, which shows every origin that ever wrote.</param>
    /// <returns>Why the node may not join, and the next step; null if it may.</returns>
    public static string? Refuse(JoinRequest request, View view, MemberFacts me, string? ringId, DateTimeOffset now, GtidSet executed)
    {
        if (request.Engine != me.Engine)
            return $"this ring runs on {me.ServerVersion}, {request.Name} on {request.EngineVersion}: the two database servers number "
                + $"transactions differently, so they cannot replicate. Set database:engine to {me.Engine} and install that server.";
        var difference = (request.Clock - now).Duration();
        if (difference > MaxClockDifference)
            return $"the clocks of {request.Name} and {me.Name} differ by {difference.TotalSeconds:0} s; at most "
                + $"{MaxClockDifference.TotalSeconds:0} s are allowed. Set the clock (chrony, timedatectl set-ntp true) and join again.";
        if (request.HoldsRing is { } other && other != ringId)
            return $"the server of {request.Name} holds the data of another ring ({other}, this one is {ringId ?? "not created yet"}). "
                + "Give the node an empty server.";
        if (
            view.Find(request.Name) is { Liveness: Liveness.Alive or Liveness.Suspect } sameName
            && sameName.Facts.Origin != request.Origin
            && sameName.Facts.DaemonUrl != request.DaemonUrl
        ) // at the same address it is the same node, which was restarted
            return $"a member named {request.Name} is alive in this ring. Choose another name, or stop that one first.";
        // An empty server has no right to its earlier identity, and a copied option file has the identity of another server.
        var isNew = request.HoldsRing is null;
        if (
            view.Members.FirstOrDefault(m =>
                (m.Facts.ServerId == request.ServerId || m.Facts.Origin == request.Origin) && (isNew || m.Facts.Origin != request.Origin)
            ) is
            { } sameId
        )
            return $"server id {request.ServerId} is or was used by {sameId.Name}, and an id is never used twice. "
                + $"Give the server the id {NextServerId(view)}.";
        if (isNew && !executed.Only(request.Origin).IsEmpty)
            return $"the origin {request.Origin} was already used by another server, and an id is never used twice. "
                + $"Give the server the id {NextServerId(view)}.";
        return null;
    }

    /// <summary>An id that no known member has or had.</summary>
    public static uint NextServerId(View view) => view.Members.Select(m => m.Facts.ServerId).DefaultIfEmpty(0u).Max() + 1;
}
