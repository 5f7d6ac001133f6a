using System.Runtime.InteropServices;

namespace Connect.Node.Settings;

/// <summary>The files and services of this machine's node: those of the installed package (docs/start/several-machines.md), or those
/// below the folder of <c>connect run</c> (docs/start/containers.md).</summary>
public static class Installation
{
    /// <summary>What people type to start the command line.</summary>
    public const string Command = "connect";

    public const string ProgramFolder = "/opt/connect";

    /// <summary>The environment variable with <see cref="Home"/>.</summary>
    public const string HomeVariable = "CONNECT_DATA";

    /// <summary>The file that marks a folder of <c>connect run</c>, which locks it while it runs.</summary>
    public const string LockName = "node.lock";

    /// <summary>Not a plain field, so that commands in one process do not change each other's node.</summary>
    private static readonly AsyncLocal<string?> Used = new();

    /// <summary>The full path of the one folder of <c>connect run</c>; null for the folders of the package.</summary>
    public static string? Home =>
        Used.Value ?? (Environment.GetEnvironmentVariable(HomeVariable) is { Length: > 0 } named ? FullPath(named) : null);

    /// <summary>Whether <c>connect run</c> supervises the node, and not systemd.</summary>
    public static bool IsForeground => Home is not null;

    /// <summary>Exists while <c>restore</c> fills a folder of <c>connect run</c>; null on other nodes.</summary>
    public static string? RestoreMark => InHome("restore.unfinished");

    /// <summary>The node runs only for a restore, at an address that nobody knows.</summary>
    public static bool IsRestoring => File.Exists(RestoreMark);

    /// <summary>On a machine, only root can write here.</summary>
    public static string SettingsFolder => InHome("settings") ?? "/etc/connect";

    public static string SettingsFile => SettingsFolder + "/node.json";

    /// <summary>An administrator's token. It exists only on the first node of a ring.</summary>
    public static string TokenFile => InHome("token") ?? SettingsFolder + "/token";

    public static string StateFolder => InHome("state") ?? "/var/lib/connect";

    /// <summary>The data folder of the database server. Other database servers of the machine are never used.</summary>
    public static string DataFolder => InHome("database/data") ?? "/var/lib/connect-database/data";

    /// <summary>The board's search index is here.</summary>
    public static string CacheFolder => InHome("cache") ?? "/var/cache/connect-board";

    /// <summary>For large temporary files. <c>connect run</c> empties its own at each start.</summary>
    public static string TemporaryFolder => InHome("tmp") ?? "/var/tmp";

    /// <summary>Files of running commands. The folder is empty after a reboot, or a new start of <c>connect run</c>.</summary>
    public static string RunFolder => InHome("run") ?? "/run/connect-setup";

    /// <summary>HAProxy's runtime socket. Its path can have only 107 bytes, so <c>connect run</c> and its programs reach it through
    /// their working folder, which is <see cref="Home"/>.</summary>
    public static string BalancerSocket => IsForeground ? "/proc/self/cwd/run/admin.sock" : "/run/connect-balancer/admin.sock";

    /// <summary>The daemon writes this file to have <c>connect settings apply</c> run.</summary>
    public static string BalancerRequest => StateFolder + "/balancer.request";

    /// <summary>The daemon writes this file to have the node's programs restarted, for <c>connect restart</c>.</summary>
    public static string RestartRequest => StateFolder + "/restart-node.request";

    /// <summary>The daemon writes this file if another member has a renewed authority, for <c>connect tls renew</c>.</summary>
    public static string AuthorityRequest => StateFolder + "/authority.request";

    /// <summary>What <c>config/list-replaced</c> has found last.</summary>
    public static string ReplacedList => InHome("run/replaced-programs") ?? "/run/connect-replaced-programs";

    /// <summary>The public keys (<c>*.pem</c>) whose releases this machine installs. Only the operator puts keys here.</summary>
    public static string ReleaseKeysFolder => SettingsFolder + "/release-keys";

    /// <summary>The state and the stored releases of <c>config/install-release</c>. Only root can write here.</summary>
    public const string InstallerFolder = "/var/lib/connect-install";

    /// <summary>How the name of a release's archive ends.</summary>
    public const string ArchiveEnding = ".tar.gz";

    public const string DatabaseService = "connect-database";

    public const string DaemonService = "connect-daemon";

    public const string BoardService = "connect-board";

    public const string BalancerService = "connect-balancer";

    public const string DnsService = "connect-dns";

    public const string FloatingAddressService = "connect-floating-address";

    /// <summary>This machine's architecture, as in the names of release files.</summary>
    public static string Architecture { get; } =
        RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant() is var name && name == "x64" ? "amd64" : name;

    /// <summary>Whether this program was installed from the package. False in a checkout, also on a machine that has the package.</summary>
    public static bool HasThisProgram { get; } =
        Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory) == ProgramFolder && File.Exists($"/usr/bin/{Command}");

    /// <summary>Where an operator finds a page of the manual, like <c>docs/README.md</c>.</summary>
    public static string PathOf(string page) => HasThisProgram ? Path.Combine(ProgramFolder, page) : page;

    /// <summary>Whether <c>connect run</c> has used this folder.</summary>
    public static bool IsHome(string folder) => File.Exists(Path.Combine(folder, LockName));

    /// <summary>Sets <see cref="Home"/> for the rest of the calling async method, and for all that it calls.</summary>
    public static void Use(string folder) => Used.Value = FullPath(folder);

    private static string FullPath(string folder) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    private static string? InHome(string name) => Home is { } home ? Path.Combine(home, name) : null;
}
