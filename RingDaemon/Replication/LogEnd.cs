using System.Globalization;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>The end of a server's binary log. It only grows: a restart starts a new file with a higher number, and a purge removes old
/// files. It goes back after a reset (<c>RESET MASTER</c>, <c>RESET BINARY LOGS AND GTIDS</c>). The server then reuses GTIDs, and other
/// servers skip its new transactions. It also goes back if somebody removed all files. But then the new file continues the
/// numbers.</summary>
/// <param name="File">The number in the newest file's name, for example 12 for <c>binlog.000012</c>. 0 if there is no log.</param>
/// <param name="Bytes">The length of that file.</param>
/// <param name="Written">The highest number of the server's own transactions in the log; 0 if there is none.</param>
/// <param name="Began">The same at the beginning of the newest file.</param>
/// <param name="FromFirst">On MySQL, the <see cref="CountFromFirst"/> of its position. On MariaDB 0.</param>
public sealed record LogEnd(long File, long Bytes, long Written, long Began = 0, long FromFirst = 0)
{
    /// <summary>Whether the log was reset after it ended at <paramref name="earlier"/>.</summary>
    /// <remarks>Also compares the transaction numbers, because <c>RESET MASTER TO 100</c> starts with a high file number, and a log that
    /// had just begun, as after a resync, is soon as long as before. A crash can lose transactions too, but begins a new file.</remarks>
    public bool IsBefore(LogEnd earlier) =>
        Written < earlier.Written
        || (File == earlier.File && FromFirst < earlier.FromFirst)
        || ((File, Bytes).CompareTo((earlier.File, earlier.Bytes)) < 0 && (Began == 0 || Began < earlier.Written));

    public override string ToString() =>
        $"file {File}, byte {Bytes}, own transaction {Written}{(FromFirst > 0 ? $" ({FromFirst} of all servers)" : "")}";

    /// <summary>Counts the transactions of the origins whose first one is in a position. After a reset, running replication continues in
    /// the middle of each origin, so a count of all transactions would soon be as high as before.</summary>
    public static long CountFromFirst(GtidSet position) =>
        position.Origins.Where(origin => position[origin] is [{ First: 1 }, ..]).Sum(origin => position.Only(origin).Count);

    /// <summary>The highest number of an origin's transactions; 0 if there is none.</summary>
    internal static long Last(Engine engine, string? numbers, string origin) =>
        GtidSet.Parse(engine, numbers).LastOf(origin.ToLowerInvariant());
}

/// <summary>The name of a server's newest binary log, and what the server says of its end.</summary>
/// <param name="File">Null if there is no log.</param>
/// <param name="Numbers">The GTIDs in the log.</param>
internal sealed record NewestLog(string? File, long Bytes, string Numbers, string Origin)
{
    /// <param name="answers">The next results are those of <c>SHOW MASTER STATUS</c> or <c>SHOW BINARY LOG STATUS</c>, then the log's GTIDs
    /// and the server's origin.</param>
    public static NewestLog Read(SqlMapper.GridReader answers)
    {
        var log = answers.Read().FirstOrDefault() as IDictionary<string, object>;
        var (numbers, origin) = answers.ReadSingle<(string, string)>();
        return new((string?)log?["File"], Convert.ToInt64(log?["Position"] ?? 0, CultureInfo.InvariantCulture), numbers, origin);
    }

    /// <param name="engine">The server's engine.</param>
    /// <param name="start">The GTIDs at the beginning of the file.</param>
    public LogEnd End(Engine engine, string? start) =>
        new(
            File is null ? 0 : long.Parse(File[(File.LastIndexOf('.') + 1)..], CultureInfo.InvariantCulture),
            Bytes,
            LogEnd.Last(engine, Numbers, Origin),
            LogEnd.Last(engine, start, Origin),
            engine == Engine.MySQL ? LogEnd.CountFromFirst(GtidSet.Parse(engine, Numbers)) : 0
        );
}
