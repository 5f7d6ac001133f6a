using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api;

/// <summary>Creates the status of the ring from the answers of the members.</summary>
public static class RingStatus
{
    /// <summary>
    /// Combines the answers of the members. The ring is closed only if following <c>source</c> from any alive node visits every alive node
    /// once, and replication runs on each of these links. A single node is a closed ring.
    /// </summary>
    public static RingReport Of(
        string board,
        View view,
        IReadOnlyList<string> order,
        IReadOnlyDictionary<string, NodeReport> answers,
        IReadOnlyList<Backend> balanced,
        bool converged
    )
    {
        var nodes = order
            .Select(name => view.Find(name)!)
            .Select(m => NodeOf(m, answers.GetValueOrDefault(m.Name), balanced.FirstOrDefault(b => b.Node == m.Name)))
            .ToArray();
        return new()
        {
            Board = board,
            Ring = new(IsClosed(nodes), [.. order], view.Version),
            Converged = converged,
            Nodes = nodes,
        };
    }

    private static NodeStatus NodeOf(Member member, NodeReport? answer, Backend? backend)
    {
        var facts = member.Facts;
        var lost = member.Liveness == Liveness.Unreachable;
        return new()
        {
            Name = member.Name,
            // A member that answers reports its own state. For the others, only the last known state is available.
            State = answer is { State: not NodeState.Suspect and not NodeState.Unreachable } ? answer.State : States.Of(member),
            Engine = facts.ServerVersion,
            Source = answer is null ? facts.Source : answer.Source,
            Replication = answer?.Replication ?? LastKnownReplication(facts, lost),
            ReplicationError = answer?.LastError,
            LagSeconds = answer?.LagSeconds,
            Mysql = new(facts.MysqlHost, facts.MysqlPort, answer is null ? facts.MysqlUp && !lost : answer.MysqlUp || answer.MysqlRuns),
            Web = new(facts.WebUrl, answer?.WebUp ?? (facts.WebUp && !lost)),
            Daemon = new(facts.DaemonUrl, answer is not null),
            ServerId = answer?.ServerId ?? facts.ServerId,
            InLoadBalancer = backend is { TakesTraffic: true },
            WhyNoTraffic = backend is { TakesTraffic: false, Why.Length: > 0 } ? backend.Why : null,
            Writable = answer?.Writable ?? false,
            Why = answer?.Why ?? (lost ? "it is off, stopped or frozen, or the network to it is broken" : "its daemon does not answer"),
            Cause = answer?.Cause ?? ProblemCause.Unknown,
            ReadOnly = answer?.ReadOnly,
            Draining = answer?.Draining ?? false,
            JoinsAsPlanned = answer?.JoinsAsPlanned ?? false,
            Zone = facts.Zone,
            Acknowledge = answer?.Acknowledge,
            Minority = answer?.Minority,
            Position = answer?.Position,
            Compared = answer?.Compared,
            MysqlNeedsRestart = answer?.MysqlNeedsRestart ?? false,
            Disk = answer?.Disk,
            Foreign = answer?.Foreign,
            UsesSecondSource = answer?.UsesSecondSource,
            SecondSource = answer?.SecondSource,
        };
    }

    private static ReplicationState LastKnownReplication(MemberFacts facts, bool lost)
    {
        if (lost)
            return ReplicationState.Unknown;
        return facts.SourceRunning ? ReplicationState.Running : ReplicationState.Stopped;
    }

    /// <summary>Adds what still answers on members whose daemons do not.</summary>
    public static RingReport WithSilent(this RingReport report, IReadOnlyDictionary<string, SilentMember> silent) =>
        report with
        {
            Nodes =
            [
                .. report.Nodes.Select(n =>
                    n.Daemon.Up || silent.GetValueOrDefault(n.Name) is not { } found
                        ? n
                        : n with
                        {
                            Mysql = n.Mysql with { Up = found.Mysql },
                            Web = n.Web with { Up = found.Web },
                            Why = found.Mysql || found.Web ? "its daemon does not answer" : n.Why,
                        }
                ),
            ],
        };

