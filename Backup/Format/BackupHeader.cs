using System.Text.Json;
using System.Text.Json.Serialization;
using Connect.Node.Settings;

namespace Connect.Backup.Format;

/// <summary>The first part of a backup's contents. The rows of <see cref="Tables"/> follow in this order
/// (docs/operate/backup.md).</summary>
internal sealed record BackupHeader
{
    /// <summary>The first bytes of the contents. The number changes if older versions cannot read what follows.</summary>
    public static ReadOnlySpan<byte> Magic => "connect-backup 1\n"u8;

    public static JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web);

    /// <summary>The time of the snapshot.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    public required Guid RingId { get; init; }

    /// <summary>The node whose database server was read.</summary>
    public required string Node { get; init; }

    /// <summary>The last schema step that this server had run.</summary>
    public required int SchemaStep { get; init; }

    /// <summary>Where the binary logs continue. Null if an older version took the backup.</summary>
    public BackupPosition? Position { get; init; }

    public required IReadOnlyList<BackupTable> Tables { get; init; }

    /// <summary>The names of the ring's cluster keys. The keys are not in the backup, and a restored ring must have others.</summary>
    public IReadOnlyList<string> ClusterKeyIds { get; init; } = [];

    /// <summary>The server ids of the ring's members, and of all servers that wrote posts.</summary>
    public IReadOnlyList<uint> ServerIds { get; init; } = [];

    /// <summary>A random key of 32 bytes that belongs only to this backup.</summary>
    public required byte[] SealingKey { get; init; }

    /// <summary>The XML of each key for cookies and stored secrets, sealed with <see cref="SealingKey"/>.</summary>
    public required IReadOnlyList<string> CookieKeys { get; init; }

    /// <summary>Null if no file was in a bucket. Releases that would ignore it refuse the <see cref="SchemaStep"/>.</summary>
    public BackupObjects? Objects { get; init; }

    /// <summary>As <see cref="SavedSettings"/> keeps them. Null if the ring had none, or an older version took the backup.</summary>
    public RingSettings? Settings { get; init; }

    /// <summary>The ring's <see cref="AcceptedLosses"/> before the snapshot.</summary>
    public long Acceptance { get; init; }

    [JsonIgnore]
    public long Rows => Tables.Sum(table => table.Rows);
}

/// <summary>The place of a backup in the binary logs of its ring.</summary>
/// <param name="Schema">The name of the board's schema in the logs.</param>
/// <param name="Executed">The GTIDs of the server immediately before the snapshot.</param>
internal sealed record BackupPosition(
    [property: JsonConverter(typeof(JsonStringEnumConverter))] Engine Engine,
    string Schema,
    string Executed
);

/// <summary>A table in a backup.</summary>
/// <param name="Digest">16 hexadecimal digits, as <c>checksum</c> prints them. The database server computed them in the snapshot.</param>
internal sealed record BackupTable(string Name, IReadOnlyList<string> Columns, long Rows, string Digest);
