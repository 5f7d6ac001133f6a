using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Applications.Documents;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Files;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>The type of a field in the database and in JSON.</summary>
internal enum FieldType
{
    Id,
    OptionalId,
    Text,
    OptionalText,
    Flag,
    Number,
    Bytes,
}

/// <summary>A field of an exported object.</summary>
/// <param name="Name">The name in JSON.</param>
/// <param name="Column">The column: a constant, never input.</param>
/// <param name="Fault">Returns the error in a text, or null.</param>
/// <param name="Max">The maximum value of a number, or the maximum length in bytes. A missing number is 0.</param>
/// <param name="PostOfText">For texts of posts: the column with the id of the post. Texts of erased posts are exported as empty, even if
/// they are still in the database.</param>
internal sealed record ArchivedField(
    string Name,
    string Column,
    FieldType Type,
    Func<string?, string?>? Fault = null,
    string? PostOfText = null,
    int Max = 0
)
{
    /// <summary>The SQL expression for the value in a row <c>x</c>.</summary>
    public string Value =>
        PostOfText is null
            ? (Type == FieldType.Bytes ? $"LEFT(x.{Column}, {Max})" : $"x.{Column}")
            : $"IF(x.{Column} IS NOT NULL AND EXISTS (SELECT 1 FROM post_revision g WHERE g.post_id = x.{PostOfText} "
                + $"AND g.kind = '{RevisionKind.Erase}'), '', LEFT(x.{Column}, {PostRules.MaxBodyBytes}))";

    /// <summary>Writes the value of the column as JSON.</summary>
    public void Write(Utf8JsonWriter json, object? value)
    {
        switch (Type)
        {
            case FieldType.OptionalId or FieldType.OptionalText when value is null or DBNull:
                break;
            case FieldType.Id or FieldType.OptionalId:
                json.WriteString(Name, Ids.Of((byte[])value!));
                break;
            case FieldType.Flag:
                json.WriteBoolean(Name, Convert.ToBoolean(value, CultureInfo.InvariantCulture));
                break;
            case FieldType.Number:
                json.WriteNumber(Name, Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
            case FieldType.Bytes:
                json.WriteBase64String(Name, (byte[])value!);
                break;
            default:
                json.WriteString(Name, (string)value!);
                break;
        }
    }

    /// <summary>Reads the value for the column from JSON.</summary>
    /// <exception cref="FormatException">The value is missing or invalid. The message is shown to the user.</exception>
    public object? Read(JsonElement item)
    {
        var found = item.TryGetProperty(Name, out var json) && json.ValueKind != JsonValueKind.Null;
        if (!found && Type == FieldType.Number)
            return 0L;
        if (!found)
            return Type is FieldType.OptionalId or FieldType.OptionalText ? null : throw new FormatException($"'{Name}' is missing.");
        switch (Type)
        {
            case FieldType.Id or FieldType.OptionalId:
                return json.ValueKind == JsonValueKind.String && json.TryGetGuid(out var id)
                    ? Ids.Bytes(id)
                    : throw new FormatException($"'{Name}' is not a valid id.");
            case FieldType.Flag:
                return json.ValueKind is JsonValueKind.True or JsonValueKind.False
                    ? json.GetBoolean()
                    : throw new FormatException($"'{Name}' must be true or false.");
            case FieldType.Number:
                return json.ValueKind == JsonValueKind.Number && json.TryGetInt64(out var number) && number >= 0 && number <= Max
                    ? number
                    : throw new FormatException($"'{Name}' must be a whole number from 0 to {Max}.");
            case FieldType.Bytes:
                return json.ValueKind == JsonValueKind.String && json.TryGetBytesFromBase64(out var bytes) && bytes.Length <= Max
                    ? bytes
                    : throw new FormatException($"'{Name}' must be base64 of at most {Max} bytes.");
            default:
                var text =
                    json.ValueKind == JsonValueKind.String ? json.GetString()! : throw new FormatException($"'{Name}' must be text.");
                return Fault?.Invoke(text) is { } fault ? throw new FormatException($"{Name}: {fault}") : text;
        }
    }
}

/// <summary>A type of object in an export, and its table. Export and import use the same list of fields.</summary>
/// <param name="Name">The <c>type</c> in JSON.</param>
/// <param name="Author">The column with the owner.</param>
/// <param name="Counts">An SQL condition for the rows <c>x</c> that are exported.</param>
internal sealed partial record ArchivedKind(string Name, string Table, string Author, ArchivedField[] Fields, string Counts = "TRUE")
{
    /// <summary>All members must have run this step before such objects are imported. See also <see cref="NeedsPrivatePlaces"/>.</summary>
    public int SchemaStep { get; init; } = 1;

    /// <summary>
    /// An SQL condition for the rows <c>x</c> that an export of the whole board contains: those outside of private conversations. Files
    /// that were used only there are left out too.
    /// </summary>
    public string IsShared =>
        Table switch
        {
            "topic" => $"NOT {Conversations.Is("x.id")}",
            "post" or "mention" => $"NOT {Conversations.Is("x.topic_id")}",
            "post_revision" or "reaction" or "report" => $"NOT {Conversations.Contain("x.post_id")}",
            "decision" => $"NOT {Conversations.Is("x.subject_id")} AND NOT {Conversations.Contain("x.subject_id")}",
            "file" => IsSharedFile("x.id"),
            "file_use" => $"NOT {Conversations.Is("x.topic_id")} AND {IsSharedFile("x.file_id")}",
            _ => "TRUE",
        };

    /// <summary>
    /// An SQL condition for the rows <c>x</c> that an export of the data of <c>@author</c> contains. A topic that a moderator split off has
    /// the author of its first post. But the moderator wrote its title, and it can be private.
    /// </summary>
    public string IsOwn =>
        Table == "topic"
            ? $"x.{Author} = @author AND NOT EXISTS "
                + $"(SELECT 1 FROM decision g WHERE g.subject_id = x.id AND g.property = '{DecisionProperty.SplitFrom}')"
            : $"x.{Author} = @author";

    private static string IsSharedFile(string file)
    {
        var used =
            "EXISTS (SELECT 1 FROM file_use w JOIN file o ON o.id = w.file_id AND o.author_id = w.author_id "
            + $"JOIN topic y ON y.id = w.topic_id WHERE w.file_id = {file}";
        return $"(NOT {used}) OR {used} AND NOT {Conversations.Is("y.id")}))";
    }

    /// <summary>The maximum length of the name in a mention: a username and a suffix like <c>~ab12</c>.</summary>
    private const int MaxNamedKey = AccountName.MaxLength + 5;

    /// <summary>A part of the content of a file. It is exported with its file.</summary>
    public static readonly ArchivedKind FilePart = new(
        "file-part",
        "file_part",
        "",
        [
            Id("content", "content_id"),
            Number("number", "number", FileRules.PartsOf(FileRules.MaxBytes) - 1),
            new("bytes", "bytes", FieldType.Bytes, Max: FileRules.PartBytes),
        ]
    );

    /// <summary>The topics whose readers can download a file. It comes before the file, so that a private file is never public.</summary>
    public static readonly ArchivedKind FileUse = new(
        "file-use",
        "file_use",
        "author_id",
        [Id("file", "file_id"), Id("topic", "topic_id"), Id("author", "author_id")]
    );

    /// <summary>A stroke, a pixel or another change of a drawing. Readers skip one that is not valid for its drawing.</summary>
    public static readonly ArchivedKind DrawingEdit = new(
        "drawing-edit",
        BoardSchema.DrawingEdit,
        "author_id",
        [
            Id("topic", "topic_id"),
            Id("author", "author_id"),
            new("body", "body", FieldType.Text, json => Longest(json, Applications.Drawings.DrawingEdit.MaxLength)),
        ],
        Counts: $"CHAR_LENGTH(x.body) <= {Applications.Drawings.DrawingEdit.MaxLength}"
    )
    {
        SchemaStep = BoardSchema.DrawingStep,
    };

    /// <summary>A revision of a document, also of galleries and rides. Tokens are not exported.</summary>
    public static readonly ArchivedKind Document = new(
        "document",
        BoardSchema.Document,
        "author_id",
        [
            new("collection", "collection", FieldType.Text, name => Longest(name, DocumentRules.MaxStoredName)),
            new("key", "doc_key", FieldType.Text, key => Longest(key, DocumentRules.MaxKey)),
            Id("author", "author_id"),
            new("body", "body", FieldType.OptionalText, json => Longest(json, DocumentRules.MaxBytes)),
        ],
        Counts: $"x.collection NOT LIKE '{CollectionTokens.Prefix}%' AND COALESCE(LENGTH(x.body), 0) <= {DocumentRules.MaxBytes}"
    )
    {
        SchemaStep = BoardSchema.DocumentStep,
    };

    /// <summary>Erased files are not exported, even if they are still in the database.</summary>
    public static readonly ArchivedKind File = new(
        "file",
        "file",
        "author_id",
        [
            Id("author", "author_id"),
            new("name", "name", FieldType.Text),
            new("mediaType", "type", FieldType.Text),
            new("sourceHash", "source_hash", FieldType.Bytes, Max: SHA256.HashSizeInBytes),
            Id("content", "content_id"),
            Number("size", "size", FileRules.MaxBytes),
            Number("width", "width", ushort.MaxValue),
            Number("height", "height", ushort.MaxValue),
            new("shown", "shown_id", FieldType.OptionalId),
            Number("shownSize", "shown_size", FileRules.MaxBytes),
            Number("shownWidth", "shown_width", ushort.MaxValue),
            Number("shownHeight", "shown_height", ushort.MaxValue),
        ],
        Counts: $"NOT EXISTS (SELECT 1 FROM decision g WHERE g.subject_id = x.id AND g.property = '{DecisionProperty.Erased}')"
    );

    /// <summary>
    /// The types in the order of the export. Referenced objects come first. Decisions come before the objects that they hide, so that those
    /// are never visible during an import.
    /// </summary>
    public static readonly IReadOnlyList<ArchivedKind> All =
    [
        new("account", "account", "id", [new("name", "name", FieldType.Text, Name40)]),
        new(
            "decision",
            "decision",
            "author_id",
            [
                Id("subject", "subject_id"),
                new("property", "property", FieldType.Text, Word20),
                new("value", "value", FieldType.Text, PostRules.StoredDescription),
                Id("author", "author_id"),
                Reason(),
            ]
        ),
        FileUse,
        FilePart,
        File,
        new(
            "channel",
            "channel",
            "author_id",
            [
                Id("author", "author_id"),
                new("slug", "slug", FieldType.Text, PostRules.Slug),
                new("title", "title", FieldType.Text, PostRules.StoredTitle),
            ]
        ),
        new(
            "topic",
            "topic",
            "author_id",
            [Id("channel", "channel_id"), Id("author", "author_id"), new("title", "title", FieldType.Text, PostRules.StoredTitle)],
            FirstOf("topic")
        ),
        new(
            "post",
            "post",
            "author_id",
            [
                Id("topic", "topic_id"),
                Id("author", "author_id"),
                new("inReplyTo", "in_reply_to", FieldType.OptionalId),
                new("body", "body", FieldType.Text, Body, "id"),
            ],
            FirstOf("post")
        ),
        new(
            "revision",
            "post_revision",
            "author_id",
            [
                Id("post", "post_id"),
                Id("author", "author_id"),
                new("kind", "kind", FieldType.Text, Word10),
                new("body", "body", FieldType.OptionalText, Body, "post_id"),
                Reason(),
            ]
        ),
        // Without these rows, mentions in imported posts would be plain text.
        new(
            "mention",
            "mention",
            "author_id",
            [
                Id("text", "text_id"),
                Id("post", "post_id"),
                Id("topic", "topic_id"),
                Id("account", "account_id"),
                Id("author", "author_id"),
                new("kind", "kind", FieldType.Text, Word10),
                new("named", "named", FieldType.Text, NamedKey),
            ],
            $"NOT EXISTS (SELECT 1 FROM post_revision g WHERE g.post_id = x.post_id AND g.kind = '{RevisionKind.Erase}')"
        ),
        new(
            "reaction",
            "reaction",
            "author_id",
            [
                Id("post", "post_id"),
                Id("author", "author_id"),
                new("kind", "kind", FieldType.Text, Word10),
                new("given", "given", FieldType.Flag),
            ]
        ),
        new("report", "report", "author_id", [Id("post", "post_id"), Id("author", "author_id"), Reason()]),
        DrawingEdit,
        Document,
    ];

    public static ArchivedKind? Named(string? name) => All.FirstOrDefault(k => k.Name == name);

    /// <summary>Creates the row of an object. The caller has checked <c>id</c>.</summary>
    /// <exception cref="FormatException">A field is missing or invalid. The message is shown to the user.</exception>
    public ImportedRow Row(Guid id, JsonElement item)
    {
        List<string> columns = [.. Fields.Select(f => f.Column)];
        List<object?> values = [.. Fields.Select(f => f.Read(item))];
        if (Table == "account")
        {
            columns.Add("name_key");
            values.Add(NameKey((string)values[0]!, id));
        }
        if (this == File && FileFault(Fields.Zip(values).ToDictionary(f => f.First.Name, f => f.Second)) is { } fault)
            throw new FormatException(fault);
        return new(id, Table, [.. columns], [.. values]);
    }

    /// <summary>The object makes something private, so all members must have the tables of private places.</summary>
    /// <param name="row">The row of the object.</param>
    public bool NeedsPrivatePlaces(ImportedRow row) =>
        this == FileUse
        || (Table == "decision" && row.Values.Any(v => v is DecisionProperty.ChannelAudience or DecisionProperty.TopicAudience));

    /// <summary>Writes an object as JSON.</summary>
    public void Write(Utf8JsonWriter json, DbDataReader row)
    {
        json.WriteStartObject();
        json.WriteString("type", Name);
        json.WriteString("id", Ids.Of((byte[])row[0]));
        for (var i = 0; i < Fields.Length; i++)
            Fields[i].Write(json, row[i + 1]);
        json.WriteEndObject();
    }

    /// <summary>
    /// The key that identifies a name. Names that are not valid on this board, for example those of imported mail authors, get a unique
    /// key, so nobody else can use them.
    /// </summary>
    private static string NameKey(string name, Guid id) => AccountName.Fault(name) is null ? AccountName.KeyOf(name) : $"id:{id:N}";

    /// <summary>Checks the row of a file, because files are sent with the type and name in this row.</summary>
    private static string? FileFault(Dictionary<string, object?> file)
    {
        if (FileKind.Named((string)file["mediaType"]!) is not { } kind)
            return $"'mediaType' must be one of {string.Join(", ", FileKind.All.Select(k => k.Type))}.";
        if (FileRules.Name((string)file["name"]!, kind) != (string)file["name"]!)
            return "'name' is not a valid name for a file of this type.";
        if (((byte[])file["sourceHash"]!).Length != SHA256.HashSizeInBytes)
            return "'sourceHash' is not a SHA-256 hash.";
        if (Is("size", false) || Is("width", !kind.IsPicture) || Is("height", !kind.IsPicture))
            return "'size', 'width' and 'height' do not match the file type.";
        var shown = file["shown"] is not null;
        return Is("shownSize", !shown) || Is("shownWidth", !shown) || Is("shownHeight", !shown) || (shown && !kind.IsPicture)
            ? "'shownSize', 'shownWidth' and 'shownHeight' do not match each other or the file type."
            : null;

        bool Is(string field, bool positive) => (long)file[field]! > 0 == positive;
    }

    /// <summary>Duplicates from repeated requests are not exported.</summary>
    private static string FirstOf(string table) => $"NOT {Folding.HasEarlier(table, "x", "request_key")}";

    private static ArchivedField Number(string name, string column, int max) => new(name, column, FieldType.Number, Max: max);

    private static ArchivedField Id(string name, string column) => new(name, column, FieldType.Id);

    private static ArchivedField Reason() => new("reason", "reason", FieldType.Text, PostRules.StoredReason);

    private static string? Name40(string? name) =>
        string.IsNullOrWhiteSpace(name) || name.Length > AccountName.MaxLength || name.Any(char.IsControl)
            ? $"A name must have 1 to {AccountName.MaxLength} characters, without control characters."
            : null;

    /// <summary>See <see cref="Mentions.KeyOf"/>. A reply has an empty key.</summary>
    private static string? NamedKey(string? key) =>
        key?.Length <= MaxNamedKey && !key.Any(char.IsControl)
            ? null
            : $"The value must have at most {MaxNamedKey} characters, without control characters.";

    /// <summary>The text of an erased post is empty.</summary>
    private static string? Body(string? body) => body?.Length == 0 ? null : PostRules.StoredBody(body).Fault;

    private static string? Longest(string? text, int max) => text?.Length <= max ? null : $"The value must have at most {max} characters.";

    private static string? Word10(string? word) =>
        word?.Length <= 10 && Word().IsMatch(word) ? null : "The value must be a word of at most 10 letters.";

    private static string? Word20(string? word) =>
        word?.Length <= 20 && Word().IsMatch(word) ? null : "The value must be a word of at most 20 letters.";

    [GeneratedRegex("\\A[a-z-]+\\z", RegexOptions.CultureInvariant)]
    private static partial Regex Word();
}
