namespace Connect.BoardWeb.Reading.Search;

/// <summary>One of the FTS5 tables of the index. Each has all words of some topics, so an erasure rewrites only one of them.</summary>
internal sealed class IndexPart
{
    /// <summary>An erasure writes its part about seven times. A search opens all parts, so more would slow it down.</summary>
    private const int Count = 12;

    public static readonly IReadOnlyList<IndexPart> All = [.. Enumerable.Range(0, Count).Select(number => new IndexPart(number))];

    private IndexPart(int number)
    {
        (Number, Table) = (number, $"word{number}");
        Insert = $"INSERT INTO {Table} (rowid, title, body, pieces, topic, author, channel) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)";
        Delete = $"DELETE FROM {Table} WHERE rowid = ?1";
        Oldest = $"SELECT rowid FROM {Table} WHERE {Table} MATCH ?1 AND rowid >= ?2 AND rowid <= ?3 ORDER BY rowid";
        Newest = $"{Oldest} DESC";
        Matching = $"SELECT rowid FROM {Table} WHERE {Table} MATCH ?1 ORDER BY rowid";
        OldestOfAny = $"""
            SELECT DISTINCT {Table}.rowid FROM json_each(?1) CROSS JOIN {Table}
            WHERE {Table} MATCH value AND {Table}.rowid >= ?2 AND {Table}.rowid <= ?3 ORDER BY 1
            """;
        NewestOfAny = $"{OldestOfAny} DESC";
    }

    public int Number { get; }

    /// <summary>Stands for it in a set of parts.</summary>
    public int Bit => 1 << Number;

    public string Table { get; }

    /// <summary>The column <c>pieces</c> has the <see cref="IndexedPieces"/>. The row of a title has its words in <c>body</c>.</summary>
    public string Create =>
        $"""
            CREATE VIRTUAL TABLE {Table} USING fts5 (
              title, body, pieces, topic, author, channel, content = '', contentless_delete = 1, tokenize = 'ascii'
            );
            """;

    public string Insert { get; }

    public string Delete { get; }

    /// <summary>The rows that match an expression, from a first to a last one.</summary>
    public string Oldest { get; }

    /// <inheritdoc cref="Oldest"/>
    public string Newest { get; }

    /// <summary>As <see cref="Oldest"/> without limits, which SQLite would check again for each row.</summary>
    public string Matching { get; }

    /// <summary>As <see cref="Oldest"/>, for a JSON array of expressions. SQLite runs one after the other, and sorts their rows.</summary>
    public string OldestOfAny { get; }

    /// <inheritdoc cref="OldestOfAny"/>
    public string NewestOfAny { get; }

    public static IndexPart Of(Guid topic)
    {
        Span<byte> bytes = stackalloc byte[16];
        topic.TryWriteBytes(bytes);
        var hash = 0u;
        foreach (var each in bytes)
            hash = (31 * hash) + each;
        return All[(int)((hash ^ (hash >> 16)) % Count)];
    }
}
