using System.CommandLine;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>upgrade</c>: changes the version of all nodes, one at a time.</summary>
internal static class UpgradeVerb
{
    /// <summary>The default of <c>--wait</c>. A database server runs new schema steps at its start.</summary>
    private const int WaitSeconds = 300;

    /// <summary>The range of <c>--wait</c>. A node needs more than the minimum for a start and its verification. A machine's trial lasts
    /// three times as long, and at most a day.</summary>
    private const int MinWaitSeconds = 10,
        MaxWaitSeconds = 8 * 3600;

    public static Command Create()
    {
        var release = new Argument<string?>("VERSION|FILE")
        {
            Arity = ArgumentArity.ZeroOrOne,
            Description = "The release (default: that of an interrupted upgrade, or the newest one in --from or --git)",
        };
        var from = new Option<string?>("--from") { Description = "A folder with releases", HelpName = "DIR" };
        var git = new Option<string?>("--git") { Description = "A Git repository with releases in tags like v0.2.250", HelpName = "URL" };
        var dryRun = RingTargetOptions.DryRunOption();
        var wait = RingTargetOptions.WaitOption(WaitSeconds);
        wait.Description = "Seconds to wait for each step of a node before the upgrade is rolled back";
        var command = new Command("upgrade", "Install a release on all nodes, one at a time. Roll back at the first failure.")
        {
            release,
            from,
            git,
            dryRun,
            wait,
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect upgrade connect_0.2.250_amd64.deb --dry-run", "check the ring and the release"),
            ("./connect upgrade 0.2.240", "go back to the previous version"),
            ("./connect upgrade --from /srv/releases", "install the newest signed release in this folder"),
            ("./connect upgrade", "continue after an interruption, and show the version of each node")
        );
        command.SetAction(
            (parse, cancel) =>
            {
                if (parse.GetValue(wait) is < MinWaitSeconds or > MaxWaitSeconds)
                    throw new UsageException($"--wait must be {MinWaitSeconds} to {MaxWaitSeconds}.");
                var named = parse.GetValue(release) is { } text ? Release.Named(text) : null;
                var source = SourceOf(parse.GetValue(from), parse.GetValue(git));
                var request = new Request(named, source, parse.GetValue(dryRun), TimeSpan.FromSeconds(parse.GetValue(wait)));
                return RunAsync(parse, options, request, cancel);
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parse, RingTargetOptions options, Request request, CancellationToken cancel)
    {
        using var source = request.Source;
        var ring = options.Connect(parse);
        if (Installation.HasThisProgram)
            LoadedAssemblies.Complete();
        var members = await UpgradeMembers.FindAsync(ring, request.Wait, cancel);
        var output = parse.InvocationConfiguration.Output;
        if (ring.Folder is null && await members.ReportsAsync(cancel) is { Count: > 0 } all && all.All(node => node.IsForeground))
            throw new UpgradeException(ForegroundAdvice(request.Named, all));
        INodeInstaller installer = ring.Folder is { } folder
            ? new LocalInstaller(folder)
            : new MachineInstaller(members, options.NamesThisMachine(parse) ? Installation.ReleaseKeysFolder : null);
        var (answer, notes) = await ProgressDisplay.RunAsync(parse.InvocationConfiguration.Error, async progress =>
        {
            var upgrade = new RollingUpgrade(members, installer, new(installer, source, progress), progress);
            var result = await upgrade.RunAsync(request.Named, request.DryRun, cancel);
            return (result, upgrade.Notes);
        });
        var reports = await members.ReportsAsync(cancel);
        var versions = members.Names.Select(name => (Name: name, reports.FirstOrDefault(report => report.Name == name)?.Version)).ToArray();
        if (options.Json(parse))
        {
            var json = DaemonJson.Write(answer);
            json["nodes"] = DaemonJson.Write(versions.Select(node => new { node.Name, node.Version }));
            json["notes"] = DaemonJson.Write(notes);
            Terminal.WriteJson(output, json);
        }
        else
        {
            OperatorAction.Write(output, answer, request.DryRun && !answer.Done);
            if (notes.Count > 0)
                WrappedText.Write(output, $"For this upgrade, you must:\n- {string.Join("\n- ", notes)}");
            output.WriteLine($"Versions: {string.Join(", ", versions.Select(node => $"{node.Name} {node.Version ?? "unknown"}"))}");
        }
        return answer.Done || request.DryRun ? ExitCodes.Done : ExitCodes.Failed;
    }

    private static string ForegroundAdvice(Release? named, IReadOnlyList<UpgradeReport> nodes) =>
        "Nothing was changed. A node of connect run is upgraded by changing its image or its programs. Restart one node at a time, "
        + "and wait until status is healthy. Each start updates the schema, and refuses a release that is too old for the data.\n"
        + (named is not null && GoingBack.Obstacle(named, named.Programs, nodes) is { } why ? $"{named.Version}: {why}\n" : "")
        + $"Versions: {string.Join(", ", nodes.Select(node => $"{node.Name} {node.Version}"))}";

    private static IReleaseSource? SourceOf(string? folder, string? git)
    {
        if (git is null)
            return folder is null ? null : new FolderSource(Path.GetFullPath(folder));
        if (folder is not null)
            throw new UsageException("--from and --git cannot be used together.");
        return Uri.TryCreate(git, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo.Length: > 0 }
            ? throw new UsageException("--git must not contain a name or a password. Use SSH, or a credential helper of Git.")
            : new GitSource(git);
    }

    private sealed record Request(Release? Named, IReleaseSource? Source, bool DryRun, TimeSpan Wait);
}
