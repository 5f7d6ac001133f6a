using System.Text.RegularExpressions;
using Connect.BoardWeb.Languages;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>Puts the daemon's findings into the words of the console. Only the daemon judges what is a problem.</summary>
/// <param name="Report">The state of the ring.</param>
/// <param name="Figures">The newest figures of the nodes.</param>
/// <param name="Now">The time of the report.</param>
public sealed partial record RingState(RingReport Report, IReadOnlyList<NodeFigures> Figures, DateTimeOffset Now)
{
    /// <summary>What the state means for users.</summary>
    public string Summary =>
        (Report.Healthy, IsOneServer) switch
        {
            (true, true) => T["OpsCanPost"],
            (true, false) => T["OpsHealthy"],
            _ when WaitsForJoin => $"{Effect} {T["OpsJoining"]}",
            _ => $"{Effect} {T.Count("OpsProblems", Report.Problems.Count(p => !p.IsPlanned))}",
        };

    /// <summary>The ring is not healthy yet, but only because a node joins as planned.</summary>
    public bool WaitsForJoin => Report.Problems.Count > 0 && Report.Problems.All(p => p.IsPlanned);

    /// <summary>The board works, and has no other member.</summary>
    public bool IsOneServer => Report.Healthy && !HasSeveralNodes;

    /// <summary>Otherwise the console leaves out what needs a ring.</summary>
    public bool HasSeveralNodes => Report.Nodes.Count(node => node.State != NodeState.Left) != 1;

    /// <summary>Whether the posts of every node reach all others.</summary>
    public string Shape => Report.Ring.Closed ? T["OpsRingClosed"] : T["OpsRingOpen"];

    private string Effect => CanPost ? T["OpsCanPost"] : T["OpsCannotPost"];

    private bool CanPost => Report.LoadBalancer.Up && Report.Nodes.Any(n => n is { Writable: true, Web.Up: true } && !LacksTraffic(n));

    /// <summary>The nodes are in several zones, so lists and the drawing name them.</summary>
    public bool HasZones => Report.ByZone().Count > 1;

    /// <summary>The warning only says that there is one server, which is its owner's choice.</summary>
    public static bool IsAboutOneServer(RingProblem warning) => warning.Problem == ProblemKind.NoSecondCopy.Name;

    /// <summary>The zone of a node, or a word for none.</summary>
    public static string ZoneOf(NodeStatus node) => ZoneName.Of(node.Zone) is null ? T["OpsNoZone"] : node.Zone!;

    /// <summary>Says which nodes cannot use the bucket for files; null if all can.</summary>
    public static string? BucketOutage(RingReport? report)
    {
        var nodes = report?.Problems.Where(p => p.Problem == ProblemKind.BucketDown.Name).Select(p => p.Node) ?? [];
        return string.Join(", ", nodes) is { Length: > 0 } names ? T["Bucket.Down", names] : null;
    }

    public NodeStatus? Find(string? name) => Report.Nodes.FirstOrDefault(n => n.Name == name);

    /// <summary>The problems and then the warnings: those of the ring and of one node, or all if <paramref name="node"/> is null.</summary>
    public IEnumerable<(RingProblem Finding, bool IsProblem)> Findings(string? node) =>
        Report
            .Problems.Select(p => (Finding: p, IsProblem: !p.IsPlanned))
            .Concat(Report.Warnings.Select(w => (Finding: w, IsProblem: false)))
            .Where(f => node is null || f.Finding.Node.Length == 0 || f.Finding.Node == node);

    /// <summary>The newest figures of a node; null if its board does not run.</summary>
    public Sample? FiguresOf(NodeStatus node) => node.Web.Up ? Figures.FirstOrDefault(f => f.Node == node.Name)?.Now : null;

    /// <summary>The style of a node: <c>well</c>, <c>ill</c>, <c>down</c>, or <c>out</c> (of service, without a problem).</summary>
    public string StyleOf(NodeStatus node) =>
        node switch
        {
            { State: NodeState.Suspect or NodeState.Unreachable } or { Mysql.Up: false } => "down",
            _ when HasProblem(node) => "ill",
            { State: NodeState.Alive } when !LacksTraffic(node) => "well",
            _ => "out",
        };

    /// <summary>The state of a node in one or two words.</summary>
    public string WordFor(NodeStatus node) =>
        node.State switch
        {
            NodeState.Maintenance => T["OpsStateMaintenance"],
            NodeState.Leaving or NodeState.Left => T["OpsStateLeaving"],
            _ when StyleOf(node) == "down" => T["OpsStateDown"],
            NodeState.Joining => T["OpsStateJoining"],
            _ when HasProblem(node) => T["OpsStateProblem"],
            NodeState.Alive => LacksTraffic(node) ? T["OpsStateNoTraffic"] : T["OpsStateHealthy"],
            _ => T["OpsStateUnknown"],
        };

    /// <summary>As <see cref="WordFor"/>, with the time since a node went down.</summary>
    public string StateOf(NodeStatus node) =>
        StyleOf(node) == "down" && node.Logs?.AwaySince is { } since && (Now - since).TotalMinutes >= 1
            ? $"{WordFor(node)} ({Times.Ago(since, Now)})"
            : WordFor(node);

    /// <summary>The node that a node gets its data from; null if it has none or is down.</summary>
    public NodeStatus? SourceOf(NodeStatus node) => StyleOf(node) == "down" ? null : Find(node.Source);

    /// <summary>The source of a node, and the state of the link unless it works.</summary>
    public string LinkOf(NodeStatus node) =>
        (SourceOf(node), node.Replication) switch
        {
            (null, _) => Figure.None,
            ({ } source, ReplicationState.Running) => source.Name,
            ({ } source, ReplicationState.Connecting) => T["OpsLinkConnecting", source.Name],
            ({ } source, _) => T["OpsLinkStopped", source.Name],
        };

    /// <summary>How far a node is behind.</summary>
    public string LagOf(NodeStatus node) => SourceOf(node) is not null && node.LagSeconds is { } lag ? T["OpsSeconds", lag] : Figure.None;

    /// <summary>Matches a fix that begins with a program. All others are advice in words.</summary>
    [GeneratedRegex(@"^(on [^:]+: )?(\S*/|(connect|dotnet|sudo|apt-get|\w+ctl|mysql\S*|mariadb\S*) )")]
    public static partial Regex ShellCommand();

    /// <summary>The node whose page shows more about a finding; null if there is none.</summary>
    public NodeStatus? SubjectOf(RingProblem finding) => Find(finding.Subject ?? finding.Node);

    /// <summary>The actions that a node can do now, the most common one first.</summary>
    public IEnumerable<ConsoleOrder> ActionsOf(NodeStatus node)
    {
        if (!node.Daemon.Up || node.State is NodeState.Leaving or NodeState.Left)
            yield break;
        if (node.State == NodeState.Maintenance)
            yield return new(ConsoleAction.MaintenanceOff, node.Name);
        if (!HasSeveralNodes)
            yield break;
        if (node.State != NodeState.Maintenance)
            yield return new(ConsoleAction.MaintenanceOn, node.Name);
        yield return new(ConsoleAction.Rejoin, node.Name);
        yield return new(ConsoleAction.Leave, node.Name);
    }

    private bool HasProblem(NodeStatus node) => Report.Problems.Any(p => p.Node == node.Name && !p.IsPlanned);

    private bool LacksTraffic(NodeStatus node) =>
        Report.LoadBalancer is { Kind: not LoadBalancerKind.None, Stale: false } && !node.InLoadBalancer;
}
