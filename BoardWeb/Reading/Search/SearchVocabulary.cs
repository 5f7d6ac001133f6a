using Microsoft.Data.Sqlite;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// The distinct words of the index, among which a search finds other forms of its words. FTS5 can list them too, but it reads all places
/// of a frequent word before it finds the next word.
/// </summary>
internal sealed class SearchVocabulary(SqliteConnection writer, SqliteStatements statements)
{
    public const string Table = "CREATE TABLE vocabulary (word TEXT PRIMARY KEY) WITHOUT ROWID;";

    /// <summary>Longer words are usually keys or parts of files.</summary>
    private const int MaxLength = 40;

    /// <summary>The number of words that are remembered, so that they are not written again. About 5 MB.</summary>
    private const int MaxRemembered = 50_000;

    private readonly HashSet<string> _remembered = [];

    public void Add(IEnumerable<SearchWord> words)
    {
        foreach (var (text, _, _) in words)
            if (text.Length is >= 2 and <= MaxLength && !text.AsSpan().ContainsAnyInRange('0', '9') && _remembered.Add(text))
                statements.Run("INSERT OR IGNORE INTO vocabulary VALUES (?1)", text);
        if (_remembered.Count > MaxRemembered)
            Forget();
    }

    /// <summary>Call it after a transaction that was not saved.</summary>
    public void Forget() => _remembered.Clear();

    /// <summary>Removes the words that no post contains any more. It reads the whole index.</summary>
    public void Rebuild()
    {
        Forget();
        using var transaction = writer.BeginTransaction(); // searches go on meanwhile
        using var command = writer.CreateCommand();
        command.CommandText = $"""
            CREATE VIRTUAL TABLE temp.term USING fts5vocab (main, word, col);
            DELETE FROM vocabulary;
            INSERT INTO vocabulary SELECT DISTINCT term FROM temp.term WHERE col IN ('title', 'body')
              AND length(term) BETWEEN 2 AND {MaxLength} AND term NOT GLOB '*[0-9]*';
            DROP TABLE temp.term;
            """;
        command.ExecuteNonQuery();
        transaction.Commit();
    }

    /// <summary>All words that start with some letters. With a limit, hidden words would push others out.</summary>
    public static IEnumerable<string> StartingWith(string beginning, SqliteConnection connection)
    {
        const string Sql = "SELECT word FROM vocabulary WHERE word >= @beginning AND word < @end";
        using var command = SearchIndex.Command(connection, Sql, ("@beginning", beginning), ("@end", beginning + char.MaxValue));
        using var rows = command.ExecuteReader();
        while (rows.Read())
            yield return rows.GetString(0);
    }
}
