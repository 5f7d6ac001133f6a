using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>The table <see cref="BoardSchema.RemovedRow"/>: rows that boards skipped and an operator deleted. They are never copied, and
/// a node that missed the deletion repeats it.</summary>
internal static class RemovedRows
{
    /// <summary>Deletes the listed rows of one table. The daemon's own account cannot delete.</summary>
    public const string Procedure = "delete_removed_rows";

    private const int NoSuchTable = 1146;

    /// <summary>The body of <see cref="Procedure"/>, whose parameter is <c>wanted</c>.</summary>
    public static string Body =>
        string.Concat(
            BoardSchema.Tables.Select(table =>
                $"IF wanted = '{table}' THEN DELETE t FROM {BoardSchema.RemovedRow} r STRAIGHT_JOIN `{table}` t ON t.id = r.row_id "
                + $"WHERE r.table_name = '{table}' AND {MayBeSkipped(table)}; END IF; "
            )
        );

    /// <summary>The listed keys of a table, in lower-case hexadecimal. The connection's default schema must be the board's.</summary>
    public static HashSet<string> Of(DbConnection connection, string table)
    {
        try
        {
            return
            [
                .. connection.Query<string>(
                    $"SELECT LOWER(HEX(row_id)) FROM {BoardSchema.RemovedRow} WHERE table_name = @table AND {MayBeSkipped(table)}",
                    new { table }
                ),
            ];
        }
        catch (DbException e) when (Database.ErrorNumber(e) == NoSuchTable)
        {
            return []; // the server has not run this schema step yet
        }
    }

    /// <summary>Whether the server still has listed rows of a table.</summary>
    public static bool AreThere(DbConnection connection, string table) =>
        Of(connection, table) is { Count: > 0 } keys
        && connection.ExecuteScalar<bool>(
            $"SELECT EXISTS (SELECT 1 FROM `{table}` WHERE id IN @ids)",
            new { ids = keys.Select(Convert.FromHexString) }
        );

    /// <summary>Boards skip rows of most tables only for their ids. So nobody can delete a post by listing it.</summary>
    private static string MayBeSkipped(string table) =>
        table is "document" or "drawing_edit" or "mail_address" or "data_protection_key" ? "TRUE" : $"NOT ({ValidId.Is("row_id")})";
}
