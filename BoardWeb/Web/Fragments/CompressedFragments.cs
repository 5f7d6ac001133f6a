using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>
/// Compresses a sequence of fragments once for all pages that contain it. The key is the fragments themselves. So a page only gets the text
/// that it has passed, and nothing has to be removed when a post or a permission changes.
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

    private readonly Cache<SequenceKey<long>, GzipPart> _known = new(MaxBytes) { SizeOf = part => EntryBytes + part.Bytes };
    private readonly Cache<(long Earlier, long Row), GzipPart> _rows = new(MaxRowBytes) { SizeOf = part => RowBytes + part.Bytes };

    public ValueTask<GzipPart> OfAsync(HtmlFragment[] fragments, CancellationToken cancel) =>
        _known.GetAsync(new(Array.ConvertAll(fragments, f => f.Number)), () => Task.FromResult(Compress(fragments)), cancel);

    /// <summary>Adds a part for each row. Few readers have the same list, but many have the same two rows after each other. So each row
    /// refers only to the one before it, which has most of its markup.</summary>
    public void AddRows(HtmlFragment[] rows, List<GzipPart> parts)
    {
        HtmlFragment? earlier = null;
        foreach (var row in rows)
        {
            var key = (earlier?.Number ?? 0, row.Number);
            if (!_rows.TryGet(key, out var part))
                _rows.Put(
                    key,
                    part = GzipPart.CompressAfter(Encoding.UTF8.GetBytes(earlier?.Html ?? ""), Encoding.UTF8.GetBytes(row.Html))
                );
            parts.Add(part);
            earlier = row;
        }
    }

    private static GzipPart Compress(HtmlFragment[] fragments)
    {
        using var text = new PageBuffer();
        text.Write(fragments);
        return GzipPart.Compress(text.Written.Span);
    }
}
