using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Converts between a row and its JSON object in an export.</summary>
internal static class ArchivedObject
{
    public static void Write(Utf8JsonWriter json, NewRow row)
    {
        json.WriteStartObject();
        json.WriteString("type", row.Table.Export!.Type);
        json.WriteString("id", row.Id);
        WriteFields(json, row, _ => true);
        json.WriteEndObject();
    }

    public static void WriteFields(Utf8JsonWriter json, NewRow row, Func<Column, bool> isWanted)
    {
        foreach (var (column, value) in row.Table.Columns.Zip(row.Values))
        {
            if (column.Field is not { } field || value is null or DBNull || !isWanted(column))
                continue;
            if (column.Type == ColumnType.Id)
                json.WriteString(field, Ids.Of((byte[])value));
            else if (column.Type == ColumnType.Flag)
                json.WriteBoolean(field, Convert.ToBoolean(value, CultureInfo.InvariantCulture));
            else if (column.Type == ColumnType.Number)
                json.WriteNumber(field, Convert.ToDecimal(value, CultureInfo.InvariantCulture));
            else if (column.Type == ColumnType.Bytes)
                json.WriteBase64String(field, (byte[])value);
            else
                json.WriteString(field, (string)value);
        }
    }

    /// <exception cref="FormatException">A field is missing or invalid. The message is shown to the user.</exception>
    public static ImportedRow Read(Table table, Guid id, JsonElement item)
    {
        object?[] values = [.. table.Columns.Select(column => column.Field is null ? Absent(column) : Read(column, item))];
        // Many authors of emails have the same name, and so do all closed accounts. A unique key shows them without a suffix.
        if (table == CoreTables.Account && values[0] is string name)
            values = [name, HasOwnKey(id, name) ? $"{NameQueries.Unkeyed}{id:N}" : AccountName.KeyOf(name)];
        var row = new ImportedRow(id, table, values);
        return table == CoreTables.File && FileFault(row) is { } fault ? throw new FormatException(fault) : row;
    }

    private static string? Absent(Column column) => column.IsNullable ? null : "";

    private static bool HasOwnKey(Guid account, string name) =>
        name == "~" || (NamedId.HasNoTime(account) && (AccountName.Fault(name) is not null || name.Any(AccountName.IsApostrophe)));

    private static object? Read(Column column, JsonElement item)
    {
        var (name, max) = (column.Field!, column.Max);
        _ = item.TryGetProperty(name, out var json);
        return (column.Type, json.ValueKind) switch
        {
            (_, JsonValueKind.Undefined or JsonValueKind.Null) when column.IsNullable => null,
            (ColumnType.Number, JsonValueKind.Undefined or JsonValueKind.Null) => 0L,
            (_, JsonValueKind.Undefined or JsonValueKind.Null) => throw new FormatException($"'{name}' is missing."),
            (ColumnType.Id, JsonValueKind.String) when json.TryGetGuid(out var id) => id,
            (ColumnType.Id, _) => throw new FormatException($"'{name}' is not a valid id."),
            (ColumnType.Flag, JsonValueKind.True or JsonValueKind.False) => json.GetBoolean(),
            (ColumnType.Flag, _) => throw new FormatException($"'{name}' must be true or false."),
            (ColumnType.Number, JsonValueKind.Number) when json.TryGetInt64(out var number) && number >= 0 && number <= max => number,
            (ColumnType.Number, _) => throw new FormatException($"'{name}' must be a whole number from 0 to {max}."),
            (ColumnType.Bytes, JsonValueKind.String) when json.TryGetBytesFromBase64(out var bytes) && bytes.Length <= max => bytes,
            (ColumnType.Bytes, _) => throw new FormatException($"'{name}' must be base64 of at most {max} bytes."),
            (_, not JsonValueKind.String) => throw new FormatException($"'{name}' must be text."),
            _ when name == "value" && IsWelcome(item) && TextFault(column, json.GetString()!.Replace('\n', ' ')) is null =>
                json.GetString(),
            _ => TextFault(column, json.GetString()!) is { } fault ? throw new FormatException($"{name}: {fault}") : json.GetString(),
        };
    }

    /// <summary>True for the only decision whose value can have several lines.</summary>
    private static bool IsWelcome(JsonElement item) =>
        item.TryGetProperty("property", out var property)
        && property.ValueKind == JsonValueKind.String
        && property.ValueEquals(DecisionProperty.BoardWelcome);

    private static string? TextFault(Column column, string text) =>
        column.Form switch
        {
            TextForm.Post => text.Length == 0 ? null : PostRules.StoredBody(text).Fault,
            _ when text.Length > column.Max => $"The value must have at most {column.Max} characters.",
            TextForm.Slug => PostRules.Slug(text),
            TextForm.Title or TextForm.Name or TextForm.Word when string.IsNullOrWhiteSpace(text) => "The value must not be empty.",
            TextForm.Name or TextForm.Line when text.Any(char.IsControl) => "The value must not contain control characters.",
            TextForm.Word when !text.All(c => char.IsAsciiLetterLower(c) || c == '-') => "The value must be a word in lower case.",
            _ => null,
        };

    /// <summary>Checks the row of a file, because files are sent with the type and name in this row.</summary>
    private static string? FileFault(NewRow file)
    {
        if (FileKind.Named((string)file["type"]!) is not { } kind)
            return $"'mediaType' must be one of {string.Join(", ", FileKind.All.Select(k => k.Type))}.";
        if (FileRules.Name((string)file["name"]!, kind) != (string)file["name"]!)
            return "'name' is not a valid name for a file of this type.";
        if (((byte[])file["source_hash"]!).Length != SHA256.HashSizeInBytes)
            return "'sourceHash' is not a SHA-256 hash.";
        if (Is("size", false) || Is("width", !kind.IsPicture) || Is("height", !kind.IsPicture))
            return "'size', 'width' and 'height' do not match the file type.";
        var shown = file["shown_id"] is not null;
        return Is("shown_size", !shown) || Is("shown_width", !shown) || Is("shown_height", !shown) || (shown && !kind.IsPicture)
            ? "'shownSize', 'shownWidth' and 'shownHeight' do not match each other or the file type."
            : null;

        bool Is(string column, bool positive) => (long)file[column]! > 0 == positive;
    }
}
