using System.Data.Common;
using Dapper;

namespace Connect.Node.Database;

/// <summary>Reads the switches of a database server. Their type depends on its version: <c>read_only</c> is 0 or 1 before MariaDB 12, and
/// since then <c>OFF</c>, <c>ON</c> or the name of a stricter mode.</summary>
public static class ServerVariables
{
    /// <param name="variable">The name of a global variable. It becomes part of the statement.</param>
    public static bool IsOn(this DbConnection connection, string variable) =>
        connection.ExecuteScalar<string>($"SELECT CAST(@@GLOBAL.{variable} AS CHAR)") is not ("0" or "OFF");
}
