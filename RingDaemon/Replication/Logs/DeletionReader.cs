using System.Text.RegularExpressions;
using Connect.Node.Database;
using static Connect.RingDaemon.Replication.Logs.LogFiles;

namespace Connect.RingDaemon.Replication.Logs;

/// <summary>The rows of one table that the transaction with this origin and number has deleted.</summary>
/// <param name="Keys">In lower-case hexadecimal.</param>
public sealed record Deletion(string Origin, long Number, string Table, IReadOnlyList<string> Keys);

/// <summary>Why a reading of the binary log ended.</summary>
public enum ScanEnd
{
    /// <summary>The log has nothing more.</summary>
    AtEnd,

    /// <summary>Another file follows.</summary>
    More,

    /// <summary>It cannot go on now.</summary>
    Stopped,
}

/// <summary>What a <see cref="DeletionReader"/> found in one file.</summary>
/// <param name="Next">Where to continue; null for the oldest file.</param>
public sealed record DeletionScan(IReadOnlyList<Deletion> Deletions, LogMark? Next, ScanEnd End)
{
    /// <summary>It begins with the oldest file, and knows nothing about earlier transactions.</summary>
    public bool BeginsAgain { get; init; }

    /// <summary>Rows may have been removed whose keys it does not know: by <c>TRUNCATE</c>, or in events that it cannot read.</summary>
    public bool Missed { get; init; }
}

/// <summary>Finds the keys of deleted rows in a binary log.</summary>
public interface IDeletionReader : IDisposable
{
    /// <summary>Reads the rest of one file.</summary>
    /// <param name="from">The end of the last reading; null at first.</param>
    /// <param name="stopAt">It stops before a deletion that was made on the server with this id.</param>
    DeletionScan Read(LogMark? from, uint? stopAt);
}

/// <summary>Finds the keys of deleted rows in the files of the own binary log, because <c>SHOW BINLOG EVENTS</c> shows no rows. It keeps
/// the current file open, so a purge or a reset right after a deletion does not hide it. Not thread-safe.</summary>
/// <param name="folder">The server's data folder; null if it is not on this machine.</param>
public sealed partial class DeletionReader(string? folder, string schema) : IDeletionReader
{
    /// <summary>The most keys that are kept. They take 10 MB of memory.</summary>
    public const int MaxKeys = 100_000;

    private FileStream? _file;

    public DeletionScan Read(LogMark? from, uint? stopAt)
    {
        try
        {
            return Read(LogFiles.In(folder), from, stopAt);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new([], from, ScanEnd.Stopped);
        }
        catch (Exception e) when (e is IndexOutOfRangeException or ArgumentOutOfRangeException)
        {
            Dispose(); // an event is damaged; the reading begins again when its file has been purged
            return new([], from, ScanEnd.Stopped);
        }
    }

    /// <summary>Closes the current file. The next reading opens it again.</summary>
    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private static bool IsDeletion(LogEventKind kind) =>
        kind is LogEventKind.MariaDbDelete or LogEventKind.MariaDbCompressedDelete or LogEventKind.MySqlDelete;

    private static bool IsGtid(LogEventKind kind) =>
        kind is LogEventKind.MariaDbGtid or LogEventKind.MySqlGtid or LogEventKind.MySqlTaggedGtid or LogEventKind.MySqlAnonymousGtid;

    private static bool NeedsBody(LogEventKind kind) =>
        IsDeletion(kind) || IsGtid(kind) || kind is LogEventKind.TableMap or LogEventKind.Query;

    /// <summary>A <c>DELETE</c> of a session with another <c>binlog_format</c>.</summary>
    [GeneratedRegex(@"^(?!\s*(?:CREATE|ALTER|GRANT|REVOKE)\b).*\bDELETE\b", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex DeleteStatement();

    /// <param name="files">They were listed before, so a file that has a successor is complete.</param>
    private DeletionScan Read(string[] files, LogMark? from, uint? stopAt)
    {
        var exists = from is not null && files.Contains(from.File) && Reopen(from);
        if (from is null || _file is null || Path.GetFileName(_file.Name) != from.File || !LogEvents.Has(_file, from))
            return files is [var oldest, ..]
                ? new([], LogMark.Before(oldest), ScanEnd.More) { BeginsAgain = true }
                : new([], null, ScanEnd.Stopped);
        var scan = Scan(_file, from, stopAt);
        var later = Array.Find(files, file => Number(file) > Number(from.File));
        if (scan.End == ScanEnd.Stopped || (exists && later is null))
            return scan;
        // A purged file ends with the name of the next one. A file that a reset has removed does not.
        var isComplete = exists || (scan.Next is { Header: [_, ..] last } && last[LogEvent.KindAt] == (byte)LogEventKind.Rotate);
        var isNext = later is not null && Number(later) == Number(from.File) + 1;
        return scan with
        {
            Next = exists || (isComplete && isNext) ? LogMark.Before(later!) : null,
            End = ScanEnd.More,
            Missed = scan.Missed || (exists && !isNext),
        };
    }

    /// <returns>False if the file of this name is another one now. The open file is kept then.</returns>
    private bool Reopen(LogMark mark)
    {
        var file = Open(folder!, mark.File);
        var isSame = LogEvents.Has(file, mark);
        (isSame ? _file : file)?.Dispose();
        _file = isSame ? file : _file;
        return isSame;
    }

    /// <summary>A transaction counts when it is complete. The rest of the file is read again next time.</summary>
    private DeletionScan Scan(FileStream file, LogMark from, uint? stopAt)
    {
        List<Deletion> found = [],
            open = [];
        var maps = new Dictionary<long, LogEvent>();
        (string Origin, long Number)? gtid = null;
        var (done, previous, missed, keyCount) = (from, from, false, 0);
        foreach (var item in LogEvents.After(file, from, NeedsBody))
        {
            if (item is not var (next, mark))
                return new(found, done, ScanEnd.AtEnd) { Missed = true };
            if (IsGtid(next.Kind) || next.Kind is LogEventKind.Commit or LogEventKind.Format or LogEventKind.Rotate)
            {
                found.AddRange(open);
                open.Clear();
                maps.Clear();
                gtid = next.Gtid;
                done = IsGtid(next.Kind) ? previous : mark;
            }
            else if (next.Kind == LogEventKind.TableMap && next.Table.Schema == schema && BoardSchema.Tables.Contains(next.Table.Name))
            {
                maps[next.TableNumber] = next;
            }
            else if (IsDeletion(next.Kind) && maps.TryGetValue(next.TableNumber, out var map))
            {
                if (next.ServerId == stopAt)
                    return new(found, done, ScanEnd.Stopped) { Missed = missed };
                if (keyCount < MaxKeys && gtid is var (origin, number) && DeletedKeys.Of(map, next) is { } keys)
                {
                    open.Add(new(origin, number, map.Table.Name, keys));
                    keyCount += keys.Count;
                }
                else
                {
                    missed = true;
                }
            }
            else
            {
                missed |= HidesKeys(next);
            }
            previous = mark;
        }
        return new(found, done, ScanEnd.AtEnd) { Missed = missed };
    }

    private bool HidesKeys(LogEvent next)
    {
        if (next.Kind != LogEventKind.Query)
            return next.Kind is LogEventKind.MySqlCompressedTransaction or LogEventKind.MariaDbCompressedQuery;
        var (used, statement) = next.Statement;
        return statement != "BEGIN"
            && (
                DeleteStatement().IsMatch(statement)
                || LogStatement
                    .Effects(used is "" ? statement : $"use `{used}`; {statement}", schema)
                    .Any(e => e.Effect == LogEffect.Emptied)
            );
    }
}
