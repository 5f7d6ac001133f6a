using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Reading.Search;
using Dapper;
using Microsoft.Data.Sqlite;

namespace Connect.BoardWeb.Features.Documents.Indexes;

/// <summary>An index in the <see cref="IndexFile"/>: a table with a row for each key and term.</summary>
/// <param name="BuiltTo">The last key that the build has read; null when it is complete.</param>
internal sealed record IndexTable(long Number, IndexName Name, string? BuiltTo)
{
    /// <summary>Terms are cut to so many bytes. Longer values with the same beginning are told apart in their documents.</summary>
    private const int MaxTerm = 200;

    public string Table => $"entry{Number}";

    public string ByTerm => $"entry{Number}_by_term";

    public static byte[] Cut(byte[] term) => term.Length > MaxTerm ? term[..MaxTerm] : term;
}

/// <summary>This node's indexes on fields, in an SQLite file. It is built from database rows, and can be deleted while the board is
/// stopped. <see cref="Tables"/> and <see cref="Find"/> are thread-safe; the other members are for one thread.</summary>
internal sealed class IndexFile : IDisposable
{
    /// <summary>The version of the tables and of <see cref="FieldTerms"/>. If it changes, the file is rebuilt.</summary>
    private const int Layout = 1;

    private readonly string _path;
    private readonly SqliteConnection _writer;

    /// <summary>Readers must have closed the file before it is deleted, because SQLite finds its log by name.</summary>
    private readonly object _gate = new();
    private int _readers;
    private bool _isClosed;
    private volatile List<IndexTable> _tables = [];

    /// <summary>Opens the file, or replaces it if it is invalid or has another <see cref="IndexSource.Stamp"/>.</summary>
    /// <param name="now">The <see cref="Position"/> of a new file.</param>
    /// <exception cref="SqliteException">The file cannot be created or written.</exception>
    public IndexFile(string path, string stamp, Watermarks now)
    {
        (_path, stamp) = (path, $"{Layout} {stamp}");
        if (StoredStamp() != stamp)
            SearchIndex.Delete(path);
        _writer = Open(SqliteOpenMode.ReadWriteCreate);
        try
        {
            // A crash can lose the last changes, but then the position is lost too, and the documents are indexed again.
            _writer.Execute(
                """
                PRAGMA auto_vacuum = FULL; PRAGMA journal_mode = WAL; PRAGMA journal_size_limit = 8000000; PRAGMA synchronous = NORMAL;
                PRAGMA secure_delete = ON;
                CREATE TABLE IF NOT EXISTS field (number INTEGER PRIMARY KEY, collection TEXT NOT NULL, name TEXT NOT NULL, built_to TEXT);
                CREATE TABLE IF NOT EXISTS about (one INTEGER PRIMARY KEY, stamp TEXT NOT NULL, position TEXT NOT NULL);
                INSERT OR IGNORE INTO about VALUES (1, @stamp, @position);
                """,
                new { stamp, position = now.ToString() }
            );
            var marks = _writer.ExecuteScalar<string>("SELECT position FROM about")!.Split(',').Select(Watermarks.Parse);
            Position = Watermarks.Of(marks.SelectMany(mark => mark?.Origins ?? []));
            _tables = TablesIn(_writer);
        }
        catch
        {
            _writer.Dispose();
            throw;
        }
    }

    public IReadOnlyList<IndexTable> Tables => _tables;

    /// <summary>All changes up to here are in the file.</summary>
    public Watermarks Position { get; private set; }

    public void Mark(Watermarks position)
    {
        if (position.ToString() != Position.ToString())
            _writer.Execute("UPDATE about SET position = @text", new { text = position.ToString() });
        Position = position;
    }

    /// <summary>Drops indexes and adds empty ones, in one transaction.</summary>
    public void Change(IEnumerable<IndexTable> dropped, IEnumerable<IndexName> added)
    {
        using (var transaction = _writer.BeginTransaction())
        {
            foreach (var index in dropped)
                _writer.Execute($"DROP TABLE {index.Table}; DELETE FROM field WHERE number = {index.Number}", transaction: transaction);
            foreach (var name in added)
            {
                const string Sql = "INSERT INTO field VALUES (NULL, @Collection, @Field, ''); SELECT last_insert_rowid()";
                var index = new IndexTable(_writer.ExecuteScalar<long>(Sql, name, transaction), name, "");
                var create = $"CREATE TABLE {index.Table} (doc_key BLOB, term BLOB, PRIMARY KEY (doc_key, term)) WITHOUT ROWID";
                _writer.Execute(create, transaction: transaction);
            }
            transaction.Commit();
        }
        _tables = TablesIn(_writer);
    }

