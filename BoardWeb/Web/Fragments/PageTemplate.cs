using System.Text;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>A compressed page with gaps for the texts of <see cref="PageShape.Own"/>.</summary>
public sealed class PageTemplate
{
    /// <summary>A compressed part, or the index of an own text.</summary>
    private readonly List<(GzipPart? Part, int Own)> _items = [];

    /// <summary>The compressed size in bytes.</summary>
    public int Bytes => _items.Sum(i => i.Part?.Bytes ?? 0);

    /// <summary>False if the reader's id is outside the gaps.</summary>
    public bool IsAnonymous { get; private set; } = true;

    public void Add(GzipPart part) => _items.Add((part, 0));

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
            IsAnonymous &= shape is null || html[..end].IndexOf(Encoding.UTF8.GetBytes(shape.Reader)) < 0;
            Add(GzipPart.Compress(html[..end]));
            if (found < 0)
                return;
            _items.Add((null, found));
            html = html[(end + own[found].Length)..];
        }
    }

    /// <summary>The parts of the page of one reader. Their own texts are not compressed, so the size says nothing about tokens.</summary>
    public List<GzipPart> Fill(string[] own)
    {
        var parts = Array.ConvertAll(own, text => GzipPart.Store(Encoding.UTF8.GetBytes(text)));
        return _items.ConvertAll(item => item.Part ?? parts[item.Own]);
    }
}
