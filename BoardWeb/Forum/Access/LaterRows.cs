using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>Finds out whether topics have got further content since they were taken from their readers.</summary>
internal static class LaterRows
{
    /// <summary>An SQL condition. Notes for staff and reports gain no readers, and a question must not reveal them.</summary>
    public static string IsNoNote(string post) => $"{Folding.Decided(post, DecisionProperty.Review)} <> '{Approval.ForStaff}'";

    /// <summary>Those of these topics that have got a later row that is no deletion, or whose posts have.</summary>
    public static HashSet<Guid> TopicsWith(DbConnection connection, IEnumerable<Table> tables, IReadOnlyCollection<Guid> topics, Guid since)
    {
        if (topics.Count == 0)
            return [];
        var (among, after) = ($"IN ({string.Join(',', topics.Select(id => $"0x{id:N}"))})", $"x.id > 0x{since:N} AND {ValidId.Is("x.id")}");
        var queries =
            from table in tables
            where table.Place is { Kind: PlaceKind.Topic or PlaceKind.Post } && table != CoreTables.Report
            where table is not { Place.Kind: PlaceKind.Topic, Owner: null } // figures that the board writes
            let rows = table.Place.Kind == PlaceKind.Topic
                ? $"x.{table.Place.Column} FROM {table} x WHERE x.{table.Place.Column} {among}"
                : $"p.topic_id FROM post p JOIN {table} x ON x.{table.Place.Column} = p.id WHERE p.topic_id {among} AND {IsNoNote("p.id")}"
            let adds = table == CoreTables.PostRevision
                ? $"x.kind NOT IN ('{RevisionKind.Delete}', '{RevisionKind.Erase}', '{RevisionKind.Release}')"
                : "TRUE"
            let isShown = table == CoreTables.Post ? IsNoNote("x.id") : "TRUE"
            select $"(SELECT DISTINCT {rows} AND {isShown} AND {after} AND {adds} LIMIT {topics.Count})";
        // Imported rows keep their earlier times. These say enough if the decision was imported too.
        var imported = $"""
            (SELECT x.topic_id FROM decision d JOIN import_note x ON x.topic_id {among} AND {after}
              WHERE d.id = 0x{since:N} AND d.node <> {ImportedRow.Origin} AND {IdMarks.Has("x.id", NewImportNote.OfImport)})
            """;
        return [.. connection.QueryOnce<byte[]>(string.Join(" UNION ", queries.Append(imported))).Select(Ids.Of)];
    }
}
