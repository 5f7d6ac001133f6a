using System.CommandLine;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>status</c>: shows the state of the ring.</summary>
internal static class StatusVerb
{
    public static Command Create()
    {
        var command = new Command("status", "Show the state of the ring. Exit code 3 if it is not healthy.");
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect status", "the local ring"),
            ("./connect status --node http://10.0.0.5:7081 --key-file cluster.key --json", "any ring, for scripts")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var (answer, report, why) = await AskAsync(options.Connect(parse), cancel);
                var output = parse.InvocationConfiguration.Output;
                if (why is not null)
                    parse.InvocationConfiguration.Error.WriteLine($"connect: {why}");
                if (options.Json(parse))
                    Terminal.WriteJson(output, answer);
                else
                    Write(output, Terminal.Of(output), report);
                return report.Healthy ? ExitCodes.Done : ExitCodes.Unhealthy;
            }
        );
        return command;
    }

    /// <summary>The report of a daemon. If none answers, what is known on this machine, and the reason.</summary>
    public static async Task<(JsonNode Answer, RingReport Report, string? Why)> AskAsync(RingConnection ring, CancellationToken cancel)
    {
        if (ring.Installed is { } moved && OwnAddress.LostBy(moved) is not null)
            return Known(await MachineReport.OfAsync(moved, cancel), "No daemon was asked.", "this machine");
        try
        {
            var answer = await ring.StatusAsync(cancel);
            return (answer.Json, answer.Value, null);
        }
        catch (DaemonUnreachableException e) when (ring is { Folder: not null, Ring: not null })
        {
            return Known(FolderReport.Of(ring.Folder, ring.Ring), e.Message, "the ring's folder");
        }
        catch (DaemonUnreachableException e) when (ring.Installed is not null)
        {
            return Known(await MachineReport.OfAsync(ring.Installed, cancel), e.Message, "this machine");
        }

        static (JsonNode, RingReport, string) Known(RingReport report, string why, string source) =>
            (DaemonJson.Write(report), report, $"{why} The following is known from {source}.");
    }

    internal static void Write(TextWriter output, Terminal terminal, RingReport report)
    {
        var wrong = report.Nodes.Count(n => n.State is NodeState.Suspect or NodeState.Unreachable);
        var nodes = NodeCount.Text(report.Nodes.Count);
        var verdict = report.Healthy ? terminal.Good("healthy") : terminal.Bad("not healthy");
        WrappedText.Write(
            output,
            $"{verdict}: ring {(report.Ring.Closed ? "closed" : terminal.Bad("open"))}, "
                + $"{(report.Converged ? "converged" : terminal.Warn("not converged"))}, "
                + $"{nodes}{(wrong > 0 ? $", {wrong} not responding" : "")}, board {report.Board}"
        );
        // The hosts come last, so that the other columns are in the same place in every ring.
        var hosts = report.Nodes.Any(node => ProblemText.HostOf(node) is not null) ? "HOST" : "";
        var table = new TextTable("NODE", "STATE", "SOURCE", "REPLICATION", "LAG", "MYSQL", "WEB", "DAEMON", "TRAFFIC", "ID", hosts);
        foreach (var node in report.Nodes)
        {
            table.Add(
                node.Name,
                terminal.State(node.State),
                node.Source ?? "-",
                terminal.State(node.Replication),
                node.LagSeconds is { } lag ? $"{lag:0.0} s" : "-",
                Up(terminal, node.Mysql.Up, $":{node.Mysql.Port}"),
                Up(terminal, node.Web.Up, PortOf(node.Web.Url)),
                Up(terminal, node.Daemon.Up, PortOf(node.Daemon.Url)),
                Traffic(terminal, report, node),
                $"{node.ServerId}",
                ProblemText.HostOf(node) ?? ""
            );
        }
        table.Write(output, terminal);
        if (report.Nodes.Select(n => n.Engine).Where(e => e.Length > 0).Distinct().ToArray() is { Length: > 1 } versions)
            output.WriteLine($"The database servers have several versions: {string.Join(", ", versions)}");
        WriteZones(output, report);
        if (SecondSources(report) is { } second)
            WrappedText.Write(output, $"Second source: {second}");
        if (report.Backup?.Best is { Plan: { } plan, UnprotectedSeconds: { } seconds, Vanished: null })
            WrappedText.Write(output, $"Backup: the last {seconds:0} s are unprotected. All that is older is in {plan.Target}");
        ProblemText.Write(output, terminal, report.Problems, report.Warnings, report.Nodes);
        foreach (var node in report.Nodes.Where(n => n.Logs is { AwaySince: not null, Left: LogsLeft.Enough }))
            WrappedText.Write(output, $"{node.Name} is {node.Logs}");
    }

    private static void WriteZones(TextWriter output, RingReport report)
    {
        if (report.ByZone() is not { Count: > 1 } zones)
            return;
        WrappedText.Write(output, $"Zones: {string.Join(", ", zones.Select(zone => $"{zone.Key} ({NamesOf(zone)})"))}");
        // It can be the operator's choice, so it is no warning.
        foreach (var nodes in report.Nodes.GroupBy(n => n.Acknowledge))
        {
            if (nodes.Key is { } level and not (Acknowledgement.Zone or Acknowledgement.All))
                WrappedText.Write(
                    output,
                    $"Posts through {NamesOf(nodes)} do not wait for another zone (posts:acknowledge is {level.Word()})."
                );
        }
    }

    /// <summary>Null if no node has reported its setting, or if it is off in a ring that is too small for it anyway.</summary>
    private static string? SecondSources(RingReport report)
    {
        var known = report.Nodes.Where(n => n.UsesSecondSource is not null).ToList();
        if (known.TrueForAll(n => n.UsesSecondSource == false))
            return known.Count == 0 || report.Nodes.Count(n => n.State != NodeState.Left) < 3 ? null : "off";
        if (report.Nodes.Count(n => n.State == NodeState.Alive) < 3)
            return "on, and used while at least three nodes serve";
        var running = string.Join(", ", known.Where(n => n.SecondSource is not null).Select(n => $"{n.Name} from {n.SecondSource}"));
        string Without(bool isOn, string words) =>
            NamesOf(known.Where(n => n.SecondSource is null && n.UsesSecondSource == isOn)) is { Length: > 0 } names ? words + names : "";
        string[] parts = [running, Without(isOn: true, "none now on "), Without(isOn: false, "off on ")];
        return string.Join("; ", parts.Where(part => part.Length > 0));
    }

    private static string NamesOf(IEnumerable<NodeStatus> nodes) => string.Join(", ", nodes.Select(n => n.Name));

    private static string Traffic(Terminal terminal, RingReport report, NodeStatus node) =>
        report.LoadBalancer switch
        {
            { Stale: true } => terminal.Warn("unknown"),
            // Outside a local ring, the load balancers of other machines can still send traffic.
            { Kind: LoadBalancerKind.Haproxy, Up: false } when report.Commands is not null => terminal.Warn("unknown"),
            _ when node.InLoadBalancer => "yes",
            { Kind: LoadBalancerKind.None } => "-",
            _ => terminal.Warn("no"),
        };

    private static string Up(Terminal terminal, bool up, string where) => up ? $"up {where}" : terminal.Bad($"down {where}");

    private static string PortOf(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri) ? $":{uri.Port}" : "";
}
