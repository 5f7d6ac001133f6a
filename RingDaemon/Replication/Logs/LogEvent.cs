using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace Connect.RingDaemon.Replication.Logs;

/// <summary>The kinds of events that Connect looks at. The numbers are those of the replication protocol.</summary>
internal enum LogEventKind : byte
{
    Query = 2,
    Rotate = 4,
    Format = 15,
    Commit = 16,
    TableMap = 19,
    MariaDbInsert = 23,
    MariaDbDelete = 25,
    MySqlInsert = 30,
    MySqlDelete = 32,
    MySqlGtid = 33,
    MySqlAnonymousGtid = 34,
    MySqlCompressedTransaction = 40,
    MySqlTaggedGtid = 42,
    MariaDbGtid = 162,
    MariaDbEncryption = 164,
    MariaDbCompressedQuery = 165,
    MariaDbCompressedInsert = 166,
    MariaDbCompressedDelete = 168,
}

/// <summary>An event of a binary log of version 4, which both engines write. Only the beginnings of events are decoded here.
/// All numbers are little-endian.</summary>
/// <param name="Bytes">The header and the body, without the checksum. The header has the time (4 bytes), the kind (1), the server id (4),
/// the length (4), the position of the next event (4) and flags (2).</param>
/// <param name="HasChecksum">The format of its file wants a CRC-32 after the body.</param>
internal sealed record LogEvent(byte[] Bytes, bool HasChecksum)
{
    public const int HeaderBytes = 19,
        KindAt = 4,
        LengthAt = 9,
        NextAt = 13,
        FlagsAt = 17,
        ChecksumBytes = 4;

    /// <summary>Table maps and rows begin with the number of the table (6 bytes) and flags (2).</summary>
    private const int TableFlagsAt = HeaderBytes + 6,
        AfterTableFlags = TableFlagsAt + 2;

    /// <summary>The flag of the last rows of a statement. The server then closes its tables.</summary>
    private const byte EndOfStatement = 1;

    public LogEventKind Kind => (LogEventKind)Bytes[KindAt];

    /// <summary>When its statement began on the server that executed it first.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadUInt32LittleEndian(Bytes));

    public uint ServerId => BinaryPrimitives.ReadUInt32LittleEndian(Bytes.AsSpan(KindAt + 1));

    /// <summary>Of a format: whether MariaDB wrote the file. The server's version follows the version of the format, in 50 bytes.</summary>
    public bool IsOfMariaDb => Body.Slice(2, 50).IndexOf("MariaDB"u8) >= 0;

    /// <summary>Of a GTID: the domain or the server's UUID, and the number of the transaction. Null if it has no such origin.</summary>
    public (string Origin, long Number)? Gtid =>
        Kind switch
        {
            LogEventKind.MariaDbGtid => (
                $"{BinaryPrimitives.ReadUInt32LittleEndian(Body[8..])}",
                BinaryPrimitives.ReadInt64LittleEndian(Body)
            ),
            LogEventKind.MySqlGtid => ($"{new Guid(Body[1..17], bigEndian: true)}", BinaryPrimitives.ReadInt64LittleEndian(Body[17..])),
            _ => null,
        };

    /// <summary>Of a table map and of rows: the number by which rows refer to the last map of their table.</summary>
    public long TableNumber => BinaryPrimitives.ReadInt64LittleEndian(Body) & 0xFFFF_FFFF_FFFF;

    /// <summary>Of a table map. Each name has a byte with its length before it, and a zero after it.</summary>
    public (string Schema, string Name) Table => (NameAt(AfterTableFlags), NameAt(TableNameAt));

    /// <summary>Of a table map: what follows the names.</summary>
    public ReadOnlySpan<byte> Columns => Bytes.AsSpan(TableNameAt + Bytes[TableNameAt] + 2);

    /// <summary>Of a query. Its body has the length of the schema's name at 8, and that of the session's settings at 11. The settings
    /// follow, then the name, a zero and the text.</summary>
    public (string Schema, string Text) Statement
    {
        get
        {
            var rest = Body[(13 + BinaryPrimitives.ReadUInt16LittleEndian(Body[11..]))..];
            return (Encoding.UTF8.GetString(rest[..Body[8]]), Encoding.UTF8.GetString(rest[(Body[8] + 1)..]));
        }
    }

    private ReadOnlySpan<byte> Body => Bytes.AsSpan(HeaderBytes);

    private int TableNameAt => AfterTableFlags + Bytes[AfterTableFlags] + 2;

    /// <summary>A table map for the table of the same name in another schema.</summary>
    public LogEvent InSchema(string schema)
    {
        var name = Encoding.UTF8.GetBytes(schema);
        return this with { Bytes = [.. Bytes.AsSpan(0, AfterTableFlags), (byte)name.Length, .. name, 0, .. Bytes.AsSpan(TableNameAt)] };
    }

    /// <summary>Inserted rows as a statement of their own, and not compressed.</summary>
    public LogEvent AsStatement()
    {
        var bytes = Kind == LogEventKind.MariaDbCompressedInsert ? Uncompressed() : [.. Bytes];
        bytes[KindAt] = (byte)(Kind == LogEventKind.MariaDbCompressedInsert ? LogEventKind.MariaDbInsert : Kind);
        bytes[TableFlagsAt] |= EndOfStatement;
        return this with { Bytes = bytes };
    }

    /// <summary>Of rows: the number of columns and all that follows, not compressed. MySQL has further data before it, which
    /// begins with its length.</summary>
    public byte[] Rows() =>
        Kind switch
        {
            LogEventKind.MariaDbCompressedDelete or LogEventKind.MariaDbCompressedInsert => Uncompressed()[AfterTableFlags..],
            LogEventKind.MySqlDelete or LogEventKind.MySqlInsert => Bytes[
                (AfterTableFlags + BinaryPrimitives.ReadUInt16LittleEndian(Bytes.AsSpan(AfterTableFlags)))..
            ],
            _ => Bytes[AfterTableFlags..],
        };

    private string NameAt(int at) => Encoding.UTF8.GetString(Bytes, at + 1, Bytes[at]);

    /// <summary>For <c>log_bin_compress</c>. The number of columns has one byte, because no table of the board has more than 250. Then
    /// follow a bit for each column, a byte that says how many bytes the original length has, that length, and the rows in zlib.</summary>
    private byte[] Uncompressed()
    {
        var rowsAt = AfterTableFlags + 1 + (Bytes[AfterTableFlags] + 7) / 8;
        var zlibAt = rowsAt + 1 + (Bytes[rowsAt] & 7);
        using var whole = new MemoryStream();
        whole.Write(Bytes, 0, rowsAt);
        using (var rows = new ZLibStream(new MemoryStream(Bytes, zlibAt, Bytes.Length - zlibAt), CompressionMode.Decompress))
            rows.CopyTo(whole);
        return whole.ToArray();
    }
}
