using System.Text.Json;
using Connect.Node.Database;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>What the index knows of a post besides its words.</summary>
/// <param name="Row">Its <see cref="IndexRow"/>.</param>
/// <param name="Languages">Of <see cref="SearchLanguage.MaskOf"/>.</param>
internal readonly record struct IndexEntry(long Row, Guid Id, Guid Topic, Guid Author, int Languages)
{
    /// <summary>It has the title of its topic.</summary>
    public bool IsFirst => IndexRow.KindOf(Row) == RowKind.First;

    public bool IsForModerators => IndexRow.KindOf(Row) == RowKind.ForModerators;
}

/// <summary>One connection to the <see cref="SearchIndex"/>. All sequences are lazy. Not thread-safe.</summary>
internal sealed class IndexReader : IDisposable
{
    private const string Entries = "SELECT place, id, author, languages FROM entry WHERE place BETWEEN ?1 AND ?2 ORDER BY place";

    /// <summary>For more authors, all posts are read. Looking one up in all parts takes as long as reading hundreds of posts.</summary>
    private const int MaxLookedUp = 1000;

    /// <summary>How long a statement waits if the file is locked.</summary>
    private const int LockMilliseconds = 2000;

    private static readonly (long, long) AllRows = (0, long.MaxValue);

    private readonly SqliteConnection _connection;
    private readonly Func<sqlite3_stmt, IndexEntry> _entryIn;

    /// <param name="slots">Those of the writer, which makes them with its statements.</param>
    /// <exception cref="SqliteException">The file cannot be opened.</exception>
    public IndexReader(string file, Func<SqliteStatements, TopicSlots> slots)
    {
        // Without the library's pool, which would keep a deleted file open.
        _connection = new(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ToString());
        _connection.Open();
        Statements = new(_connection);
        Slots = slots(Statements);
        _entryIn = row =>
        {
            var place = raw.sqlite3_column_int64(row, 0);
            var (id, author) = (SqliteStatements.IdIn(row, 1), SqliteStatements.IdIn(row, 2));
            return new(place, id, Slots.TopicOf(place), author, raw.sqlite3_column_int(row, 3));
        };
        _ = raw.sqlite3_busy_timeout(_connection.Handle, LockMilliseconds);
    }

    public SqliteStatements Statements { get; }

    public TopicSlots Slots { get; }

    /// <summary>Ends the running statements, and all later ones. Any thread may call it.</summary>
    public void Interrupt() => Statements.Interrupt();

    /// <summary>Null unless the post can be found in another state than that of this <see cref="IndexedPost.Digest"/>.</summary>
    public long? OtherRowOf(Guid post, long digest) =>
        Statements.Number("SELECT place FROM known WHERE id = ?1 AND place >= 0 AND digest <> ?2", post, digest);

    /// <summary>The rows of a part that match an expression of FTS5.</summary>
    public NumberCursor Cursor(IndexPart part, string match, (long First, long Last) range, bool newestFirst) =>
        range == AllRows && !newestFirst
            ? new(Statements, part.Matching, match)
            : new(Statements, newestFirst ? part.Newest : part.Oldest, match, range.First, range.Last);

    /// <summary>The rows of a part that match any of some expressions.</summary>
    public NumberCursor CursorOfAny(IndexPart part, List<string> matches, (long First, long Last) range, bool newestFirst) =>
        matches is [var match]
            ? Cursor(part, match, range, newestFirst)
            : new(
                Statements,
                newestFirst ? part.NewestOfAny : part.OldestOfAny,
                JsonSerializer.Serialize(matches),
                range.First,
                range.Last
            );

    /// <inheritdoc cref="CursorOfAny"/>
    public IEnumerable<long> Rows(IndexPart part, List<string> matches, (long First, long Last) range, bool newestFirst)
    {
        using var rows = CursorOfAny(part, matches, range, newestFirst);
        while (rows.Next() is { } row)
            yield return row;
    }

    /// <summary>The post of a row, also for that of its title.</summary>
    public IndexEntry EntryOf(long row) => Statements.First(Entries, _entryIn, IndexRow.PostOf(row), IndexRow.PostOf(row));

    /// <summary>All posts, in the order of their rows.</summary>
    public IEnumerable<IndexEntry> EntriesIn((long First, long Last) range, bool newestFirst) =>
        Statements.Rows(newestFirst ? $"{Entries} DESC" : Entries, _entryIn, range.First, range.Last);

    /// <summary>The posts of a period, oldest first, without those for moderators.</summary>
    public IEnumerable<IndexEntry> Between(DateTimeOffset from, DateTimeOffset until)
    {
        var (first, end) = (Uuid7.LowestAt(from), Uuid7.LowestAt(until));
        return ById(EntriesIn(IndexRow.Between(first, end), newestFirst: false), newestFirst: false)
            .Where(post => post.Id >= first && post.Id < end && !post.IsForModerators);
    }

    /// <summary>The matching posts of a part, oldest first.</summary>
    public IEnumerable<IndexEntry> Oldest(IndexPart part, string match) =>
        ById(Rows(part, [match], AllRows, newestFirst: false).Where(IsPost).Select(EntryOf), newestFirst: false);

    /// <summary>The rows of the published replies in a topic.</summary>
    public IEnumerable<long> RepliesIn(Guid topic) =>
        Rows(IndexPart.Of(topic), [IndexExpression.Is("topic", [topic])], AllRows, newestFirst: false)
            .Where(row => IndexRow.KindOf(row) == RowKind.Reply && !IndexRow.IsRemoved(row));

    /// <summary>The rows of all matching posts, newest first.</summary>
    public IEnumerable<long> Newest(string match) =>
        MergedRows.Of([.. IndexPart.All.Select(part => Cursor(part, match, AllRows, newestFirst: true))], newestFirst: true).Where(IsPost);

    /// <summary>The posts of some accounts, newest first, without those for moderators.</summary>
    public IEnumerable<IndexEntry> WrittenBy(IReadOnlySet<Guid> authors)
    {
        var posts =
            authors.Count > MaxLookedUp
                ? EntriesIn(AllRows, newestFirst: true).Where(post => authors.Contains(post.Author))
                : Newest(IndexExpression.Is("author", authors)).Select(EntryOf);
        return ById(posts, newestFirst: true).Where(post => !post.IsForModerators);
    }

    /// <summary>Gives posts in the order of their rows their exact order, which is equal on all nodes.</summary>
    public static IEnumerable<IndexEntry> ById(IEnumerable<IndexEntry> posts, bool newestFirst)
    {
        var tick = new List<IndexEntry>();
        foreach (var post in posts)
        {
            if (tick.Count > 0 && IndexRow.TickOf(tick[0].Row) != IndexRow.TickOf(post.Row))
            {
                foreach (var each in Sorted())
                    yield return each;
                tick.Clear();
            }
            tick.Add(post);
        }
        foreach (var each in Sorted())
            yield return each;

        List<IndexEntry> Sorted()
        {
            tick.Sort(static (a, b) => a.Id.CompareTo(b.Id));
            if (newestFirst)
                tick.Reverse();
            return tick;
        }
    }

    public void Dispose()
    {
        Statements.Dispose();
        _connection.Dispose();
    }

    private static bool IsPost(long row) => IndexRow.KindOf(row) != RowKind.Title;
}
