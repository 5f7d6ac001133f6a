using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;

namespace Connect.Importers.Dumps;

internal enum BinaryFormat
{
    None,

    /// <summary>The custom format of pg_dump, or the <c>toc.dat</c> of its directory and tar formats.</summary>
    Postgres,
    MongoArchive,

    /// <summary>The documents of one collection.</summary>
    Bson,
}

/// <summary>Tells from the first bytes and the name what a file is.</summary>
internal static partial class DumpFormat
{
    public const string Sqlite = "is from SQLite. Move the forum to MySQL, MariaDB or PostgreSQL first, and make a dump of that.";

    /// <summary>The bytes that <see cref="BinaryOf"/> needs.</summary>
    public const int BinarySignature = 9;

    /// <summary>Enough for some empty lines before the content. 4 KiB.</summary>
    private const int Looked = 4096;

    /// <summary>Folders of an archive whose SQL files are uploads or parts of a program. An upload must never count as the dump.</summary>
    private static readonly string[] OtherFolders = ["uploads", "files", "assets", "vendor", "install", "node_modules", "__MACOSX"];

    public static ReadOnlySpan<byte> PostgresStart => "PGDMP"u8;

    public static ReadOnlySpan<byte> MongoArchiveStart => [0x6D, 0xE2, 0x99, 0x81];

    public static BinaryFormat BinaryOf(ReadOnlySpan<byte> start) =>
        start switch
        {
            _ when start.StartsWith(PostgresStart) => BinaryFormat.Postgres,
            _ when start.StartsWith(MongoArchiveStart) => BinaryFormat.MongoArchive,
            [_, _, _, 0, _, (byte)'_', (byte)'i', (byte)'d', 0, ..] => BinaryFormat.Bson,
            _ => BinaryFormat.None,
        };

    public static bool IsOtherFolder(string name) => OtherFolders.Contains(name);

    /// <summary>Whether the name is that of a table's rows in pg_dump's directory format.</summary>
    public static bool IsPostgresData(string name) => PostgresData().IsMatch(name);

    /// <summary>The collection that a file of mongodump is named after; null for other names.</summary>
    public static string? CollectionOf(string name) => Collection().Match(name) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Whether the name is that of a file in a folder of pg_dump or mongodump.</summary>
    public static bool IsPart(string name) => name is "toc.dat" or "toc.dat.gz" || IsPostgresData(name) || CollectionOf(name) is not null;

    /// <summary>Whether a file of an archive belongs to a dump of mongodump, or to a binary one of pg_dump.</summary>
    public static bool IsBinaryDump(string path, PeekStream content)
    {
        var parts = path.Split('/');
        return IsPlaceOfDump(parts)
            && (IsPart(parts[^1]) || ((parts.Length <= 3 || DumpName().IsMatch(parts[^1])) && StartsAsBinary(content)));
    }

    /// <summary>The tar format of pg_dump has such a script, with the tables but without their rows.</summary>
    public static bool IsRestoreScript(string path, PeekStream content) =>
        Path.GetFileName(path) == "restore.sql" && Start(content).Contains("$$PATH$$", StringComparison.Ordinal);

    /// <summary>The content in UTF-8 if it has the byte order mark of UTF-16, as PowerShell saves it; otherwise unchanged.</summary>
    public static PeekStream AsUtf8(PeekStream content) =>
        content.Peek(4) switch
        {
            [0xFF, 0xFE, ..] => new(Encoding.CreateTranscodingStream(content, Encoding.Unicode, Encoding.UTF8)),
            [0xFE, 0xFF, ..] => new(Encoding.CreateTranscodingStream(content, Encoding.BigEndianUnicode, Encoding.UTF8)),
            _ => content,
        };

    public static bool IsSql(PeekStream content) => SqlStart().IsMatch(Start(content));

    /// <summary>For a backup that cannot be read, the rest of a sentence that says what helps; otherwise null.</summary>
    public static string? Refusal(PeekStream content)
    {
        var start = content.Peek(Looked);
        return start switch
        {
            _ when start.StartsWith("SQLite format 3"u8) => Sqlite,
            _ when start.StartsWith("REDIS0"u8) => "is from Redis. Move NodeBB to MongoDB or PostgreSQL first, and make a dump of that.",
            _ when start.StartsWith("{\"_id\":"u8) => "is from mongoexport. Make the dump with mongodump.",
            [(byte)'7', (byte)'z', 0xBC, 0xAF, ..] => "is a 7z archive. Unpack it first: 7z x FILE",
            [(byte)'R', (byte)'a', (byte)'r', (byte)'!', 0x1A, ..] => "is a RAR archive. Unpack it first: unrar x FILE",
            _ => null,
        };
    }

    /// <summary>Whether a file of an archive has the place of a dump, and its name or first lines.</summary>
    public static bool MayBeDump(string path, PeekStream content)
    {
        var parts = path.Split('/');
        return IsPlaceOfDump(parts)
            && (DumpName().IsMatch(parts[^1]) || (parts.Length <= 2 && IsSql(content) && Header().IsMatch(Start(content))));
    }

    private static bool IsPlaceOfDump(string[] parts) => !parts[..^1].Any(IsOtherFolder) && !parts[^1].StartsWith('.');

    /// <summary>It also looks into gzip, because an archive of <c>mongodump --gzip</c> has no usual name.</summary>
    private static bool StartsAsBinary(PeekStream content)
    {
        var start = content.Peek(Looked);
        if (Compression.Of(start) != "gzip")
            return BinaryOf(start) != BinaryFormat.None;
        try
        {
            using var gzip = new GZipStream(new MemoryStream(start.ToArray()), CompressionMode.Decompress);
            var first = new byte[BinarySignature];
            return BinaryOf(first.AsSpan(0, gzip.ReadAtLeast(first, first.Length, throwOnEndOfStream: false))) != BinaryFormat.None;
        }
        catch (Exception e) when (Compression.IsDamage(e))
        {
            return false;
        }
    }

    private static string Start(PeekStream content)
    {
        var start = content.Peek(Looked);
        return Encoding.UTF8.GetString(start[..Math.Min(start.Length, Looked)]);
    }

    [GeneratedRegex("^(--|#) (MySQL dump|MariaDB dump|PostgreSQL database|phpMyAdmin|phpBB Backup|Adminer)", RegexOptions.Multiline)]
    private static partial Regex Header();

    [GeneratedRegex(
        @"\A[\s\uFEFF]*(--|/\*|#|\\(connect|restrict|-)|(SET|CREATE|DROP|INSERT|REPLACE|USE|BEGIN|START|LOCK|COPY|SELECT|PRAGMA)[\s;]"
            + @"|[a-z/]*(mysqldump|mariadb-dump|pg_dump): |Warning: |Enter password:)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture
    )]
    private static partial Regex SqlStart();

    [GeneratedRegex(
        @"(\.(sql|mysql|psql|pgsql|dump|dmp|rdb|sqlite3?)|\A-)(\.(txt|gz|bz2|xz|zst))?\z",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture
    )]
    private static partial Regex DumpName();

    [GeneratedRegex(@"\A[0-9]+\.dat(\.(gz|zst|lz4))?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex PostgresData();

    [GeneratedRegex(@"\A(.+)\.bson(?:\.(?:gz|bz2|xz|zst))?\z")]
    private static partial Regex Collection();
}
