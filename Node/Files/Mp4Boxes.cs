using System.Text;

namespace Connect.Node.Files;

/// <summary>A box, with the offsets of its header, its content and its end in the file.</summary>
internal sealed record Mp4Box(string Type, long Start, long Content, long End);

/// <summary>Reads the boxes of an MP4 or MOV file (ISO 14496-12) in any order. What a damaged file lacks is empty or 0.</summary>
/// <param name="read">Gets an offset and a number of bytes, which lie within the file.</param>
internal sealed class Mp4Boxes(long size, Func<long, int, Task<byte[]>> read)
{
    /// <summary>8 MiB: a table with two million samples.</summary>
    private const int MaxBytes = 8 << 20;

    /// <summary>Many hours of video in fragments of a second.</summary>
    private const int MaxBoxes = 500_000;

    private const int Header = 8,
        LongHeader = 16;

    private byte[] _window = [];
    private long _windowAt;
    private int _boxes;

    /// <summary>The bytes that may still be read. Only an index that leads back and forth without end needs more.</summary>
    private long _allowed = 4 * (size + MaxBytes);

    public long Size => size;

    /// <summary>An unsigned number in big-endian order. One of eight bytes can overflow.</summary>
    public static long NumberIn(ReadOnlyMemory<byte> bytes, long at, int length = 4)
    {
        var number = 0L;
        if (at + length <= bytes.Length)
            foreach (var each in bytes.Span.Slice((int)at, length))
                number = (number << 8) | each;
        return number;
    }

    public static string TypeIn(ReadOnlyMemory<byte> bytes, int at) =>
        at + 4 <= bytes.Length ? Encoding.Latin1.GetString(bytes.Span.Slice(at, 4)) : "";

    /// <summary>At most <see cref="MaxBytes"/>. It reads whole parts, because neighbouring boxes are wanted next.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> BytesAsync(long from, long until)
    {
        if (from < 0 || from >= Math.Min(until, size))
            return default;
        until = Math.Min(Math.Min(until, size), from + MaxBytes);
        if (from < _windowAt || until > _windowAt + _window.Length)
        {
            var start = from / FileRules.PartBytes * FileRules.PartBytes;
            var end = Math.Min(size, (long)FileRules.PartsOf(until) * FileRules.PartBytes);
            if ((_allowed -= end - start) < 0)
                return default;
            _window = await read(start, (int)(end - start));
            _windowAt = start;
        }
        return _window.AsMemory((int)(from - _windowAt), (int)(until - from));
    }

    public async ValueTask<ReadOnlyMemory<byte>> ContentAsync(Mp4Box? box) =>
        box is null ? default : await BytesAsync(box.Content, box.End);

    /// <summary>Null if no box begins there. One that is too long ends with its parent.</summary>
    public async ValueTask<Mp4Box?> AtAsync(long at, long end)
    {
        var header = await BytesAsync(at, Math.Min(at + LongHeader, end));
        var (length, used) = NumberIn(header, 0) switch
        {
            0 => (end - at, Header),
            1 => (NumberIn(header, Header, 8), LongHeader),
            var given => (given, Header),
        };
        return header.Length < used || length < used || ++_boxes > MaxBoxes
            ? null
            : new(TypeIn(header, 4), at, at + used, at + Math.Min(length, end - at));
    }

    /// <summary>The boxes in a box by their types, each in the order of the file.</summary>
    public async ValueTask<ILookup<string, Mp4Box>> InAsync(Mp4Box? parent)
    {
        List<Mp4Box> boxes = [];
        while (parent is not null && await AtAsync(boxes.Count == 0 ? parent.Content : boxes[^1].End, parent.End) is { } box)
            boxes.Add(box);
        return boxes.ToLookup(box => box.Type);
    }
}
