using System.Text;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>
/// Compresses a sequence of fragments once for all pages that contain it. The key is the fragments themselves. So a page only gets the text
/// that it has passed, and nothing has to be removed when a post or a permission changes.
/// </summary>
public sealed class CompressedFragments(TimeProvider time)
{
    /// <summary>16 MiB: about 1,000 usual pages of posts.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The size of an entry without its text and the numbers of its fragments.</summary>
    private const int EntryBytes = 200;

    private readonly BoundedCache<SequenceKey<long>, GzipPart> _known = new(MaxBytes, time);
    private readonly SharedWork<SequenceKey<long>, GzipPart> _compressing = new();

    public async ValueTask<GzipPart> OfAsync(HtmlFragment[] fragments, CancellationToken cancel)
    {
        var key = new SequenceKey<long>(Array.ConvertAll(fragments, f => f.Number));
        return _known.Find(key)?.Value ?? await _compressing.RunAsync(key, () => Task.FromResult(Compress(key, fragments)), cancel);
    }

    private GzipPart Compress(SequenceKey<long> key, HtmlFragment[] fragments)
    {
        var text = new byte[fragments.Sum(f => Encoding.UTF8.GetByteCount(f.Html))];
        var at = 0;
        foreach (var fragment in fragments)
            at += Encoding.UTF8.GetBytes(fragment.Html, text.AsSpan(at));
        var part = GzipPart.Compress(text);
        _known.Put(key, part, size: EntryBytes + (sizeof(long) * fragments.Length) + part.Bytes);
        return part;
    }
}
