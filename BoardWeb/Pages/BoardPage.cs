using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.Filters;
using Microsoft.AspNetCore.Mvc.RazorPages;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages;

/// <summary>The base class of pages. Users see their own posts after a redirect, and redirects lead only to this board.</summary>
public abstract class BoardPage : PageModel
{
    /// <summary>The query parameter of the redirect if copies are still pending.</summary>
    private const string PendingQuery = "pending";

    /// <summary>The query parameter of the redirect with a <see cref="Confirmation"/>.</summary>
    private const string DoneQuery = "confirm";

    /// <summary>The random key of a form, so that sending it twice saves it once.</summary>
    [BindProperty]
    public string? FormKey { get; set; }

    protected Guid? Me => Identity.AccountOf(User);

    /// <summary>True if users who cannot write on the board can use the forms of this page.</summary>
    protected virtual bool AllowsReadOnlyUsers => false;

    /// <summary>True if guests can use the forms of this page. Otherwise they are asked to sign in.</summary>
    protected virtual bool AllowsGuests => false;

    /// <summary>The form confirms the question of <see cref="MoreReaders"/>.</summary>
    public bool AllowMoreReaders => IsTrue(MoreReaders.Field);

    /// <summary>The form confirms the question of <see cref="Ask"/>.</summary>
    protected bool IsConfirmed => IsTrue(Question.Confirmed);

    /// <summary>The parameter <c>id</c> of an address that requires it to be an id.</summary>
    protected Guid RouteId => Guid.Parse(Route("id"));

    protected LastWrite LastWrite => field ??= HttpContext.RequestServices.GetRequiredService<LastWrite>();

    private ChangeFeed Feed => HttpContext.RequestServices.GetRequiredService<ChangeFeed>();

