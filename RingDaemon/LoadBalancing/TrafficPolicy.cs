using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.LoadBalancing;

/// <summary>The states that one node sets in the load balancer: its own, and those of the dead members between it and the next alive member
/// before it. So exactly one node is responsible for each member, without an election, and the two sides of a partition do not both remove
/// the same members.</summary>
public static class TrafficPolicy
{
    /// <param name="view">The current members.</param>
    /// <param name="order">The ring order.</param>
    /// <param name="me">The name of this node.</param>
    /// <param name="onItsWayOut">An operator is taking this node out of service. It gets no new readers, even while other nodes still need
    /// its data.</param>
    /// <param name="followed">Whether another node replicates from this one, or there is none that could.</param>
    /// <param name="readOnly">This node sees too few members to accept posts. It cannot know which members are dead, so it sets only its
    /// own state.</param>
    /// <returns>The state of each member for which this node is responsible.</returns>
    public static IReadOnlyDictionary<string, TrafficState> Wanted(
        View view,
        IReadOnlyList<string> order,
        string me,
        bool onItsWayOut,
        bool followed,
        bool readOnly = false
    )
    {
        var wanted = new SortedDictionary<string, TrafficState>(StringComparer.Ordinal);
        if (view.Find(me) is not { } self)
            return wanted;
        wanted[me] = StateOf(self, onItsWayOut, followed);
        if (readOnly)
            return wanted;
        foreach (var dead in order.PredecessorsOf(me).TakeWhile(name => view.Find(name) is { Liveness: Liveness.Unreachable }))
            wanted[dead] = TrafficState.Maintenance;
        // A departed member has no neighbours, so every node sets its state.
        foreach (var gone in view.Members.Where(m => m.Liveness == Liveness.Left && m.Name != me))
            wanted[gone.Name] = TrafficState.Maintenance;
        return wanted;
    }

    /// <summary>The state that a member sets for itself. The parameters are those of <see cref="Wanted"/>.</summary>
    public static TrafficState StateOf(Member self, bool onItsWayOut, bool followed) =>
        self switch
        {
            { Liveness: Liveness.Left } => TrafficState.Maintenance,
            { Facts: { MysqlUp: true, WebUp: true } } when onItsWayOut => TrafficState.Drain,
            { Facts: { MysqlUp: true, WebUp: true, Phase: Phase.Serving } } when followed => TrafficState.Ready,
            _ => TrafficState.Maintenance,
        };
}
