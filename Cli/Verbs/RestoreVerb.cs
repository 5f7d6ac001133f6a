using System.CommandLine;
using Connect.Backup;
using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Backup.Restoring;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>restore</c>: creates a new ring from a backup.</summary>
internal static class RestoreVerb
{
    /// <summary>A load balancer needs a few seconds for its health checks.</summary>
    private static readonly TimeSpan TrafficTimeout = TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var source = new Argument<string>("SOURCE")
        {
            Description = "A backup file. If you name a folder or s3://bucket/prefix, the latest state in it is restored.",
        };
        var ring = new Option<string?>("--ring")
        {
            Description = "The ring to restore, if SOURCE has backups of several (see backup --list)",
            HelpName = "ID",
        };
        var verifyOnly = new Option<bool>("--verify-only") { Description = "Only restore it into a temporary server and compare digests" };
        var forRun = new Option<bool>("--for-run") { Description = "Fill the empty folder in --data for connect run, and start nothing" };
        var (nodes, port) = (UpVerb.NodesOption(), UpVerb.PortOption());
        var engine = EngineOption.Create("Database server of a local ring: auto, mysql or mariadb (default: auto)");
        var namespaces = new Option<bool>("--namespaces") { Description = "As for up", Hidden = true };
        var command = new Command("restore", "Restore a backup: as a new local ring, or on the first node of a new ring.")
        {
            source,
            ring,
            verifyOnly,
            forRun,
            nodes,
            engine,
            port,
            namespaces,
        };
        var (kindOptions, watch) = (new RestoreKindOptions(command), RestoreKindOptions.WatchOption());
        command.Options.Add(watch);
        var options = new BackupOptions(command);
        var logOptions = new BinaryLogOptions(command);
        Examples.Add(
            command,
            ("./connect restore s3://bucket/board --take-over", "as root on a new first node: bring a lost board back, with its settings"),
            ("./connect restore backups --copy --data /tmp/copy --passphrase-file secret", "start a local copy that sends nothing"),
            ("./connect restore backups --data board --for-run", "then serve it with connect run --data board"),
            ("./connect restore backups --until 2026-12-25T14:30:00Z", "go back to this time, but keep later bans and erasures"),
            ("./connect restore backups --binary-logs old/n1/data", "also restore what was written after the backup"),
            ("./connect restore backups --verify-only", "prove that the newest backup can be restored")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                if (parse.GetValue(forRun) && !options.NamesForeground(parse))
                    Installation.Use(options.Data(parse) ?? throw new UsageException("--for-run needs a folder in --data DIR."));
                var isForeground = parse.GetValue(forRun) || options.NamesForeground(parse);
                var fillsFolder = isForeground && !NodeHome.IsInUse;
                var machine = fillsFolder ? null : options.Machine(parse, isNeeded: !parse.GetValue(verifyOnly));
                var local = (Nodes: parse.GetValue(nodes), Engine: EngineOption.Of(parse.GetValue(engine)), Port: parse.GetValue(port));
                if (machine is not null && local is not (null, null, null))
                    throw new UsageException("--nodes, --engine and --port describe a local ring. Name its folder with --data DIR.");
                if (fillsFolder && local is not (null, _, null))
                    throw new UsageException("--nodes and --port describe a local ring. Give the port to connect run afterwards.");
                var (place, name) = BackupStores.Split(parse.GetValue(source)!);
                using var logs = logOptions.Read(parse, isFile: name is not null);
                var wanted = RingOf(parse.GetValue(ring));
                if (wanted is not null && name is not null)
                    throw new UsageException("--ring chooses among the backups in a folder or bucket. Name that instead of one file.");
                if (name is null)
                    new BackupTarget(place).RequireExisting();
                var (passphrase, point) = (options.ReadPassphrase(parse), logOptions.Point(parse));
                var kind = kindOptions.Kind(parse);
                if (kind == RestoreKind.TakeOver && !parse.GetValue(verifyOnly) && !options.DryRun(parse))
                    kindOptions.RequireOldBoardGone(parse);
                var (report, into) = await ProgressDisplay.RunAsync(parse.InvocationConfiguration.Error, async shown =>
                {
                    await using var progress = new RepeatedProgress(shown, TimeProvider.System);
                    using var run = new RestoreRun(new(place), passphrase, TemporaryServers.Local, progress)
                    {
                        File = name,
                        Ring = wanted,
                        Engine = machine?.Database.Engine ?? local.Engine,
                        Point = point,
                        Logs = logs,
                        Kind = kind,
                        IgnoresNewer = kindOptions.IgnoresNewer(parse),
                        Watch = TimeSpan.FromSeconds(parse.GetValue(watch)),
                    };
                    if (parse.GetValue(verifyOnly))
                        return (await run.VerifyAsync(cancel), (string?)null);
                    IRestoreTarget target = machine switch
                    {
                        not null => new MachineRestore(machine, new NodeServices(), progress),
                        null when isForeground => new ForegroundRestore(local.Engine, progress),
                        null => new LocalRestore(
                            new(options.Folder(parse).Path)
                            {
                                Nodes = local.Nodes,
                                Engine = local.Engine,
                                Port = local.Port,
                                Namespaces = parse.GetValue(namespaces),
                            },
                            progress
                        ),
                    };
                    return (await run.RestoreAsync(target, options.DryRun(parse), cancel), target.Name);
                });
                var data = options.Data(parse) is { } folder ? $" --data {RingCommands.Quoted(folder)}" : "";
                options.Print(parse, report, Lines(report, into, kind, point, RingCommands.Quoted(place), data));
                if (!report.DryRun && machine is not null && InstalledNode.Exists && machine.SettingsFile == Installation.SettingsFile)
                    await WaitForTrafficAsync(machine.Name, parse.InvocationConfiguration.Error, cancel);
                return ExitCodes.Done;
            }
        );
        return command;
    }

    /// <summary>The restore is complete without traffic too. The operator may have stopped the load balancer on purpose.</summary>
    private static async Task WaitForTrafficAsync(string node, TextWriter error, CancellationToken cancel)
    {
        await error.WriteLineAsync($"Waiting up to {TrafficTimeout.TotalSeconds:0} s until {node} gets traffic.", CancellationToken.None);
        try
        {
            await new MachineReadiness(node, SilentProgress.Instance).WaitAsync(TrafficTimeout, cancel);
            await error.WriteLineAsync($"{node} is ready.", CancellationToken.None);
        }
        catch (SettingsException e)
        {
            WrappedText.Write(error, $"Warning: {e.Message.Replace(Services.TryAgain, "", StringComparison.Ordinal)}");
        }
    }

    public static string? RingOf(string? text) => Guid.TryParse(text, out var id) ? BackupName.RingOf(id) : text?.ToLowerInvariant();

    /// <param name="into">The name of the target; null for a trial.</param>
    /// <param name="data">The option that names the restored board, if it needs one.</param>
    private static IEnumerable<string> Lines(
        BackupReport report,
        string? into,
        RestoreKind kind,
        RestorePoint point,
        string place,
        string data
    )
    {
        yield return into switch
        {
            null => $"{report.File} was restored into a temporary server, and all digests are equal.",
            _ when report.DryRun => $"Would restore {report.File} to {into}.",
            _ => $"Restored {report.File} to {into}. All digests are equal.",
        };
        yield return report.Describe();
        foreach (
            var line in report.FromLogs?.Describe(point.KeepsRestrictions) ?? report.FromPieces?.Describe(point.KeepsRestrictions) ?? []
        )
            yield return line;
        if (!report.DryRun)
        {
            yield return report.Board is null
                ? "Start connect run with this folder to serve the board."
                : $"The board is at {report.Board}";
            yield return $"A new token of the administrator is in {report.TokenFile}";
        }
        if (!report.DryRun && kind != RestoreKind.Copy && !report.Restore!.OldRingWrites)
            yield return BackupReport.AboutOtherRing(report.Restore.Ring, place);
        // What the operator must do comes last.
        foreach (var line in report.Restore!.Describe(data))
            yield return line;
    }
}
