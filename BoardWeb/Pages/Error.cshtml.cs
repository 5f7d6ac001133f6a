using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages;

/// <summary>The error page: what went wrong and what to do. It uses neither the database nor the key ring.</summary>
[IgnoreAntiforgeryToken]
[ResponseCache(NoStore = true, Location = ResponseCacheLocation.None)]
[Uses(SharedResource.None)]
public sealed class ErrorModel(IWriteState writes) : PageModel
{
    public string Heading { get; private set; } = "";

    /// <summary>Null if the reason of a refusal says all.</summary>
    public string? Advice { get; private set; }

    public string? Detail { get; private set; }

    /// <summary>After how many seconds the browser requests the page again. 5 s: then another server has usually taken over.</summary>
    private const string ReloadAfter = "5";

    /// <summary>What was typed into the form that failed, so that the user can copy it.</summary>
    public RefusedForm? Form { get; private set; }

    /// <summary>What a script shows beside the form that it has sent; null if the user needs this whole page. A form that is too large
    /// may not have been read, so only the browser's own way back has its text.</summary>
    public string? RefusalOfForm =>
        Form is not null && Response.StatusCode is > 401 and < 500 and not 413 && SignInAddress is null && !IsForMembersOnly
            ? Detail ?? Advice
            : null;

    /// <summary>The page that has the refused form; null if the browser does not name it.</summary>
    public string? BackAddress
    {
        get
        {
            if (RefusalOfForm is null || Request.GetTypedHeaders().Referer is not { IsAbsoluteUri: true } page)
                return null;
            var address = page.AbsolutePath + QueryString.Create(QueryHelpers.ParseQuery(page.Query).Where(p => p.Key != "handler"));
            return page.Host == Request.Host.Host && Url.IsLocalUrl(address) ? address : null;
        }
    }

    /// <summary>Where the post or topic of the refused form is now; null unless it is a <see cref="MovedTarget"/>.</summary>
    public string? NewAddress => MovedTarget.AddressIn(HttpContext);

    /// <summary>The address at which a guest signs in and then returns; null if signing in would not help.</summary>
    public string? SignInAddress { get; private set; }

    /// <summary>The reader was refused because they are not a member.</summary>
    public bool IsForMembersOnly => HttpContext.Items.ContainsKey(ClosedBoard.RefusedKey);

    private Exception? Cause => HttpContext.Features.Get<IExceptionHandlerFeature>()?.Error;

    public void OnGet(int? code)
    {
        Explain(code);
        if (code is not null || Response.StatusCode != StatusCodes.Status503ServiceUnavailable)
            return;
        // Only for pages. The answer to a form stays, because it contains the text of the user.
        Response.Headers["Refresh"] = ReloadAfter;
        if (Cause is not NotArrivedException)
            Advice = T["Error503Reloads"];
    }

    public async Task OnPostAsync(int? code)
    {
        Explain(code);
        try
        {
            if (Request.HasFormContentType)
                await Request.ReadFormAsync(HttpContext.RequestAborted);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            // The form is not valid or too large. That may be the reason for this page.
        }
        Form = RefusedForm.Of(HttpContext, []);
    }

    /// <summary>The query of a form names its handler, which a link cannot call.</summary>
    private string RequestedAddress() =>
        HttpContext.Features.Get<IStatusCodeReExecuteFeature>() is { } original
            ? new PathString(original.OriginalPath).ToUriComponent()
                + (HttpMethods.IsGet(Request.Method) ? original.OriginalQueryString : "")
            : "/";

    private void Explain(int? code)
    {
        var status = code ?? Response.StatusCode;
        if (status is < 400 or > 599)
            status = 404; // the page was opened directly
        Response.StatusCode = status;
        ErrorResponses.PrepareRetry(HttpContext, status);
        var reason = HttpContext.Items[ErrorResponses.ReasonKey] as string;
        var cause = reason ?? ErrorResponses.DetailOf(Cause);
        Detail = FailedWrites.Of(HttpContext)?.After(cause) ?? cause;
        // For every 404, so that it does not show whether something private is at this address.
        if ((status == 404 || IsForMembersOnly) && Identity.AccountOf(User) is null)
            SignInAddress = $"/signin?returnUrl={Uri.EscapeDataString(RequestedAddress())}";
        (Heading, Advice) = status switch
        {
            403 when IsForMembersOnly => (T["MembersOnlyTitle"], User.WhyBarred(Right.Contribute) ?? T["MembersOnly"]),
            413 => (T["Error413"], T["Error413Advice"]),
            // A status does not tell a missing right from a locked topic, so only the reason says why.
            _ when reason is not null => (T["ErrorRefused"], null),
            400 => (T["Error400"], T["Error400Advice"]),
            403 => (T["Error403"], T["Error403Advice"]),
            404 when HttpMethods.IsPost(Request.Method) => (T["ErrorRefused"], T["Error404Form"]),
            404 => (T["Error404"], T["Error404Advice"]),
            409 => (T["Error409"], T["Error409Advice"]),
            429 => (T["Error429"], T["Error429Advice", Response.Headers.RetryAfter.ToString()]),
            503 when Cause is NotArrivedException => (T["ErrorNotArrived"], T["ErrorNotArrivedAdvice"]),
            503 when writes.WhyOnlyRead is not null => (T["ErrorReadOnly"], T["ErrorReadOnlyAdvice"]),
            503 => (T["Error503"], T["Error503Advice"]),
            _ => (T["Error500"], T["Error500Advice"]),
        };
    }
}
