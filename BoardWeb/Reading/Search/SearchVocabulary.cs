using System.Runtime.InteropServices;
using SQLitePCL;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// The distinct words of the index with their stems, so a search only looks up the other forms of its words. FTS5 can list words too, but
/// it reads all places of a frequent word before it finds the next one. It includes words that a reader may not see.
/// </summary>
internal sealed class SearchVocabulary(SqliteStatements statements)
{
    /// <summary><c>parts</c> has the bits of the parts that can have the word. <c>stemmers</c> has the bits of those that give it a stem,
    /// and in <c>vocabulary</c> of those that leave it as it is.</summary>
    public const string Tables = """
        CREATE TABLE vocabulary (word TEXT PRIMARY KEY, parts INTEGER NOT NULL, stemmers INTEGER NOT NULL) WITHOUT ROWID;
        CREATE TABLE form (stem TEXT, word TEXT, stemmers INTEGER NOT NULL, PRIMARY KEY (stem, word)) WITHOUT ROWID;
        """;

    /// <summary>For each table, the condition for rows that a post still needs.</summary>
    public static readonly (string Table, string Kept)[] UsedRows =
    [
        ("form", "word NOT IN (SELECT word FROM main.vocabulary WHERE parts = 0)"),
        ("vocabulary", "parts <> 0"),
    ];

    /// <summary>Longer words are usually keys or parts of files.</summary>
    private const int MaxLength = 40;

    /// <summary>The number of words that are remembered, so that they are not written again. About 5 MB.</summary>
    private const int MaxRemembered = 50_000;

    private const string PartsOfWord = "SELECT parts FROM vocabulary WHERE word = ?1";

    /// <summary>Words with their parts.</summary>
    private readonly Dictionary<string, int> _remembered = [];

    private readonly HashSet<string> _unsaved = [];

    public bool HasUnused => statements.Number("SELECT 1 FROM vocabulary WHERE parts = 0") is not null;

    /// <summary>False for words that are never listed.</summary>
    public static bool Lists(string word) => word.Length is >= 2 and <= MaxLength && !word.AsSpan().ContainsAnyInRange('0', '9');

    /// <summary>Notes words for <see cref="Save"/>.</summary>
    public void Add(IEnumerable<SearchWord> words, IndexPart part)
    {
        foreach (var (text, _, _) in words)
        {
            if (!Lists(text))
                continue;
            ref var parts = ref CollectionsMarshal.GetValueRefOrAddDefault(_remembered, text, out _);
            if ((parts & part.Bit) == 0)
                _unsaved.Add(text);
            parts |= part.Bit;
        }
    }

    public void Save()
    {
        var fresh = new List<string>();
        foreach (var word in _unsaved.Order(StringComparer.Ordinal))
        {
            if (statements.Number(PartsOfWord, word) is not { } stored)
                fresh.Add(word);
            else if ((_remembered[word] |= (int)stored) != stored)
                statements.Run("UPDATE vocabulary SET parts = ?2 WHERE word = ?1", word, (long)_remembered[word]);
        }
        foreach (var (word, stems) in fresh.Zip(Stemmers.StemsOf(fresh)))
        {
            statements.Run("INSERT INTO vocabulary VALUES (?1, ?2, ?3)", word, (long)_remembered[word], stems.GetValueOrDefault(word));
            foreach (var (stem, stemmers) in stems.Where(stem => stem.Key != word))
                statements.Run("INSERT INTO form VALUES (?1, ?2, ?3)", stem, word, stemmers);
        }
        _unsaved.Clear();
        if (_remembered.Count > MaxRemembered)
            Forget();
    }

    /// <summary>Call it after a transaction that was not saved.</summary>
    public void Forget()
    {
        _remembered.Clear();
        _unsaved.Clear();
    }

    /// <summary>Takes a part from the words that none of its posts contains any more. It reads that whole part.</summary>
    public void NoteUnused(IndexPart part)
    {
        Forget();
        statements.Execute(
            $"""
            CREATE VIRTUAL TABLE temp.term USING fts5vocab (main, {part.Table}, row);
            UPDATE vocabulary SET parts = parts & ~{part.Bit} WHERE parts & {part.Bit} AND word NOT IN (SELECT term FROM temp.term);
            DROP TABLE temp.term;
            """
        );
    }

    /// <summary>The bits of the parts that can have a word.</summary>
    public int PartsOf(string word) => Lists(word) ? (int)(statements.Number(PartsOfWord, word) ?? 0) : -1;

    /// <summary>The other forms of a word, each with the languages in which it is one, and with its parts.</summary>
    public IEnumerable<(string Form, int Languages, int Parts)> FormsOf(WordForms word)
    {
        const string WithStem = """
            SELECT word, parts, stemmers FROM vocabulary WHERE word = ?1
            UNION ALL SELECT f.word, v.parts, f.stemmers FROM form f CROSS JOIN vocabulary v ON v.word = f.word WHERE f.stem = ?1
            """;
        const string Beginning = "SELECT word, parts, 0 FROM vocabulary WHERE word >= ?1 AND word < ?2";
        var found = word.HasAffixes
            ? from beginning in word.Beginnings
            from row in statements.Rows(Beginning, RowIn, beginning, beginning + char.MaxValue)
            select (row.Word, row.Parts, Languages: SearchLanguage.Any)
            : from stem in word.Stems
            from row in statements.Rows(WithStem, RowIn, stem.Key)
            select (row.Word, row.Parts, Languages: Stemmers.LanguagesOf(row.Stemmers & stem.Value));
        return found
            .Where(form => form.Languages != 0 && word.Allows(form.Word))
            .GroupBy(form => (form.Word, form.Parts), form => form.Languages)
            .Select(form => (form.Key.Word, form.Aggregate((a, b) => a | b), form.Key.Parts));

        static (string Word, int Parts, long Stemmers) RowIn(sqlite3_stmt row) =>
            (SqliteStatements.TextIn(row, 0), raw.sqlite3_column_int(row, 1), raw.sqlite3_column_int64(row, 2));
    }

    /// <summary>The listed words that have one letter more, less or different, or two neighbouring letters swapped.</summary>
    public IEnumerable<string> NeighboursOf(string word) =>
        Enumerable.Range(0, word.Length + 1).SelectMany(at => EditsAt(word, at)).Except([word]).Where(other => PartsOf(other) > 0);

    private IEnumerable<string> EditsAt(string word, int at)
    {
        var (start, rest) = (word[..at], word[at..]);
        if (rest.Length > 0)
            yield return start + rest[1..];
        if (rest.Length > 1)
            yield return $"{start}{rest[1]}{rest[0]}{rest[2..]}";
        // The letters that follow this start in any word. So no script needs an alphabet.
        const string Next = "SELECT word FROM vocabulary WHERE word > ?1 ORDER BY word";
        var after = start;
        while (statements.First(Next, static row => SqliteStatements.TextIn(row, 0), after) is { } next)
        {
            if (!next.StartsWith(start, StringComparison.Ordinal) || char.IsSurrogate(next[at]))
                yield break;
            var begun = next[..(at + 1)];
            yield return begun + rest;
            if (rest.Length > 0)
                yield return begun + rest[1..];
            after = begun + "\U0010FFFF";
        }
    }
}
