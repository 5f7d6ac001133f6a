using System.CommandLine;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Targets;

namespace Connect.Cli.Verbs;

/// <summary><c>start</c>: starts a node of a local ring.</summary>
internal static class StartVerb
{
    private const string Balancer = "haproxy";

    public static Command Create()
    {
        var node = new Argument<string>("NODE") { Description = $"n1, n2, ..., or {Balancer} for the load balancer" };
        var data = RingTargetOptions.DataOption();
        var noWait = new Option<bool>("--no-wait") { Description = "Return as soon as its processes have started" };
        var wait = RingTargetOptions.WaitOption(seconds: 120);
        var dryRun = RingTargetOptions.DryRunOption();
        var command = new Command(
            "start",
            "Start a node of a local ring: start stopped processes, resume frozen ones, and copy the ring's data if it has lost its own."
        )
        {
            node,
            data,
            noWait,
            wait,
            dryRun,
        };
        Examples.Add(
            command,
            ("./connect start n2", "start n2 again after ./connect kill"),
            ("./connect start n2 --no-wait", "return before n2 has caught up"),
            ($"./connect start {Balancer}", "start only the load balancer")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var ring = LocalRing.Open(RingTargetOptions.Folder(parse.GetValue(data)).Path);
                var name = parse.GetValue(node)!;
                var output = parse.InvocationConfiguration.Output;
                if (name == Balancer)
                    return await StartBalancerAsync(ring, parse.GetValue(dryRun), output, cancel);
                var place = ring.Folder.Node(ring.Description.Node(name).Name);
                if (parse.GetValue(dryRun))
                {
                    var idle = Enum.GetValues<NodePart>()
                        .Where(p => place.Process(p).Running is not { IsStopped: false })
                        .Select(p => p.ToString().ToLowerInvariant())
                        .ToList();
                    output.WriteLine(
                        idle.Count == 0 ? $"All processes of {name} are running." : $"Would start {string.Join(", ", idle)} of {name}."
                    );
                    return ExitCodes.Done;
                }
                var timeout = parse.GetValue(noWait) ? (TimeSpan?)null : TimeSpan.FromSeconds(parse.GetValue(wait));
                await ProgressDisplay.RunAsync(parse.InvocationConfiguration.Error, async progress =>
                {
                    await ring.StartAsync(name, progress, timeout, cancel);
                    return true;
                });
                output.WriteLine(timeout is null ? $"{name} has started." : $"{name} is alive.");
                return ExitCodes.Done;
            }
        );
        return command;
    }

    private static async Task<int> StartBalancerAsync(LocalRing ring, bool dryRun, TextWriter output, CancellationToken cancel)
    {
        var runs = ring.Folder.HaproxyProcess.Running is { IsStopped: false };
        if (!dryRun)
            await ring.StartBalancerAsync(cancel);
        if (dryRun)
            output.WriteLine(runs ? "HAProxy runs." : "Would start HAProxy.");
        else
            output.WriteLine("HAProxy answers.");
        return ExitCodes.Done;
    }
}