    public override async Task OnPageHandlerExecutionAsync(PageHandlerExecutingContext context, PageHandlerExecutionDelegate next)
    {
        if (HttpMethods.IsGet(Request.Method) || HttpMethods.IsHead(Request.Method))
        {
            var wroteElsewhere = LastWrite.PositionElsewhere(HttpContext) is not null;
            ViewData["Behind"] = wroteElsewhere && !await LastWrite.HasArrivedAsync(HttpContext);
            Feed.BeginPage(wroteElsewhere ? null : RequestArrival.StepOf(HttpContext, Feed));
            // Also for the layout, which uses only what is in memory.
            if (wroteElsewhere)
                await Feed.CurrentAsync(HttpContext.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        ViewData["Pending"] = Request.Query.ContainsKey(PendingQuery);
        ViewData["Confirmation"] = Confirmations.TextOf(Request.Query[DoneQuery]);
        FormKey ??= Guid.NewGuid().ToString("N");
        if (HttpMethods.IsPost(Request.Method) && Me is null && !AllowsGuests)
            context.Result = Challenge();
        else if (!HttpMethods.IsGet(Request.Method) && !AllowsReadOnlyUsers && User.WhyBarred(Right.Contribute) is { } why)
            context.Result = Refused(why);
        else if (await FindAsync(HttpContext.RequestAborted))
            await HandleAsync(next);
        else
        {
            context.Result = NotFound();
            await MovedTarget.ExplainAsync(HttpContext);
        }
    }

    /// <summary>Reads what the address names, before each handler. If the user cannot see it, the answer is 404.</summary>
    protected virtual Task<bool> FindAsync(CancellationToken cancel) => Task.FromResult(true);

    protected string Route(string parameter) => (string)Request.RouteValues[parameter]!;

    /// <summary>
    /// From now on, this handler and the methods that it calls get topics and channels from memory, as they are at this moment. A handler
    /// that writes must not read them afterwards.
    /// </summary>
    protected void BeginReading() => Feed.BeginPage();

    /// <summary>Redirects after a write, and stores its position for read-your-writes consistency.</summary>
    /// <param name="done">What the next page confirms; null if it shows the result anyway.</param>
    protected IActionResult Written(string path, WriteResult result, Confirmation? done = null)
    {
        Remember(result);
        if (done is not null)
            path = QueryHelpers.AddQueryString(path, DoneQuery, $"{done}");
        return LocalRedirect(result.Satisfied ? path : QueryHelpers.AddQueryString(path, PendingQuery, "1"));
    }

    /// <summary>Redirects after an action that writes no row.</summary>
    protected IActionResult RedirectAfter(string path, Confirmation done) =>
        LocalRedirect(QueryHelpers.AddQueryString(path, DoneQuery, $"{done}"));

    /// <summary>The answer to a form: a redirect, or <see cref="Refused(Refusal)"/>.</summary>
    protected IActionResult Written(string path, Outcome outcome) =>
        outcome.Result is { } result ? Written(path, result) : Refused(outcome.Refusal!);

    /// <summary>For a form that has no place for errors: a redirect, or the error page with the reason.</summary>
    protected IActionResult WrittenOrErrorPage(string path, Outcome outcome) =>
        outcome.Result is { } result ? Written(path, result) : ErrorPage(outcome.Refusal!);

    /// <summary>The reason and the typed text on a page of their own. What was not found gets the answer of all that does not
    /// exist.</summary>
    protected StatusCodeResult ErrorPage(Refusal refusal)
    {
        if (refusal.Status == StatusCodes.Status404NotFound)
            return NotFound();
        HttpContext.Items[ErrorResponses.ReasonKey] = refusal.Reason;
        refusal.SetRetryAfter(Response);
        return StatusCode(refusal.Status);
    }

    /// <summary>Where to go after a decision on a post. It can have closed the last report that let moderators read a
    /// conversation.</summary>
    protected async Task<string> QueueUnlessShownAsync(PostView post, string path, CancellationToken cancel) =>
        await HttpContext.RequestServices.GetRequiredService<ReadAccess>().OfAsync(post.Topic, User, cancel) == Visibility.Absent
            ? "/moderation"
            : path;

    /// <summary>Stores the position of a write, so that the user sees it on other nodes.</summary>
    protected void Remember(WriteResult result) => LastWrite.Remember(HttpContext, result);

    /// <summary>The error page with the status 403. Only without a reason does it say that a permission is missing.</summary>
    protected StatusCodeResult Refused(string? why = null)
    {
        HttpContext.Items[ErrorResponses.ReasonKey] = why;
        return StatusCode(StatusCodes.Status403Forbidden);
    }

    /// <summary>Adds the error of a field to the form, if there is one.</summary>
    protected void AddError(string field, string? fault)
    {
        if (fault is not null)
            ModelState.AddModelError(field, fault);
    }

    /// <summary>Shows the form again with its errors.</summary>
    protected PageResult FormWithErrors(int status = StatusCodes.Status422UnprocessableEntity)
    {
        Response.StatusCode = status;
        return Page();
    }

    /// <summary>The form with its errors, the question about more readers, or an error page if the form is not for this user.</summary>
    protected IActionResult Refused(Refusal refusal)
    {
        if (refusal is { Status: StatusCodes.Status403Forbidden or StatusCodes.Status404NotFound, IsClosed: false })
            return ErrorPage(refusal);
        if (refusal.IsQuestion)
            return Ask(Question.OfMoreReaders(refusal.Reason), refusal.Status);
        foreach (var (field, message) in refusal.Errors)
            ModelState.AddModelError(field, message);
        refusal.SetRetryAfter(Response);
        return FormWithErrors(refusal.Status);
    }

    /// <summary>Asks before something is done that cannot be undone. The form then comes again, with <see cref="IsConfirmed"/>.</summary>
    protected PartialViewResult Ask(Question question, int status = StatusCodes.Status200OK)
    {
        Response.StatusCode = status;
        return Partial("/Pages/Shared/_Question.cshtml", question);
    }

    /// <summary>True if the form was made for another version, so it would destroy something that its sender has not seen.</summary>
    protected bool IsOutdated(string version) =>
        Request.HasFormContentType && Request.Form.TryGetValue(Question.Shown, out var shown) && shown != version;

    /// <summary>The question, unless the form has confirmed it for this <see cref="Question.Version"/>; then null.</summary>
    protected PartialViewResult? AskUnlessConfirmed(Question question) =>
        IsConfirmed && !IsOutdated(question.Version ?? "") ? null : Ask(question);

    /// <summary>The error page for a form that was made for another version.</summary>
    protected StatusCodeResult Outdated() => ErrorPage(Refusal.Conflict(T["ChangedSinceShown"]));

    /// <summary>
    /// The idempotency key of a form. It depends on the content, so a double click posts once, but a changed text is another post.
    /// </summary>
    protected string? KeyOf(params string?[] content) =>
        string.IsNullOrEmpty(FormKey)
            ? null
            : Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', content.Prepend(FormKey)))));

    /// <summary>The return URL if it leads to this board, else the front page.</summary>
    protected string SafeReturn(string? url) => Url.IsLocalUrl(url) ? url! : "/";

    /// <summary>Every form can ask the question of the writer, and pass on the answer.</summary>
    private async Task HandleAsync(PageHandlerExecutionDelegate handler)
    {
        var hasForm = HttpContext.Features.Get<Microsoft.AspNetCore.Http.Features.IFormFeature>()?.Form is not null;
        using var consent = ActorScope.AllowMoreReaders(hasForm && AllowMoreReaders);
        var handled = await handler();
        if (handled.Result is NotFoundResult)
            await MovedTarget.ExplainAsync(HttpContext);
        if (handled.Exception is not NotAllowedException refused)
            return;
        handled.Result = Refused(Refusal.Of(refused));
        handled.ExceptionHandled = true;
    }

    protected bool IsTrue(string field) =>
        Request.HasFormContentType && Request.Form[field].Contains(bool.TrueString, StringComparer.OrdinalIgnoreCase);
}
