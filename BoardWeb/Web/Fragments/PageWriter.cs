namespace Connect.BoardWeb.Web.Fragments;

/// <summary>Collects one page while its frame is filled.</summary>
/// <param name="compressed">Null to collect plain text in <see cref="Html"/>. Otherwise see <see cref="TakeParts"/>.</param>
public sealed class PageWriter(HttpContext context, PageShape shape, CompressedFragments? compressed = null)
{
    /// <summary>Most pages are smaller.</summary>
    private const int UsualBytes = 128 << 10,
        UsualParts = 32;

    private readonly List<GzipPart> _parts = new(compressed is null ? 0 : UsualParts);

    public HttpContext Context => context;

    public PageShape Shape => shape;

    /// <summary>For what other readers of this page get too.</summary>
    public HtmlBuilder Html { get; } = new(UsualBytes);

    /// <summary>The request, or the one of <see cref="PageShape.Values"/> with this type.</summary>
    public TValue ValueOf<TValue>()
        where TValue : class
    {
        foreach (var each in shape.Values)
            if (each is TValue value)
                return value;
        return context as TValue ?? throw new InvalidOperationException($"The shape of the page has no {typeof(TValue).Name}.");
    }

    /// <summary>Adds short HTML of this reader or request. It gets a part of its own, which is not compressed.</summary>
    public void AddOwn(string html)
    {
        if (compressed is null)
        {
            Html.AddMarkup(html);
            return;
        }
        EndPart();
        if (html.Length == 0)
            return;
        Html.AddMarkup(html);
        _parts.Add(GzipPart.Store(Html.Written.Span));
        Html.Clear();
    }

    /// <summary>Adds fragments that other pages have in the same order.</summary>
    public void Add(HtmlFragment[] fragments)
    {
        if (compressed is null)
        {
            Html.AddAll(fragments);
            return;
        }
        EndPart();
        _parts.Add(compressed.Of(fragments));
    }

    /// <summary>Adds fragments that other pages have in other orders.</summary>
    public void AddRows(HtmlFragment[] rows)
    {
        if (compressed is null)
        {
            Html.AddAll(rows);
            return;
        }
        EndPart();
        compressed.AddRows(rows, _parts);
    }

    /// <summary>Ends a page that is not plain text.</summary>
    public List<GzipPart> TakeParts()
    {
        EndPart();
        return _parts;
    }

    private void EndPart()
    {
        if (!Html.Written.IsEmpty)
            _parts.Add(compressed!.Of(Html.Written.Span));
        Html.Clear();
    }
}
