using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>The SQL for the rows <c>x</c> of an export. Erased content is left out, even if it is still in the database.</summary>
internal static class ExportQuery
{
    /// <summary>The most rows that one query searches. So it ends in time also if few of them belong to the export.</summary>
    private const int MaxSearched = 5000;

    /// <summary>The rules of the board are revisions without a post.</summary>
    private static readonly string OrRules = $" OR x.post_id = 0x{BoardSettings.Subject:N} AND x.kind = '{RevisionKind.Rules}'";

    /// <summary>The decision is about a report in a conversation, or about a decision on one, as when its title is erased.</summary>
    private static readonly string IsAboutPrivateRow = $"""
        COALESCE((SELECT {Conversations.Contain("r.post_id")} FROM report r WHERE r.id = x.subject_id),
          (SELECT {Conversations.Is("e.subject_id")} FROM decision e WHERE e.id = x.subject_id), FALSE)
        """;

    /// <summary>The last id of the rows after this one that one query may search; null if that is the rest of the table.</summary>
    public static Guid? EndOfRange(DbConnection connection, Table table, Guid after) =>
        Ids.OrNull(
            connection.QueryFirstOrDefault<byte[]>(
                $"SELECT id FROM {table} WHERE id > @after ORDER BY id LIMIT 1 OFFSET {MaxSearched - 1}",
                new { after = Ids.Bytes(after) }
            )
        );

    public static string Select(Table table) =>
        $"SELECT x.id{string.Concat(table.Columns.Select(c => $", {Value(table, c)} AS {c.Name}"))} FROM {table} x";

    /// <param name="onlyOwn">Only rows of <c>@owner</c>.</param>
    /// <param name="onlyShared">Leaves out private rows, private conversations, and files that were used only there.</param>
    public static string Where(Table table, bool onlyOwn, bool onlyShared) =>
        $"({table.Export!.Where})"
        + (table.Export.OmitsErased ? string.Concat(table.Erasure.Select(e => $" AND NOT ({ErasedContent.Covers(e)})")) : "")
        + (onlyOwn ? $" AND x.{table.Owner} = @owner AND ({table.Export.WhereOwn})" : "")
        + (onlyShared ? $" AND ({IsShared(table.Place)}{(table == CoreTables.PostRevision ? OrRules : "")})" : "")
        + (onlyShared && table == CoreTables.FileUse ? $" AND {IsShared(Place.File("file_id"))}" : "")
        + (onlyShared && table == CoreTables.Decision ? $" AND {IsShared(Place.File("subject_id"))} AND NOT {IsAboutPrivateRow}" : "");

    /// <summary>The rows of these accounts.</summary>
    /// <param name="onlyShared">As in <see cref="Where"/>.</param>
    public static string WhereMerged(Table table, IEnumerable<Guid> owners, bool onlyShared) =>
        $"{Where(table, onlyOwn: false, onlyShared)} AND ({table.Export!.WhereOwn}) AND {IsOfOwners(table, owners)}";

    public static string IsOfOwners(Table table, IEnumerable<Guid> owners) =>
        $"x.{table.Owner} IN ({string.Join(", ", owners.Select(id => $"0x{id:N}"))})";

    /// <remarks>A row can arrive before its post or topic. It may be private then, so it is left out.</remarks>
    private static string IsShared(Place place)
    {
        var (id, inChannel) = ($"x.{place.Column}", $"y.channel_id <> X'{Conversations.Channel:N}'");
        var uses =
            $"SELECT MAX({inChannel}) FROM file_use w JOIN file o ON o.id = w.file_id AND o.author_id = w.author_id "
            + $"JOIN topic y ON y.id = w.topic_id WHERE w.file_id = {id}";
        return place.Kind switch
        {
            PlaceKind.Board or PlaceKind.Channel or PlaceKind.Collection => "TRUE",
            // Not EXISTS: servers would make it a join, and sort all rows for each page.
            PlaceKind.Topic => $"(SELECT {inChannel} FROM topic y WHERE y.id = {id})",
            PlaceKind.Post => $"(SELECT {inChannel} FROM post u JOIN topic y ON y.id = u.topic_id WHERE u.id = {id})",
            PlaceKind.Subject => $"NOT {Conversations.Is(id)} AND NOT {Conversations.Contain(id)}",
            PlaceKind.File => $"({uses}) IS NOT FALSE",
            _ => "FALSE",
        };
    }

    private static string Value(Table table, Column column)
    {
        var value = column is { Type: ColumnType.Bytes } or { Form: TextForm.Post }
            ? $"LEFT(x.{column.Name}, {column.Max})"
            : $"x.{column.Name}";
        return table.Export is { OmitsErased: true } ? value : ErasedContent.Value(table, column.Name, value);
    }
}