    /// <summary>Replaces the entries of these keys.</summary>
    public void Update(IEnumerable<IndexTable> indexes, List<(string Key, JsonElement? Body)> documents)
    {
        using var transaction = _writer.BeginTransaction();
        foreach (var index in indexes)
            Write(index, documents);
        transaction.Commit();
    }

    /// <summary>Adds the next documents of a build. Without any, it completes the index.</summary>
    public void Build(IndexTable index, List<(string Key, JsonElement? Body)> documents)
    {
        var last = documents.Count > 0 ? documents[^1].Key : null;
        using (var transaction = _writer.BeginTransaction())
        {
            Write(index, documents);
            // Sorting once at the end writes far fewer pages than keeping the order during the build.
            if (last is null)
                _writer.Execute($"CREATE INDEX {index.ByTerm} ON {index.Table} (term, doc_key)", transaction: transaction);
            _writer.Execute($"UPDATE field SET built_to = @last WHERE number = {index.Number}", new { last }, transaction);
            transaction.Commit();
        }
        _tables = _tables.ConvertAll(each => each == index ? index with { BuiltTo = last } : each);
    }

    /// <summary>As <see cref="IndexLookup.Find"/>; null also if the file is closed.</summary>
    public Candidates? Find(string collection, DocumentQuery query, int count)
    {
        lock (_gate)
        {
            if (_isClosed)
                return null;
            _readers++;
        }
        try
        {
            using var connection = Open(SqliteOpenMode.ReadOnly);
            using var snapshot = connection.BeginTransaction(deferred: true);
            var built = TablesIn(connection).Where(index => index.Name.Collection == collection && index.BuiltTo is null);
            return IndexLookup.Find(connection, built, query, count);
        }
        finally
        {
            lock (_gate)
            {
                _readers--;
                Monitor.PulseAll(_gate);
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            while (_readers > 0)
                Monitor.Wait(_gate);
        }
        _writer.Dispose();
    }

    private static List<IndexTable> TablesIn(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT number, collection, name, built_to FROM field";
        using var rows = command.ExecuteReader();
        var found = new List<IndexTable>();
        while (rows.Read())
            found.Add(new(rows.GetInt64(0), new(rows.GetString(1), rows.GetString(2)), rows[3] as string));
        return found;
    }

    private void Write(IndexTable index, List<(string Key, JsonElement? Body)> documents)
    {
        using SqliteCommand delete = _writer.CreateCommand(),
            insert = _writer.CreateCommand();
        delete.CommandText = $"DELETE FROM {index.Table} WHERE doc_key = @key";
        insert.CommandText = $"INSERT OR IGNORE INTO {index.Table} VALUES (@key, @term)";
        var (key, term) = (insert.Parameters.Add("@key", SqliteType.Blob), insert.Parameters.Add("@term", SqliteType.Blob));
        delete.Parameters.Add(key);
        var path = index.Name.Field.Split('.');
        foreach (var document in documents)
        {
            key.Value = Encoding.UTF8.GetBytes(document.Key);
            delete.ExecuteNonQuery();
            foreach (var each in document.Body is { } body ? FieldTerms.In(body, path) : [])
            {
                term.Value = IndexTable.Cut(each);
                insert.ExecuteNonQuery();
            }
        }
    }

    /// <summary>Null if the file is missing or invalid.</summary>
    private string? StoredStamp()
    {
        try
        {
            using var connection = Open(SqliteOpenMode.ReadWrite);
            return connection.ExecuteScalar<string>("SELECT stamp FROM about");
        }
        catch (SqliteException)
        {
            return null;
        }
    }

    /// <summary>No connection pool, because a pooled connection would keep a deleted file open.</summary>
    private SqliteConnection Open(SqliteOpenMode mode)
    {
        var source = new SqliteConnectionStringBuilder
        {
            DataSource = _path,
            Mode = mode,
            DefaultTimeout = 2,
            Pooling = false,
        };
        var connection = new SqliteConnection(source.ToString());
        connection.Open();
        return connection;
    }
}
