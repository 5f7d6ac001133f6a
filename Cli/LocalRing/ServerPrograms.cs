using System.Text.RegularExpressions;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>
/// Finds the programs of a database server. A <c>mysqld</c> that is only a link to MariaDB does not count as MySQL. If nothing is
/// installed, it downloads a private copy of MySQL or runs <c>scripts/setup</c>.
/// </summary>
internal static partial class ServerPrograms
{
    private static readonly Version OldestMySql = new(8, 4);
    private static readonly Version OldestMariaDb = new(10, 11);
    private static readonly string[] MoreFolders = ["/usr/sbin", "/usr/local/sbin", "/sbin"];

    /// <param name="wanted">The engine; null for the first one found: MySQL, then MariaDB, then a private copy of MySQL.</param>
    /// <param name="progress">Reports a download.</param>
    /// <exception cref="LocalRingException">No database server was found or could be downloaded.</exception>
    public static async Task<ServerBinaries> FindAsync(Engine? wanted, IRingProgress progress, CancellationToken cancel)
    {
        if (await InstalledAsync(wanted, cancel) is { } installed)
            return installed;
        if (wanted is null or Engine.MySQL && await PrivateMySqlAsync(cancel) is { } unpacked)
            return unpacked;
        if (wanted is Engine.MySQL)
        {
            progress.Doing("Downloading MySQL, because it is not installed (65 MB, only once)");
            await RunScriptAsync("get-mysql", [], cancel);
            return await PrivateMySqlAsync(cancel) ?? throw new LocalRingException($"scripts/get-mysql left no server in {Prefix}.");
        }
        progress.Doing("Installing MariaDB, because this machine has no database server");
        await RunScriptAsync("setup", ["--run-time"], cancel);
        return await InstalledMariaDbAsync(cancel)
            ?? throw new LocalRingException(
                $"MariaDB {OldestMariaDb} or later was not found on PATH. "
                    + "Install it (apt-get install mariadb-server-core), or use --engine mysql."
            );
    }

    /// <summary>The server that is installed on this machine; null if there is none, or it is too old.</summary>
    /// <param name="wanted">The engine; null for the first one found: MySQL, then MariaDB.</param>
    public static async Task<ServerBinaries?> InstalledAsync(Engine? wanted, CancellationToken cancel)
    {
        if (wanted is null or Engine.MySQL && await InstalledMySqlAsync(cancel) is { } mysql)
            return mysql;
        return wanted is null or Engine.MariaDB ? await InstalledMariaDbAsync(cancel) : null;
    }

    /// <summary>The command that starts the server of a node. Its binary logs do not expire until its daemon allows that.</summary>
    /// <param name="server">The server's own command.</param>
    public static string[] OfNode(string dataFolder, params IEnumerable<string> server) =>
        ["/bin/sh", Programs.Configuration("start-database"), dataFolder, .. server];

    /// <summary>Mends what a crash has left in the data folder of a stopped server, as the start of a node does.</summary>
    /// <exception cref="ToolException">A file cannot be changed.</exception>
    public static async Task MendAsync(string dataFolder, CancellationToken cancel)
    {
        if (await Tool.RunAsync(OfNode(dataFolder), TimeSpan.FromMinutes(1), cancel) is { ExitCode: not 0 } failed)
            throw new ToolException($"The files in {dataFolder} cannot be prepared for a start: {failed.Output.Trim()}");
    }

    /// <summary>The full path of a program; null if it is neither in PATH nor in a system folder.</summary>
    public static string? OnPath(string name) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Concat(MoreFolders)
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists);

    /// <summary>Parses the output of <c>--version</c>.</summary>
    /// <returns>The engine and version; null if it is neither MySQL nor MariaDB.</returns>
    internal static (Engine Engine, Version Version)? ParseVersion(string text)
    {
        var match = VersionPattern().Match(text);
        if (!match.Success || !Version.TryParse(match.Groups[1].Value, out var version))
            return null;
        return (text.Contains("MariaDB", StringComparison.Ordinal) ? Engine.MariaDB : Engine.MySQL, version);
    }

    /// <summary>The programs of the MariaDB whose server was found. Debian has it in <c>sbin</c>. MariaDB's own archives have it in
    /// <c>bin</c>, and the tool that creates data in <c>scripts</c>.</summary>
    /// <param name="program">The server, or a link to it.</param>
    internal static ServerBinaries MariaDbAt(string program, Version version)
    {
        const string InstallTool = "mariadb-install-db";
        var server = File.ResolveLinkTarget(Path.GetFullPath(program), returnFinalTarget: true)?.FullName ?? Path.GetFullPath(program);
        var beside = Path.GetDirectoryName(server)!;
        string[] folders = [Path.GetFullPath("../bin", beside), Path.GetFullPath("../scripts", beside), beside];
        string[] tools = [.. folders.Select(folder => Path.Combine(folder, InstallTool))];
        return ServerBinaries.InstalledMariaDb(version.ToString()) with
        {
            Executable = server,
            InstallTool = Array.Find(tools, File.Exists) ?? OnPath(InstallTool) ?? tools[0],
        };
    }

    private static string Prefix =>
        Environment.GetEnvironmentVariable("CONNECT_MYSQL_PREFIX") is { Length: > 0 } named
            ? named
            : Path.Combine(CacheFolder.Path, "mysql");

    private static async Task<ServerBinaries?> InstalledMySqlAsync(CancellationToken cancel) =>
        OnPath("mysqld") is { } program && await VersionAsync([program], cancel) is (Engine.MySQL, { } version) && version >= OldestMySql
            ? new ServerBinaries
            {
                Engine = Engine.MySQL,
                Version = version.ToString(),
                Executable = program,
            }
            : null;

    private static async Task<ServerBinaries?> InstalledMariaDbAsync(CancellationToken cancel) =>
        OnPath("mariadbd") is { } program
        && await VersionAsync([program], cancel) is (Engine.MariaDB, { } version)
        && version >= OldestMariaDb
            ? MariaDbAt(program, version)
            : null;

    private static async Task<ServerBinaries?> PrivateMySqlAsync(CancellationToken cancel)
    {
        if (!File.Exists(Path.Combine(Prefix, "usr/sbin/mysqld")))
            return null;
        var found = ServerBinaries.PrivateMySql("", Prefix);
        return
            await VersionAsync([found.Executable, .. found.PrefixArguments], cancel) is (Engine.MySQL, { } version)
            && version >= OldestMySql
            ? found with
            {
                Version = version.ToString(),
            }
            : null;
    }

    private static async Task<(Engine, Version)?> VersionAsync(IReadOnlyList<string> command, CancellationToken cancel) =>
        ParseVersion((await Tool.RunAsync([.. command, "--no-defaults", "--version"], TimeSpan.FromSeconds(20), cancel)).Output);

    private static async Task RunScriptAsync(string name, string[] arguments, CancellationToken cancel)
    {
        var script = Path.Combine(Programs.Repository, "scripts", name);
        if (!File.Exists(script))
            throw new LocalRingException($"{script} not found. Run this from a checkout of Connect.");
        var result = await Tool.RunAsync([script, .. arguments], TimeSpan.FromMinutes(15), cancel);
        if (result.ExitCode != 0)
            throw new LocalRingException($"scripts/{name} failed:\n{result.Output.Trim()}");
    }

    [GeneratedRegex(@"Ver\s+(\d+\.\d+\.\d+)")]
    private static partial Regex VersionPattern();
}
