using System.Text.RegularExpressions;
using Connect.Node.Settings;

namespace Connect.Node.Ring;

/// <summary>Creates commands that operators can copy and run.</summary>
public sealed partial class RingCommands
{
    /// <summary>The environment variable with the ring's folder. All processes of a local ring have it.</summary>
    public const string FolderVariable = "CONNECT_RING_FOLDER";

    /// <summary>What starts the command line for a local ring.</summary>
    public const string Launcher = "./connect";

    /// <summary>A start of <c>connect run</c> starts all programs, and repairs the files as <c>connect init</c> does.</summary>
    public const string RunAgain = "restart its container or connect run";

    private readonly CommandForm _form;
    private readonly Machines? _machines;

    private RingCommands(CommandForm form, Machines? machines) => (_form, _machines) = (form, machines);

    /// <summary>How the commands begin and end; null for a local ring, whose commands are the same everywhere on its machine.</summary>
    public CommandForm? Form => _machines is null ? null : _form;

    /// <summary>What repairs the files of the node of this program, and starts it.</summary>
    public static string SetUpAgain => Installation.IsForeground ? RunAgain : $"{Installation.Command} init";

    private bool IsInstalled => _machines is { IsInstalled: true };

    /// <summary>Commands for a local ring in <paramref name="folder"/>.</summary>
    public static RingCommands InFolder(string folder) => new(new(Launcher, $"--data {Quoted(folder)}"), null);

    /// <summary>Commands for the ring of the daemon at <paramref name="url"/>, for nodes on separate machines.</summary>
    /// <param name="program">What starts the command line, as it is typed.</param>
    /// <param name="url">The daemon's address.</param>
    /// <param name="keyFile">The cluster's key file on the machine where the commands are typed.</param>
    /// <param name="ca">The authority that signed the daemons' certificates; null if there is none.</param>
    /// <param name="database">The node's settings, which are similar on all nodes; null if they are not known.</param>
    public static RingCommands Of(string program, string url, string keyFile, string? ca, DatabaseSettings? database = null)
    {
        var service = database?.Engine == Engine.MariaDB ? "mariadb" : "mysql";
        var socket = database?.DataFolder is { } data ? $" -S {Quoted(Path.Combine(data, DatabaseSettings.Socket))}" : "";
        return new(
            new(program, $"--node {url} --key-file {Quoted(keyFile)}{(ca is { Length: > 0 } ? $" --ca {Quoted(ca)}" : "")}"),
            new(service, $"sudo {service}{socket}")
        );
    }

    /// <summary>Commands for machines that were set up by <c>connect init</c> and <c>connect join</c>. They need no options.</summary>
    public static RingCommands Installed(Engine engine)
    {
        var client = $"{(engine == Engine.MariaDB ? "mariadb" : "mysql")} -S {Installation.DataFolder}/{DatabaseSettings.Socket}";
        return new(new(Installation.Command, ""), new(Installation.DatabaseService, client, IsInstalled: true));
    }

    /// <summary>Commands for a node of <c>connect run</c>.</summary>
    /// <param name="program">What starts the command line, as it is typed.</param>
    /// <param name="folder">The node's folder.</param>
    public static RingCommands Foreground(string program, string folder, Engine engine)
    {
        var form = new CommandForm(program, $"--data {Quoted(folder)}");
        return new(form, Installed(engine)._machines! with { Run = form });
    }

    /// <summary>Commands for the ring of a program with these settings. The environment tells whether it is a local ring.</summary>
    public static RingCommands Of(NodeSettings settings)
    {
        if (Installation.Home is { } home && settings.SettingsFile == Installation.SettingsFile)
        {
            var program = Installation.HasThisProgram ? Installation.Command : LauncherOfArchive(AppContext.BaseDirectory) ?? Launcher;
            return Foreground(program, home, settings.Database.Engine);
        }
        if (Environment.GetEnvironmentVariable(FolderVariable) is { Length: > 0 } folder)
            return InFolder(folder);
        if (Installation.HasThisProgram && settings.SettingsFile == Installation.SettingsFile)
            return Installed(settings.Database.Engine);
        var database = new DatabaseSettings
        {
            Engine = settings.Database.Engine,
            DataFolder = settings.Database.DataFolder is { } data ? settings.Resolve(data) : null,
        };
        var keyFile = settings.Resolve(settings.KeyFile);
        return Of(Program(AppContext.BaseDirectory), settings.LocalDaemonUrl, keyFile, settings.Tls.Ca, database);
    }

