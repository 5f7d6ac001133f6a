using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>Runs queries whose text contains ids or grows with a list. Dapper would compile code for each such text, and keep it.</summary>
public static class SingleUseSql
{
    /// <summary>By the types of the columns. Dapper also compares their names, and the server names a column without an alias after its
    /// expression, with the values of its parameters.</summary>
    private static readonly ConcurrentDictionary<(Type Tuple, string Columns), Func<DbDataReader, object>> TupleParsers = new();

    /// <param name="me">The value of <c>@me</c>, if the query has it.</param>
    public static List<T> QueryOnce<T>(this DbConnection connection, string sql, Guid? me = null)
    {
        using var command = connection.CreateCommand();
        command.CommandText = me is null ? sql : sql.Replace("@me", $"0x{me:N}", StringComparison.Ordinal);
        using var reader = command.ExecuteReader();
        return reader.NextRows<T>();
    }

    /// <inheritdoc cref="ExecuteOnce"/>
    public static List<T> QueryOnce<T>(this DbConnection connection, string sql, object values)
    {
        using var reader = connection.ExecuteOnce(sql, values);
        return reader.NextRows<T>();
    }

    /// <param name="values">The parameters: an anonymous object, or a dictionary of objects.</param>
    public static DbDataReader ExecuteOnce(this DbConnection connection, string sql, object values)
    {
        var all =
            values as IEnumerable<KeyValuePair<string, object?>>
            ?? values.GetType().GetProperties().Select(p => KeyValuePair.Create(p.Name, p.GetValue(values)));
        // Not as a template, for which Dapper keeps code also with NoCache.
        var parameters = new DynamicParameters();
        foreach (var (name, value) in all)
            if (value is not IEnumerable<object> || sql.Contains($"@{name}", StringComparison.Ordinal))
                parameters.Add(name, value);
        return (DbDataReader)connection.ExecuteReader(new CommandDefinition(sql, parameters, flags: CommandFlags.NoCache));
    }

    /// <summary>The rows of the current result. Afterwards the reader is at the next one.</summary>
    public static List<T> NextRows<T>(this DbDataReader reader)
    {
        var rows = typeof(T).IsAssignableTo(typeof(ITuple)) ? Tuples<T>(reader) : reader.Parse<T>().ToList();
        reader.NextResult();
        return rows;
    }

    private static List<T> Tuples<T>(DbDataReader reader)
    {
        if (!reader.Read())
            return [];
        var columns = string.Join(',', Enumerable.Range(0, reader.FieldCount).Select(i => reader.GetFieldType(i).Name));
        var parse = TupleParsers.GetOrAdd((typeof(T), columns), static (key, first) => first.GetRowParser(key.Tuple), reader);
        List<T> rows = [(T)parse(reader)];
        while (reader.Read())
            rows.Add((T)parse(reader));
        return rows;
    }
}
