using System.Collections.Immutable;
using Connect.Node.Ring;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Ring;

/// <summary>The source that a node should have, computed from one view.</summary>
/// <param name="Order">All members that have not left, in ring order.</param>
/// <param name="Source">The nearest usable predecessor of this node, or null if there is none.</param>
/// <param name="Considered">The predecessors of this node, the nearest first, up to the source.</param>
public sealed record RingPlan(ImmutableArray<string> Order, string? Source, ImmutableArray<Candidate> Considered)
{
    /// <summary>The reported broken links and their consequence, as text; empty if all links work.</summary>
    public string Links { get; init; } = "";
}

/// <summary>
/// Chooses the source of a node: the nearest predecessor in the ring order (<see cref="RingOrder"/>) that can be used. All nodes with the
/// same view compute the same order, so their sources form one ring without any coordination. While views differ, the sources may not form
/// a ring. That is harmless, because GTIDs prevent that a transaction is applied twice.
/// </summary>
public static class RingPlanner
{
    /// <param name="view">The current members.</param>
    /// <param name="me">The name of this node.</param>
    /// <param name="current">The member from which it replicates now, or null.</param>
    /// <param name="objections">Problems that this node has found with other members, by name.</param>
    public static RingPlan Plan(View view, string me, string? current, IReadOnlyDictionary<string, string> objections)
    {
        var order = RingOrder.Of(view.Members.Where(m => m.Liveness != Liveness.Left), out var links);
        var before = order.PredecessorsOf(me).Select(name => view.Find(name)!).ToArray();
        var anyServing = before.Any(m => m.Facts.Phase is Phase.Serving or Phase.Leaving && FaultOf(m, objections) is null);
        var considered = ImmutableArray.CreateBuilder<Candidate>();
        foreach (var member in before)
        {
            var fault = FaultOf(member, objections)
                ?? (member.Facts.Phase == Phase.Joining && anyServing && member.Name != current ? "it is still catching up" : null);
            considered.Add(new(member.Name, fault is null, fault ?? "the nearest usable predecessor"));
            if (fault is null)
                return new(order, member.Name, considered.ToImmutable()) { Links = links };
        }
        return new(order, null, considered.ToImmutable()) { Links = links };
    }

    private static string? FaultOf(Member member, IReadOnlyDictionary<string, string> objections) =>
        member switch
        {
            { Liveness: Liveness.Unreachable } => "it is unreachable",
            { Facts.MysqlUp: false } => "its database server is down or out of service",
            { Facts.Phase: Phase.Maintenance } => "it is in maintenance",
            { Facts.Phase: Phase.Resyncing } => "its data is being repaired",
            _ => objections.GetValueOrDefault(member.Name),
        };
}
