using Connect.Node.Decisions;
using Connect.Node.Files;
using static Connect.Node.Tables.Column;
using static Connect.Node.Tables.ErasureSql;

namespace Connect.Node.Tables;

// Pictures and other files.
public static partial class CoreTables
{
    public static readonly Table File = new()
    {
        Name = "file",
        Step = 1,
        Columns =
        [
            Id("author_id"),
            Text("name", 120).Words($"'{Erasure.NoFileName}'"),
            Text("type", 80).Code().ExportedAs("mediaType"),
            Bytes("source_hash", HashBytes).Copy("REPEAT(CHAR(0), 32)"),
            Id("content_id"),
            Number("size", FileRules.MaxBucketBytes),
            Number("width", ushort.MaxValue),
            Number("height", ushort.MaxValue),
            Id("shown_id").OrNull(),
            Number("shown_size", FileRules.MaxBytes),
            Number("shown_width", ushort.MaxValue),
            Number("shown_height", ushort.MaxValue),
        ],
        Owner = "author_id",
        Needs = (Right.Upload, null),
        Place = Place.File("id"),
        Export = new("file") { OmitsErased = true },
        Erasure = [new(Erasure.File, "id")],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    /// <summary>Parts are exported with their file.</summary>
    public static readonly Table FilePart = new()
    {
        Name = "file_part",
        Step = 1,
        Columns =
        [
            Id("content_id"),
            Number("number", FileRules.PartsOf(FileRules.MaxBucketBytes) - 1),
            Bytes("bytes", FileRules.PartBytes).Words(),
        ],
        Owner = null,
        Place = Place.File("content_id"),
        Export = new("file-part") { OmitsErased = true },
        Erasure =
        [
            new(Erasure.File, "content_id") { Through = new("f.id", "f.content_id", "file f") },
            new(Erasure.File, "content_id") { Through = new("f.id", "f.shown_id", "file f") },
            new(Erasure.File, "content_id") { Through = GalleryContents, Scans = true },
        ],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    /// <summary>Exports have the contents themselves.</summary>
    public static readonly Table ContentPlace = new()
    {
        Name = "content_place",
        Step = 21,
        Columns = [Id("content_id"), Text("object_key", 100).Code(), Number("size", FileRules.MaxBucketBytes), Id("last_part").OrNull()],
        Key = ["content_id"],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table Upload = new()
    {
        Name = "upload",
        Step = 21,
        Columns =
        [
            Id("content_id"),
            Id("author_id").OrNull(),
            Number("size", FileRules.MaxBucketBytes),
            Text("object_key", 100).Code(),
            Text("upload_key", 1024).Code(),
        ],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table UploadEnd = new()
    {
        Name = "upload_end",
        Step = 21,
        Columns = [Id("content_id")],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table RemovedObject = new()
    {
        Name = "removed_object",
        Step = 21,
        Columns = [Id("content_id"), Text("object_key", 100).Code()],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table FileUse = new()
    {
        Name = "file_use",
        Step = 3,
        Columns = [Id("file_id"), Id("topic_id"), Id("author_id")],
        Owner = "author_id",
        Place = Place.Subject("topic_id"),
        Export = new("file-use"),
        Erasure = [],
        Move = Move.WithText,
        Followed = ["file_id"],
        Grants = "x.topic_id <> UNHEX(REPEAT('0', 32))",
    };

    /// <summary>The thumbnails and originals of pictures. Only the documents of their galleries name them.</summary>
    private static ErasureJoin GalleryContents =>
        new(
            "u.file_id",
            $"LEFT({IdIn("d", "v.path")}, 17)",
            $"""
            document d STRAIGHT_JOIN file_use u FORCE INDEX (by_file) ON u.file_id = {IdIn("d", "'$.file'")}
              AND d.collection = CONVERT(CONCAT('gallery:', LOWER(HEX(u.topic_id))) USING utf8mb4) COLLATE utf8mb4_bin
            STRAIGHT_JOIN (SELECT '$.thumbnail.id' AS path UNION SELECT '$.original.id') v
            """,
            "d.collection LIKE 'gallery:%'"
        );
}