    /// <summary>Adds a member whose daemon runs, but did not answer. What a check has found out about the same link is more
    /// exact.</summary>
    /// <param name="missing">What <see cref="MissingReport"/> has found.</param>
    /// <param name="me">The node that has asked.</param>
    public static RingReport WithUnreached(this RingReport report, RingProblem missing, string me)
    {
        bool IsLink(RingProblem found) => found.Node == missing.Node && ProblemKind.Of(found.Problem) == ProblemKind.NotReached;
        RingProblem[] links = [.. report.Problems.Concat(report.Warnings).Where(IsLink).DistinctBy(found => found.Problem)];
        var cause = Array.Find(links, found => found.Problem == ProblemKind.NotReached.With(me).Name) ?? missing;
        var causes = links.Union([cause]).Select(found => found with { IsCause = true });
        return report with
        {
            Problems = [.. report.Problems.Where(found => !IsLink(found)), .. causes],
            Warnings = [.. report.Warnings.Where(found => !IsLink(found))],
            Nodes =
            [
                .. report.Nodes.Select(n => n.Name == cause.Node ? n with { Daemon = n.Daemon with { Up = true }, Why = cause.Reason } : n),
            ],
        };
    }

    /// <summary>The status of this node before it has joined. Gossip does not know it yet.</summary>
    public static NodeStatus Outsider(NodeSettings settings, NodeReport answer) =>
        new()
        {
            Name = answer.Name,
            State = answer.State,
            Engine = answer.Engine,
            Source = answer.Source,
            Replication = answer.Replication,
            Mysql = new(settings.Database.Host, settings.Database.Port, answer.MysqlUp || answer.MysqlRuns),
            Web = new(settings.Web.Url, answer.WebUp),
            Daemon = new(settings.Daemon.Url, true),
            ServerId = answer.ServerId,
            Why = answer.Why,
            Cause = answer.Cause,
            Zone = settings.Zone,
            Acknowledge = answer.Acknowledge,
            Minority = answer.Minority,
            Position = answer.Position,
            MysqlNeedsRestart = answer.MysqlNeedsRestart,
            Disk = answer.Disk,
            Foreign = answer.Foreign,
        };

    /// <summary>
    /// The status as a node reports it that has not joined: the answer of a member, with this node added. If none of the nodes that
    /// answered has joined, the status contains all of them.
    /// </summary>
    public static RingReport FromOutside(string board, NodeStatus me, IReadOnlyList<RingReport> answers)
    {
        if (answers.Where(a => a.Ring.View > 0).MaxBy(a => a.Nodes.Count) is not { } ring)
        {
            var waiting = answers.SelectMany(a => a.Nodes).Append(me).DistinctBy(n => n.Name);
            NodeStatus[] sorted = [.. waiting.OrderBy(n => n.Name, StringComparer.Ordinal)];
            return new()
            {
                Board = board,
                Ring = new(false, [.. sorted.Select(n => n.Name)], 0),
                Nodes = sorted,
            };
        }
        if (ring.Nodes.FirstOrDefault(n => n.Name == me.Name) is not { } known)
            return ring with { Nodes = [.. ring.Nodes, me] };
        var present = me with { InLoadBalancer = known.InLoadBalancer, Logs = known.Logs };
        return ring with { Nodes = [.. ring.Nodes.Select(n => n == known ? present : n)] };
    }

    /// <summary>The nodes that served before a planned join still form a ring.</summary>
    public static bool IsClosedBesidesJoins(this RingReport report) =>
        report.Nodes.Any(n => n.JoinsAsPlanned) && IsClosed([.. report.Nodes.Where(n => !n.JoinsAsPlanned)]);

    private static bool IsClosed(IReadOnlyList<NodeStatus> nodes) =>
        RingLinks.AreClosed(
            nodes
                .Where(n => n.State == NodeState.Alive)
                .ToDictionary(n => n.Name, n => n.Replication == ReplicationState.Running ? n.Source : null)
        );

    /// <summary>The union of all positions; null if one of them is unknown.</summary>
    public static GtidSet? UnionOf(Engine engine, IEnumerable<NodeReport> answers)
    {
        var all = GtidSet.Empty(engine);
        foreach (var answer in answers)
        {
            if (answer.Position is null)
                return null;
            all = all.Union(GtidSet.Parse(engine, answer.Position));
        }
        return all;
    }
}
