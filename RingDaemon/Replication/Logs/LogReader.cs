using System.Data.Common;
using System.Globalization;
using Connect.Node.Database;
using Dapper;

namespace Connect.RingDaemon.Replication.Logs;

/// <summary>The beginning of an event in the binary log.</summary>
public sealed record LogPlace(string File, long Bytes);

/// <summary>The result of reading a part of the binary log.</summary>
/// <param name="Next">Where to continue.</param>
/// <param name="IsAtEnd">Everything was read that the log had at the start of the call.</param>
/// <param name="Continues">The log still has the place from which it was to be read. An old copy of the data folder does not.</param>
/// <param name="HasAllFiles">There was no sign that a file of the log is missing.</param>
public sealed record LogPart(IReadOnlySet<LogChange> Changes, LogPlace Next, bool IsAtEnd, bool Continues, bool HasAllFiles)
{
    /// <summary>The names of all logs that the server lists.</summary>
    public IReadOnlySet<string> Files { get; init; } = new HashSet<string>();
}

/// <summary>Reads which of the board's tables the events of the own binary log change, and how. The server sends no rows for it.</summary>
public sealed class LogReader(string schema)
{
    /// <summary>The events of one call. The server reads them in some milliseconds.</summary>
    private const int MaxEvents = 2000;

    /// <summary>The board's tables in the current transaction, by the numbers that its events use.</summary>
    private readonly Dictionary<string, string> _tables = [];

    /// <param name="from">Null to skip everything so far. The same happens if the log was reset since.</param>
    public LogPart Read(DbConnection connection, LogPlace? from)
    {
        var changes = new HashSet<LogChange>();
        var ends = BinaryLogFiles.Ends(connection);
        var at = from is null ? -1 : ends.FindIndex(end => Number(end) > Number(from) || (end.File == from.File && end.Bytes > from.Bytes));
        var continues = ends.Exists(end => end.File == from?.File && end.Bytes >= from.Bytes);
        var hasAllFiles = ends.Where(end => end.Bytes > 0).DistinctBy(end => end.File).Count() == ends.Count;
        var files = ends.Select(end => end.File).ToHashSet();
        if (at < 0)
            return new(changes, ends[^1], IsAtEnd: true, continues, hasAllFiles) { Files = files };
        var read = ReadEvents(connection, ends[at].File == from!.File ? from.Bytes : 0, ends[at], changes);
        var next = read ?? ends[at];
        return new(changes, next, next == ends[^1], continues, hasAllFiles && read is not null) { Files = files };
    }

    private static long Number(LogPlace place) => long.Parse(Path.GetExtension(place.File)[1..], CultureInfo.InvariantCulture);

    /// <returns>Where to continue; null if the rest of the file cannot be read.</returns>
    private LogPlace? ReadEvents(DbConnection connection, long from, LogPlace end, HashSet<LogChange> changes)
    {
        try
        {
            using var events = connection.ExecuteReader($"SHOW BINLOG EVENTS IN @File FROM {from} LIMIT {MaxEvents + 1}", new { end.File });
            for (var count = 0; events.Read() && Convert.ToInt64(events["Pos"]) is var place && place < end.Bytes; count++)
            {
                if (count == MaxEvents && place > from)
                    return end with { Bytes = place };
                foreach (var (table, effect) in Effects((string)events["Event_type"], events["Info"] as string ?? ""))
                    changes.Add(new(Convert.ToUInt32(events["Server_id"]), table, effect));
            }
        }
        catch (DbException e) when (BinaryLogFiles.IsUnreadable(e))
        {
            // An event after the end is being written. Or the file is missing or damaged, and then no replica gets its rest either.
            return null;
        }
        return end;
    }

    /// <param name="info">For <c>Table_map</c> like <c>table_id: 18 (connect.post)</c>, for rows like <c>table_id: 18</c>.</param>
    private IEnumerable<(string Table, LogEffect Effect)> Effects(string type, string info)
    {
        if (type.StartsWith("Query", StringComparison.Ordinal))
            return info == "BEGIN" ? [] : LogStatement.Effects(info, schema);
        if (type == "Gtid")
            _tables.Clear();
        if (info.Split(' ') is not ["table_id:", var number, .. var rest])
            return [];
        if (type == "Table_map")
        {
            if (rest[0].Trim('(', ')').Split('.') is [var owner, var name] && owner == schema && BoardSchema.Tables.Contains(name))
                _tables[number] = name;
            return [];
        }
        var effect = type.Split('_')[0] switch
        {
            "Write" => LogEffect.Inserted,
            "Delete" => LogEffect.Deleted,
            _ => LogEffect.Updated,
        };
        return _tables.TryGetValue(number, out var table) ? [(table, effect)] : [];
    }
}
