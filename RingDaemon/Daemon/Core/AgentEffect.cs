using Connect.Node.Database;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>An action that <see cref="AgentCore"/> requests.</summary>
public abstract record AgentEffect
{
    /// <summary>Change the own server's source. Ends with <see cref="AgentInput.SourceChanged"/>.</summary>
    public sealed record ChangeSource(RingEffect Change) : AgentEffect;

    /// <summary>Discard the position that this node had to reach. The next comparison sets a new one.</summary>
    public sealed record ForgetGoal : AgentEffect;

    /// <summary>Compare the own server with these members. Ends with <see cref="AgentInput.Compared"/>.</summary>
    /// <param name="Others">The members to ask.</param>
    /// <param name="Source">The member from which this node replicates, or null.</param>
    /// <param name="Gaps">As <see cref="ServerHistory.Gaps"/>.</param>
    /// <param name="Apart">As <see cref="RingPlan.Apart"/>.</param>
    public sealed record Compare(Member[] Others, string? Source, GtidSet? Gaps, IReadOnlyCollection<string> Apart) : AgentEffect;

    /// <summary>Ask whether one of these members has all data of this node. Ends with <see cref="AgentInput.CopyChecked"/>.</summary>
    /// <param name="Log">Where the own log ended at the last check; null if that is unknown.</param>
    public sealed record CheckCopy(Member[] Others, LogEnd? Log) : AgentEffect;

    /// <summary>Start a resync with this donor, or alone. Ends with <see cref="AgentInput.ResyncEnded"/>.</summary>
    public sealed record Resync(Damage Damage, Member? Donor, ServerHistory? History) : AgentEffect;

    /// <summary>Make every member copy the rows that it lacks from the others.</summary>
    public sealed record RepairAll : AgentEffect;

    /// <summary>The server has caught up, which completes a resync. Delete its stored state, if there is one.</summary>
    public sealed record ResyncCompleted : AgentEffect;

    /// <summary>Allow or forbid the board to write to the own server. Ends with <see cref="AgentInput.WritesChanged"/>.</summary>
    public sealed record AllowWrites(bool Wanted) : AgentEffect;

    /// <summary>Save this before the next action.</summary>
    public sealed record SaveHistory(ServerHistory History) : AgentEffect;

    /// <summary>Leave the ring permanently.</summary>
    public sealed record Leave : AgentEffect;

    /// <summary>Report this state of the node to the other members.</summary>
    /// <param name="Gaps">As <see cref="ServerHistory.Gaps"/>.</param>
    public sealed record Announce(
        Phase Phase,
        bool MysqlUp,
        bool WebUp,
        string? Source,
        bool SourceRunning,
        NameList Unreached,
        string? Gaps
    ) : AgentEffect;

    /// <summary>Watch all services of this member from now on; null for none.</summary>
    public sealed record WatchMember(Member? Member) : AgentEffect;

    /// <summary>Ask the database server of this member for a long answer. Ends with <see cref="AgentInput.LinkProbed"/>.</summary>
    public sealed record ProbeLink(Member Member) : AgentEffect;

    public sealed record SignOfLife(string Member) : AgentEffect;

    public sealed record HardEvidence(string Member, ulong Incarnation, string Why) : AgentEffect;

    /// <summary>Set the members whose copies count for an acknowledgement.</summary>
    public sealed record SetPeers(View View, Member[] Usable) : AgentEffect;

    /// <summary>Set the states in the load balancer.</summary>
    /// <param name="States">The states by name of the member.</param>
    /// <param name="View">The current members.</param>
    /// <param name="Reserve">This node is read-only. It gets traffic only while no other node does (<see
    /// cref="LoadBalancing.ReadOnlyTraffic"/>).</param>
    public sealed record SetTraffic(IReadOnlyDictionary<string, TrafficState> States, View View, bool Reserve) : AgentEffect;

    /// <summary>Remove this member from the load balancer at once.</summary>
    public sealed record RemoveFromTraffic(string Member) : AgentEffect;

    public sealed record Audit(string Action, string Evidence, string Outcome) : AgentEffect;
}
