using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A post for the index.</summary>
/// <param name="Title">The title of the topic for its first post; empty for other posts.</param>
/// <param name="Body">Null if the post cannot be found, because it was deleted or is held for review.</param>
/// <param name="Channel">The current channel of the topic.</param>
/// <param name="IsErased">The text must be removed from the file permanently.</param>
public sealed record IndexedPost(
    Guid Id,
    long Origin,
    Guid Topic,
    Guid Author,
    string Title,
    string? Body,
    Guid Channel = default,
    bool IsErased = false
)
{
    /// <summary>The origin of a post whose row is gone. It keeps its number in the index, because later numbers depend on it.</summary>
    internal const long Gone = -1;

    /// <summary>Another post has the same request key.</summary>
    internal bool HasTwin { get; init; }

    /// <summary>The first post of its topic is an earlier one. So this post does not affect which one has the title.</summary>
    internal bool FollowsFirst { get; init; }

    /// <inheritdoc cref="Forum.Approval.IsForModerators"/>
    public bool IsForModerators { get; init; }

    /// <summary>Changes with everything that is indexed. The index itself keeps no texts that could be compared.</summary>
    internal long Digest() =>
        BinaryPrimitives.ReadInt64BigEndian(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{Origin} {Topic} {Author} {Channel} {IsErased} {Body?.Length} {Body}{Title}"))
        ) ^ (IsForModerators ? 1 : 0);
}

/// <summary>
/// The full-text index of this node: SQLite FTS5 in a file next to the node's settings. It is built from database rows and can be deleted
/// at any time. Posts are numbered by time, so the newest matches are found first.
/// </summary>
public sealed class SearchIndex : IDisposable
{
    /// <summary>The version of the tables and of <see cref="SearchWords"/>. If it changes, the file is rebuilt.</summary>
    private const string Layout = "3";

    internal const string IdOfNumber = "SELECT id FROM post WHERE number = @number";

    /// <summary>A post for moderators has its words and its entry at its number minus this. Earlier releases search only from 0.</summary>
    internal const long Apart = 1L << 62;

    /// <summary>An <see cref="IndexEntry"/> for each row of words. Earlier releases write none, but their watermarks set off the
    /// trigger. On <c>post</c>, a trigger would make FTS5 write a segment for each post.</summary>
    private const string EntryTables = """
        CREATE TABLE IF NOT EXISTS entry (number INTEGER PRIMARY KEY, id BLOB, topic BLOB, author BLOB, is_first INTEGER);
        CREATE TABLE IF NOT EXISTS has_entries (yes INTEGER PRIMARY KEY);
        CREATE TRIGGER IF NOT EXISTS outdate BEFORE INSERT ON mark BEGIN DELETE FROM has_entries; END;
        """;

    private const string HasEntries = "REPLACE INTO has_entries VALUES (1)";

    /// <summary>Reads the entries out of the words. Ids begin with 0 until the year 2527, and sz with the length of the title.</summary>
    /// <remarks>An earlier release neither indexes nor erases posts for moderators, so a <see cref="SearchRepair"/> follows it.</remarks>
    private static readonly string FillEntries = $"""
        BEGIN;
        DELETE FROM compared WHERE EXISTS (SELECT 1 FROM entry);
        DELETE FROM digest WHERE number IN (SELECT number + {Apart} FROM entry WHERE number < 0);
        CREATE VIRTUAL TABLE temp.token USING fts5vocab (main, word, instance);
        DELETE FROM entry WHERE number >= 0;
        INSERT INTO entry SELECT doc, (SELECT id FROM post WHERE number = doc),
            COALESCE(unhex(MAX(IIF(col = 'topic', term, NULL))), zeroblob(16)),
            COALESCE(unhex(MAX(IIF(col = 'author', term, NULL))), zeroblob(16)),
            (SELECT substr(sz, 1, 1) <> x'00' FROM word_docsize WHERE id = doc)
          FROM temp.token WHERE term >= '0' AND term < '1' AND col IN ('topic', 'author') AND doc >= 0 GROUP BY doc;
        DROP TABLE temp.token;
        {HasEntries};
        COMMIT;
        PRAGMA wal_checkpoint(TRUNCATE);
        """;

