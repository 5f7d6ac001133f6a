using System.Net;
using System.Text;
using Connect.BoardWeb.Languages;
using Microsoft.AspNetCore.Http.Extensions;

namespace Connect.BoardWeb.Web.Overload;

/// <summary>The answer for a guest who is turned away. It needs no view, no compression and no further request.</summary>
internal static class BusyPage
{
    /// <summary>A parameter of its link to the sign-in, which must work in a crowd.</summary>
    public const string Mark = "busy";

    /// <summary>In seconds. HAProxy remembers the address for as long as a guest is asked to wait.</summary>
    private const string GuestsReturnAfter = "5",
        CrawlersReturnAfter = "60";

    public static Task SendAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        response.Clear();
        response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        response.Headers[AdmissionPipeline.Header] = "turned-away";
        response.Headers.RetryAfter = Ticket.Of(context).Rank == Rank.Crawler ? CrawlersReturnAfter : GuestsReturnAfter;
        if (ErrorResponses.IsForPrograms(context))
            return ErrorResponses.WriteAsync(context, response.StatusCode, T["NodeTooManyRequests"]);
        var reloads = HttpMethods.IsGet(request.Method);
        if (reloads)
            response.Headers["Refresh"] = response.Headers.RetryAfter;
        var signIn = $"/signin?returnUrl={Uri.EscapeDataString(request.GetEncodedPathAndQuery())}&amp;{Mark}=1";
        var page = Encoding.UTF8.GetBytes(Html(reloads ? T["Busy.Advice"] : T["NodeTooManyRequests"], signIn));
        response.ContentType = "text/html; charset=utf-8";
        response.ContentLength = page.Length;
        return response.Body.WriteAsync(page).AsTask();
    }

    private static string Html(string advice, string signIn) =>
        $"""
            <!DOCTYPE html>
            <html lang="{Language.Current}" dir="{Language.InUse.Direction}">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>{Encoded(T["Busy.Title"])}</title>
            <h1>{Encoded(T["Busy.Title"])}</h1>
            <p>{Encoded(advice)}</p>
            <p><a rel="nofollow" href="{signIn}">{Encoded(T["SignIn"])}</a></p>
            """;

    private static string Encoded(string text) => WebUtility.HtmlEncode(text);
}
