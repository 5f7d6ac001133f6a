using System.IO.Hashing;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>
/// Compresses the parts of pages once for all pages that contain them. The key is the content itself. So a page only gets the text that it
/// has passed, and nothing has to be removed when a post or a permission changes.
/// </summary>
public sealed class CompressedFragments
{
    /// <summary>16 MiB: about 1,000 usual pages of posts.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The size of an entry without its text, with the numbers of a page of fragments.</summary>
    private const int EntryBytes = 800;

    /// <summary>8 MiB: about 15,000 rows, and the size of each without its text.</summary>
    private const int MaxRowBytes = 8 << 20,
        RowBytes = 200;

    /// <summary>12 MiB: the texts around the posts of about 800 pages.</summary>
    private const int MaxTextBytes = 12 << 20;

    /// <summary>A shorter text gets hardly smaller.</summary>
    private const int MinCompressedBytes = 200;

    private readonly Cache<ulong, (byte[] Text, GzipPart Part)> _texts = new(MaxTextBytes)
    {
        SizeOf = known => RowBytes + known.Text.Length + known.Part.Bytes,
    };

    private readonly Cache<SequenceKey<long>, GzipPart> _known = new(MaxBytes) { SizeOf = part => EntryBytes + part.Bytes };
    private readonly Cache<(long Earlier, long Row), GzipPart> _rows = new(MaxRowBytes) { SizeOf = part => RowBytes + part.Bytes };

    private readonly Lock[] _gates = [.. Enumerable.Range(0, 16).Select(_ => new Lock())];

    public GzipPart Of(HtmlFragment[] fragments)
    {
        var key = new SequenceKey<long>(Array.ConvertAll(fragments, fragment => fragment.Number));
        if (_known.TryGet(key, out var part))
            return part;
        // After a reply, all readers of the topic ask at once.
        lock (_gates[(uint)key.GetHashCode() % _gates.Length])
            if (!_known.TryGet(key, out part))
                _known.Put(key, part = Compress(fragments));
        return part;
    }

    public GzipPart Of(ReadOnlySpan<byte> text)
    {
        var key = XxHash3.HashToUInt64(text);
        if (_texts.TryGet(key, out var known) && text.SequenceEqual(known.Text))
            return known.Part;
        var part = text.Length < MinCompressedBytes ? GzipPart.Store(text) : GzipPart.Compress(text);
        _texts.Put(key, (text.ToArray(), part));
        return part;
    }

    /// <summary>Adds a part for each row. Few readers have the same list, but many have the same two rows after each other. So each row
    /// refers only to the one before it, which has most of its markup.</summary>
    public void AddRows(HtmlFragment[] rows, List<GzipPart> parts)
    {
        HtmlFragment? earlier = null;
        foreach (var row in rows)
        {
            var key = (earlier?.Number ?? 0, row.Number);
            if (!_rows.TryGet(key, out var part))
                _rows.Put(key, part = GzipPart.CompressAfter(earlier is null ? [] : earlier.Utf8, row.Utf8));
            parts.Add(part);
            earlier = row;
        }
    }

    private static GzipPart Compress(HtmlFragment[] fragments)
    {
        var text = new HtmlBuilder(fragments.Sum(fragment => fragment.Utf8.Length));
        text.AddAll(fragments);
        var part = GzipPart.Compress(text.Written.Span);
        text.Clear();
        return part;
    }
}
