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

    public const string DatabaseService = "connect-database";

    public const string DaemonService = "connect-daemon";

    public const string BoardService = "connect-board";

    public const string BalancerService = "connect-balancer";

    /// <summary>Whether this program was installed from the package. False in a checkout, also on a machine that has the package.</summary>
    public static bool HasThisProgram { get; } =
        Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory) == ProgramFolder && File.Exists($"/usr/bin/{Command}");
}
