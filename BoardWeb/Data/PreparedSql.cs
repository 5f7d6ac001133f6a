using System.Data.Common;
using Connect.Node.Database;

namespace Connect.BoardWeb.Data;

/// <summary>Runs the statements of uncached pages, which the server should not parse each time. A connection keeps each text until it is
/// closed, so there must be only a few.</summary>
public static class PreparedSql
{
    /// <summary>Stands for the list of <see cref="QueryAmong"/>.</summary>
    public const string List = "(?)";

    /// <summary>ER_MAX_PREPARED_STMT_COUNT_REACHED and ER_NEED_REPREPARE.</summary>
    private const int TooManyPrepared = 1461,
        NotPrepared = 1615;

    /// <summary>A list is filled up to one of these lengths. Longer ones are not prepared.</summary>
    private static readonly int[] Lengths = [1, 4, 24, 64];

    /// <summary>True if the server cannot keep a statement prepared, but can still run its text.</summary>
    public static bool IsRefusal(DbException e) => Database.ErrorNumber(e) is TooManyPrepared or NotPrepared;

    /// <param name="ids">One for each question mark.</param>
    public static List<T> QueryPrepared<T>(this DbConnection connection, string sql, Guid[] ids, Func<DbDataReader, T> read)
    {
        try
        {
            return Query(connection, sql, ids, read, prepares: true);
        }
        catch (DbException e) when (IsRefusal(e))
        {
            return Query(connection, sql, ids, read, prepares: false);
        }
    }

    /// <param name="sql">Has one <see cref="List"/>, and no other parameter.</param>
    public static List<T> QueryAmong<T>(this DbConnection connection, string sql, IReadOnlyCollection<Guid> ids, Func<DbDataReader, T> read)
    {
        if (ids.Count == 0)
            return [];
        if (ids.Count > Lengths[^1])
            return Query(connection, With(ids.Select(id => $"x'{id:N}'")), [], read, prepares: false);
        var length = Lengths.First(each => each >= ids.Count);
        Guid[] filled = [.. ids, .. Enumerable.Repeat(ids.First(), length - ids.Count)];
        return connection.QueryPrepared(With(Enumerable.Repeat("?", length)), filled, read);

        string With(IEnumerable<string> values) => sql.Replace(List, $"({string.Join(',', values)})", StringComparison.Ordinal);
    }

    /// <summary>The id with which a column begins.</summary>
    public static Guid IdAt(this DbDataReader row, int column) => new(((byte[])row.GetValue(column)).AsSpan(0, 16), bigEndian: true);

    public static Guid? IdOrNullAt(this DbDataReader row, int column) => row.IsDBNull(column) ? null : row.IdAt(column);

    public static string? TextOrNullAt(this DbDataReader row, int column) => row.IsDBNull(column) ? null : row.GetString(column);

    private static List<T> Query<T>(DbConnection connection, string sql, Guid[] ids, Func<DbDataReader, T> read, bool prepares)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var id in ids)
        {
            var parameter = command.CreateParameter();
            parameter.Value = Ids.Bytes(id);
            command.Parameters.Add(parameter);
        }
        if (prepares)
            command.Prepare();
        using var reader = command.ExecuteReader();
        var rows = new List<T>();
        while (reader.Read())
            rows.Add(read(reader));
        return rows;
    }
}
