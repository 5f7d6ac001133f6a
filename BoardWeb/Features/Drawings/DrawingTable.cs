using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A row of <see cref="CoreTables.DrawingEdit"/>.</summary>
public sealed record EditRow(Guid Id, long Origin, Guid Topic, Guid Author, string Body);

/// <summary>The queries for edits. They leave out ids that are not valid, removed edits, and erased drawings.</summary>
internal static class DrawingTable
{
    /// <summary>The maximum number of rows that one query returns. They usually have less than 1 MB, and at most 32.</summary>
    private const int PageRows = ChangeCursor.RowsAtOnce;

    private static readonly string Select = $"SELECT id, node, topic_id, author_id, LEFT(body, {DrawingEdit.MaxLength}) FROM drawing_edit";

    private static readonly string Counts = $"""
        {ValidId.Is("id")} AND {Removal.Spares("drawing_edit")} AND NOT {Folding.Ever("topic_id", Erasure.Property, ValidId.Is("d.id"))}
        """;

    /// <summary>The next rows of a topic, in the order of their ids.</summary>
    public static List<EditRow> OfTopic(DbConnection connection, Guid topic, Guid after) =>
        Read(connection, $"FORCE INDEX (by_topic) WHERE topic_id = 0x{topic:N} AND id > 0x{after:N}");

    public static List<EditRow> WithIds(DbConnection connection, List<Guid> ids) =>
        Read(connection, $"WHERE id IN ({string.Join(',', ids.Select(id => $"0x{id:N}"))})");

    private static List<EditRow> Read(DbConnection connection, string which)
    {
        var sql = $"{Select} {which} AND {Counts} ORDER BY id LIMIT {PageRows}";
        var rows = connection.QueryOnce<(byte[] Id, long Origin, byte[] Topic, byte[] Author, string Body)>(sql);
        return [.. rows.Select(row => new EditRow(Ids.Of(row.Id), row.Origin, Ids.Of(row.Topic), Ids.Of(row.Author), row.Body))];
    }
}
