using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A row of <see cref="BoardSchema.DrawingEdit"/>.</summary>
public sealed record EditRow(Guid Id, long Origin, Guid Topic, Guid Author, string Body);

/// <summary>The queries for edits. They leave out ids that are not valid, or whose time has not come yet.</summary>
internal static class DrawingTable
{
    /// <summary>The maximum number of rows that one query returns. They usually have less than 1 MB, and at most 32.</summary>
    public const int PageRows = 2000;

    private static readonly string Select = $"SELECT id, node, topic_id, author_id, LEFT(body, {DrawingEdit.MaxLength}) FROM drawing_edit";

    private static readonly string IsValid = $"id BETWEEN {ValidId.FirstSql} AND @last";

    /// <summary>The next rows of a topic, in the order of their ids.</summary>
    public static List<EditRow> OfTopic(DbConnection connection, Guid topic, Guid after) =>
        Read(connection, "by_topic", "topic_id", Ids.Bytes(topic), after);

    /// <summary>The next rows of an origin, in the order of their ids.</summary>
    public static List<EditRow> OfOrigin(DbConnection connection, long origin, Guid after) =>
        Read(connection, "by_origin", "node", origin, after);

    public static int Count(DbConnection connection, Guid topic) =>
        connection.ExecuteScalar<int>(
            $"SELECT COUNT(*) FROM drawing_edit FORCE INDEX (by_topic) WHERE topic_id = @topic AND {IsValid}",
            new { topic = Ids.Bytes(topic), last = ValidId.LastArrived }
        );

    private static List<EditRow> Read(DbConnection connection, string index, string column, object value, Guid after) =>
        [
            .. connection
                .Query<(byte[] Id, long Origin, byte[] Topic, byte[] Author, string Body)>(
                    $"{Select} FORCE INDEX ({index}) WHERE {column} = @value AND id > @after AND {IsValid} ORDER BY id LIMIT {PageRows}",
                    new
                    {
                        value,
                        after = Ids.Bytes(after),
                        last = ValidId.LastArrived,
                    }
                )
                .Select(row => new EditRow(Ids.Of(row.Id), row.Origin, Ids.Of(row.Topic), Ids.Of(row.Author), row.Body)),
        ];
}

internal sealed record NewDrawingEdit(Guid Id, Guid Topic, Guid Author, string Body) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = (BoardSchema.DrawingEdit, ["topic_id", "author_id", "body"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Topic), Uuid7.ToBytes(Author), Body];

    public override int Size => 200 + (2 * Body.Length);
}
