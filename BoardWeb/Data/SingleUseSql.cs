using System.Data.Common;
using Dapper;

namespace Connect.BoardWeb.Data;

internal static class SingleUseSql
{
    /// <summary>Runs a query whose text contains ids. Dapper would compile a reader for each such text, and keep it.</summary>
    public static List<T> QueryOnce<T>(this DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        using var reader = command.ExecuteReader();
        return [.. reader.Parse<T>()];
    }
}
