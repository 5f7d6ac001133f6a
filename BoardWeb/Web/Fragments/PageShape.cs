namespace Connect.BoardWeb.Web.Fragments;

/// <summary>Describes a page before it is rendered. Pages with equal keys share a <see cref="PageFrame"/>.</summary>
/// <param name="Key">All values that the views of the page read outside their placeholders and own texts. It is compared by value. Null if
/// no other page can have this frame.</param>
/// <param name="Values">What the views pass to <see cref="Placeholders.PlaceholdersOf"/>, one object of each type.</param>
/// <param name="Own">The HTML of this reader or request, exactly as the views write it. No text of a user can contain it.</param>
public sealed record PageShape(object? Key, object?[] Values, string[] Own)
{
    /// <summary>Texts that belong in placeholders, such as the reader's id. A frame that contains one is not shared.</summary>
    public string?[] Private { get; init; } = [];

    /// <summary>True if others will probably get the same content. Then its parts are compressed once for all of them.</summary>
    public bool IsReadOften { get; init; }
}

/// <summary>A page model whose readers can share one rendering.</summary>
public interface IShapedPage
{
    /// <summary>Null if the views must render this page. Called after the handler, and again after a frame was rendered.</summary>
    ValueTask<PageShape?> ShapeAsync();
}