    /// <summary>The maximum number of concurrent searches. Further searches wait.</summary>
    private const int MaxReaders = 3;

    /// <summary>The bits of a post's number that follow the milliseconds.</summary>
    private const int BitsAfterTime = 15;

    /// <summary>How many posts of a topic are expected to have the same time. They are numbered in the order of their arrival.</summary>
    private const int MaxTies = 16;

    private readonly SemaphoreSlim _readers = new(MaxReaders, MaxReaders);
    private readonly string _file;
    private readonly SqliteConnection _writer;
    private readonly SqliteStatements _statements;
    private readonly SearchVocabulary _vocabulary;

    /// <summary>The connections of earlier searches. Opening one takes longer than most queries.</summary>
    private readonly ConcurrentStack<SqliteConnection> _idle = [];

    private volatile bool _isDisposed;
    private bool _isPurging;

    /// <summary>Opens or creates the file.</summary>
    /// <param name="ring">The id of the ring. A file of another ring, or an invalid file, is replaced.</param>
    /// <exception cref="SqliteException">The file cannot be created or written.</exception>
    public SearchIndex(string file, Guid ring)
    {
        _file = file;
        try
        {
            _writer = Open();
            _statements = new(_writer);
            _vocabulary = new(_writer, _statements);
            if (
                Scalar(_writer, "SELECT COUNT(*) FROM sqlite_master WHERE name = 'about'") is 1L
                && Scalar(_writer, "SELECT ring || ' ' || layout FROM about") is string about
                && about == $"{ring} {Layout}"
            )
            {
                Execute(_writer, EntryTables);
                if (Scalar(_writer, "SELECT yes FROM has_entries") is null)
                    Execute(_writer, FillEntries);
                return;
            }
            _writer.Dispose();
        }
        catch (SqliteException e)
        {
            _writer?.Dispose();
            if (!IsCorrupt(e))
                throw;
        }
        Delete(file);
        _writer = Open();
        _statements = new(_writer);
        _vocabulary = new(_writer, _statements);
        Execute(
            _writer,
            $"""
            {SearchVocabulary.Table}
            CREATE TABLE about (ring TEXT NOT NULL, layout TEXT NOT NULL);
            CREATE TABLE mark (origin INTEGER PRIMARY KEY, id BLOB NOT NULL);
            CREATE TABLE post (number INTEGER PRIMARY KEY, id BLOB NOT NULL, origin INTEGER NOT NULL);
            CREATE VIRTUAL TABLE word USING fts5 (
              title, body, topic, author, channel, language, content = '', contentless_delete = 1, tokenize = 'ascii'
            );
            {EntryTables}
            {HasEntries};
            """
        );
        Execute(_writer, "INSERT INTO about VALUES (@ring, @layout)", ("@ring", ring.ToString()), ("@layout", Layout));
    }

    /// <summary>The <see cref="RowsVersion.Name"/> for which all posts were compared with their rows; null if they have to be.</summary>
    internal string? ComparedFor
    {
        get => Scalar(_writer, "SELECT version FROM compared") as string;
        set =>
            Execute(_writer, "REPLACE INTO compared (rowid, version) VALUES (1, @version)", ("@version", (object?)value ?? DBNull.Value));
    }

    /// <summary>The watermarks up to which rows have been indexed.</summary>
    public Watermarks IndexedUpTo()
    {
        using var command = Command(_writer, "SELECT origin, id FROM mark");
        using var rows = command.ExecuteReader();
        var marks = Watermarks.None;
        while (rows.Read())
            marks = marks.With(rows.GetInt64(0), Ids.Of((byte[])rows[1]));
        return marks;
    }

