using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.RingDaemon.Replication.Logs;

/// <summary>The files of the binary log in a data folder.</summary>
internal static partial class LogFiles
{
    private const int BufferBytes = 16 << 10;

    /// <summary>Their names, the oldest first.</summary>
    /// <param name="folder">Null if it is not on this machine.</param>
    public static string[] In(string? folder) =>
        folder is null
            ? []
            : [.. Directory.GetFiles(folder, "binlog.*").Select(f => Path.GetFileName(f)).Where(f => LogName().IsMatch(f)).OrderBy(Number)];

    public static long Number(string file) => long.Parse(Path.GetExtension(file)[1..], CultureInfo.InvariantCulture);

    public static FileStream Open(string folder, string file) =>
        new(Path.Combine(folder, file), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, BufferBytes);

    [GeneratedRegex(@"^binlog\.[0-9]{6,18}$")]
    private static partial Regex LogName();
}
