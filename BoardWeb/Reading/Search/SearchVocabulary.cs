using System.Runtime.InteropServices;
using SQLitePCL;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Where the index can have a word. It only spares queries, so it can name too much, but never too little.</summary>
/// <param name="Parts">The bits of the <see cref="IndexPart"/>s.</param>
/// <param name="Languages">The bits of the languages of its posts.</param>
/// <param name="IsPiece">It is among the pieces or runs of <see cref="IndexedPieces"/>.</param>
internal readonly record struct WordUse(int Parts, int Languages, bool IsPiece)
{
    public static readonly WordUse Anywhere = new(-1, SearchLanguage.Any, IsPiece: true);

    public WordUse Or(WordUse other) => new(Parts | other.Parts, Languages | other.Languages, IsPiece || other.IsPiece);

    public WordUse And(WordUse other) => new(Parts & other.Parts, Languages & other.Languages, IsPiece && other.IsPiece);
}

/// <summary>
/// The distinct words of the index with their stems, so a search only looks up the other forms of its words. FTS5 can list words too, but
/// it reads all places of a frequent word before it finds the next one. It includes words that a reader may not see.
/// </summary>
internal sealed class SearchVocabulary(SqliteStatements statements)
{
    /// <summary><c>vocabulary</c> has the <see cref="WordUse"/>. <c>stemmers</c> has the bits of those that give a word a stem, and in
    /// <c>vocabulary</c> of those that leave it as it is. <c>long_word</c> finds <see cref="Compounds"/> by any three letters.</summary>
    public const string Tables = """
        CREATE TABLE vocabulary (
          word TEXT PRIMARY KEY, parts INTEGER NOT NULL, languages INTEGER NOT NULL, is_piece INTEGER NOT NULL, stemmers INTEGER NOT NULL
        ) WITHOUT ROWID;
        CREATE TABLE form (stem TEXT, word TEXT, stemmers INTEGER NOT NULL, PRIMARY KEY (stem, word)) WITHOUT ROWID;
        CREATE VIRTUAL TABLE long_word USING fts5 (word, tokenize = 'trigram case_sensitive 1', detail = none, columnsize = 0);
        """;

    /// <summary>FTS5 only marks deleted words until its segments are merged.</summary>
    public const string DeleteUnusedLongWords = """
        DELETE FROM long_word WHERE word IN (SELECT word FROM vocabulary WHERE parts = 0);
        INSERT INTO long_word (long_word) VALUES ('optimize');
        """;

    /// <summary>For each table, the condition for rows that a post still needs after <see cref="DeleteUnusedLongWords"/>.</summary>
    public static readonly (string Table, string Kept)[] UsedRows =
    [
        ("long_word_content", "TRUE"),
        ("long_word_data", "TRUE"),
        ("long_word_idx", "TRUE"),
        ("form", "word NOT IN (SELECT word FROM main.vocabulary WHERE parts = 0)"),
        ("vocabulary", "parts <> 0"),
    ];

    /// <summary>Longer words are usually keys or parts of files.</summary>
    private const int MaxLength = 40;

    /// <summary>The number of words that are remembered, so that they are not written again. About 5 MB.</summary>
    private const int MaxRemembered = 50_000;

    private readonly Dictionary<string, WordUse> _remembered = [];

    private readonly HashSet<string> _unsaved = [];

    public bool HasUnused => statements.Number("SELECT 1 FROM vocabulary WHERE parts = 0") is not null;

    /// <summary>False for words that are never listed.</summary>
    public static bool Lists(string word) => word.Length is >= 2 and <= MaxLength && !word.AsSpan().ContainsAnyInRange('0', '9');

    /// <summary>Notes words for <see cref="Save"/>.</summary>
    public void Add(IEnumerable<SearchWord> words, WordUse use)
    {
        foreach (var (text, _, _) in words)
        {
            if (!Lists(text))
                continue;
            ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(_remembered, text, out _);
            if (known.Or(use) != known)
                _unsaved.Add(text);
            known = known.Or(use);
        }
    }

    /// <summary>Notes the pieces of a text whose words have this use.</summary>
    public void Add(IndexedPieces pieces, WordUse use)
    {
        Add(pieces.Joined, use);
        Add(pieces.Pieces, use with { IsPiece = true });
        Add(pieces.Runs, use with { IsPiece = true });
    }

