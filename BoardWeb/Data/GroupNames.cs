using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>The names that no account can get, because people and groups share one set of names.</summary>
public static class GroupNames
{
    private static readonly string Sql = $"""
        SELECT g.subject_id, g.value FROM decision g WHERE g.property = '{GroupProperty.Name}' AND {ValidId.Is("g.id")}
          AND {Folding.Decided("g.subject_id", GroupProperty.Deleted)} <> '{DecisionProperty.Yes}'
        """;

    /// <summary>All groups that are not deleted, by <see cref="AccountName.KeyOf"/> of each name that they have or had. People still
    /// write to an earlier name.</summary>
    public static ILookup<string, Guid> ByKey(DbConnection connection) =>
        connection.Query<(byte[] Group, string Name)>(Sql).ToLookup(row => AccountName.KeyOf(row.Name), row => Ids.Of(row.Group));
}