    /// <summary>Sets <see cref="IndexedUpTo"/>.</summary>
    public void Mark(Watermarks marks)
    {
        using var transaction = _writer.BeginTransaction();
        Execute(_writer, "DELETE FROM mark");
        foreach (var (origin, id) in marks.Origins)
            Execute(_writer, "INSERT INTO mark VALUES (@origin, @id)", ("@origin", origin), ("@id", Ids.Bytes(id)));
        Execute(_writer, HasEntries);
        transaction.Commit();
    }

    /// <summary>The indexed posts that came before their topic, or that get or lose its title because of an earlier post.</summary>
    internal IEnumerable<Guid> OutdatedBy(IEnumerable<IndexedPost> posts)
    {
        var withoutTopic = $"channel : \"{Guid.Empty:N}\"";
        var hasEarlyPosts = Oldest(withoutTopic, -Apart, 1).Count > 0;
        return posts
            .Where(post => post.Channel != Guid.Empty)
            .GroupBy(post => post.Topic)
            .SelectMany(topic =>
            {
                var (own, earliest) = (topic.Select(post => post.Id), topic.Min(post => post.Id));
                var others = topic.All(post => post.FollowsFirst) ? [] : StartOf(topic.Key).ExceptBy(own, post => post.Id).ToList();
                var hasTitle = topic.Any(post => post.Title.Length > 0) || others.Exists(post => post.IsFirst);
                var early = hasEarlyPosts ? Oldest($"{withoutTopic} AND topic : \"{topic.Key:N}\"", -Apart, int.MaxValue) : [];
                return others.Where(post => post.Id > earliest && (post.IsFirst || !hasTitle)).Concat(early).Select(post => post.Id);
            });
    }

    /// <summary>The first indexed posts of a topic.</summary>
    internal IEnumerable<IndexEntry> StartOf(Guid topic) => Oldest($"topic : \"{topic:N}\"", 0, MaxTies);

    /// <summary>The topics with indexed posts of an account.</summary>
    internal HashSet<Guid> TopicsOf(Guid author) => [.. Oldest($"author : \"{author:N}\"", 0, int.MaxValue).Select(post => post.Topic)];

    /// <summary>The posts that are not indexed in this state.</summary>
    internal List<IndexedPost> Differing(List<IndexedPost> posts)
    {
        const string Sql = "SELECT 1 FROM digest WHERE number = ?1 AND value = ?2";
        using var transaction = _writer.BeginTransaction(deferred: true); // otherwise each statement locks the file
        return posts.FindAll(post =>
            PlaceOf(post.Id) is not (var number, true) || _statements.Query(Sql, static _ => true, number, post.Digest()).Count == 0
        );
    }

    /// <summary>The indexed posts below a number, highest first.</summary>
    internal List<(long Number, Guid Id)> Before(long number, int limit)
    {
        using var command = Command(
            _writer,
            "SELECT number, id FROM post WHERE number < @number AND origin <> @gone ORDER BY number DESC LIMIT @limit",
            ("@number", number),
            ("@gone", IndexedPost.Gone),
            ("@limit", limit)
        );
        using var rows = command.ExecuteReader();
        var found = new List<(long, Guid)>();
        while (rows.Read())
            found.Add((rows.GetInt64(0), Ids.Of((byte[])rows[1])));
        return found;
    }

    /// <summary>Adds or updates posts in one transaction.</summary>
    public void Add(IReadOnlyCollection<IndexedPost> posts)
    {
        Write(posts);
        if (posts.Any(p => p.IsErased))
            Purge();
    }

    /// <summary>Adds or updates posts. Their earlier words stay in the files until <see cref="Purge"/>.</summary>
    internal void Write(IReadOnlyCollection<IndexedPost> posts)
    {
        using var transaction = _writer.BeginTransaction();
        try
        {
            // FTS5 begins a new segment whenever a number is lower than the one before it.
            foreach (var post in posts.OrderBy(post => Number(post.Id)))
                Add(post);
        }
        catch
        {
            _vocabulary.Forget();
            throw;
        }
        transaction.Commit();
    }

