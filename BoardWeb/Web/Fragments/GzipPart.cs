using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>
/// A part of a gzip file (RFC 1952) that was compressed alone. Parts can be joined in any order without compressing them again, because
/// each ends at a byte boundary and refers to no bytes before it (RFC 1951), except with <see cref="CompressAfter"/>. Immutable.
/// </summary>
public sealed class GzipPart
{
    /// <summary>The checksum and the length at the end of a file, 4 bytes each.</summary>
    private const int TrailerBytes = 8;

    /// <summary>The polynomial of CRC-32. The highest bit stands for x^0.</summary>
    private const uint Polynomial = 0xEDB88320;

    /// <summary>x^0 and x^8.</summary>
    private const uint One = 1u << 31,
        OneByte = One >> 8;

    /// <summary>Higher levels save little, and the first reader has to wait for them.</summary>
    private static readonly ZLibCompressionOptions Small = new() { CompressionLevel = 4 };

    /// <summary>For a page that is probably sent once. Level 1 would make it a third larger.</summary>
    internal static readonly ZLibCompressionOptions Quick = new() { CompressionLevel = 2 };

    /// <summary>The factors of the short texts that each page stores.</summary>
    private static readonly uint[] ShortFactors = [.. Enumerable.Range(0, 512).Select(FactorOf)];

    private readonly byte[] _blocks;
    private readonly uint _checksum;
    private readonly uint _factor;
    private readonly int _length;

    private GzipPart(byte[] blocks, uint checksum, int length) =>
        (_blocks, _checksum, _factor, _length) = (
            blocks,
            checksum,
            length < ShortFactors.Length ? ShortFactors[length] : FactorOf(length),
            length
        );

    /// <summary>The compressed size in bytes.</summary>
    public int Bytes => _blocks.Length;

    /// <summary>Deflate, no optional fields, no time, Unix.</summary>
    private static ReadOnlySpan<byte> Header => [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3];

    /// <summary>An empty block that is marked as the last one.</summary>
    private static ReadOnlySpan<byte> LastBlock => [3, 0];

    /// <summary>Does not compress. For short texts this is much faster.</summary>
    /// <param name="text">At most 65,535 bytes.</param>
    public static GzipPart Store(ReadOnlySpan<byte> text)
    {
        var length = checked((ushort)text.Length);
        return new([0, (byte)length, (byte)(length >> 8), (byte)~length, (byte)(~length >> 8), .. text], Crc32.HashToUInt32(text), length);
    }

    public static GzipPart Compress(ReadOnlySpan<byte> text, bool isQuick = false) => CompressAfter([], text, isQuick);

    /// <summary>A smaller part that refers to an earlier text. In each file, it must come directly after that text.</summary>
    public static GzipPart CompressAfter(ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> text, bool isQuick = false)
    {
        if (text.IsEmpty)
            return new([], 0, 0);
        using var file = new PageBuffer();
        var (start, end) = (Header.Length, 0);
        using (var gzip = new GZipStream(file, isQuick ? Quick : Small, leaveOpen: true))
        {
            if (!earlier.IsEmpty)
                start = Write(gzip, earlier);
            end = Write(gzip, text);
        }
        var bytes = file.Written.Span;
        var checksum = earlier.IsEmpty ? BinaryPrimitives.ReadUInt32LittleEndian(bytes[^TrailerBytes..]) : Crc32.HashToUInt32(text);
        return new(bytes[start..end].ToArray(), checksum, text.Length);

        int Write(GZipStream gzip, ReadOnlySpan<byte> some)
        {
            gzip.Write(some);
            gzip.Flush(); // ends the block at a byte boundary
            return (int)file.Length;
        }
    }

    /// <summary>The file of one text.</summary>
    public static byte[] FileOf(ReadOnlySpan<byte> text, bool isQuick)
    {
        using var file = new PageBuffer();
        using (var gzip = new GZipStream(file, isQuick ? Quick : Small, leaveOpen: true))
            gzip.Write(text);
        return file.Written.ToArray();
    }

    /// <summary>The size of the file that consists of these parts, in bytes.</summary>
    public static int SizeOf(IReadOnlyList<GzipPart> parts) => Header.Length + parts.Sum(p => p.Bytes) + LastBlock.Length + TrailerBytes;

    /// <summary>Writes the file that consists of these parts.</summary>
    /// <param name="file">Exactly <see cref="SizeOf"/> bytes.</param>
    public static void Join(IReadOnlyList<GzipPart> parts, Span<byte> file)
    {
        Header.CopyTo(file);
        var (at, checksum, length) = (Header.Length, 0u, 0);
        foreach (var part in parts)
        {
            part._blocks.CopyTo(file[at..]);
            (at, checksum, length) = (at + part.Bytes, Multiply(checksum, part._factor) ^ part._checksum, length + part._length);
        }
        LastBlock.CopyTo(file[at..]);
        BinaryPrimitives.WriteUInt32LittleEndian(file[^TrailerBytes..], checksum);
        BinaryPrimitives.WriteInt32LittleEndian(file[^sizeof(int)..], length);
    }

    /// <summary>A CRC is linear: crc(A B) = crc(A) · x^(8 · bytes of B) + crc(B), modulo its polynomial. This is the factor.</summary>
    private static uint FactorOf(int bytes)
    {
        var factor = One;
        for (var power = OneByte; bytes > 0; bytes >>= 1, power = Multiply(power, power))
            if ((bytes & 1) != 0)
                factor = Multiply(factor, power);
        return factor;
    }

    private static uint Multiply(uint a, uint b)
    {
        var product = 0u;
        for (; a != 0; a <<= 1, b = (b >> 1) ^ ((b & 1) * Polynomial))
            product ^= (a >> 31) * b;
        return product;
    }
}
