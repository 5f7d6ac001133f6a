using System.CommandLine;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>logs</c>: prints the logs of a node.</summary>
internal static class LogsVerb
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    public static Command Create()
    {
        var node = new Argument<string?>("NODE")
        {
            Arity = ArgumentArity.ZeroOrOne,
            Description = "n1, n2, ... (not needed for the node of connect run)",
        };
        var what = new Option<string?>("--what")
        {
            Description = "Only the log of mysql, web or daemon (default: all three)",
            HelpName = "PART",
        };
        what.AcceptOnlyFromAmong("mysql", "web", "daemon");
        var lines = new Option<int>("--lines") { Description = "Number of lines of each log", DefaultValueFactory = _ => 50 };
        var follow = new Option<bool>("--follow", "-f") { Description = "Keep printing new lines until Ctrl-C" };
        var data = RingTargetOptions.DataOption();
        var command = new Command("logs", "Show a node's log (in a local ring, or with connect run).") { node, what, lines, follow, data };
        Examples.Add(
            command,
            ("./connect logs n2 --what daemon", "show the log of its daemon"),
            ("./connect logs n2 --follow", "follow all its logs")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var logOf = LogsOf(parse.GetValue(data), parse.GetValue(node));
                var parts = parse.GetValue(what) is { } one ? [Enum.Parse<NodePart>(one, ignoreCase: true)] : Enum.GetValues<NodePart>();
                var output = parse.InvocationConfiguration.Output;
                var seen = parts.ToDictionary(p => p, p => Length(logOf(p)));
                foreach (var part in parts)
                {
                    foreach (var line in LogTail.Lines(logOf(part), parse.GetValue(lines)))
                        output.WriteLine(Prefixed(parts, part, line));
                }
                while (parse.GetValue(follow) && !cancel.IsCancellationRequested)
                {
                    foreach (var part in parts)
                        seen[part] = await PrintNewAsync(output, logOf(part), seen[part], line => Prefixed(parts, part, line), cancel);
                    output.Flush();
                    await Task.Delay(LookEvery, cancel).ContinueWith(_ => { }, TaskScheduler.Default);
                }
                return ExitCodes.Done;
            }
        );
        return command;
    }

    /// <exception cref="UsageException">The node of <c>connect run</c> has another name.</exception>
    public static void RequireOwnNode(string node)
    {
        if (InstalledNode.WithRingSettings().Name is var own && own != node)
            throw new UsageException($"This is {own}. Run the command in the container or on the machine of {node}.");
    }

    private static Func<NodePart, string> LogsOf(string? data, string? node)
    {
        if (!RingTargetOptions.NamesForeground(data))
        {
            var ring = LocalRing.Open(RingTargetOptions.Folder(data).Path);
            var names = string.Join(", ", ring.Description.Nodes.Select(n => n.Name));
            return ring.Folder.Node(ring.Description.Node(node ?? throw new UsageException($"Name a node: {names}.")).Name).Log;
        }
        if (node is not null)
            RequireOwnNode(node);
        return part =>
            part switch
            {
                NodePart.Mysql => new SupervisedService(Installation.DatabaseService).LogFile,
                NodePart.Daemon => new SupervisedService(Installation.DaemonService).LogFile,
                _ => new SupervisedService(Installation.BoardService).LogFile,
            };
    }

    private static string Prefixed(NodePart[] parts, NodePart part, string line) =>
        parts.Length == 1 ? line : $"{part.ToString().ToLowerInvariant(), -6} | {line}";

    private static long Length(string path) => File.Exists(path) ? new FileInfo(path).Length : 0;

    private static async Task<long> PrintNewAsync(
        TextWriter output,
        string path,
        long from,
        Func<string, string> prefixed,
        CancellationToken cancel
    )
    {
        if (Length(path) is var length && length <= from)
            return Math.Min(from, length);
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        file.Seek(from, SeekOrigin.Begin);
        var added = new byte[length - from];
        await file.ReadExactlyAsync(added, cancel);
        var end = Array.LastIndexOf(added, (byte)'\n') + 1; // keep an incomplete line for the next read
        foreach (var line in System.Text.Encoding.UTF8.GetString(added, 0, end).Split('\n', StringSplitOptions.RemoveEmptyEntries))
            output.WriteLine(prefixed(line));
        return from + end;
    }
}
