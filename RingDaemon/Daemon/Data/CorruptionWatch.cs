using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.RingDaemon.Daemon;

/// <param name="ErrorLog">The path of the server's error log.</param>
/// <param name="Read">How many of its bytes were read.</param>
/// <param name="Error">The server's words about corrupt data; null if it has said nothing.</param>
public sealed record CorruptionNote(string ErrorLog = "", long Read = 0, string? Error = null);

/// <summary>Finds corrupt pages of the own server. MariaDB fails the statement that reads one. MySQL ends, so only its error log tells why.
/// That log also has what the board ran into.</summary>
public sealed partial class CorruptionWatch(StoredNote<CorruptionNote> note, string schema, ILogger<CorruptionWatch> log)
{
    /// <summary>ER_NOT_KEYFILE, ER_INDEX_CORRUPT, ER_TABLESPACE_MISSING, ER_TABLE_CORRUPT and ER_NO_SUCH_TABLE_IN_ENGINE.</summary>
    private static readonly int[] Errors = [1034, 1712, 1812, 1877, 1932];

    /// <inheritdoc cref="CorruptionNote.Error"/>
    public string? Error => note.Current?.Error;

    /// <summary>Must be called when a statement that reads the board's tables has failed.</summary>
    public void Failed(DbException error)
    {
        if (Errors.Contains(Database.ErrorNumber(error)))
            note.Change(known => With(known ?? new(), error.Message));
    }

    /// <summary>Asks the server where its error log is.</summary>
    public void Locate(DbConnection connection)
    {
        var (folder, file) = connection.QuerySingle<(string, string?)>("SELECT @@datadir, @@log_error");
        var path = Path.Combine(folder, file ?? "");
        note.Change(known => known?.ErrorLog == path ? known : new(path, LengthOf(path), known?.Error));
    }

    /// <summary>Reads what is new in the error log. The server need not run.</summary>
    public void ReadLog() =>
        note.Change(known => known is { Error: null } && LengthOf(known.ErrorLog) != known.Read ? ReadOn(known) : known);

    /// <summary>The data was replaced, or an operator has repaired it. If it is still corrupt, it is found again.</summary>
    public void Forget() => note.Change(known => known?.Error is null ? known : new(known.ErrorLog, LengthOf(known.ErrorLog)));

    private static long LengthOf(string path) => path.Length > 0 && new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    private CorruptionNote ReadOn(CorruptionNote known)
    {
        try
        {
            using var file = new FileStream(known.ErrorLog, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            file.Position = file.Length < known.Read ? 0 : known.Read; // a shorter file is a new one
            using var lines = new StreamReader(file);
            while (lines.ReadLine() is { } line)
                if (line.Split("[ERROR] ", 2) is [_, var error] && IsCorruption(error))
                    return With(known, error);
            return known with { Read = file.Position };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return known; // then only failed statements count
        }
    }

    private bool IsCorruption(string error) =>
        error.Contains("Database page corruption on disk", StringComparison.Ordinal)
        || (error.Contains($"'./{schema}/", StringComparison.Ordinal) && error.Contains("is corrupted", StringComparison.Ordinal));

    private CorruptionNote With(CorruptionNote known, string error)
    {
        if (known.Error is not null)
            return known;
        Corrupt(log, error);
        return known with { Error = error.TrimEnd('.') };
    }

    [LoggerMessage(720, LogLevel.Error, "The data of this node's database server is corrupt: {Error}")]
    private static partial void Corrupt(ILogger logger, string error);
}
