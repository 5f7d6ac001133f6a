using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Tells an export which accounts have a suffix only because they were imported, as during a partition. On the next board
/// all accounts are imported, and the older one would take the name.</summary>
internal sealed class ExportedHomonyms : IExportPart
{
    private static readonly string Sql = $"""
        SELECT a.id FROM account a WHERE a.id > @after AND a.id <= @until AND a.node = {ImportedRow.Origin}
          AND {ErasureSql.Exists($"account own WHERE own.name_key = a.name_key AND own.node <> {ImportedRow.Origin}")}
          AND NOT {NameQueries.IsHomonym("a")} ORDER BY a.id
        """;

    /// <remarks>A decision has the id of its account, so that each export has the same one.</remarks>
    public (IReadOnlyList<NewRow> Rows, Guid? Next) Read(DbConnection connection, Guid after, ISet<(string Field, Guid Id)> lacking)
    {
        var end = ExportQuery.EndOfRange(connection, CoreTables.Account, after);
        var accounts = connection
            .Query<byte[]>(Sql, new { after = Ids.Bytes(after), until = Ids.Bytes(end ?? Guid.AllBitsSet) })
            .Select(Ids.Of);
        List<NewRow> rows = [.. accounts.Select(id => new NewDecision(id, id, AccountProperty.Homonym, "", id, ""))];
        return (rows, end);
    }
}
