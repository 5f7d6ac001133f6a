using System.Buffers;
using System.Text;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>What the views have rendered for a <see cref="PageShape"/>: markup in UTF-8, and the placeholders in it. Immutable.</summary>
public sealed class PageFrame
{
    /// <summary>Markup, and the placeholder after it. The last one has none.</summary>
    private readonly List<(byte[] Markup, Action<PageWriter>? Placeholder)> _pieces = [];

    /// <param name="html">The output of the views.</param>
    /// <param name="placeholders">Those that the views have asked for.</param>
    /// <param name="own">As <see cref="PageShape.Own"/>. Each of these texts becomes a placeholder too.</param>
    public PageFrame(ReadOnlySpan<byte> html, PlaceholderList placeholders, string[] own)
    {
        var texts = Array.ConvertAll(own, Encoding.UTF8.GetBytes);
        while (true)
        {
            var (start, length, placeholder) = placeholders.FirstIn(html);
            for (var i = 0; i < texts.Length; i++)
                if (texts[i].Length > 0 && html[..start].IndexOf(texts[i]) is >= 0 and var at)
                    (start, length, placeholder) = (at, texts[i].Length, OwnText(i));
            _pieces.Add((html[..start].ToArray(), placeholder));
            if (placeholder is null)
                return;
            html = html[(start + length)..];
        }
    }

    /// <summary>The size of the markup.</summary>
    public int Bytes => _pieces.Sum(piece => piece.Markup.Length);

    /// <summary>True if the markup outside the placeholders has this text.</summary>
    public bool Contains(string text)
    {
        var wanted = Encoding.UTF8.GetBytes(text);
        return _pieces.Exists(piece => piece.Markup.AsSpan().IndexOf(wanted) >= 0);
    }

    public void Fill(PageWriter page)
    {
        foreach (var (markup, placeholder) in _pieces)
        {
            page.Html.Write(markup);
            placeholder?.Invoke(page);
        }
    }

    private static Action<PageWriter> OwnText(int index) => page => page.AddOwn(page.Shape.Own[index]);
}
