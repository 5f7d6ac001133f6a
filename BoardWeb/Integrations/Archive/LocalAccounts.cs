using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Finds the accounts that were created on this board, and not by an import.</summary>
internal static class LocalAccounts
{
    public static HashSet<Guid> Among(DbConnection connection, IEnumerable<Guid> accounts) =>
        [
            .. connection
                .Query<byte[]>(
                    $"SELECT id FROM account WHERE id IN @ids AND node <> {ImportedRow.Origin}",
                    new { ids = accounts.Distinct().Select(Ids.Bytes) }
                )
                .Select(Ids.Of),
        ];
}
