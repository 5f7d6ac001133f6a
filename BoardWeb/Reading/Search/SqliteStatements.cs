using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// The prepared statements of a connection, for work that is done for each post. A <see cref="SqliteCommand"/> finds each parameter by its
/// name and creates a reader in each call. Statements take part in the connection's transaction. Not thread-safe.
/// </summary>
internal sealed class SqliteStatements(SqliteConnection connection) : IDisposable
{
    private readonly Dictionary<string, sqlite3_stmt> _prepared = new(ReferenceEqualityComparer.Instance);

    /// <param name="sql">A constant with a single statement.</param>
    /// <param name="values">For <c>?1</c>, <c>?2</c> and so on: numbers, texts and ids.</param>
    /// <exception cref="SqliteException">The statement has failed.</exception>
    public void Run(string sql, params ReadOnlySpan<object> values) => Query(sql, static _ => true, values);

    /// <inheritdoc cref="Run"/>
    public List<T> Query<T>(string sql, Func<sqlite3_stmt, T> read, params ReadOnlySpan<object> values)
    {
        if (!_prepared.TryGetValue(sql, out var statement))
        {
            Check(raw.sqlite3_prepare_v2(connection.Handle, sql, out statement));
            _prepared.Add(sql, statement);
        }
        try
        {
            for (var i = 0; i < values.Length; i++)
                Check(Bind(statement, i + 1, values[i]));
            var rows = new List<T>();
            while (Check(raw.sqlite3_step(statement)) == raw.SQLITE_ROW)
                rows.Add(read(statement));
            return rows;
        }
        finally
        {
            _ = raw.sqlite3_reset(statement); // it repeats the error of the last step
        }
    }

    public static Guid IdIn(sqlite3_stmt row, int column) => new(raw.sqlite3_column_blob(row, column), bigEndian: true);

    public void Dispose()
    {
        foreach (var statement in _prepared.Values)
            statement.Dispose();
    }

    private static int Bind(sqlite3_stmt statement, int place, object value) =>
        value switch
        {
            long number => raw.sqlite3_bind_int64(statement, place, number),
            string text => raw.sqlite3_bind_text(statement, place, text),
            Guid id => raw.sqlite3_bind_blob(statement, place, id.ToByteArray(bigEndian: true)),
            _ => throw new ArgumentException($"A {value.GetType().Name} cannot be stored.", nameof(value)),
        };

    /// <summary>Throws if the result is an error.</summary>
    private int Check(int result)
    {
        SqliteException.ThrowExceptionForRC(result, connection.Handle);
        return result;
    }
}