    /// <summary>What starts the command line of an installation.</summary>
    /// <param name="folder">The folder with the programs.</param>
    public static string Program(string folder) => LauncherOfArchive(folder) ?? $"dotnet {Quoted(Path.Combine(folder, "Cli.dll"))}";

    /// <summary>Null unless the folder belongs to an archive that was unpacked elsewhere than in the root.</summary>
    private static string? LauncherOfArchive(string folder) =>
        folder.TrimEnd('/') is not Installation.ProgramFolder and var programs
        && programs.EndsWith(Installation.ProgramFolder, StringComparison.Ordinal)
        && Path.GetFullPath($"{programs}/../../usr/bin/{Installation.Command}") is var launcher
        && File.Exists(launcher)
            ? Quoted(launcher)
            : null;

    /// <summary>The commands that a daemon writes. They are read on all members, so only those that must run on this node name its
    /// folder. The command line completes the others (<see cref="Adapted"/>).</summary>
    /// <param name="isForeground">Whether a member is a node of <c>connect run</c>; null if it is unknown.</param>
    public RingCommands ForMembers(Func<string, bool?> isForeground) =>
        _machines is null
            ? this
            : new(_machines.Run is null ? _form : new(Installation.Command, ""), _machines with { IsForeground = isForeground });

    /// <summary>A command with a verb of the command line, like <c>explain n2</c>.</summary>
    public string Verb(string verb) => $"{_form.Program} {verb} {_form.Options}".TrimEnd();

    /// <summary>A command with a verb that must run on the node of this program.</summary>
    public string VerbOn(string node, string verb) =>
        On(node, _machines?.Run is { } run ? $"{run.Program} {verb} {run.Options}" : Verb(verb));

    /// <summary>The command that starts a node's stopped programs.</summary>
    public string Start(string node)
    {
        if (_machines is not { } m)
            return Verb($"start {node}");
        var balancer = IsInstalled ? $" {Installation.BalancerService}" : "";
        var start = $"systemctl start {m.Server} connect-daemon connect-board{balancer}";
        // The advice is a comment, so that the line can still be copied into a shell.
        return OnKind(node, $"{start}  # if the machine is off, switch it on", "start its container or connect run");
    }

    /// <summary>The command for programs of a node that do not work. A frozen process still runs, so they are restarted.</summary>
    public string Restart(string node, bool server, bool daemon, bool board)
    {
        if (_machines is not { } m)
            return Verb($"start {node}");
        string[] services = [server ? $" {m.Server}" : "", daemon ? " connect-daemon" : "", board ? " connect-board" : ""];
        return OnKind(node, $"systemctl restart{string.Concat(services)}");
    }

    /// <summary>Shows the log of a node's board.</summary>
    public string BoardLog(string node) =>
        _machines is null
            ? Verb($"logs {node} --what web")
            : OnKind(node, "journalctl -u connect-board", "read the output of its container or of connect run");

    /// <summary>Restarts the database server of a node.</summary>
    public string RestartDatabase(string node) =>
        _machines is { } m
            ? OnKind(node, $"systemctl restart {m.Server}")
            : $"{Verb($"kill {node} --what mysql")} && {Verb($"start {node}")}";

    /// <summary>What gives a node new data if its data folder is lost.</summary>
    public string ReplaceData(string node) =>
        _machines switch
        {
            null => Verb($"start {node}"),
            { IsInstalled: true } => Repair(node),
            _ => On(node, "bring back this folder, or give the node an empty database server with a new server id"),
        };

    /// <summary>What replaces the data of a node and keeps the rows that only it has.</summary>
    public string Rebuild(string node) =>
        _machines switch
        {
            null => Verb($"rebuild {node}"),
            { IsInstalled: true } => VerbOn(node, "rebuild"),
            _ => On(node, "keep its data folder, and give the node an empty database server with a new server id"),
        };

    /// <summary>What inserts the rows again that the binary logs of a node have and the ring lacks.</summary>
    public string Recover(string node) =>
        _machines switch
        {
            null => Verb($"recover {node}"),
            { IsInstalled: true } => VerbOn(node, "recover"),
            _ => $"restore a backup with the binary logs of {node} (docs/operate/backup.md)",
        };

