using Connect.Node.Settings;

namespace Connect.Node.Ring;

/// <summary>Creates commands that operators can copy and run.</summary>
public sealed class RingCommands
{
    /// <summary>The environment variable with the ring's folder. All processes of a local ring have it.</summary>
    public const string FolderVariable = "CONNECT_RING_FOLDER";

    private readonly CommandForm _form;
    private readonly Machines? _machines;

    private RingCommands(CommandForm form, Machines? machines) => (_form, _machines) = (form, machines);

    /// <summary>How the commands begin and end; null for a local ring, whose commands are the same everywhere on its machine.</summary>
    public CommandForm? Form => _machines is null ? null : _form;

    /// <summary>Commands for a local ring in <paramref name="folder"/>.</summary>
    public static RingCommands InFolder(string folder) => new(new("./connect", $"--data {Quoted(folder)}"), null);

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
            new(service, service + socket)
        );
    }

    /// <summary>Commands for the ring of a program with these settings. The environment tells whether it is a local ring.</summary>
    public static RingCommands Of(NodeSettings settings)
    {
        if (Environment.GetEnvironmentVariable(FolderVariable) is { Length: > 0 } folder)
            return InFolder(folder);
        var database = new DatabaseSettings
        {
            Engine = settings.Database.Engine,
            DataFolder = settings.Database.DataFolder is { } data ? settings.Resolve(data) : null,
        };
        return Of(Program(AppContext.BaseDirectory), settings.Daemon.Url, settings.Resolve(settings.KeyFile), settings.Tls.Ca, database);
    }

    /// <summary>What starts the command line of an installation.</summary>
    /// <param name="folder">The folder with the programs.</param>
    public static string Program(string folder) => $"dotnet {Quoted(Path.Combine(folder, "Cli.dll"))}";

    /// <summary>A command with a verb of the command line, like <c>explain n2</c>.</summary>
    public string Verb(string verb) => $"{_form.Program} {verb} {_form.Options}";

    /// <summary>The command that starts a node's stopped programs.</summary>
    public string Start(string node) =>
        _machines is { } m ? On(node, $"systemctl start {m.Server} connect-daemon connect-board") : Verb($"start {node}");

    /// <summary>The command for programs of a node that do not work. A frozen process still runs, so they are restarted.</summary>
    public string Restart(string node, bool server, bool daemon, bool board)
    {
        if (_machines is not { } m)
            return Verb($"start {node}");
        string[] services = [server ? $" {m.Server}" : "", daemon ? " connect-daemon" : "", board ? " connect-board" : ""];
        return On(node, $"systemctl restart{string.Concat(services)}");
    }

    /// <summary>Restarts the database server of a node.</summary>
    public string RestartDatabase(string node) =>
        _machines is { } m ? On(node, $"systemctl restart {m.Server}") : $"{Verb($"kill {node} --what mysql")} && {Verb($"start {node}")}";

    /// <summary>What gives a node new data if its data folder is lost.</summary>
    public string ReplaceData(string node) =>
        _machines is null
            ? Verb($"start {node}")
            : On(node, "bring back this folder, or see 'A node with lost data' in docs/several-machines.md");

    /// <summary>The command that runs a statement as the superuser of a node's database server.</summary>
    public string Sql(string node, string statement) =>
        _machines is { } m
            ? On(node, $"sudo {m.SqlClient} -e {Quoted(statement)}")
            : $"{_form.Program} sql {node} {Quoted(statement)} {_form.Options}";

    /// <summary>What to do if Elastic Load Balancing does not send people to the boards. No command starts it.</summary>
    public const string CheckElb = "compare the listener, health check and security groups with docs/elastic-load-balancing.md";

    /// <summary>The command that starts the load balancer.</summary>
    public string StartLoadBalancer() =>
        _machines is null ? Verb("start haproxy") : "on the load balancer's machine: systemctl restart haproxy";

    /// <summary>What adds a node.</summary>
    public string Join() => _machines is null ? Verb("join") : "add a node on another machine (docs/several-machines.md)";

    /// <summary>Changes a command that a daemon on another machine made: programs and key files are in other places here.</summary>
    public string Adapted(string fix, CommandForm made) =>
        fix.Replace($" {made.Options}", $" {_form.Options}", StringComparison.Ordinal)
            .Replace($"{made.Program} ", $"{_form.Program} ", StringComparison.Ordinal);

    /// <summary>A command that must run on the machine of a node.</summary>
    public static string On(string node, string command) => $"on {node}: {command}";

    /// <summary>The text as one word for the shell. SQL often has single quotes, and is easier to read between double quotes.</summary>
    private static string Quoted(string text)
    {
        if (text.All(c => char.IsAsciiLetterOrDigit(c) || "/._-+:".Contains(c)))
            return text;
        return text.Contains('\'') && text.IndexOfAny(['"', '$', '`', '\\', '!']) < 0
            ? $"\"{text}\""
            : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    /// <param name="Server">The service of the database server.</param>
    /// <param name="SqlClient">The SQL client with its options.</param>
    private sealed record Machines(string Server, string SqlClient);
}

/// <summary>How the commands for a ring begin and end.</summary>
/// <param name="Program">Like <c>dotnet /opt/connect/Cli.dll</c>.</param>
/// <param name="Options">The options that name the ring.</param>
public sealed record CommandForm(string Program, string Options);
