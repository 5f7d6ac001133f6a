using System.Data.Common;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Archive;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>Once a poll with secret votes has closed, an import cannot change the time in which they count. Otherwise an administrator
/// could read a vote from the difference of two results.</summary>
/// <param name="Table">That of polls, or of their rounds.</param>
internal sealed record ClosedSecretPolls(string Type, Table Table, TimeProvider Time) : IImportRule
{
    public IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows) =>
        from row in rows
        where row.Table == Table && (Table == CoreTables.Poll ? row["kind"] is PollTable.Closing : row["part"] is "poll")
        let post = row.IdIn("post_id")
        where
            VoteTable.HasVotes(connection, post, secret: true)
            && PollTable.WasEverClosed(PollTable.History(connection, post), Time.GetUtcNow())
        select new SkippedRow(row, "An import cannot change when the votes of a closed secret poll count.");
}
