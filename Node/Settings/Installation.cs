using System.Runtime.InteropServices;

namespace Connect.Node.Settings;

/// <summary>The files and services of a machine on which the package is installed (docs/several-machines.md).</summary>
public static class Installation
{
    /// <summary>What people type to start the command line.</summary>
    public const string Command = "connect";

    public const string ProgramFolder = "/opt/connect";

    /// <summary>Only root can write here.</summary>
    public const string SettingsFolder = "/etc/connect";

    public const string SettingsFile = SettingsFolder + "/node.json";

    /// <summary>An administrator's token. It exists only on the first machine of a ring.</summary>
    public const string TokenFile = SettingsFolder + "/token";

    public const string StateFolder = "/var/lib/connect";

    /// <summary>The data folder of the database server. Other database servers of the machine are never used.</summary>
    public const string DataFolder = "/var/lib/connect-database/data";

    /// <summary>The public keys (<c>*.pem</c>) whose releases this machine installs. Only the operator puts keys here.</summary>
    public const string ReleaseKeysFolder = SettingsFolder + "/release-keys";

    /// <summary>The state and the stored releases of <c>config/install-release</c>. Only root can write here.</summary>
    public const string InstallerFolder = "/var/lib/connect-install";

    /// <summary>How the name of a release's archive ends.</summary>
    public const string ArchiveEnding = ".tar.gz";

    public const string DatabaseService = "connect-database";

    public const string DaemonService = "connect-daemon";

    public const string BoardService = "connect-board";

    public const string BalancerService = "connect-balancer";

    public const string FloatingAddressService = "connect-floating-address";

    /// <summary>This machine's architecture, as in the names of release files.</summary>
    public static string Architecture { get; } =
        RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant() is var name && name == "x64" ? "amd64" : name;

    /// <summary>Whether this program was installed from the package. False in a checkout, also on a machine that has the package.</summary>
    public static bool HasThisProgram { get; } =
        Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory) == ProgramFolder && File.Exists($"/usr/bin/{Command}");
}
