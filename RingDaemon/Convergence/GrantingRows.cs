using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.RingDaemon.Convergence;

/// <summary>Finds the rows that grant a right, by <see cref="Table.Grants"/>. Daemons do not know the tables of features, so all their
/// rows count.</summary>
public static class GrantingRows
{
    /// <param name="connection">Its default schema must be the board's.</param>
    /// <returns>Those of the keys whose rows are there and grant something.</returns>
    public static string[] Among(DbConnection connection, string table, IEnumerable<string> keys)
    {
        if (!BoardSchema.Tables.Contains(table))
            throw new ArgumentException($"'{table}' is not a replicated table.", nameof(table));
        if (table == CoreTables.Decision.Name)
            return [.. DecisionEffects.Granting(connection, keys.Select(key => Guid.ParseExact(key, "N"))).Select(id => $"{id:N}")];
        var grants = CoreTables.All.FirstOrDefault(declared => declared.Name == table)?.Grants ?? Table.Always;
        return
        [
            .. connection.Query<string>(
                $"SELECT LOWER(HEX(x.id)) FROM `{table}` x WHERE x.id IN @ids AND ({grants})",
                new { ids = keys.Select(Convert.FromHexString) }
            ),
        ];
    }
}