    /// <summary>SQLite only marks deleted text. This rewrites the index and its log, so that none is left in the files.</summary>
    internal void Purge()
    {
        Execute(_writer, "INSERT INTO word (word) VALUES ('optimize')");
        _vocabulary.Rebuild();
        // Even with secure_delete, a page that was split keeps copies of its rows in its unused space.
        Execute(_writer, "VACUUM");
        _isPurging = true;
        FinishPurge();
    }

    /// <summary>Empties the log after a purge. False if a running search still needs it: then call this again later.</summary>
    internal bool FinishPurge()
    {
        _isPurging = _isPurging && Scalar(_writer, "PRAGMA wal_checkpoint(TRUNCATE)") is not 0L;
        return !_isPurging;
    }

    /// <summary>The newest matching posts before a cursor.</summary>
    /// <exception cref="OperationCanceledException">The search took too long.</exception>
    public Task<List<Guid>> FindAsync(SearchQuery query, SearchScope scope, Guid? before, int limit, CancellationToken cancel) =>
        ReadAsync(c => new MatchFinder(c, query, scope).Before(before, cancel).Take(limit).Select(post => post.Id).ToList(), cancel);

    /// <summary>The number of posts of an author, at most <paramref name="limit"/>. Deleted posts are not counted. Nor are
    /// private messages, with which a new member could end the review of their own posts.</summary>
    /// <exception cref="OperationCanceledException">The query took too long.</exception>
    public Task<int> CountOfAsync(Guid author, int limit, CancellationToken cancel) =>
        ReadAsync(
            connection =>
                (int)
                    (long)
                        Scalar(
                            connection,
                            "SELECT COUNT(*) FROM (SELECT 1 FROM word WHERE word MATCH @match AND rowid >= 0 LIMIT @limit)",
                            ("@match", $"author : \"{author:N}\" NOT channel : \"{Conversations.Channel:N}\""),
                            ("@limit", limit)
                        )!,
            cancel
        );

    public void Dispose()
    {
        _isDisposed = true;
        CloseIdle();
        _statements.Dispose();
        _writer.Dispose();
        _readers.Dispose();
    }

    /// <summary>Runs a query on another thread, because SQLite blocks. It waits if there are too many queries.</summary>
    internal async Task<T> ReadAsync<T>(Func<SqliteConnection, T> read, CancellationToken cancel)
    {
        await _readers.WaitAsync(cancel);
        try
        {
            return await Task.Run(Read, cancel);
        }
        catch (SqliteException e) when (e.SqliteErrorCode == raw.SQLITE_INTERRUPT)
        {
            throw new OperationCanceledException(e.Message, e, cancel);
        }
        finally
        {
            _readers.Release();
        }

        T Read()
        {
            var connection = _idle.TryPop(out var idle) ? idle : new(Source);
            try
            {
                connection.Open();
                var result = read(connection);
                _idle.Push(connection);
                return result;
            }
            catch
            {
                connection.Dispose();
                throw;
            }
            finally
            {
                if (_isDisposed)
                    CloseIdle();
            }
        }
    }

    private void CloseIdle()
    {
        while (_idle.TryPop(out var connection))
            connection.Dispose();
    }

    /// <summary>Deletes the index with its log files.</summary>
    public static void Delete(string file)
    {
        foreach (var each in new[] { file, $"{file}-wal", $"{file}-shm" })
            File.Delete(each);
    }

    /// <summary>The file is not a valid index and must be rebuilt.</summary>
    public static bool IsCorrupt(SqliteException e) => e.SqliteErrorCode is raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB;

    /// <summary>Without the library's pool, which would keep a deleted file open.</summary>
    private string Source =>
        new SqliteConnectionStringBuilder
        {
            DataSource = _file,
            DefaultTimeout = 2,
            Pooling = false,
        }.ToString();

