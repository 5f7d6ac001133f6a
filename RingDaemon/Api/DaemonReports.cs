using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api;

/// <summary>Creates the responses of the API from what this daemon knows.</summary>
internal static class DaemonReports
{
    /// <summary>The report about this node.</summary>
    /// <param name="name">The name of this node.</param>
    /// <param name="view">The current members.</param>
    /// <param name="agent">The state of the agent.</param>
    /// <param name="own">The state of the database server.</param>
    /// <param name="join">The state while it joins.</param>
    /// <param name="position">The position of its server, just read; null if it was not read.</param>
    public static NodeReport Node(string name, View view, AgentReport agent, OwnServerWatch own, RingJoin join, string? position)
    {
        var identity = own.Identity;
        return new()
        {
            Name = name,
            State = States.Of(agent.Phase, view.Find(name)?.Liveness ?? Liveness.Alive),
            Phase = States.Of(agent.Phase),
            Serving = agent.Serving,
            Writable = agent.Writable && view.SchemaStep >= BoardSchema.Floor,
            Why = WhyNotServing(agent, join),
            Cause = agent.Condition is { Damage: not null, DefersResync: true } ? ProblemCause.DeferredResync : own.Cause,
            ServerId = identity?.ServerId ?? 0,
            Origin = identity?.Origin ?? "",
            Engine = identity?.Version ?? "",
            View = view.Version,
            Position = position,
            Source = agent.Source,
            Replication = States.Of(agent.Replica),
            LagSeconds = agent.Replica.LagSeconds,
            LastError = agent.Replica.LastError,
            MysqlUp = agent.Condition.MysqlFault is null,
            MysqlRuns = own.FaultBesidesTables is null,
            HoldsOtherRing = own.Data?.OtherRing is not null,
            MysqlFault = agent.Condition.MysqlFault,
            MysqlNeedsRestart = own.NeedsRestart,
            Disk = own.Disk,
            WebUp = agent.WebUp,
            Refused = join.Refusal ?? DataRefusal(own, join),
            Members = [.. view.Members.Select(m => new MemberState(m.Name, States.Of(m), m.Facts.ServerId, m.Facts.WebUp))],
            ReadOnly = agent.ReadOnly,
            PublicReadOnly = agent.ReadOnly is null || agent.Quorum.Holds ? agent.ReadOnly : agent.Quorum.Numbers,
            Draining = agent.OnItsWayOut,
            Quorum = agent.Quorum.ToString(),
            SchemaStep = view.SchemaStep,
            Tables = own.Tables,
            SessionRenewals = own.SessionRenewals,
        };
    }

    /// <summary>Explains why this node replicates from its source.</summary>
    /// <param name="name">The name of this node.</param>
    /// <param name="agent">The state of the agent.</param>
    /// <param name="join">The state while it joins.</param>
    /// <param name="view">The current members.</param>
    /// <param name="logs">How long each member can be away.</param>
    /// <param name="recent">The latest entries of the audit log, newest first.</param>
    public static ExplainReport Explain(
        string name,
        AgentReport agent,
        RingJoin join,
        View view,
        IReadOnlyList<LogOutlook> logs,
        IReadOnlyList<AuditEntry> recent
    ) =>
        new()
        {
            Name = name,
            Phase = States.Of(agent.Phase),
            Why = WhyNotServing(agent, join),
            Source = agent.Source,
            Wanted = agent.Plan.Source,
            Order = agent.Plan.Order,
            Considered = agent.Plan.Considered,
            Doing = agent.Doing,
            View = view.Version,
            LastError = agent.Replica.LastError,
            Quorum = agent.Quorum.ToString(),
            ReadOnly = agent.ReadOnly,
            Logs =
            [
                .. logs.Where(o => o.Name == name || o.AwaySince is not null)
                    .Select(o => $"{o.Name} {(o.AwaySince is null ? "" : "is ")}{o}"),
            ],
            Recent = recent,
            Links = agent.Plan.Links,
        };

    /// <summary>All members that this node knows.</summary>
    public static MembersReport Members(View view) => new(view.Version, [.. view.Members.Select(Member)]);

    private static MemberEntry Member(Member member)
    {
        var facts = member.Facts;
        return new()
        {
            Name = member.Name,
            State = States.Of(member),
            Liveness = States.Of(member.Liveness),
            Incarnation = member.Incarnation,
            Zone = facts.Zone,
            Place = facts.Place,
            Engine = facts.ServerVersion,
            ServerId = facts.ServerId,
            Origin = facts.Origin,
            Daemon = facts.DaemonUrl,
            Mysql = $"{HostName.InUrl(facts.MysqlHost)}:{facts.MysqlPort}",
            Web = facts.WebUrl,
            MysqlUp = facts.MysqlUp,
            WebUp = facts.WebUp,
            Source = facts.Source,
            Floor = facts.Floor,
            KeepsLogsSeconds = facts.KeepsLogsSeconds,
            Unreached = facts.Unreached.Names,
        };
    }

    /// <summary>Corruption counts only after joining, because a node with a new data folder still remembers it until then.</summary>
    private static string? DataRefusal(OwnServerWatch own, RingJoin join)
    {
        if (own is not { FaultBesidesTables: null, Data: { } data })
            return null;
        return join.HasJoined ? data.Fault : data.OtherRing;
    }

    private static string WhyNotServing(AgentReport agent, RingJoin join)
    {
        if (!join.HasJoined)
            return join.Doing;
        if (agent.Why.Length > 0 || agent.Serving)
            return agent.Why;
        return agent.OnItsWayOut ? "an operator is taking it out of service" : "waiting for its successor to replicate from it";
    }
}
