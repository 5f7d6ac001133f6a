using System.Data.Common;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>An import can mark all topics as read for the accounts that it brings, because they would start with years of unread
/// posts. It cannot hide posts from the board's own people in this way.</summary>
public sealed class ImportedReadMarks : IImportRule
{
    public string Type => "read-mark";

    public Table Table => CoreTables.ReadMark;

    public IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows)
    {
        var marks = rows.Where(r => r.Table == Table).ToList();
        var own = LocalAccounts.Among(connection, marks.Select(r => r.IdIn("account_id")));
        return from mark in marks
            where mark.IdIn("subject_id") != CoreTables.AllTopics || own.Contains(mark.IdIn("account_id"))
            select new SkippedRow(mark, "An import can only mark all topics as read, and only for an imported account.");
    }
}
