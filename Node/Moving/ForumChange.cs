using System.Buffers.Binary;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Connect.Node.Database;

namespace Connect.Node.Moving;

/// <summary>A difference between a dump and what earlier imports have written. The board decides whether it applies.</summary>
/// <param name="Change">One of the constants of this type.</param>
public sealed record ForumChange(string Change)
{
    /// <summary><see cref="Item"/> is true now; the fact <see cref="Row"/> of <see cref="Type"/> is not true any more.</summary>
    public const string Set = "set",
        Unset = "unset";

    /// <summary>The target of the address <see cref="Row"/> is gone; is back; has a new text, title, name or number; is in another
    /// channel.</summary>
    public const string Remove = "remove",
        Restore = "restore",
        Edit = "edit",
        Move = "move";

    /// <summary><see cref="Item"/> is a row of <c>old_forum</c>.</summary>
    public const string Dump = "dump";

    /// <summary>The channel or group <see cref="Row"/> of a closed import gets its planned audiences.</summary>
    public const string Open = "open";

    /// <summary>The page on which administrators open a closed import.</summary>
    public const string OpeningPage = "/admin/channels/imported";

    /// <summary>The page on which administrators tell the imported people of the move.</summary>
    public const string AnnouncingPage = "/admin/announcements?handler=move";

    /// <summary>The most changes in one request. The board decides on each with several queries, so more would take too long.</summary>
    public const int MaxInRequest = 80;

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        AllowDuplicateProperties = false,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public string? Type { get; init; }

    public Guid Row { get; init; }

    /// <summary>The fields of an object for the import. The board gives it a new time.</summary>
    public JsonObject? Item { get; init; }

    /// <summary><see cref="Item"/> must sort after the other changes of the request.</summary>
    public bool IsLast { get; init; }

    /// <summary><see cref="Item"/> lowers an account only to keep a channel open. A role that this board has given wins.</summary>
    public bool YieldsToRole { get; init; }

    /// <summary>Of a vote: the ids of all choices of its poll in the dump, in their order.</summary>
    public IReadOnlyList<string>? Choices { get; init; }

    /// <summary>Null if only the address changes.</summary>
    public string? Text { get; init; }

    /// <summary>Nobody has edited the post. <see cref="Text"/> is a <see cref="ConvertedText"/>.</summary>
    public bool IsConversion { get; init; }

    public long Digest { get; init; }

    public long Source { get; init; }

    public int Number { get; init; }

    public Guid Place { get; init; }
}

/// <summary>What the board did with a <see cref="ForumChange"/>.</summary>
/// <param name="Outcome">One of the constants of this type.</param>
/// <param name="Why">With <see cref="Kept"/>: the reason.</param>
public sealed record ChangeResult(string Outcome, string? Why = null)
{
    /// <summary>It was written; the board has it already; the board keeps what it has.</summary>
    public const string Applied = "applied",
        Same = "same",
        Kept = "kept";

    /// <summary>It gives somebody more rights or brings something back, and the request does not allow that.</summary>
    public const string Wider = "wider";
}

/// <summary>The id of an imported fact has a time, 12 bits of the id of its forum, and 62 bits of a keyed digest of its content. So ids
/// alone tell which facts a newer dump has changed.</summary>
public static class FactId
{
    public const long DigestBits = (1L << 62) - 1;

    public static Guid Of(DateTimeOffset time, int tag, long digest)
    {
        var bytes = new byte[16];
        BinaryPrimitives.WriteInt64BigEndian(bytes, (time.ToUnixTimeMilliseconds() << 16) | 0x7000L | (tag & 0xFFFL));
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(8), (digest & DigestBits) | long.MinValue);
        return Uuid7.FromBytes(bytes);
    }

    /// <summary>The tag of a fact. That of a forum's id is the tag of its facts.</summary>
    public static int TagOf(Guid id) => BinaryPrimitives.ReadUInt16BigEndian(Uuid7.ToBytes(id).AsSpan(6)) & 0xFFF;

    public static long DigestOf(Guid id) => BinaryPrimitives.ReadInt64BigEndian(Uuid7.ToBytes(id).AsSpan(8)) & DigestBits;
}
