using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The base class of pages on which people write. What they write is kept until it is posted (docs/drafts.md).</summary>
public abstract class WritingPage(LastWrite lastWrite) : BoardPage(lastWrite)
{
    /// <summary>
    /// The cookie that names the last draft that was posted or discarded, for <c>wwwroot/js/board.js</c>.
    /// </summary>
    private const string PostedCookie = "connect-posted";

    [BindProperty]
    public string? Body { get; set; }

    public string? Preview { get; protected set; }

    /// <summary>The saved draft, which may be empty; null if there is none, and in the answer to a form.</summary>
    protected FormText? Kept { get; private set; }

    /// <summary>The text was not read from the saved draft.</summary>
    protected bool IsTyped { get; set; }

    protected IFormKeeper? Keeper => HttpContext.RequestServices.GetService<IFormKeeper>();

    protected Composer ComposerFor(FormPlace place, string id, string label, int rows) =>
        new(place, id, label, rows, Body, IsTyped || !HttpMethods.IsGet(Request.Method), Kept, Preview);

    /// <summary>Reads the draft of this user. Returns null if there is none, or an empty one.</summary>
    protected async Task<FormText?> FindKeptAsync(FormPlace place, CancellationToken cancel)
    {
        Kept = Me is { } me && Keeper is { } keeper ? await keeper.FindForPageAsync(me, place, cancel) : null;
        return Kept is { IsEmpty: false } ? Kept : null;
    }

    /// <summary>Redirects after the text was saved, and removes its draft.</summary>
    protected async Task<IActionResult> PostedAsync(FormPlace place, string path, WriteResult result, CancellationToken cancel)
    {
        ForgetInBrowser(HttpContext, place);
        return Written(path, Keeper is { } keeper ? await keeper.ForgetAsync(Me!.Value, place, result, cancel) : result);
    }

    /// <summary>Tells the browser to delete its own copy of a draft.</summary>
    internal static void ForgetInBrowser(HttpContext context, FormPlace place) =>
        context.Response.Cookies.Append(
            PostedCookie,
            place.ToString(),
            new()
            {
                SameSite = SameSiteMode.Lax,
                Secure = context.Request.IsHttps,
                MaxAge = TimeSpan.FromDays(1),
                IsEssential = true,
            }
        );
}
