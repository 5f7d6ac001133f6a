using System.Data.Common;
using Connect.RingDaemon.Replication.Logs;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>
/// Finds binary logs that the server lists but whose files were removed. Replicas cannot connect to such a server, and MySQL does not start
/// again.
/// </summary>
public static class BinaryLogFiles
{
    private const int FileNotFound = 29; // EE_FILENOTFOUND
    private const int CannotOpenLog = 1220; // ER_ERROR_WHEN_EXECUTING_COMMAND

    /// <summary>New logs that are started at most. More than a server keeps.</summary>
    private const int MaxNewLogs = 2000;

    /// <returns>The names of the missing files in their order, and the first log after them; null if the server still writes to a missing
    /// file.</returns>
    public static (IReadOnlyList<string> Missing, string? Next) Look(DbConnection connection)
    {
        var logs = Logs(connection);
        // The server knows the size of the current log without its file. MySQL uses the name of a missing file again, and then lists it
        // twice.
        var last = logs.Count - 1;
        int[] missing =
        [
            .. Enumerable
                .Range(0, logs.Count)
                .Where(i =>
                    logs[i].IsEmpty
                    || logs.FindLastIndex(log => log.Name == logs[i].Name) > i
                    || (i == last && !IsThere(connection, logs[i].Name))
                ),
        ];
        if (missing.Length == 0)
            return ([], null);
        var next = logs.Skip(missing[^1] + 1).FirstOrDefault(log => logs.Count(other => other.Name == log.Name) == 1).Name;
        return ([.. missing.Select(i => logs[i].Name).Distinct()], next);
    }

    /// <summary>Starts a new log under a name that is not in the list. Replicas that still read a removed file read it to its end, because
    /// the server has it open.</summary>
    public static void StartNew(DbConnection connection)
    {
        var old = Logs(connection).Select(log => log.Name).ToHashSet(StringComparer.Ordinal);
        for (var i = 0; i < MaxNewLogs; i++)
        {
            connection.Execute("FLUSH BINARY LOGS");
            if (!old.Contains(Logs(connection)[^1].Name))
                return;
        }
    }

    /// <summary>Removes all logs before this one from the server's list.</summary>
    public static void ForgetBefore(DbConnection connection, string first) =>
        connection.Execute($"PURGE BINARY LOGS TO '{first.Replace("'", "''", StringComparison.Ordinal)}'");

    /// <summary>The end of each log, the oldest first.</summary>
    public static List<LogPlace> Ends(DbConnection connection) =>
        [
            .. connection
                .Query("SHOW BINARY LOGS")
                .Cast<IDictionary<string, object>>()
                .Select(row => new LogPlace((string)row["Log_name"], Convert.ToInt64(row["File_size"]))),
        ];

    /// <summary>The error says that a log is missing or damaged.</summary>
    public static bool IsUnreadable(DbException error) => Node.Database.Database.ErrorNumber(error) is FileNotFound or CannotOpenLog;

    private static List<(string Name, bool IsEmpty)> Logs(DbConnection connection) =>
        [.. Ends(connection).Select(end => (end.File, end.Bytes == 0))];

    private static bool IsThere(DbConnection connection, string log)
    {
        try
        {
            connection.Query($"SHOW BINLOG EVENTS IN '{log.Replace("'", "''", StringComparison.Ordinal)}' LIMIT 1");
            return true;
        }
        catch (DbException e) when (IsUnreadable(e))
        {
            return false;
        }
    }
}
