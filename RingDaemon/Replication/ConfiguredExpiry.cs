using System.Globalization;
using System.Text.RegularExpressions;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Replication;

/// <summary>The expiry of binary logs that a server's files ask for. The server cannot tell it, because <c>config/start-database</c>
/// overrides it.</summary>
/// <param name="Seconds">0 for never.</param>
/// <param name="Purges">MySQL's <c>binlog_expire_logs_auto_purge</c>.</param>
public sealed partial record ConfiguredExpiry(uint Seconds, bool Purges = true)
{
    /// <summary>The servers' own limit for nested files.</summary>
    private const int MaxDepth = 10;

    /// <summary>The option file of a machine and of a local node. It lies beside the node's settings.</summary>
    private static readonly string[] OptionFiles = ["database.cnf", "my.cnf"];

    /// <param name="version">Like <c>MariaDB 10.11.19</c>.</param>
    /// <returns>Null if the server was set up by hand.</returns>
    public static ConfiguredExpiry? Read(string settingsFolder, string dataFolder, Engine engine, string version)
    {
        if (OptionFiles.Select(name => Path.Combine(settingsFolder, name)).FirstOrDefault(File.Exists) is not { } file)
            return null;
        string[] programs = engine == Engine.MariaDB ? ["mysqld", "mariadb", "mariadbd"] : ["mysqld"];
        string[] groups = ["server", .. programs, .. programs.Select(program => $"{program}-{ServerSeries.Of(version)}")];
        return Options(file, groups, 0).Concat(Persisted(dataFolder)).Aggregate(new ConfiguredExpiry(0), With);
    }

    private static ConfiguredExpiry With(ConfiguredExpiry before, (string Name, string Value) option) =>
        option.Name switch
        {
            "binlog_expire_logs_seconds" => before with { Seconds = uint.CreateSaturating(NumberIn(option.Value)) },
            "expire_logs_days" => before with { Seconds = uint.CreateSaturating(NumberIn(option.Value) * TimeSpan.SecondsPerDay) },
            "binlog_expire_logs_auto_purge" => before with { Purges = option.Value.ToUpperInvariant() is "" or "1" or "ON" or "TRUE" },
            "skip_binlog_expire_logs_auto_purge" or "disable_binlog_expire_logs_auto_purge" => before with { Purges = false },
            _ => before,
        };

    private static double NumberIn(string value)
    {
        var power = value.Length == 0 ? 0 : "KMG".IndexOf(char.ToUpperInvariant(value[^1])) + 1;
        return double.TryParse(power > 0 ? value[..^1] : value, CultureInfo.InvariantCulture, out var n) ? n * Math.Pow(1024, power) : 0;
    }

    /// <summary>In the order in which the server reads them. The last one counts.</summary>
    private static IEnumerable<(string Name, string Value)> Options(string file, string[] groups, int depth)
    {
        var counts = false;
        foreach (var line in Readable(() => depth > MaxDepth ? [] : File.ReadAllLines(file)).Select(line => line.Trim()))
        {
            if (line.StartsWith('!'))
            {
                foreach (var option in Included(line).SelectMany(other => Options(other, groups, depth + 1)))
                    yield return option;
            }
            else if (line.StartsWith('['))
                counts = groups.Contains(line[1..].Split(']')[0].Trim(), StringComparer.OrdinalIgnoreCase);
            else if (counts && OptionLine().Match(line) is { Success: true } found)
                yield return (found.Groups[1].Value.Replace('-', '_').ToLowerInvariant(), found.Groups[2].Value);
        }
    }

    private static string[] Included(string directive) =>
        directive.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries) switch
        {
            ["!include", var file] => [file],
            ["!includedir", var folder] => [.. Readable(() => Directory.GetFiles(folder, "*.cnf")).Order(StringComparer.Ordinal)],
            _ => [],
        };

    /// <summary>What MySQL's <c>SET PERSIST</c> has saved.</summary>
    private static IEnumerable<(string Name, string Value)> Persisted(string dataFolder) =>
        PersistedValue()
            .Matches(string.Concat(Readable(() => File.ReadAllLines(Path.Combine(dataFolder, "mysqld-auto.cnf")))))
            .Select(found => (found.Groups[1].Value, found.Groups[2].Value));

    /// <summary>The server runs as the same user, and skips what it cannot open.</summary>
    private static string[] Readable(Func<string[]> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    [GeneratedRegex("""^(?:loose[-_])?([\w-]+)\s*(?:=\s*["']?([\w.]*))?""")]
    private static partial Regex OptionLine();

    [GeneratedRegex("""(binlog_expire_logs_\w+)"\s*:\s*\{.*?"Value"\s*:\s*"(\w*)""")]
    private static partial Regex PersistedValue();
}
