using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Api;

/// <summary>Judges whether the ring is healthy. This is the only place that does: <c>status</c>, <c>topology</c>, <c>explain</c>, the exit
/// codes, the metrics and the board's console show its findings.</summary>
public static class RingHealth
{
    private const string RestoreBackup = "no node has these rows, so restore a backup";

    /// <summary>Adds problems and warnings to a report that may already have some.</summary>
    /// <param name="report">The answers of the members.</param>
    /// <param name="balancerFault">Why people cannot reach the board through the load balancer; null if they can.</param>
    /// <param name="commands">Formats the commands for this ring.</param>
    /// <param name="balancerNode">The node whose machine has that load balancer; null if all nodes share it.</param>
    public static RingReport Judged(this RingReport report, string? balancerFault, RingCommands commands, string? balancerNode = null)
    {
        // A check runs once a second, so it can be late to notice that posts can be written again.
        var writing = report
            .Nodes.Where(n => n is { Writable: true, CannotWrite: null })
            .Select(n => n.Name)
            .ToHashSet(StringComparer.Ordinal);
        var causes = report.Problems.Where(p => p.IsCause).Select(p => p.Node).ToHashSet(StringComparer.Ordinal);
        RingProblem[] checks =
        [
            .. report
                .Problems.Where(p => p.Problem != RingProblem.CannotWrite || !writing.Contains(p.Node))
                .Where(p => p.IsCause || !causes.Contains(p.Node)),
        ];
        bool IsKnown(RingProblem found) => Array.Exists(checks, c => (c.Node, c.Problem) == (found.Node, found.Problem));
        // A node that an operator took out of service cannot make the ring unhealthy.
        var outside = report.Nodes.Where(n => n.IsOutOnPurpose()).Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        RingProblem[] ofNodes =
        [
            .. checks
                .Where(p => !outside.Contains(p.Node))
                .Select(p => IsLostEverywhere(p, report) ? p with { Fix = RestoreBackup, Order = null } : p),
            .. report
                .Nodes.Where(n => !n.IsOutOnPurpose() && !IsExplained(n, checks))
                .SelectMany(n => ProblemsOf(n, commands))
                .Where(p => !IsKnown(p)),
        ];
        RingProblem[] problems =
        [
            .. OfLoadBalancer(report, balancerFault, balancerNode, commands),
            .. ofNodes,
            // Rows of tables with different definitions cannot be compared, and a repair would damage them.
            .. Array.Exists(checks, p => p.Problem == TableDifferences.Problem)
                ? []
                : OfRows(report.Nodes.Where(n => !n.IsOutOnPurpose()), commands),
            .. OfRing(report, commands),
        ];
        // A node with a problem gets no traffic because of it, and needs no second message.
        var explained = ofNodes.Select(p => p.Node).ToHashSet(StringComparer.Ordinal);
        RingProblem[] warnings =
        [
            .. checks.Where(p => outside.Contains(p.Node)),
            .. report.Warnings,
            .. report.Nodes.SelectMany(n => WarningsOf(n, explained.Contains(n.Name) ? null : report.LoadBalancer, commands)),
            .. AwayForLong(report.Nodes),
            .. OddMinority(report.Nodes),
            .. ZoneWarnings.Of(report.Nodes),
            .. TooFewNodes(report, commands),
        ];
        RingProblem[] marked = [.. problems.Select(p => p with { IsPlanned = PlannedJoin.Explains(p, report) })];
        return report with { Healthy = problems.Length == 0, Problems = marked, Warnings = warnings };
    }

    private static bool IsOutOnPurpose(this NodeStatus node) => node.State is NodeState.Maintenance or NodeState.Leaving or NodeState.Left;

    private static bool WaitsInMaintenance(this NodeStatus node) => node.Cause == ProblemCause.DeferredResync;

    /// <summary>Every member reports the same deleted rows, so <c>repair</c> has no node to copy them from.</summary>
    private static bool IsLostEverywhere(RingProblem problem, RingReport report) =>
        ProblemKind.Of(problem.Problem) == ProblemKind.RowsDeleted
        && report
            .Nodes.Where(n => n.State != NodeState.Left)
            .All(n => report.Problems.Any(p => p.Node == n.Name && p.Problem == problem.Problem));

    /// <summary>The node's own checks have found why it is out of service, and how to fix that.</summary>
    private static bool IsExplained(NodeStatus node, IReadOnlyList<RingProblem> found) =>
        found
            .Where(p => p.Node == node.Name)
            .Any(p => p.IsCause || (node.State != NodeState.Alive && (p.Problem == HeartbeatReport.LagProblem || IsReason(p, node))));

    private static bool IsReason(RingProblem problem, NodeStatus node) =>
        problem.Cause != ProblemCause.Unknown && problem.Cause == node.Cause;

