using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Output;

/// <summary>
/// Draws the nodes that are alive as a ring, with an arrow from each source to its replica, and the other nodes below it.
/// A link that does not run is drawn broken, with the reason.
/// </summary>
internal static class TopologyDrawing
{
    private sealed record Glyphs(string Top, string Side, string Bottom, string Down, string Head, string Broken)
    {
        public static Glyphs Unicode { get; } = new("╭─▶ ", "│   ", "╰───╯ ", "│", "▼", "╳");

        public static Glyphs Ascii { get; } = new("+-> ", "|   ", "+---+ ", "|", "v", "x");
    }

    public static IEnumerable<string> Lines(RingReport report, Terminal terminal)
    {
        var glyphs = terminal.Unicode ? Glyphs.Unicode : Glyphs.Ascii;
        var inRing = report
            .Ring.Order.Select(name => report.Nodes.FirstOrDefault(n => n.Name == name && n.State == NodeState.Alive))
            .OfType<NodeStatus>()
            .ToList();
        yield return report.Ring.Closed
            ? $"{terminal.Good("closed")} ring of {NodeCount.Text(inRing.Count)}"
            : $"{terminal.Bad("open")} ring of {NodeCount.Text(inRing.Count)}";
        var width = report.Nodes.Select(n => n.Name.Length).DefaultIfEmpty(0).Max();
        for (var i = 0; i < inRing.Count; i++)
        {
            var node = inRing[i];
            var replica = inRing[(i + 1) % inRing.Count];
            var (whole, words) = Link(node, replica, terminal);
            var name = terminal.Bold(node.Name.PadRight(width));
            yield return $"{(i == 0 ? glyphs.Top : glyphs.Side)}{name}  {Describe(node, report, terminal)}";
            if (inRing.Count == 1)
                break;
            if (i == inRing.Count - 1)
            {
                yield return $"{glyphs.Bottom}{(whole ? "" : glyphs.Broken + " ")}{words}".TrimEnd();
                continue;
            }
            yield return $"{glyphs.Side}{(whole ? glyphs.Down : glyphs.Broken)} {words}".TrimEnd();
            yield return $"{glyphs.Side}{glyphs.Head}";
        }
        var outside = report.Nodes.Except(inRing).ToList();
        if (outside.Count > 0)
            yield return "outside the ring:";
        foreach (var node in outside)
            yield return $"    {terminal.Bold(node.Name.PadRight(width))}  {Describe(node, report, terminal)}"
                + (node.Mysql.Up && node.Source is { } source ? $", replicates from {source}" : "");
    }

    private static (bool Whole, string Words) Link(NodeStatus source, NodeStatus replica, Terminal terminal)
    {
        if (replica.Source != source.Name)
            return (false, terminal.Bad($"{replica.Name} {(replica.Source is { } other ? $"replicates from {other}" : "has no source")}"));
        var lag = replica.LagSeconds is { } seconds ? $", lag {seconds:0.0} s" : "";
        return replica.Replication == ReplicationState.Running
            ? (true, terminal.Faint($"running{lag}"))
            : (false, terminal.Bad($"{replica.Replication.Word()}{lag}"));
    }

    private static string Describe(NodeStatus node, RingReport report, Terminal terminal)
    {
        var down = new List<string>();
        if (!node.Mysql.Up)
            down.Add("mysql");
        if (!node.Web.Up)
            down.Add("web");
        if (!node.Daemon.Up)
            down.Add("daemon");
        var faults = down.Count == 0 ? "" : ", " + terminal.Bad($"{string.Join(", ", down)} down");
        var zone = ZoneName.Of(node.Zone) is null ? "" : $", zone {node.Zone}";
        return $"{terminal.State(node.State)}{zone}, {node.Engine} at {node.Mysql.Address()}{faults}"
            + (
                node.InLoadBalancer || report.LoadBalancer is { Kind: LoadBalancerKind.None } or { Stale: true }
                    ? ""
                    : ", " + terminal.Warn("no traffic")
            );
    }
}
