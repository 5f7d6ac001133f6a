using System.Collections.Immutable;

namespace Connect.RingDaemon.Membership;

/// <summary>The purpose of a packet.</summary>
public enum Verb
{
    /// <summary>Requests an ack. <c>About</c> is the intended receiver, because an address may have a new owner.</summary>
    Ping,

    /// <summary>The answer to a ping, with its sequence number.</summary>
    Ack,

    /// <summary>Requests a ping to <c>About</c>.</summary>
    PingRequest,

    /// <summary>The requested ping got no answer. This shows the requester that its own network works.</summary>
    Nack,

    /// <summary>Contains only rumours.</summary>
    Gossip,
}

/// <summary>One packet between daemons.</summary>
/// <param name="Sequence">A random number, so that an old ack proves nothing.</param>
/// <param name="From">The name of the sender.</param>
/// <param name="About">The member that a ping, or the request for one, is for; empty otherwise.</param>
/// <param name="Rumours">The rumours in this packet, as many as fit.</param>
public sealed record Message(Verb Verb, ulong Sequence, string From, string About, ImmutableArray<Rumour> Rumours);

/// <summary>A claim about one member.</summary>
/// <param name="Incarnation">The incarnation of the member that the claim is about. Only the member itself can raise it.</param>
/// <param name="From">The member that makes the claim. Independent confirmations shorten a suspicion.</param>
public sealed record Rumour(Liveness Claim, string Subject, ulong Incarnation, string From)
{
    /// <summary>The member was declared dead because of a refused connection, not because of missing answers.</summary>
    public bool Hard { get; init; }

    /// <summary>What an <see cref="Liveness.Alive"/> member reports about itself; null in all other claims.</summary>
    public MemberFacts? Facts { get; init; }

    public static Rumour Alive(MemberFacts facts, ulong incarnation) =>
        new(Liveness.Alive, facts.Name, incarnation, facts.Name) { Facts = facts };
}

/// <summary>The state of one member: in a full exchange, in the stored list, and in the core.</summary>
/// <param name="FactsIncarnation">The incarnation that reported <paramref name="Facts"/>. It is lower than <paramref name="Incarnation"/>
/// if only a claim about the newer one was received.</param>
/// <param name="Hard">See <see cref="Rumour.Hard"/>.</param>
public sealed record MemberReport(MemberFacts Facts, ulong FactsIncarnation, ulong Incarnation, Liveness Liveness, bool Hard)
{
    public string Name => Facts.Name;

    /// <summary>Adds or replaces a member that was heard outside gossip. Every claim of gossip about it counts as newer.</summary>
    public static ImmutableArray<MemberReport> Add(ImmutableArray<MemberReport> known, MemberFacts member) =>
        [.. known.Where(report => report.Name != member.Name), new(member, 1, 1, Liveness.Alive, Hard: false)];
}
