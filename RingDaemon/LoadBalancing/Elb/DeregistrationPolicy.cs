using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>Decides whether a member that should get no traffic is deregistered now. A mistake costs more than with HAProxy, because a
/// target needs many seconds to return. A target that stays registered loses its traffic when it fails the health check.</summary>
internal static class DeregistrationPolicy
{
    /// <param name="view">The members as this node sees them.</param>
    /// <param name="me">The name of this node.</param>
    /// <param name="member">The member that should get no traffic.</param>
    /// <param name="state">The state of its target.</param>
    /// <param name="others">The states of all other targets.</param>
    /// <param name="hasReturned">This node has deregistered this incarnation before. So the member runs and has registered again.</param>
    public static bool Allows(View view, string me, Member member, TargetState state, TargetState[] others, bool hasReturned)
    {
        var fails = state is TargetState.Unhealthy or TargetState.Unused;
        // No healthy target would be left. A target group then uses all its targets, so only those that are gone are removed.
        if (!others.Contains(TargetState.Healthy))
        {
            var isGone = member.Liveness is Liveness.Unreachable or Liveness.Left;
            return isGone && fails && !hasReturned && others.Any(o => o != TargetState.Absent);
        }
        if (member.Name == me || member.Liveness == Liveness.Left || fails)
            return true;
        // The load balancer does not confirm the failure. It may be a partition, and its sides must not remove each other.
        return !hasReturned && SeesMajority(view);
    }

    private static bool SeesMajority(View view) =>
        2 * view.Members.Count(m => m.Liveness == Liveness.Alive) > view.Members.Count(m => m.Liveness != Liveness.Left);
}
