using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>The topics that get <see cref="NewImportNote.OfImport"/>. Notes for staff do not count, because the question before a topic is
/// shown must not reveal them.</summary>
internal static class GrownTopics
{
    public static HashSet<Guid> Of(DbConnection connection, DecisionReader decisions, List<ImportedRow> rows)
    {
        var topics = rows.Where(r => r.Table == CoreTables.Post).ToDictionary(r => r.Id, r => r.IdIn("topic_id"));
        foreach (var post in StoredRows.OfPosts(connection, rows.Where(AddsToPost).Select(r => r.IdIn(r.Table.Place.Column!))))
            topics[post.Id] = post.Place;
        if (topics.Count == 0)
            return [];
        // The review of a post can be in an earlier batch.
        var notes = rows.Where(r => r.Table == CoreTables.Decision && r["property"] is DecisionProperty.Review)
            .Select(r => (r.Id, Subject: r.IdIn("subject_id"), Value: $"{r["value"]}"))
            .Concat(decisions.History(connection, topics.Keys, DecisionProperty.Review).Select(d => (d.Id, d.Subject, d.Value)))
            .GroupBy(review => review.Subject)
            .Where(reviews => RowOrder.Latest(reviews, review => review.Id).Value == Approval.ForStaff);
        return [.. topics.ExceptBy(notes.Select(note => note.Key), post => post.Key).Select(post => post.Value)];
    }

    private static bool AddsToPost(ImportedRow row) =>
        row.Table == CoreTables.PostRevision
            ? row["kind"] is RevisionKind.Edit or RevisionKind.Restore
            : row.Table.Place.Kind == PlaceKind.Post && row.Table != CoreTables.Report;
}
