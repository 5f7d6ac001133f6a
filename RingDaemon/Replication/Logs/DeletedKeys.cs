namespace Connect.RingDaemon.Replication.Logs;

/// <summary>Decodes the keys in an event that deletes rows. The other columns are skipped, which needs only their lengths. Pure.</summary>
/// <remarks>Both engines use the formats of MySQL's <c>Table_map_event</c> and <c>Rows_event</c>.</remarks>
internal static class DeletedKeys
{
    private const int KeyBytes = 16;

    /// <summary>From this value on, a count has more than one byte. No table of the board has so many columns.</summary>
    private const int LongCount = 251;

    /// <summary>A value has so many bytes, or begins with a length of so many bytes.</summary>
    internal readonly record struct Field(int Bytes, bool IsLength = false);

    /// <param name="map">The map of a table whose first column is its key.</param>
    /// <returns>The keys in lower-case hexadecimal; null if the events have another form, or a column of an unknown type.</returns>
    public static List<string>? Of(LogEvent map, LogEvent deletion)
    {
        try
        {
            return Fields(map.Columns) is [{ Bytes: 1, IsLength: true }, ..] fields ? Keys(fields, deletion.Rows()) : null;
        }
        catch (Exception e) when (e is IndexOutOfRangeException or ArgumentException or InvalidDataException)
        {
            return null;
        }
    }

    /// <param name="rows">The number of columns, and a bit for each that the rows have. Each row has a bit for each of those that is
    /// NULL, and then the other values.</param>
    private static List<string>? Keys(Field[] fields, byte[] rows)
    {
        Field[] present = [.. fields.Where((_, column) => IsSet(rows, 1, column))];
        if (rows[0] != fields.Length || !IsSet(rows, 1, 0))
            return null;
        var (keys, at) = (new List<string>(), 1 + BytesOfBits(fields.Length));
        while (at < rows.Length)
        {
            var nullsAt = at;
            at += BytesOfBits(present.Length);
            var key = new byte[KeyBytes]; // zeros at its end are left out
            rows.AsSpan(at + 1, rows[at]).CopyTo(key);
            keys.Add(Convert.ToHexStringLower(key));
            for (var column = 0; column < present.Length; column++)
            {
                if (IsSet(rows, nullsAt, column))
                    continue;
                var (bytes, isLength) = present[column];
                at += bytes + (isLength ? Length(rows.AsSpan(at, bytes)) : 0);
            }
        }
        return at == rows.Length ? keys : null;
    }

    /// <param name="columns">Their number, a type for each, the length of the details, and up to two bytes of details for each.</param>
    internal static Field[]? Fields(ReadOnlySpan<byte> columns)
    {
        var count = columns[0];
        if (count >= LongCount || columns[1 + count] >= LongCount)
            return null;
        var fields = new Field[count];
        var details = columns[(2 + count)..];
        for (var column = 0; column < count; column++)
        {
            if (FieldOf(columns[1 + column], details) is not var (field, used))
                return null;
            fields[column] = field;
            details = details[used..];
        }
        return fields;
    }

    /// <returns>The field, and how many bytes of the details it has.</returns>
    private static (Field, int)? FieldOf(byte type, ReadOnlySpan<byte> details) =>
        type switch
        {
            1 or 13 => (new(1), 0), // TINYINT, YEAR
            2 => (new(2), 0), // SMALLINT
            9 or 10 => (new(3), 0), // MEDIUMINT, DATE
            3 => (new(4), 0), // INT
            8 => (new(8), 0), // BIGINT
            4 or 5 => (new(details[0]), 1), // FLOAT, DOUBLE
            16 => (new(details[1] + BytesOfBits(details[0])), 2), // BIT
            17 => (new(4 + (details[0] + 1) / 2), 1), // TIMESTAMP
            18 => (new(5 + (details[0] + 1) / 2), 1), // DATETIME
            19 => (new(3 + (details[0] + 1) / 2), 1), // TIME
            246 => (new(BytesOfDigits(details[0] - details[1]) + BytesOfDigits(details[1])), 2), // DECIMAL
            15 => (new(details[1] == 0 ? 1 : 2, IsLength: true), 2), // VARCHAR, VARBINARY
            245 or 252 or 255 => (new(details[0], IsLength: true), 1), // JSON, BLOB and TEXT, GEOMETRY
            254 when details[0] is 247 or 248 => (new(details[1]), 2), // ENUM, SET
            254 => (new(details[0] == 254 ? 1 : 2, IsLength: true), 2), // CHAR, BINARY; long ones change the first byte
            _ => null,
        };

    /// <summary>Nine digits take four bytes, and the rest one byte for two.</summary>
    private static int BytesOfDigits(int digits) => digits / 9 * 4 + (digits % 9 + 1) / 2;

    internal static int BytesOfBits(int bits) => (bits + 7) / 8;

    internal static bool IsSet(byte[] bytes, int at, int bit) => (bytes[at + bit / 8] >> (bit % 8) & 1) != 0;

    internal static int Length(ReadOnlySpan<byte> littleEndian)
    {
        var length = 0;
        for (var i = littleEndian.Length - 1; i >= 0; i--)
            length = length << 8 | littleEndian[i];
        return length & int.MaxValue;
    }
}