    /// <summary>What gives a node a new certificate.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="hosts">The names and addresses that the certificate must have.</param>
    public string RenewCertificate(string node, IEnumerable<string> hosts) =>
        IsInstalled
            ? Repair(node)
            : $"create a new one with './connect tls issue {node} --host {string.Join(" --host ", hosts)} --folder CA_FOLDER' "
                + "and install it";

    /// <summary>What renews the certificate authority of the whole ring.</summary>
    public string RenewAuthority(string node) =>
        IsInstalled ? VerbOn(node, "tls renew") : "renew it with './connect tls renew --folder CA_FOLDER' and install ca.crt on all nodes";

    /// <summary>The command that runs a statement as the superuser of a node's database server.</summary>
    public string Sql(string node, string statement) =>
        _machines switch
        {
            null => Verb($"sql {node} {Quoted(statement)}"),
            { Run: null } m => On(node, $"{m.SqlClient} -e {Quoted(statement)}"),
            _ => VerbOn(node, $"sql {node} {Quoted(statement)}"),
        };

    /// <summary>What to do if Elastic Load Balancing does not send people to the boards. No command starts it.</summary>
    public const string CheckElb = "compare the listener, health check and security groups with docs/operate/elastic-load-balancing.md";

    /// <summary>The command that starts the load balancer.</summary>
    /// <param name="node">The node whose machine has the load balancer; null if that is not known.</param>
    public string StartLoadBalancer(string? node = null) =>
        _machines is null
            ? Verb("start haproxy")
            : OnKind(
                node ?? "the load balancer's machine",
                $"systemctl restart {(IsInstalled ? Installation.BalancerService : "haproxy")}"
            );

    /// <summary>What adds a node.</summary>
    public string Join() =>
        _machines switch
        {
            null => Verb("join"),
            { Run: not null } => "start connect run on further hosts, with --peers and --secret-file (docs/start/containers.md)",
            { IsInstalled: true } => On("a machine of the ring", Verb("invite")),
            _ => "add a node on another machine (docs/start/several-machines.md)",
        };

    /// <summary>Changes a command that a daemon on another machine made: programs and key files are in other places here.</summary>
    public string Adapted(string fix, CommandForm made) =>
        made.Options.Length == 0
            ? InstalledVerb().Replace(fix, command => Verb(command.Groups[1].Value))
            : fix.Replace($" {made.Options}", $" {_form.Options}".TrimEnd(), StringComparison.Ordinal)
                .Replace($"{made.Program} ", $"{_form.Program} ", StringComparison.Ordinal);

    /// <summary>A command that must run on the machine of a node.</summary>
    public static string On(string node, string command) => $"on {node}: {command}";

    private string Repair(string node) => OnKind(node, $"{Installation.Command} init");

    /// <summary>The advice for the kind of a node. An unknown node counts as one of this node's kind.</summary>
    private string OnKind(string node, string withSystemd, string inForeground = RunAgain) =>
        On(node, (_machines?.IsForeground?.Invoke(node) ?? (_machines?.Run is not null)) ? inForeground : withSystemd);

    /// <summary>A verb that can run on any machine, also after words and a colon. Those after "on NODE:" cannot.</summary>
    [GeneratedRegex($"(?<=^|&& |(?<!\\bon [^:;]+): ){Installation.Command} (.+?)(?= && | ; |$)")]
    private static partial Regex InstalledVerb();

    /// <summary>The text as one word for the shell. SQL often has single quotes, and is easier to read between double quotes.</summary>
    public static string Quoted(string text)
    {
        if (text.All(c => char.IsAsciiLetterOrDigit(c) || "/._-+:".Contains(c)))
            return text;
        return text.Contains('\'') && text.IndexOfAny(['"', '$', '`', '\\', '!']) < 0
            ? $"\"{text}\""
            : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    /// <param name="Server">The service of the database server.</param>
    /// <param name="SqlClient">The SQL client with its options.</param>
    /// <param name="IsInstalled">The machines have the package.</param>
    private sealed record Machines(string Server, string SqlClient, bool IsInstalled = false)
    {
        /// <summary>The form of commands on this node if it is one of <c>connect run</c>; otherwise null.</summary>
        public CommandForm? Run { get; init; }

        /// <summary>As in <see cref="ForMembers"/>.</summary>
        public Func<string, bool?>? IsForeground { get; init; }
    }
}

/// <summary>How the commands for a ring begin and end.</summary>
/// <param name="Program">Like <c>dotnet /opt/connect/Cli.dll</c>.</param>
/// <param name="Options">The options that name the ring.</param>
public sealed record CommandForm(string Program, string Options);
