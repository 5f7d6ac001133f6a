namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// Removes deleted words from the files of the index, one <see cref="IndexPart"/> after the other. FTS5 only marks them, and even with
/// <c>secure_delete</c>, a page that was split keeps copies of its rows in its unused space. New posts can be indexed between its steps,
/// and it goes on after a restart.
/// </summary>
internal sealed class IndexPurge(IndexReader index, SearchVocabulary vocabulary)
{
    public const string Table = "CREATE TABLE unpurged (part INTEGER PRIMARY KEY, requests INTEGER NOT NULL);";

    private readonly Queue<Action> _steps = [];

    /// <summary>Parts take turns, so that one with ever new erasures holds up no other.</summary>
    private long _lastPart = -1;

    /// <summary>A crash can have left words in the log.</summary>
    private bool _logHasWords = true;

    private SqliteStatements Statements => index.Statements;

    /// <summary>All parts were purged, and the log was emptied afterwards.</summary>
    public bool IsDone { get; private set; }

    public void Request(IEnumerable<IndexPart> parts)
    {
        foreach (var part in parts.Distinct())
        {
            Statements.Run("INSERT INTO unpurged VALUES (?1, 1) ON CONFLICT DO UPDATE SET requests = requests + 1", (long)part.Number);
            IsDone = false;
        }
    }

    /// <summary>Does one step. Returns true if there is more to do at once. Unless it <see cref="IsDone"/>, call it again later: a running
    /// search can still need the log.</summary>
    public bool Continue()
    {
        if (IsDone)
            return false;
        if (_steps.Count == 0)
        {
            _logHasWords = _logHasWords && !EmptyLog();
            if (Statements.Number("SELECT part FROM unpurged ORDER BY part <= ?1, part", _lastPart) is not { } next)
            {
                IsDone = !_logHasWords;
                return false;
            }
            _lastPart = next;
            Plan(IndexPart.All[(int)next], Statements.Number("SELECT requests FROM unpurged WHERE part = ?1", next)!.Value);
        }
        _steps.Dequeue()();
        return true;
    }

    private void Plan(IndexPart part, long requests)
    {
        _steps.Enqueue(() => Statements.Execute($"INSERT INTO {part.Table} ({part.Table}) VALUES ('optimize')"));
        _steps.Enqueue(() => Rewrite([($"{part.Table}_data", "TRUE"), ($"{part.Table}_idx", "TRUE")]));
        _steps.Enqueue(() => vocabulary.NoteUnused(part));
        _steps.Enqueue(() =>
        {
            // Once in each round of the parts.
            if (Statements.Number("SELECT 1 FROM unpurged WHERE part > ?1", (long)part.Number) is null && vocabulary.HasUnused)
                Rewrite(SearchVocabulary.UsedRows, SearchVocabulary.DeleteUnusedLongWords);
            Statements.Run("DELETE FROM unpurged WHERE part = ?1 AND requests = ?2", (long)part.Number, requests);
            _logHasWords = true;
        });
    }

    /// <summary>Empties tables, which overwrites all their pages, and fills them again with the rows that meet a condition.</summary>
    /// <param name="before">Statements that run first, in the same transaction.</param>
    private void Rewrite((string Table, string Kept)[] tables, string before = "")
    {
        Statements.Execute("ATTACH '' AS scratch"); // a temporary file, which is deleted below
        Statements.InTransaction(() =>
        {
            Statements.Execute(before);
            foreach (var (table, kept) in tables)
                Statements.Execute(
                    $"""
                    CREATE TABLE scratch.kept_{table} AS SELECT * FROM main.{table} WHERE {kept};
                    DELETE FROM main.{table};
                    INSERT INTO main.{table} SELECT * FROM scratch.kept_{table};
                    """
                );
        });
        Statements.Execute("DETACH scratch");
    }

    /// <summary>It waits a moment for running searches.</summary>
    private bool EmptyLog() => Statements.Number("PRAGMA wal_checkpoint(TRUNCATE)") == 0;
}
