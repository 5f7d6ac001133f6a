using System.Net.Mime;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The base class of pages on which people write. What they write is kept until it is posted (docs/use/drafts.md).</summary>
public abstract class WritingPage : BoardPage
{
    /// <summary>
    /// The cookie that names the last draft that was posted or discarded, for <c>wwwroot/js/board.js</c>.
    /// </summary>
    private const string PostedCookie = "connect-posted";

    /// <summary>The place of a form that starts empty, beside the author's other drafts.</summary>
    private FormPlace? _fresh;

    [BindProperty]
    public string? Body { get; set; }

    public string? Preview { get; private set; }

    /// <summary>The saved draft, which may be empty; null if there is none, and in the answer to a form.</summary>
    protected FormText? Kept { get; private set; }

    /// <summary>The text was not read from the saved draft.</summary>
    protected bool IsTyped { get; set; }

    /// <summary>The saved text that the form changes; null for a new one.</summary>
    protected virtual string? EditedBody => null;

    protected IFormKeeper? Keeper => HttpContext.RequestServices.GetService<IFormKeeper>();

    /// <summary>False also for the other forms of a page, whose answers must leave the draft as it is.</summary>
    private bool SendsBody => HttpMethods.IsPost(Request.Method) && Request.HasFormContentType && Request.Form.ContainsKey(nameof(Body));

    protected Composer ComposerFor(FormPlace place, string id, string label, int rows) =>
        new(DraftOf(place), id, label, rows, Body, IsTyped || SendsBody, Kept, Preview);

    /// <summary>Reads the draft of this user. Returns null if there is none, or an empty one.</summary>
    protected async Task<FormText?> FindKeptAsync(FormPlace place, CancellationToken cancel)
    {
        Kept = Me is { } me && Keeper is { } keeper ? await keeper.FindForPageAsync(me, DraftOf(place), cancel) : null;
        if (Kept is not { IsEmpty: false } && place.HasKeys && !Request.Query.ContainsKey(FormPlace.Query))
            (_fresh, Kept) = (place.WithNewKey(), null);
        return Kept is { IsEmpty: false } ? Kept : null;
    }

    /// <summary>The address of the topic that another one was merged into. Its form shows the reply that the user had begun.</summary>
    /// <param name="reply">The place of a reply to the merged topic.</param>
    protected async Task<string> WithDraftAsync(string address, FormPlace reply, CancellationToken cancel) =>
        await FindKeptAsync(reply, cancel) is { } draft
            ? QueryHelpers.AddQueryString(address, FormPlace.Query, draft.Place.Subject)
            : address;

    /// <summary>Stores the files of the form and adds them to the text. Then makes the preview, if the form asks for one.</summary>
    protected async Task PrepareBodyAsync(List<IFormFile>? files, string? preview, CancellationToken cancel)
    {
        // Browsers send each line break as CR LF.
        if (EditedBody?.Contains('\r', StringComparison.Ordinal) == false)
            Body = Body?.Replace("\r\n", "\n", StringComparison.Ordinal);
        Body = TypedNumbers.Keep(Body, EditedBody, HttpContext.RequestServices.GetRequiredService<BoardSettings>().HasFormulas);
        Body = await HttpContext.RequestServices.GetRequiredService<FormFiles>().AddAsync(Body, files, User, ModelState, cancel);
        var services = HttpContext.RequestServices;
        if (preview is not null && await services.GetRequiredService<Posting>().PreviewAsync(User, Body, cancel) is { } html)
            Preview = await services.GetRequiredService<TopicLinks>().AddToAsync(html, null, User, Request.Host.Host, cancel);
    }

    /// <summary>Redirects after the text was saved, and removes its draft. A script gets a <see cref="PostedAnswer"/>.</summary>
    protected async Task<IActionResult> PostedAsync(
        FormPlace place,
        string path,
        WriteResult result,
        CancellationToken cancel,
        Confirmation? done = null
    )
    {
        place = DraftOf(place);
        ForgetInBrowser(HttpContext, place);
        var next = Written(path, Keeper is { } keeper ? await keeper.ForgetAsync(Me!.Value, place, result, cancel) : result, done);
        return Request.Headers.Accept == MediaTypeNames.Application.Json && next is LocalRedirectResult { Url: var address }
            ? new JsonResult(new PostedAnswer(address))
            : next;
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

    /// <summary>The place of the draft that this request names for a form; the form's own if it names none.</summary>
    private FormPlace DraftOf(FormPlace form)
    {
        var name = Request.Query[FormPlace.Query];
        string? named = form.HasKeys ? $"{form}.{name}" : $"{FormPlace.Reply}-{name}";
        if (HttpMethods.IsPost(Request.Method) && Request.HasFormContentType)
            named = Request.Form[nameof(Composer.Place)];
        return _fresh ?? (FormPlace.Parse(named) is { } place && place.Kind == form.Kind ? place : form);
    }
}