    private static IEnumerable<RingProblem> OfLoadBalancer(RingReport report, string? fault, string? node, RingCommands commands)
    {
        if (report.LoadBalancer.Kind == LoadBalancerKind.None)
            yield break;
        if (fault is not null && report.Problems.Any(p => p.Node == node && p.Problem == ProblemKind.OwnBalancerDown.Name))
            yield break;
        var isElb = report.LoadBalancer.Kind is LoadBalancerKind.Elbv2 or LoadBalancerKind.ElbClassic;
        if (fault is not null)
            yield return new("", ProblemKind.BalancerDown, fault, isElb ? RingCommands.CheckElb : commands.StartLoadBalancer(node));
        else if (report.LoadBalancer.Stale)
            yield break;
        else if (report.Nodes.FirstOrDefault(n => n.State == NodeState.Alive) is { } alive && !report.Nodes.Any(n => n.InLoadBalancer))
            yield return new("", ProblemKind.BalancerEmpty, "", commands.Verb($"explain {alive.Name}")) { Subject = alive.Name };
    }

    private static IEnumerable<RingProblem> OfRing(RingReport report, RingCommands commands)
    {
        if (report.Ring.Closed)
            yield break;
        var alive = report.Nodes.Where(n => n.State == NodeState.Alive).ToArray();
        if (alive.Length == 0)
        {
            // A start does not help a node that runs, for example one in maintenance.
            var running = report.Nodes.FirstOrDefault(n => Down(n).Count == 0)?.Name;
            var fix = running is not null
                ? commands.Verb($"explain {running}")
                : report.Nodes.Select(n => commands.Start(n.Name)).FirstOrDefault("");
            yield return new("", ProblemKind.NoNodeAlive, "no node is alive", fix) { Subject = running };
            yield break;
        }
        var broken = alive.Where(n => n.Replication != ReplicationState.Running || !Array.Exists(alive, s => s.Name == n.Source)).ToArray();
        // All links can work and still form no ring, for example while a node that has returned is not used as a source yet.
        var unused = alive.Where(n => !Array.Exists(alive, r => r.Source == n.Name)).ToArray();
        var links = string.Join(
            ", ",
            broken.Length > 0 ? broken.Select(n => $"{n.Name} replicates from {n.Source ?? "no node"} ({n.Replication.Word()})")
                : unused.Length > 0 ? unused.Select(n => $"no node replicates from {n.Name}")
                : alive.Select(n => $"{n.Name} replicates from {n.Source}") // several closed rings
        );
        var look = (broken.FirstOrDefault() ?? unused.FirstOrDefault() ?? alive[0]).Name;
        yield return new("", ProblemKind.RingOpen, links, commands.Verb($"explain {look}")) { Subject = look };
    }

    private static IEnumerable<RingProblem> OfRows(IEnumerable<NodeStatus> nodes, RingCommands commands)
    {
        if (DifferingRows.Of(nodes.Select(n => (n.Name, n.Compared))) is not { } rows)
            yield break;
        var example = rows.Examples is [var first, ..] ? $", for example {first.Table} {first.Key}" : "";
        yield return new(
            "",
            ProblemKind.RowsDiffer,
            $"{rows.Count} {(rows.Count == 1 ? "row is" : "rows are")} not the same on {string.Join(", ", rows.Nodes)}{example}",
            ConflictAdvice.Next(rows.Examples, commands)
        )
        {
            Order = ConflictAdvice.NextOrder(rows.Examples),
        };
    }

    private static IEnumerable<RingProblem> ProblemsOf(NodeStatus node, RingCommands commands)
    {
        var (name, why) = (node.Name, node.Why);
        var rejoin = new ConsoleOrder(ConsoleAction.Rejoin, name);
        var isPartlyUp = node is { Daemon.Up: false } && (node.Mysql.Up || node.Web.Up);
        if (node.State is NodeState.Suspect or NodeState.Unreachable && !isPartlyUp)
            yield return new(name, ProblemKind.NoAnswer, why, commands.Start(name));
        else if (node.Disk is { IsFull: true } disk)
            yield return new(name, ProblemKind.DiskFull, disk.Reason, RingCommands.On(name, $"free space in {disk.Folder}"));
        else if (node.Disk is { } lost)
            yield return new(name, ProblemKind.LostData, lost.Reason, commands.ReplaceData(name));
        else if (Down(node) is { Count: > 0 } down)
            yield return new(
                name,
                ProblemKind.ProgramDown.With(string.Join(" and ", down)),
                why.Length > 0 ? why : "it does not answer",
                node.MysqlNeedsRestart && down.Count == 1
                    ? commands.RestartDatabase(name)
                    : commands.Restart(name, !node.Mysql.Up, !node.Daemon.Up, !node.Web.Up)
            );
        else if (node.WaitsInMaintenance())
            yield return new(name, ProblemKind.NotInRing, why, new(ConsoleAction.MaintenanceOff, name), commands);
        else if (node.State != NodeState.Alive)
            yield return new(name, ProblemKind.NotInRing, why, commands.Verb($"explain {name}"));
        else if (node is { Source: { } source, Replication: ReplicationState.Stopped })
            yield return new(
                name,
                ProblemKind.ReplicationStopped,
                $"from {source}: {node.ReplicationError ?? "no error is reported"}",
                rejoin,
                commands
            );
        else if (node is { CannotWrite: { } fault, ReadOnly: null, Draining: false })
            yield return new(name, ProblemKind.CannotWrite, fault.Reason, commands.Verb($"explain {name}"));
        else if (node is { Writable: false, ReadOnly: null, Draining: false })
            yield return new(
                name,
                ProblemKind.CannotWrite,
                why.Length > 0 ? why : "its database server is closed for writes",
                rejoin,
                commands
            );
    }

