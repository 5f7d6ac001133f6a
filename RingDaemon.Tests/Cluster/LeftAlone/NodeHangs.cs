using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Node.Ring;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Makes the programs of a <c>connect run</c> hang, and reads what the node has done about it.</summary>
internal static class NodeHangs
{
    /// <summary>A tenth of the default. All other waits of the stories are shortened alike.</summary>
    public const int RestartAfterSeconds = 12;

    public static void WaitLess(this ForegroundNode node) =>
        node.Variables["CONNECT__Daemon__RestartAfterSeconds"] = $"{RestartAfterSeconds}";

    public static ProcessIdentity? ProcessOf(this ForegroundNode node, NodeProgram program) =>
        node.ProcessOf(ServiceProcesses.UnitOf(program));

    /// <summary>Freezes the process that does the program's work. For HAProxy, that is a child of the main process.</summary>
    /// <returns>The main process.</returns>
    public static ProcessIdentity Freeze(this ForegroundNode node, NodeProgram program)
    {
        var main = node.ProcessOf(program)!;
        var workers = program == NodeProgram.Balancer ? node.Processes().Where(p => ProcessSample.Of(p.Pid)?.Parent == main.Pid) : [main];
        Assert.NotEmpty(workers.Where(worker => worker.Send(Signal.Stop)).ToList());
        return main;
    }

    public static Task ReplacesAsync(this ForegroundNode node, NodeProgram program, ProcessIdentity old) =>
        node.UntilAsync(() => Task.FromResult(node.ProcessOf(program) is { } next && next != old), $"a new {program}");

    /// <summary>The actions of its own audit log that restart a program, the oldest first.</summary>
    public static string[] Restarts(this ForegroundNode node) =>
        [
            .. File.ReadAllText(Path.Combine(node.Folder, "state/audit.jsonl"))
                .Split('\n')
                .Where(line => line.Contains("\"action\":\"restart the ", StringComparison.Ordinal) && line.EndsWith('}'))
                .Select(line => JsonNode.Parse(line)!.Read<AuditEntry>().Action),
        ];

    public static string Name(this NodeProgram program) => new ProgramRestart(default, new(program, "", default), 0, false).Name();
}