    private List<IndexEntry> Oldest(string match, long first, long limit)
    {
        const string Sql = """
            SELECT number, id, entry.topic, entry.author, is_first FROM word CROSS JOIN entry ON number = word.rowid
            WHERE word MATCH ?1 AND word.rowid >= ?2 ORDER BY word.rowid LIMIT ?3
            """;
        return _statements.Query(Sql, IndexEntry.In, match, first, limit);
    }

    private void Add(IndexedPost post)
    {
        var (number, isKnown) = PlaceOf(post.Id);
        foreach (var row in isKnown ? [number - Apart, number] : Array.Empty<long>())
        {
            _statements.Run("DELETE FROM word WHERE rowid = ?1", row);
            _statements.Run("DELETE FROM entry WHERE number = ?1", row);
        }
        _statements.Run("REPLACE INTO post VALUES (?1, ?2, ?3)", number, post.Id, post.Origin);
        _statements.Run("REPLACE INTO digest VALUES (?1, ?2)", number, post.Digest());
        if (post.Body is null)
            return;
        var (title, body) = (SearchWords.Of(post.Title), SearchWords.Of(post.Body));
        var words = title.Count == 0 ? body : title.Concat(body);
        _vocabulary.Add(words);
        number -= post.IsForModerators ? Apart : 0;
        _statements.Run(
            "INSERT INTO word (rowid, title, body, topic, author, channel, language) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
            number,
            SearchWords.Joined(title),
            SearchWords.Joined(body),
            post.Topic.ToString("N"),
            post.Author.ToString("N"),
            post.Channel.ToString("N"),
            string.Join(' ', SearchLanguage.Of(words))
        );
        var isFirst = title.Count > 0 ? 1L : 0L;
        _statements.Run("REPLACE INTO entry VALUES (?1, ?2, ?3, ?4, ?5)", number, post.Id, post.Topic, post.Author, isFirst);
    }

    /// <summary>The number of a post: 48 bits of milliseconds, 12 bits of the counter and 3 random bits of its id.</summary>
    internal static long Number(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        var high = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        return (long)((high >> 16 << BitsAfterTime | (high & 0xFFF) << 3 | (uint)(bytes[8] & 0x3F) >> 3) & long.MaxValue);
    }

    /// <summary>The lowest number of a post of this time.</summary>
    internal static long Number(DateTimeOffset time) => Math.Max(0, time.ToUnixTimeMilliseconds()) << BitsAfterTime;

    /// <summary>The number that a post has, or would get. Two posts can have the same time, and then the next free one is used.</summary>
    private (long Number, bool IsKnown) PlaceOf(Guid id)
    {
        var number = Number(id);
        for (; _statements.Query(IdOfNumber, static row => SqliteStatements.IdIn(row, 0), number) is [var found]; number++)
        {
            if (found == id)
                return (number, true);
        }
        return (number, false);
    }

    private SqliteConnection Open()
    {
        var connection = new SqliteConnection(Source);
        try
        {
            connection.Open();
            // A crash can lose the last changes, but then the watermarks are lost too, and the posts are indexed again.
            Execute(connection, "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON;");
            // Files of earlier releases lack these tables, and those releases ignore them.
            Execute(connection, "CREATE TABLE IF NOT EXISTS digest (number INTEGER PRIMARY KEY, value INTEGER NOT NULL)");
            Execute(connection, "CREATE TABLE IF NOT EXISTS compared (version TEXT)");
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private static void Execute(SqliteConnection connection, string sql, params ReadOnlySpan<(string Name, object Value)> parameters)
    {
        using var command = Command(connection, sql, parameters);
        command.ExecuteNonQuery();
    }

    internal static object? Scalar(SqliteConnection connection, string sql, params ReadOnlySpan<(string Name, object Value)> parameters)
    {
        using var command = Command(connection, sql, parameters);
        return command.ExecuteScalar();
    }

    internal static SqliteCommand Command(
        SqliteConnection connection,
        string sql,
        params ReadOnlySpan<(string Name, object Value)> parameters
    )
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (name, value) in parameters)
            command.Parameters.AddWithValue(name, value);
        return command;
    }
}
