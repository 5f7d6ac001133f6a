namespace Connect.BoardWeb.Web.Fragments;

/// <summary>Describes a page before it is rendered. Pages with equal keys differ only in their own texts, rows and counts.</summary>
/// <param name="Key">All values that the views of the page read, except those three. It is compared by value.</param>
/// <param name="Own">The HTML of this reader or request, exactly as the views write it. No text of a user can contain it.</param>
/// <param name="Reader">The reader's id. A page that still contains it without the own texts is not shared.</param>
public sealed record PageShape(object Key, string[] Own, string Reader)
{
    /// <summary>A part of an own text. A page that contains it outside the own texts is not shared.</summary>
    public string? Private { get; init; }

    /// <summary>What the view passes to <see cref="JoinsFragmentsAttribute.InsertRows"/>.</summary>
    public HtmlFragment[] Rows { get; init; } = [];

    /// <summary>What the views pass to <see cref="JoinsFragmentsAttribute.InsertCount"/> for a subject.</summary>
    public Func<Guid, string>? CountOf { get; init; }
}

/// <summary>A page model whose readers can share one rendering.</summary>
public interface IShapedPage
{
    /// <summary>Null if this page is not shared. Called after the handler, and again after rendering.</summary>
    ValueTask<PageShape?> ShapeAsync();
}
