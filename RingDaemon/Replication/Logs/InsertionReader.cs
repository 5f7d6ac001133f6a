namespace Connect.RingDaemon.Replication.Logs;

/// <summary>A row that the binary log has inserted. Its transaction may still be committing.</summary>
public readonly record struct InsertedRow(string Table, Guid Id);

/// <summary>Follows the files of the own binary log, and finds the keys of inserted rows. So it finds the rows of every origin, whatever
/// their ids are. Not thread-safe.</summary>
/// <param name="folder">The server's data folder; null if it is not on this machine.</param>
/// <param name="tables">The tables whose rows are wanted. Their first column is an id.</param>
public sealed class InsertionReader(string? folder, string schema, IReadOnlySet<string> tables)
{
    /// <summary>The most rows of one reading. They take 2.4 MB of memory.</summary>
    public const int MaxRows = 100_000;

    /// <summary>The last map of each wanted table, by the number that its events use.</summary>
    private readonly Dictionary<long, LogEvent> _maps = [];
    private LogMark? _mark;

    /// <summary>The rows since the last call, in the order of the log.</summary>
    /// <returns>Null if they are not known: at the first call, if they are too many, or if the log was replaced or is unreadable.</returns>
    public List<InsertedRow>? Read()
    {
        try
        {
            var files = LogFiles.In(folder);
            var known = Array.FindIndex(files, file => file == _mark?.File);
            List<InsertedRow>? found = known < 0 ? null : [];
            foreach (var file in known < 0 ? files.TakeLast(1) : files.Skip(known))
                found = Read(file, found);
            return found;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or IndexOutOfRangeException or ArgumentException)
        {
            return null;
        }
    }

    private static bool IsInsertion(LogEventKind kind) =>
        kind is LogEventKind.MariaDbInsert or LogEventKind.MariaDbCompressedInsert or LogEventKind.MySqlInsert;

    /// <param name="found">Null to only find the end of the file.</param>
    private List<InsertedRow>? Read(string name, List<InsertedRow>? found)
    {
        using var file = LogFiles.Open(folder!, name);
        if (_mark?.File != name)
        {
            _mark = LogMark.Before(name);
            _maps.Clear();
        }
        else if (!LogEvents.Has(file, _mark))
        {
            _mark = LogMark.Before(name);
            found = null;
        }
        foreach (
            var item in LogEvents.After(file, _mark, kind => kind == LogEventKind.TableMap || (found is not null && IsInsertion(kind)))
        )
        {
            if (item is not var (next, mark))
                return null;
            _mark = mark;
            if (next.Kind == LogEventKind.TableMap)
                NoteMap(next);
            else if (found is not null && !TryAdd(next, found))
                found = null;
        }
        return found;
    }

    private void NoteMap(LogEvent map)
    {
        if (map.Table.Schema == schema && tables.Contains(map.Table.Name))
            _maps[map.TableNumber] = map;
        else
            _maps.Remove(map.TableNumber);
    }

    /// <returns>False if the event can have rows that were not added.</returns>
    private bool TryAdd(LogEvent next, List<InsertedRow> found)
    {
        if (!IsInsertion(next.Kind) || !_maps.TryGetValue(next.TableNumber, out var map))
            return next.Kind != LogEventKind.MySqlCompressedTransaction;
        // Inserted rows have the same form as deleted ones.
        if (found.Count >= MaxRows || DeletedKeys.Of(map, next) is not { } keys)
            return false;
        var table = map.Table.Name;
        found.AddRange(keys.Select(key => new InsertedRow(table, Guid.ParseExact(key, "N"))));
        return true;
    }
}