    public void Save()
    {
        const string Update = "UPDATE vocabulary SET parts = ?2, languages = ?3, is_piece = ?4 WHERE word = ?1";
        const string Insert = "INSERT INTO vocabulary VALUES (?1, ?2, ?3, ?4, ?5)";
        var fresh = new List<string>();
        foreach (var word in _unsaved.Order(StringComparer.Ordinal))
        {
            if (StoredUseOf(word) is not { } stored)
            {
                fresh.Add(word);
                continue;
            }
            var use = _remembered[word] = _remembered[word].Or(stored);
            if (use != stored)
                statements.Run(Update, word, (long)use.Parts, (long)use.Languages, use.IsPiece ? 1L : 0L);
        }
        foreach (var (word, stems) in fresh.Zip(Stemmers.StemsOf(fresh)))
        {
            var use = _remembered[word];
            statements.Run(Insert, word, (long)use.Parts, (long)use.Languages, use.IsPiece ? 1L : 0L, stems.GetValueOrDefault(word));
            foreach (var (stem, stemmers) in stems.Where(stem => stem.Key != word))
                statements.Run("INSERT INTO form VALUES (?1, ?2, ?3)", stem, word, stemmers);
        }
        foreach (var word in fresh.Where(word => word.Length >= Compounds.MinLength && Compounds.IsSupported(word)))
            statements.Run("INSERT INTO long_word VALUES (?1)", word);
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
            UPDATE vocabulary SET parts = parts & ~{part.Bit} WHERE parts & {part.Bit}
              AND word NOT IN (SELECT ltrim(term, '{IndexedPieces.OfIdentifier}{IndexedPieces.OfRun}') FROM temp.term);
            DROP TABLE temp.term;
            """
        );
    }

    /// <summary>Where the index can have all of these words.</summary>
    public WordUse UseOf(IEnumerable<string> words) =>
        words
            .Where(Lists)
            .Aggregate(WordUse.Anywhere, (common, word) => common.Parts == 0 ? common : common.And(StoredUseOf(word) ?? default));

    /// <summary>The other forms of a word, each with the languages in which it is one.</summary>
    public IEnumerable<(string Form, int Languages, WordUse Use)> FormsOf(WordForms word)
    {
        const string WithStem = """
            SELECT parts, languages, is_piece, word, stemmers FROM vocabulary WHERE word = ?1
            UNION ALL SELECT parts, languages, is_piece, f.word, f.stemmers
            FROM form f CROSS JOIN vocabulary v ON v.word = f.word WHERE f.stem = ?1
            """;
        const string Beginning = "SELECT parts, languages, is_piece, word, 0 FROM vocabulary WHERE word >= ?1 AND word < ?2";
        var found = word.HasAffixes
            ? from beginning in word.Beginnings
            from row in statements.Rows(Beginning, RowIn, beginning, beginning + char.MaxValue)
            select (row.Word, row.Use, Languages: SearchLanguage.Any)
            : from stem in word.Stems
            from row in statements.Rows(WithStem, RowIn, stem.Key)
            select (row.Word, row.Use, Languages: Stemmers.LanguagesOf(row.Stemmers & stem.Value));
        return found
            .Where(form => form.Languages != 0 && word.Allows(form.Word))
            .GroupBy(form => (form.Word, form.Use), form => form.Languages)
            .Select(form => (form.Key.Word, Languages: form.Aggregate((a, b) => a | b), form.Key.Use))
            .Where(form => (form.Languages & form.Use.Languages) != 0);

        static (string Word, WordUse Use, long Stemmers) RowIn(sqlite3_stmt row) =>
            (SqliteStatements.TextIn(row, 3), UseIn(row), raw.sqlite3_column_int64(row, 4));
    }

    /// <summary>All compounds of a word, with the languages in which they count. With a limit, hidden ones would push others out.</summary>
    public IEnumerable<(string Compound, int Languages, WordUse Use)> CompoundsOf(Compounds word)
    {
        const string Containing = """
            SELECT parts, languages, is_piece, v.word FROM long_word l CROSS JOIN vocabulary v ON v.word = l.word
            WHERE l.word GLOB ?1 AND languages & ?2
            """;
        return from row in statements.Rows(Containing, RowIn, $"*{word.Root}*", (long)word.PossibleLanguages)
            let languages = word.LanguagesOf(row.Word)
            where (languages & row.Use.Languages) != 0
            select (row.Word, languages, row.Use);

        static (string Word, WordUse Use) RowIn(sqlite3_stmt row) => (SqliteStatements.TextIn(row, 3), UseIn(row));
    }

    /// <summary>The listed words that have one letter more, less or different, or two neighbouring letters swapped.</summary>
    public IEnumerable<string> NeighboursOf(string word) =>
        Enumerable.Range(0, word.Length + 1).SelectMany(at => EditsAt(word, at)).Except([word]).Where(other => UseOf([other]).Parts > 0);

    private static WordUse UseIn(sqlite3_stmt row) =>
        new(raw.sqlite3_column_int(row, 0), raw.sqlite3_column_int(row, 1), raw.sqlite3_column_int(row, 2) != 0);

    private WordUse? StoredUseOf(string word) =>
        statements.First<WordUse?>("SELECT parts, languages, is_piece FROM vocabulary WHERE word = ?1", static row => UseIn(row), word);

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
