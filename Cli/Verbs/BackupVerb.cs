using System.CommandLine;
using Connect.Backup;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Backup.Sending;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.Cli.Verbs;

/// <summary><c>backup</c>: writes an encrypted copy of the whole board.</summary>
internal static class BackupVerb
{
    public static Command Create()
    {
        var target = new Argument<string?>("TARGET")
        {
            Description = $"A folder, or s3://bucket/prefix. Without it, target and options come from {BackupOptions.EnvironmentOption}.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var keep = new Option<int?>("--keep")
        {
            Description = "Keep the N newest full backups of this ring, and delete older backups, including continuous ones",
            HelpName = "N",
        };
        var verify = new Option<bool>("--verify") { Description = "Also restore it into a temporary server and compare the digests" };
        var force = new Option<bool>("--force") { Description = "Do not ask the daemon whether the node has the current data" };
        var maxAge = new Option<int?>("--max-age")
        {
            Description = "For scheduled backups: status warns if this one fails, or if no other one follows within HOURS",
            HelpName = "HOURS",
        };
        var list = new Option<bool>("--list") { Description = "Only show each ring in TARGET, and the times that can be restored" };
        var continuous = new Option<bool>("--continuous") { Description = "Keep running, and send new rows and files within seconds" };
        // For measurements, which need many pieces.
        var interval = new Option<double>("--interval") { Hidden = true, DefaultValueFactory = _ => RunSender.Every.TotalSeconds };
        foreach (var number in (Option<int?>[])[keep, maxAge])
        {
            number.Validators.Add(result =>
            {
                if (result.GetValueOrDefault<int?>() is < 1)
                    result.AddError($"{number.Name} must be 1 or more.");
            });
        }
        var command = new Command(
            "backup",
            "Write an encrypted copy of the whole board, with files, passwords and keys. People can post meanwhile."
        )
        {
            target,
            keep,
            verify,
            force,
            maxAge,
            list,
            continuous,
            interval,
        };
        var upkeep = new BackupUpkeep(command);
        var options = new BackupOptions(command);
        Examples.Add(
            command,
            ("./connect backup backups --passphrase-file secret", "write a new file into the folder backups"),
            ("./connect backup s3://bucket/board --verify --keep 14", "prove that it can be restored, and keep 14 backups"),
            ("./connect backup s3://bucket/board --list", "show the times that can be restored"),
            ("./connect backup backups --prune --keep 7", "only delete old backups, as in a target that is full"),
            ("./connect backup --recover", "bring back the rows that status says the board lacks")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var messages = parse.InvocationConfiguration.Error;
                Option[] modes = [list, continuous, upkeep.Recover, upkeep.Prune, verify, maxAge, keep, force];
                var given = Array.FindAll(modes, option => parse.GetResult(option) is { Implicit: false });
                var isAlone = parse.GetValue(list) || parse.GetValue(continuous) || parse.GetValue(upkeep.Recover);
                var isPruning = parse.GetValue(upkeep.Prune) && (parse.GetValue(verify) || parse.GetValue(maxAge) is not null);
                if ((isAlone || isPruning) && given is [var one, var other, ..])
                    throw new UsageException($"{one.Name} and {other.Name} cannot be used together. Run two commands.");
                if (parse.GetValue(list))
                    return await ListAsync(parse, options.Open(parse, mustExist: true), cancel);
                var machine = options.Machine(parse);
                if (upkeep.Run(parse, options, Nodes, cancel) is { } upkeeping)
                    return await upkeeping;
                if (parse.GetValue(continuous))
                {
                    if (options.DryRun(parse))
                        throw new UsageException("--continuous has no dry run. Leave out one of the two options.");
                    if (parse.GetValue(interval) is not (> 0 and <= 10 and var seconds))
                        throw new UsageException("--interval must be more than 0, and at most 10 seconds.");
                    var (place, passphrase) = options.Open(parse);
                    await ContinuousBackup.RunAsync(
                        Nodes()[0],
                        place,
                        passphrase,
                        remembered: null,
                        messages,
                        TimeSpan.FromSeconds(seconds),
                        cancel
                    );
                    return ExitCodes.Done;
                }
                if (parse.GetValue(target) is null && ScheduledCommand.HasVariables(parse, options))
                    return await (await ScheduledCommand.ParseAsync(parse, options)).InvokeAsync(parse.InvocationConfiguration, cancel);
                var report =
                    parse.GetValue(maxAge) is { } hours && !options.DryRun(parse)
                        ? await new ScheduledBackup(Nodes()[0], hours, messages).RunAsync(
                            options.Target(parse).Address,
                            BackUpAsync,
                            cancel
                        )
                        : await BackUpAsync();
                options.Print(parse, report, report.DescribeBackup());
                return ExitCodes.Done;

                List<NodeSettings> Nodes() => machine is null ? NodesOf(options.Folder(parse)) : [machine];

                Task<BackupReport> BackUpAsync()
                {
                    var (place, passphrase) = options.Open(parse);
                    var backup = new FullBackup(Nodes(), place, passphrase)
                    {
                        Keep = parse.GetValue(keep),
                        VerifyWith = parse.GetValue(verify) ? TemporaryServers.Local : null,
                        Force = parse.GetValue(force),
                    };
                    return ProgressDisplay.RunAsync(messages, progress => backup.RunAsync(options.DryRun(parse), progress, cancel));
                }
            }
        );
        return command;
    }

    private static async Task<int> ListAsync(
        ParseResult parse,
        (BackupTarget Place, Passphrase Passphrase) target,
        CancellationToken cancel
    )
    {
        using var store = target.Place.Open(SilentProgress.Instance);
        List<RingListing> rings = [];
        var isWrong = true;
        foreach (var ring in await StoredRings.AllAsync(store, cancel))
        {
            var chain = await Chain.OpenAsync(store, ring, target.Passphrase, cancel);
            rings.Add(await RingListing.OfAsync(chain, cancel));
            isWrong &= !chain.Runs.Any() && chain.AllRuns.Exists(run => run.Full == chain.Fulls.FirstOrDefault());
        }
        if (isWrong && rings.Count > 0)
            throw new BackupException($"The passphrase is wrong: it opens none of the continuous backups in {store.Locate("")}.");
        var output = parse.InvocationConfiguration.Output;
        var lines = rings.SelectMany(ring => ring.Describe()).DefaultIfEmpty($"{store.Locate("")} contains no backup.");
        if (parse.GetValue<bool>("--json"))
            Terminal.WriteJson(output, DaemonJson.Write(new { rings }));
        else
            await output.WriteLineAsync(string.Join('\n', lines), CancellationToken.None);
        if (rings.Find(ring => ring.Damaged) is { } damaged)
            throw new BackupException($"Files of the ring {damaged.Ring} are missing or damaged. The list names them.");
        return ExitCodes.Done;
    }

    private static List<NodeSettings> NodesOf(RingFolder folder) =>
        [.. RingDescription.Load(folder).Nodes.Select(node => NodeSettings.Load(folder.Node(node.Name).SettingsFile))];
}
