using System.CommandLine;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.Cli.Verbs;

/// <summary><c>restart</c>: restarts the programs of the nodes, one node at a time.</summary>
internal static class RestartVerb
{
    /// <summary>The default of <c>--wait</c>. A database server may take five minutes to stop.</summary>
    private const int WaitSeconds = 600;

    /// <summary>A node needs more than this to stop, to start and to serve again.</summary>
    private const int MinWaitSeconds = 10;

    public static Command Create()
    {
        var nodes = new Argument<string[]>("NODE") { Arity = ArgumentArity.ZeroOrMore, Description = "Only these nodes (default: all)" };
        var dryRun = RingTargetOptions.DryRunOption();
        var wait = RingTargetOptions.WaitOption(WaitSeconds);
        wait.Description = "Seconds to wait for each step of a node";
        var command = new Command("restart", "Restart the programs of all nodes, one node at a time, while the others serve.")
        {
            nodes,
            dryRun,
            wait,
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect restart", "use the updates that apt has installed"),
            ("./connect restart n2 --dry-run", "check that n2 can be restarted now")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                if (parse.GetValue(wait) < MinWaitSeconds)
                    throw new UsageException($"--wait must be {MinWaitSeconds} or more.");
                var ring = options.Connect(parse);
                var members = await UpgradeMembers.FindAsync(ring, TimeSpan.FromSeconds(parse.GetValue(wait)), cancel);
                var named = parse.GetValue(nodes) ?? [];
                if (named.Except(members.Names).FirstOrDefault() is { } unknown)
                    throw new UsageException($"This ring has no node '{unknown}'. Its nodes: {string.Join(", ", members.Names)}.");
                var names = named.Length == 0 ? members.Names : [.. named.Distinct()];
                var local = ring.Folder is { } folder ? new LocalInstaller(folder) : null;
                var answer = await ProgressDisplay.RunAsync(parse.InvocationConfiguration.Error, progress =>
                    new RollingRestart(members, local, progress).RunAsync(names, parse.GetValue(dryRun), cancel)
                );
                return OperatorAction.Write(parse, options, DaemonJson.Write(answer));
            }
        );
        return command;
    }
}
