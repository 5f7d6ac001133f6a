using System.Text.RegularExpressions;
using Connect.Node.Database;

namespace Connect.RingDaemon.Replication.Logs;

/// <summary>What an event of the binary log does to a table. The board only inserts.</summary>
public enum LogEffect
{
    Inserted,
    Updated,
    Deleted,
    Renamed,

    /// <summary>The table was dropped or truncated.</summary>
    Emptied,
}

/// <summary>A change of one of the board's tables in the binary log.</summary>
/// <param name="ServerId">The server on which it was made.</param>
public readonly record struct LogChange(uint ServerId, string Table, LogEffect Effect);

/// <summary>Recognizes statements that take all rows of a table away. Pure.</summary>
public static partial class LogStatement
{
    private const string Name = """(?:`(?:[^`]|``)+`|"[^"]+"|[\w$]+)""";
    private const string Table = $@"(?:(?<schema>{Name})\s*\.\s*|(?<schema>))(?<table>{Name})";

    /// <param name="statement">As <c>SHOW BINLOG EVENTS</c> shows it, like <c>use `connect`; TRUNCATE post</c>.</param>
    /// <param name="schema">The board's schema.</param>
    public static IEnumerable<(string Table, LogEffect Effect)> Effects(string statement, string schema)
    {
        var match = Removal().Match(Comment().Replace(statement, " "));
        var groups = match.Groups;
        var effect = groups["rename"].Success ? LogEffect.Renamed : LogEffect.Emptied;
        var tables = groups["schema"]
            .Captures.Zip(groups["table"].Captures)
            .Where(name => Bare(name.First.Length > 0 ? name.First : groups["used"]) == schema)
            .Select(name => Bare(name.Second))
            .Intersect(BoardSchema.Tables);
        return (Bare(groups["whole"]) == schema ? BoardSchema.Tables : tables).Select(table => (table, effect));
    }

    private static string Bare(Capture name) => name.Value.Trim('`', '"');

    /// <summary>Of <c>/*!40000 … */</c> only the ends, because servers execute what is between them.</summary>
    [GeneratedRegex(@"/\*M?!\d*|/\*.*?\*/|\*/|(?:--\s|#)[^\n]*\n", RegexOptions.Singleline)]
    private static partial Regex Comment();

    [GeneratedRegex(
        $"""
            ^(?:use\s(?<used>{Name});)?\s*(?:set\s[^;]*;\s*)?(?:SET\s+STATEMENT\s[^;]*?\sFOR\s+)?(?:
              (?:DROP|CREATE\s+OR\s+REPLACE)\s+(?:DATABASE|SCHEMA)\s*(?:IF\s+EXISTS\s*)?(?<whole>{Name})
            | (?:DROP\s+TABLES?|CREATE\s+OR\s+REPLACE\s+TABLE|TRUNCATE(?:\s+TABLE\b)?)\s*(?:IF\s+EXISTS\s*)?{Table}(?:\s*,\s*{Table})*
            | (?<rename>RENAME)\s+TABLES?\s*(?:IF\s+EXISTS\s*)?{Table}(?:\s*(?:,|TO\b)\s*{Table})*
            | ALTER\s+TABLE\s*{Table}\s*(?<rename>RENAME)\b(?!\s+(?:COLUMN|INDEX|KEY)\b))
            """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Removal();
}
