using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Connect.Backup.Settings;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Cli.Upgrades;
using Connect.Cli.Verbs;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles.Syntax;
using Connect.Node;
using Connect.Node.Files;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli;

/// <summary>The command line with all verbs.</summary>
public static partial class CommandLine
{
    /// <summary>Runs one verb.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="output">The writer for results; standard output if null.</param>
    /// <param name="error">The writer for messages; standard error if null.</param>
    /// <returns>One of <see cref="ExitCodes"/>.</returns>
    public static async Task<int> RunAsync(string[] args, TextWriter? output = null, TextWriter? error = null)
    {
        TextBytes.Register();
        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = TimeSpan.FromMinutes(2),
        };
        if (output is not null)
            configuration.Output = output;
        if (error is not null)
            configuration.Error = error;
        ParseResult parse;
        try
        {
            parse = Parse(args.Length == 0 ? ["--help"] : args);
        }
        catch (InvalidOperationException e) // a validator asks for a value that cannot be parsed
        {
            configuration.Error.WriteLine($"connect: {InvalidValue().Replace(e.Message, "'$1' is not a valid value for $2.")}");
            return ExitCodes.Usage;
        }
        if (parse.Errors.Count > 0 && parse.Action is not HelpWithExamples)
        {
            foreach (var fault in parse.Errors)
                configuration.Error.WriteLine($"connect: {InvalidValue().Replace(fault.Message, "'$1' is not a valid value for $2.")}");
            foreach (var suggestion in Suggestions(parse))
                configuration.Error.WriteLine($"connect: {suggestion}");
            var path = string.Join(' ', Path(parse.CommandResult.Command));
            configuration.Error.WriteLine($"'{Examples.Launcher} {(path.Length > 0 ? path + " " : "")}--help' shows the usage.");
            return ExitCodes.Usage;
        }
        if (FindEmpty(parse) is { } empty)
        {
            configuration.Error.WriteLine($"connect: {empty} is empty. If it comes from a variable, check that the variable is set.");
            return ExitCodes.Usage;
        }
        if (parse.CommandResult.Command.Name == RunVerb.Name)
            configuration.ProcessTerminationTimeout = RunVerb.StopTakes;
        try
        {
            var usesPassphrase = parse.CommandResult.Command.Name is RunVerb.Name or "backup" or "restore";
            ComposeSettings.Apply(usesPassphrase ? configuration.Error : TextWriter.Null);
            RingTargetOptions.UseForeground(parse);
            return await parse.InvokeAsync(configuration);
        }
        catch (Exception e) when (Words(e) is { } words)
        {
            if (parse.CommandResult.Command.Name is ("backup" or "restore") and var verb)
                words = DeniedAccess.Explain(words, verb == "restore" ? parse.GetValue<string>("SOURCE") : null);
            configuration.Error.WriteLine($"connect: {words}");
            return e is UsageException or ScenarioFileException ? ExitCodes.Usage : ExitCodes.Failed;
        }
        catch (Exception e)
        {
            configuration.Error.WriteLine($"connect: unexpected error. This is a defect; please report it with the following lines:\n{e}");
            return ExitCodes.Failed;
        }
    }

    internal static ParseResult Parse(params string[] args)
    {
        var root = Create();
        var answers = new AnswersFile(word => OptionsOf(root).Any(option => option.Name == word && option.Arity.MinimumNumberOfValues > 0));
        return root.Parse(args, new() { ResponseFileTokenReplacer = answers.TryRead });
    }

    /// <summary>The command or the options that were probably meant. After a wrong command, its options are unknown too.</summary>
    private static IEnumerable<string> Suggestions(ParseResult parse)
    {
        var command = parse.CommandResult.Command;
        var verbs = command.Subcommands.Where(verb => !verb.Hidden).Select(verb => verb.Name);
        if (parse.UnmatchedTokens is [var first, ..] && !first.StartsWith('-') && Nearest(first, verbs) is { } meantVerb)
            yield return $"'{first}' is not a command. Did you mean '{meantVerb}'?";
        var options = command.Options.Where(option => !option.Hidden).Select(option => option.Name).ToList();
        foreach (var word in parse.UnmatchedTokens.Where(word => word.StartsWith("--", StringComparison.Ordinal)))
        {
            var name = word.Split('=')[0];
            if (Nearest(name, options) is { } meant)
                yield return $"'{name}' is not an option. Did you mean '{meant}'?";
        }
    }

    /// <summary>Null if the word is one of the names, or if all differ from it in more than two letters.</summary>
    private static string? Nearest(string word, IEnumerable<string> names)
    {
        int Typos(string name) => UnknownSettings.Distance(word.ToLowerInvariant(), name);
        return names.MinBy(Typos) is { } nearest && nearest != word && Typos(nearest) <= 2 ? nearest : null;
    }

    private static IEnumerable<Option> OptionsOf(Command command) => command.Options.Concat(command.Subcommands.SelectMany(OptionsOf));

    /// <summary>The first option or argument with an empty value; null if there is none. No command can use one.</summary>
    private static string? FindEmpty(ParseResult parse) =>
        parse
            .CommandResult.Children.Where(part => part.Tokens.Any(token => token.Value.Length == 0))
            .Select(part =>
                part switch
                {
                    OptionResult option => option.Option.Name,
                    ArgumentResult argument => argument.Argument.Name,
                    _ => "A value",
                }
            )
            .FirstOrDefault();

    /// <summary>The message for an expected error; null for a defect.</summary>
    private static string? Words(Exception e) =>
        e switch
        {
            UsageException or SettingsException or ScenarioFileException => e.Message,
            LocalRingException or ToolException or RefusedException or DaemonUnreachableException or DaemonRefusedException => e.Message,
            MeasurementException or BackupException or UpgradeException => e.Message,
            OperationCanceledException => "Interrupted.",
            UnauthorizedAccessException or IOException => e.Message,
            _ => null,
        };

    /// <summary>The library's message, which names a type of .NET.</summary>
    [GeneratedRegex(@"^Cannot parse argument '(.*)' for option '(.*)' as expected type .*$", RegexOptions.Singleline)]
    private static partial Regex InvalidValue();

    private static RootCommand Create()
    {
        (string Title, Command[] Verbs)[] groups =
        [
            (
                "Find out what is wrong",
                [
                    StatusVerb.Create(),
                    ExplainVerb.Create(),
                    TopologyVerb.Create(),
                    MembersVerb.Create(),
                    AuditVerb.Create(),
                    LogsVerb.Create(),
                    HealthVerb.Create(),
                    WatchVerb.Create(),
                    ChecksumVerb.Create(),
                ]
            ),
            (
                "Back up, restore or move a board",
                [
                    BackupVerb.Create(),
                    BackupJobVerb.Create(),
                    RestoreVerb.Create(),
                    KeepBoardVerb.Create(),
                    ExportVerb.Create(),
                    ImportVerb.Create(),
                ]
            ),
            (
                "Repair a node or its data",
                [
                    RejoinVerb.Create(),
                    RepairVerb.Create(),
                    RebuildVerb.Create(),
                    RecoverVerb.Create(),
                    LockOutVerb.Create(),
                    SqlVerb.Create(),
                ]
            ),
            (
                "Install a board, and add nodes",
                [InitVerb.Create(), RunVerb.Create(), InviteVerb.Create(), JoinVerb.Create(), PoolVerb.Create()]
            ),
            (
                "Upgrade, stop or remove nodes",
                [
                    UpgradeVerb.Create(),
                    RestartVerb.Create(),
                    MaintenanceVerb.Create(),
                    LeaveVerb.Create(),
                    ForgetVerb.Create(),
                    WipeVerb.Create(),
                ]
            ),
            (
                "Change settings, keys and tokens",
                [
                    SettingsVerb.Create(),
                    DnsVerb.Create(),
                    FilesVerb.Create(),
                    TokenVerb.Create(),
                    KeyVerb.Create(),
                    PasswordVerb.Create(),
                    TlsVerb.Create(),
                    UpkeepVerb.Create(),
                ]
            ),
            (
                "Try a ring on this machine, and test it",
                [
                    UpVerb.Create(),
                    DownVerb.Create(),
                    KillVerb.Create(),
                    StartVerb.Create(),
                    RenewVerb.Create(),
                    LoadVerb.Create(),
                    SimulateVerb.Create(),
                ]
            ),
        ];
        var root = new RootCommand("Connect: a message board on a ring of database servers.");
        foreach (var verb in groups.SelectMany(group => group.Verbs))
            root.Subcommands.Add(verb);
        HelpGroups.Add(root, [.. groups.Select(group => (group.Title, Array.ConvertAll(group.Verbs, verb => verb.Name)))]);
        foreach (var option in root.Options.OfType<HelpOption>())
            option.Action = new HelpWithExamples((HelpAction)option.Action!);
        root.Options.OfType<VersionOption>().Single().Action = new VersionAction();
        Examples.Add(
            root,
            ("./connect status", "show the state of the ring, with a fix for each problem"),
            ("./connect restore backups --verify-only", "prove that the newest backup in this folder can be restored"),
            ("./connect restore --help", "show how to bring a lost board back"),
            ("./connect init", "with the package: create a board on this machine"),
            ("./connect invite", "print the command that adds another machine"),
            ("./connect up", "start a local ring of three nodes at http://127.0.0.1:8080"),
            ("./connect kill n2", "simulate the crash of a whole machine in it"),
            ("./connect start n2", "start that node again"),
            ("./connect down --wipe", "stop the local ring and delete its data")
        );
        return root;
    }

    private static IEnumerable<string> Path(Command command) =>
        command is RootCommand ? [] : [.. command.Parents.OfType<Command>().Take(1).SelectMany(Path), command.Name];
}
