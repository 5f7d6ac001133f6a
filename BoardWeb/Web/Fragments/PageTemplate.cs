using System.Text;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>A compressed page with gaps for what differs between the readers of a <see cref="PageShape"/>.</summary>
public sealed class PageTemplate
{
    /// <summary>A shorter text gets hardly smaller, and starting a compressor costs more than sending it.</summary>
    private const int MinCompressedBytes = 200;

    private readonly List<Item> _items = [];

    /// <summary>The compressed size in bytes.</summary>
    public int Bytes => _items.OfType<Shared>().Sum(item => item.Part.Bytes);

    /// <summary>False if the reader's id or <see cref="PageShape.Private"/> is outside the gaps.</summary>
    public bool IsAnonymous { get; private set; } = true;

    public void Add(GzipPart part) => _items.Add(new Shared(part));

    /// <summary>Adds a gap for <see cref="PageShape.Rows"/>.</summary>
    public void AddRows() => _items.Add(new Rows());

    /// <summary>Adds a gap for <see cref="PageShape.CountOf"/>.</summary>
    public void AddCount(Guid subject) => _items.Add(new Count(subject));

    /// <summary>Adds rendered HTML, with a gap for each own text in it.</summary>
    /// <param name="shape">Null if the page is not shared.</param>
    public void Add(ReadOnlySpan<byte> html, PageShape? shape)
    {
        var own = Array.ConvertAll(shape?.Own ?? [], Encoding.UTF8.GetBytes);
        while (true)
        {
            var (end, found) = (html.Length, -1);
            for (var i = 0; i < own.Length; i++)
                if (html.IndexOf(own[i]) is >= 0 and var at && at < end && own[i].Length > 0)
                    (end, found) = (at, i);
            IsAnonymous &= !Contains(html[..end], shape?.Reader) && !Contains(html[..end], shape?.Private);
            Add(end is > 0 and < MinCompressedBytes ? GzipPart.Store(html[..end]) : GzipPart.Compress(html[..end]));
            if (found < 0)
                return;
            _items.Add(new Own(found));
            html = html[(end + own[found].Length)..];
        }
    }

    /// <summary>The parts of the page of one reader. Their own texts are not compressed, so the size says nothing about tokens.</summary>
    /// <param name="shape">Null if the page is not shared. Then it has no gaps.</param>
    public List<GzipPart> Fill(PageShape? shape, CompressedFragments compressed)
    {
        var parts = new List<GzipPart>(_items.Count + (shape?.Rows.Length ?? 0));
        var texts = new GzipPart?[shape?.Own.Length ?? 0];
        foreach (var item in _items)
            switch (item)
            {
                case Shared shared:
                    parts.Add(shared.Part);
                    break;
                case Own own:
                    parts.Add(texts[own.Index] ??= Store(shape!.Own[own.Index]));
                    break;
                case Count count:
                    if (shape!.CountOf!(count.Subject) is { Length: > 0 } number)
                        parts.Add(Store(number));
                    break;
                default:
                    compressed.AddRows(shape!.Rows, parts);
                    break;
            }
        return parts;

        static GzipPart Store(string html) => GzipPart.Store(Encoding.UTF8.GetBytes(html));
    }

    private static bool Contains(ReadOnlySpan<byte> html, string? text) =>
        text is not null && html.IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private abstract record Item;

    private sealed record Shared(GzipPart Part) : Item;

    private sealed record Own(int Index) : Item;

    private sealed record Count(Guid Subject) : Item;

    private sealed record Rows : Item;
}
