using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>Decides which members get traffic from a load balancer that only this node controls. It applies the rules of each member to
/// what the member reports by gossip. The load balancer's health check finds the rest, like lag and draining. Pure.</summary>
internal sealed class MemberTraffic(string me)
{
    private Dictionary<string, SuccessorRule> _successors = [];

    /// <param name="own">The state of this node; null if it is not a member yet.</param>
    /// <returns>The state of each member.</returns>
    public IReadOnlyDictionary<string, TrafficState> Judge(TimeSpan now, View view, TrafficState? own)
    {
        _successors = view.Members.ToDictionary(m => m.Name, m => _successors.GetValueOrDefault(m.Name) ?? new(m.Name));
        var wanted = new SortedDictionary<string, TrafficState>(StringComparer.Ordinal);
        foreach (var member in view.Members.Where(m => m.Name != me))
        {
            var successor = _successors[member.Name];
            successor.Judge(now, view, member.Facts.Phase, member.Facts.SourceRunning ? member.Facts.Source : null);
            wanted[member.Name] =
                member.Liveness == Liveness.Unreachable
                    ? TrafficState.Maintenance
                    : TrafficPolicy.StateOf(member, onItsWayOut: false, successor.IsFollowed);
        }
        if (own is { } state)
            wanted[me] = state;
        return wanted;
    }
}
