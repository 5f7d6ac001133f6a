using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>Keeps the texts of forms until they are posted. Without such a service, only the browser does.</summary>
public interface IFormKeeper
{
    /// <summary>The kept text, which may be empty; null if there is none. Each page with a form asks, so mostly without a query.</summary>
    Task<FormText?> FindForPageAsync(Guid account, FormPlace place, CancellationToken cancel);

    /// <summary>Replaces the kept text. Null if the new one is too long, or if the account has too many.</summary>
    Task<WriteResult?> KeepAsync(Guid account, FormText text, CancellationToken cancel);

    /// <summary>Removes a text that was posted. If this fails, the text stays, because the post must not fail.</summary>
    /// <returns>The position of the write; of <paramref name="posted"/> if nothing was kept.</returns>
    Task<WriteResult> ForgetAsync(Guid account, FormPlace place, WriteResult posted, CancellationToken cancel);

    /// <summary>What differs between members in its part of a form (<see cref="Web.Fragments.PageShape.Own"/>).</summary>
    string OwnHtml(HttpContext context);
}
