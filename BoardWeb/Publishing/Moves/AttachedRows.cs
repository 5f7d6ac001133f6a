using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Moves;

/// <summary>Where a move puts a post.</summary>
/// <param name="Text">The post there, or the edit that has its text.</param>
/// <param name="IsReturn">The post was there before.</param>
internal sealed record NewPlace(Guid Topic, Guid Post, Guid Text, bool IsReturn);

/// <summary>What belongs to some posts of one topic, and is copied with them.</summary>
internal sealed class AttachedRows
{
    /// <summary>By post: the rows of tables with <see cref="Move.WithPost"/>, the notifications about replies and reactions, and the open
    /// reports. Mentions are by text.</summary>
    private readonly ILookup<Guid, NewRow> _rows,
        _notices,
        _reports,
        _mentions;

    /// <summary>By report.</summary>
    private readonly ILookup<Guid, NewRow> _reportCopies;

    /// <summary>By author, the files that they used in the old topic. Not those that others edited into their posts.</summary>
    private readonly ILookup<Guid, Guid> _files;

    /// <param name="tables">Those that can be written.</param>
    /// <param name="reportedAt">Unless null, only reports that one of these posts has had are taken.</param>
    public AttachedRows(
        DbConnection connection,
        IReadOnlyList<PostView> posts,
        IEnumerable<Table> tables,
        bool takesAllReports,
        List<Guid>? reportedAt
    )
    {
        var files = posts.SelectMany(p => FileAddress.In(p.Body, NewFileUse.MaxFiles)).Distinct().Select(Ids.Bytes).ToList();
        var uses =
            files.Count > 0
                ? connection.Query<(byte[] Author, byte[] File)>(
                    "SELECT DISTINCT author_id, file_id FROM file_use WHERE file_id IN @files AND topic_id = @topic",
                    new { files, topic = Ids.Bytes(posts[0].Topic) }
                )
                : [];
        _files = uses.ToLookup(u => Ids.Of(u.Author), u => Ids.Of(u.File));
        var (ids, texts) = (posts.Select(p => p.Id), posts.Select(p => p.State.Edit?.Id ?? p.Id));
        _rows = tables
            .Where(t => t.Move.Post is not null)
            .SelectMany(t => Read(t, IsCopied(t), ids))
            .ToLookup(row => row.IdIn(row.Table.Move.Post!));
        const string IsMention = $"kind = '{NotificationKind.Mention}'";
        _mentions = Read(CoreTables.Mention, $"text_id IN @of AND {IsMention}", texts).ToLookup(m => m.IdIn("text_id"));
        _notices = Read(CoreTables.Mention, $"post_id IN @of AND NOT {IsMention} AND kind <> '{NotificationKind.Decision}'", ids)
            .ToLookup(m => m.IdIn("post_id"));
        var isTaken = takesAllReports ? "TRUE" : $"NOT {TopicSql.IsPlacedAfter($"0x{posts[0].Topic:N}", "x.id")}";
        var known = reportedAt is null ? null : Read(CoreTables.Report, "post_id IN @of", reportedAt).Select(OriginOf).ToHashSet();
        _reports = Read(
                CoreTables.Report,
                $"post_id IN @of AND {isTaken} AND {Folding.Decided("x.id", DecisionProperty.Handled)} = ''",
                ids
            )
            .Where(report => known is null || known.Contains(OriginOf(report)))
            .ToLookup(report => report.IdIn("post_id"));
        var isKept = $"post_id IN @of AND reason <> '' AND NOT {Folding.Ever("x.report_id", Erasure.Property)}";
        _reportCopies = (_reports.Count > 0 ? Read(CoreTables.ReportCopy, isKept, ids) : []).ToLookup(copy => copy.IdIn("report_id"));

        IEnumerable<NewRow> Read(Table table, string which, IEnumerable<Guid> of) =>
            connection
                .Query($"SELECT * FROM {table} x WHERE {which} ORDER BY id", new { of = of.Select(Ids.Bytes) })
                .Cast<IDictionary<string, object?>>()
                .Select(row => new NewRow(Ids.Of((byte[])row["id"]!), table, [.. table.Columns.Select(c => row[c.Name])]));
    }

    /// <summary>For each of these posts and each table, the number of its rows that a move can copy. There is no entry for none.</summary>
    public static List<(byte[] Post, long Rows)> Count(DbConnection connection, IEnumerable<Guid> posts, IEnumerable<Table> tables)
    {
        var queries = tables
            .Where(t => t.Move.Post is not null)
            .Select(t => $"SELECT x.{t.Move.Post}, COUNT(*) FROM {t} x WHERE {IsCopied(t)} GROUP BY x.{t.Move.Post}")
            .Append("SELECT post_id, COUNT(*) FROM mention WHERE post_id IN @of GROUP BY post_id");
        var sql = string.Join(" UNION ALL ", queries);
        return connection.Query<(byte[] Post, long Rows)>(sql, new { of = posts.Select(Ids.Bytes) }).AsList();
    }

    public IEnumerable<NewRow> CopiesOf(PostView post, NewPlace place, Func<Guid> next, Guid by, string reason)
    {
        foreach (var file in FileAddress.In(post.Body, NewFileUse.MaxFiles).Intersect(_files[post.StoredAuthor]))
            yield return new NewFileUse(next(), file, place.Topic, post.StoredAuthor);
        foreach (var row in _rows[post.Id])
            yield return Copy(row, (row.Table.Move.Post!, place.Post));
        foreach (var mention in _mentions[post.State.Edit?.Id ?? post.Id])
            yield return Copy(mention, ("text_id", place.Text), ("post_id", place.Post), ("topic_id", place.Topic));
        foreach (var report in _reports[post.Id])
        {
            var moved = Copy(report, ("post_id", place.Post));
            yield return moved;
            foreach (var copy in _reportCopies[report.Id])
            {
                yield return Copy(copy, ("report_id", moved.Id), ("post_id", place.Post));
                yield return ReportCopies.End(next(), report.Id);
            }
            yield return new NewDecision(next(), report.Id, DecisionProperty.Handled, DecisionProperty.Yes, by, reason);
        }
        // A post that returns has these already.
        foreach (var notice in _notices[post.Id].Where(_ => !place.IsReturn))
            yield return Copy(notice, ("text_id", place.Post), ("post_id", place.Post), ("topic_id", place.Topic));
    }

    /// <summary>An SQL condition: the row <c>x</c> belongs to one of the posts <c>@of</c>, and no later one has replaced it.</summary>
    private static string IsCopied(Table table) =>
        $"x.{table.Move.Post} IN @of AND {new RowOrder(table, [.. table.Move.Key]).IsLatest("x")}";

    /// <summary>What a report shares with its copies.</summary>
    private static (Guid Author, DateTimeOffset Time) OriginOf(NewRow report) => (report.IdIn("author_id"), Uuid7.TimeOf(report.Id));

    /// <summary>With its own time the copy replaces earlier rows if the post returns.</summary>
    private static ImportedRow Copy(NewRow row, params (string Column, Guid Id)[] changed)
    {
        object?[] values = [.. row.Values];
        foreach (var (column, id) in changed)
            values[row.Table.IndexOf(column)] = id;
        return new(row.Table == CoreTables.Mention ? MoveRows.JustBelow(row.Id) : Uuid7.WithTimeOf(row.Id), row.Table, values);
    }
}
