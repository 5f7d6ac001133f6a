using System.Data.Common;
using System.Globalization;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.OldAddresses.Dumps;

/// <summary>A table in which the latest row about one thing counts. Rows are read as the objects of an import.</summary>
/// <param name="Type">Of those objects.</param>
/// <param name="Slot">The columns that name the thing, its subject first. An index begins with these columns.</param>
/// <param name="Undone">JSON with the fields of a row that takes another one back.</param>
internal sealed record FactKind(string Type, Table Table, string[] Slot, string Undone)
{
    /// <summary>It is a person's own choice, such as a like, and no right or setting.</summary>
    public bool IsPersonal { get; init; }

    /// <summary>The row with this id; null if there is none.</summary>
    public JsonObject? Find(DbConnection connection, Guid id) => One(connection, "id = @id", new { id = Ids.Bytes(id) });

    /// <summary>The latest row about the same thing as an object; null if there is none.</summary>
    /// <param name="isImported">Only imported rows, or only the board's own; null for all.</param>
    /// <exception cref="FormatException">The object does not name a thing.</exception>
    public JsonObject? Latest(DbConnection connection, JsonObject item, bool? isImported = null)
    {
        var values = new DynamicParameters();
        foreach (var column in Slot.Select(name => Table.Columns[Table.IndexOf(name)]))
            values.Add(column.Name, ValueOf(column, item));
        var origin = isImported is { } only ? $"AND (node = {ImportedRow.Origin}) = {only}" : "";
        return One(connection, $"{string.Join(" AND ", Slot.Select(name => $"{name} = @{name}"))} {origin}", values);
    }

    private static object ValueOf(Column column, JsonObject item) =>
        column.Type switch
        {
            ColumnType.Id => Ids.Bytes(item.IdIn(column.Field!)),
            ColumnType.Number => (long)item[column.Field!]!,
            ColumnType.Bytes => Convert.FromBase64String(item.TextIn(column.Field!)),
            _ => item.TextIn(column.Field!),
        };

    private static JsonNode? JsonOf(Column column, object? value) =>
        column.Type switch
        {
            _ when value is null => null,
            ColumnType.Id => Ids.Of((byte[])value).ToString(),
            ColumnType.Flag => Convert.ToBoolean(value, CultureInfo.InvariantCulture),
            ColumnType.Number => Convert.ToInt64(value, CultureInfo.InvariantCulture),
            ColumnType.Bytes => Convert.ToBase64String((byte[])value),
            _ => (JsonNode)(string)value,
        };

    private JsonObject? One(DbConnection connection, string condition, object values)
    {
        var sql = $"SELECT * FROM {Table} WHERE {condition} AND {ValidId.Is("id")} ORDER BY {RowOrder.LatestFirst("COALESCE(id)")} LIMIT 1";
        if (connection.QueryFirstOrDefault(sql, values) is not IDictionary<string, object?> row)
            return null;
        var item = new JsonObject { ["type"] = Type, ["id"] = Ids.Of((byte[])row["id"]!).ToString() };
        foreach (var column in Table.Columns)
            item[column.Field!] = JsonOf(column, row[column.Name]);
        return item;
    }
}

/// <summary>The facts that a newer dump can change.</summary>
internal sealed class FactKinds(IEnumerable<Table> tables)
{
    public static readonly FactKind Decision = new(
        "decision",
        CoreTables.Decision,
        ["subject_id", "property"],
        """{"value":"","reason":""}"""
    );

    public static readonly FactKind Poll = new(
        "poll",
        CoreTables.Poll,
        ["post_id", "kind"],
        """{"question":null,"choices":null,"closesAt":0,"voters":0}"""
    );

    public static readonly FactKind Address = new(
        OldTables.AddressType,
        OldTables.Address,
        ["kind", "old_key", "forum_id", "target_id"],
        "{}"
    );

    public IReadOnlyList<FactKind> All { get; } =
    [
        Decision,
        new("groupMember", CoreTables.GroupMember, ["group_id", "account_id"], """{"present":false}"""),
        new("participant", CoreTables.Participant, ["topic_id", "account_id"], """{"present":false}"""),
        new("password", CoreTables.LoginKey, ["account_id"], """{"passwordHash":""}"""),
        new("mail-address", CoreTables.MailAddress, ["account_id"], """{"address":"","confirmed":false}"""),
        new("topic-tag", CoreTables.TopicTag, ["topic_id", "name"], """{"given":false}"""),
        Poll,
        new("vote", CoreTables.Vote, ["post_id", "author_id"], """{"choices":""}""") { IsPersonal = true },
        new("reaction", tables.Single(t => t.Name == "reaction"), ["post_id", "author_id", "kind"], """{"given":false}""")
        {
            IsPersonal = true,
        },
        new("accepted-answer", tables.Single(t => t.Name == "accepted_answer"), ["topic_id"], """{"accepted":false}"""),
        new("sign-in", CoreTables.ExternalLogin, ["account_id", "subject_hash"], """{"linked":false}"""),
        new("attention", CoreTables.Attention, ["topic_id", "account_id"], """{"level":"normal"}""") { IsPersonal = true },
        new("subscription", CoreTables.MailSubscription, ["account_id", "kind"], "{}") { IsPersonal = true },
        new("idea-vote", tables.Single(t => t.Export?.Type == "idea-vote"), ["topic_id", "author_id"], """{"given":false}""")
        {
            IsPersonal = true,
        },
    ];

    /// <exception cref="FormatException">There is none.</exception>
    public FactKind Named(string? type) =>
        All.FirstOrDefault(kind => kind.Type == type)
        ?? throw new FormatException($"'type' must be one of {string.Join(", ", All.Select(kind => kind.Type))}.");
}

/// <summary>Reads the fields of objects. A field that is missing or wrong causes a <see cref="FormatException"/>.</summary>
internal static class ItemFields
{
    public static string TextIn(this JsonObject item, string field) =>
        item[field] is JsonValue value && value.TryGetValue<string>(out var text)
            ? text
            : throw new FormatException($"'{field}' must be text.");

    public static Guid IdIn(this JsonObject item, string field) =>
        Guid.TryParse(item.TextIn(field), out var id) ? id : throw new FormatException($"'{field}' is not a valid id.");

    public static bool IsSet(this JsonObject? item, string field) =>
        item?[field] is JsonValue value && value.TryGetValue<bool>(out var set) && set;
}
