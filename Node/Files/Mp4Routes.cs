using System.Buffers.Binary;

namespace Connect.Node.Files;

/// <summary>Blanks the places that cameras record among the samples of an MP4 or MOV file, when the file is read. An upload cannot do that,
/// because the index of the samples can come in its last piece. No size or offset changes, so the video still plays.</summary>
public sealed class Mp4Routes
{
    /// <summary>The size of the beginning by which a record is known without an index, and the largest size of one (64 KiB).</summary>
    private const int Signature = 12,
        MaxRecord = 64 << 10;

    /// <summary>Many hours of video, in 12 MB of memory.</summary>
    private const int MaxRanges = 500_000;

    /// <summary>The end of the data that Insta360 appends: its length, a version and a mark.</summary>
    private const int FooterBytes = 40;

    private readonly Mp4Boxes _file;
    private readonly Mp4Tracks _tracks;

    /// <summary>The ends of the ranges to blank, by their offsets.</summary>
    private readonly PriorityQueue<long, long> _ranges = new();

    /// <summary>The bytes before the next block in which a signature can begin; null before the first block.</summary>
    private byte[]? _tail;

    /// <summary>The offset of the current block, and the highest end of the ranges that have begun.</summary>
    private long _at,
        _blankUntil;

    private Mp4Routes(Mp4Boxes file)
    {
        _file = file;
        _tracks = new(file, Add);
    }

    /// <summary>Null for a type of file without such places.</summary>
    /// <param name="type">The media type.</param>
    /// <param name="read">Gets an offset and a number of bytes, which lie within the file.</param>
    public static Mp4Routes? Of(string type, long size, Func<long, int, Task<byte[]>> read) =>
        FileKind.Named(type) is { HasBoxes: true } ? new(new(size, read)) : null;

    /// <summary>A block of the file without places. The given bytes do not change. After an exception, this object is of no use.</summary>
    /// <param name="at">Its offset. The first block can begin anywhere, and each further one follows the last.</param>
    public async ValueTask<ReadOnlyMemory<byte>> WithoutAsync(ReadOnlyMemory<byte> block, long at)
    {
        _at = at;
        await _tracks.FindAsync(at + block.Length);
        if (_tail is null)
        {
            FindAppended((await _file.BytesAsync(_file.Size - FooterBytes, _file.Size)).Span);
            var from = Math.Max(0, at - MaxRecord);
            FindRecords((await _file.BytesAsync(from, at)).Span, from);
        }
        FindRecords(block.Span, at);
        return Blanked(block);
    }

    private ReadOnlyMemory<byte> Blanked(ReadOnlyMemory<byte> block)
    {
        var (end, from) = (_at + block.Length, _at);
        byte[]? copy = null;
        while (true)
        {
            if (from < Math.Min(_blankUntil, end))
                (copy ??= block.ToArray()).AsSpan((int)(from - _at)..(int)(Math.Min(_blankUntil, end) - _at)).Clear();
            if (!_ranges.TryPeek(out _, out var next) || next >= end)
                return copy ?? block;
            from = Math.Max(next, Math.Max(_at, _blankUntil));
            _blankUntil = Math.Max(_blankUntil, _ranges.Dequeue());
        }
    }

    private void Add(long from, long until)
    {
        if (until > Math.Max(from, _at) && _ranges.Count < MaxRanges)
            _ranges.Enqueue(until, from);
    }

    private void FindAppended(ReadOnlySpan<byte> footer)
    {
        if (footer.EndsWith("8db42d694ccc418790edff439fe026bf"u8) && BinaryPrimitives.ReadUInt32LittleEndian(footer) < _file.Size)
            Add(_file.Size - BinaryPrimitives.ReadUInt32LittleEndian(footer), _file.Size);
    }

    /// <summary>Takes the next bytes, and also finds a signature that began before them.</summary>
    private void FindRecords(ReadOnlySpan<byte> bytes, long at)
    {
        var tail = _tail ?? [];
        byte[] seam = [.. tail, .. bytes[..Math.Min(bytes.Length, Signature - 1)]];
        FindSignatures(seam, at - tail.Length);
        FindSignatures(bytes, at);
        _tail = bytes.Length < Signature ? seam[Math.Max(0, seam.Length - Signature + 1)..] : bytes[^(Signature - 1)..].ToArray();
    }

    /// <summary>Dashcams write records that belong to no track. Those of GoPro (GPMF) are also in a file that has lost its index.</summary>
    private void FindSignatures(ReadOnlySpan<byte> bytes, long at)
    {
        for (var from = 0; bytes[from..].IndexOf("freeGPS "u8) is >= 0 and var found; from += found + 1)
            if (from + found - 4 is >= 0 and var start)
                AddRecord(at + start, BinaryPrimitives.ReadUInt32BigEndian(bytes[start..]));
        for (var from = 0; bytes[from..].IndexOf("DEVC\0"u8) is >= 0 and var found; from += found + 1)
            if (bytes[(from + found)..] is { Length: >= Signature } record && record[8..].StartsWith("DVID"u8))
                AddRecord(at + from + found, 8 + (record[5] * BinaryPrimitives.ReadUInt16BigEndian(record[6..])));
    }

    /// <summary>Its signature stays, because an earlier block can have its beginning.</summary>
    private void AddRecord(long at, long length) => Add(at + Signature, at + Math.Min(length, MaxRecord));
}