    private static List<string> Down(NodeStatus node)
    {
        var parts = new List<string>();
        if (!node.Mysql.Up)
            parts.Add("database server");
        if (!node.Web.Up)
            parts.Add("board");
        if (!node.Daemon.Up)
            parts.Add("daemon");
        return parts;
    }

    /// <param name="node">The node.</param>
    /// <param name="balancer">Null if it is already known why the node gets no traffic.</param>
    /// <param name="commands">Formats the commands for this ring.</param>
    private static IEnumerable<RingProblem> WarningsOf(NodeStatus node, LoadBalancerStatus? balancer, RingCommands commands)
    {
        var (name, explain) = (node.Name, commands.Verb($"explain {node.Name}"));
        if (node.State == NodeState.Maintenance)
            yield return new(name, ProblemKind.InMaintenance, node.Why, new(ConsoleAction.MaintenanceOff, name), commands);
        else if (node.WaitsInMaintenance())
            yield return new(name, ProblemKind.InMaintenance, NodeLifecycle.ResyncWaits, new(ConsoleAction.MaintenanceOff, name), commands);
        else if (node.IsOutOnPurpose())
            yield return new(name, node.State == NodeState.Left ? ProblemKind.Left : ProblemKind.Leaving, node.Why, "");
        else if (node is { State: NodeState.Alive, Why: "", WhyNoTraffic: { } said } && balancer is { Stale: false })
            yield return new(name, ProblemKind.NoTraffic, said, $"if this lasts longer than a minute, {RingCommands.CheckElb}");
        else if (
            node is { State: NodeState.Alive, InLoadBalancer: false }
            && balancer is { Up: true, Stale: false, Kind: not LoadBalancerKind.None }
        )
            yield return new(
                name,
                ProblemKind.NoTraffic,
                node.Why.Length > 0 ? node.Why : "the load balancer's check of its web server fails",
                explain
            );
        if (node.ReadOnly is { } why)
            yield return new(name, ProblemKind.ReadOnly, why, explain);
    }

    /// <summary>Only serving nodes count as keepers of binary logs. While there is none, nothing is known about the logs.</summary>
    private static IEnumerable<RingProblem> AwayForLong(IReadOnlyList<NodeStatus> nodes) =>
        nodes
            .Where(n => n.Logs is { AwaySince: not null, Left: not LogsLeft.Enough } && nodes.Any(o => o.State == NodeState.Alive))
            .Select(n => new RingProblem(n.Name, ProblemKind.AwayForLong, $"{n.Logs}", ""));

    /// <summary>Finds members whose setting for partitions differs from that of most others. In a tie, <c>readonly</c> counts as the
    /// intended one.</summary>
    private static IEnumerable<RingProblem> OddMinority(IEnumerable<NodeStatus> nodes)
    {
        const string Reason = "most nodes have another setting, so in a partition both sides could write";
        const string Fix = "set it to the same value in every node's settings";
        return nodes
            .Where(n => n.Minority is not null)
            .GroupBy(n => n.Minority)
            .OrderByDescending(g => g.Count())
            .ThenByDescending(g => g.Key)
            .Skip(1)
            .SelectMany(g => g)
            .Select(n => new RingProblem(n.Name, ProblemKind.OddMinority.With(n.Minority!.Value.Word()), Reason, Fix));
    }

    /// <summary>With only one node in the ring, posts are acknowledged without a copy. Nodes that are down still count as members, because
    /// posts wait for them.</summary>
    private static IEnumerable<RingProblem> TooFewNodes(RingReport report, RingCommands commands)
    {
        if (
            report.Acknowledge is null or Acknowledgement.Local
            || report.Nodes.Where(n => n.State != NodeState.Left).ToArray() is not [var only]
        )
            yield break;
        yield return new(
            "",
            ProblemKind.NoSecondCopy,
            $"{only.Name} is the only node in the ring, and posts:acknowledge is {report.Acknowledge.Value.Word()}",
            commands.Join()
        );
    }
}
