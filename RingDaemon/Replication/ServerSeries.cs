using System.Text.RegularExpressions;

namespace Connect.RingDaemon.Replication;

/// <summary>The first two numbers of a database server's version. Its system tables stay the same within a series.</summary>
public static partial class ServerSeries
{
    /// <summary>Where <c>mariadb-upgrade</c> notes its version, before and since MariaDB 11.</summary>
    private static readonly string[] Notes = ["mysql_upgrade_info", "mariadb_upgrade_info"];

    /// <summary>10.11 for <c>MariaDB 10.11.19</c>; null if the text has no version.</summary>
    public static Version? Of(string version) => Version.TryParse(Numbers().Match(version).Value, out var series) ? series : null;

    /// <summary>The series of the system tables in a data folder of MariaDB; null if it is not known.</summary>
    public static Version? OfTables(string dataFolder) =>
        Notes.Select(name => Path.Combine(dataFolder, name)).Where(File.Exists).Max(file => Of(File.ReadAllText(file)));

    [GeneratedRegex(@"\d+\.\d+")]
    private static partial Regex Numbers();
}
