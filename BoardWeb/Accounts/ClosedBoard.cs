using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http.Extensions;

namespace Connect.BoardWeb.Accounts;

/// <summary>
/// Enforces <see cref="EntrySettings.MembersOnly"/> before any endpoint runs. All addresses are closed unless this type names them, so a
/// new route needs no check of its own.
/// </summary>
public sealed class ClosedBoard(BoardSettingsReader settings, ChangeFeed feed, Sessions sessions)
{
    /// <summary>The key in <c>HttpContext.Items</c> that marks a request which was refused here.</summary>
    public static readonly object RefusedKey = new();

    /// <summary>These addresses, and those below them, show nothing that members wrote.</summary>
    private static readonly PathString[] Open =
    [
        // The ways in.
        "/signin",
        "/signup",
        "/signout",
        "/invite",
        "/reset",
        "/mail",
        "/rules",
        "/language",
        "/scheme",
        "/help",
        // Applicants and banned people keep control of their own account.
        "/account",
        "/api/v1/account",
        "/api/v1/mail",
        "/api/v1/tokens",
        "/api/v1/logins",
        "/api/v1/passkeys",
        // Its key says who reads.
        "/calendar.ics",
        // Browsers and other programs request these without a session.
        "/error",
        "/offline",
        "/manifest.webmanifest",
        ColorSheet.Route,
        ColorSheet.PaletteRoute,
        "/robots.txt",
        "/openapi",
        "/health",
        "/metrics",
    ];

    private bool IsClosed => settings.Current.Entry.MembersOnly;

    /// <summary>Must run after authentication and authorization, and before cached pages are sent.</summary>
    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<ClosedBoard>().RunAsync);

    /// <summary>True if this reader must not get anything that members wrote.</summary>
    public bool Excludes(ClaimsPrincipal reader) => IsClosed && !Identity.IsMember(reader);

    /// <summary>As <see cref="Excludes"/> for a request that stays open, whose user can have been banned or signed out since.</summary>
    public async ValueTask<bool> ExcludesNowAsync(HttpContext context) =>
        IsClosed && Excludes(await sessions.RefreshAsync(context.User, context.RequestAborted));

    private async Task RunAsync(HttpContext context, RequestDelegate next)
    {
        if (!Identity.IsMember(context.User) && context.GetEndpoint() is not null && !IsOpen(context.Request.Path))
        {
            // A node that has not read the settings lately must not take the board for an open one.
            await feed.RecentAsync(context.RequestAborted);
            if (IsClosed && !await HasMembersTokenAsync(context))
            {
                Refuse(context);
                return;
            }
        }
        if (IsClosed)
            context.Response.OnStarting(KeepOutOfProxies, context.Response);
        await next(context);
    }

    private bool IsOpen(PathString path) =>
        Array.Exists(Open, path.StartsWithSegments)
        || path.Value!.StartsWith("/icon-", StringComparison.Ordinal)
        || settings.Current.Look.IsPublic(path.Value);

    /// <summary>Programs read files and feeds with a token, although these are not part of the API.</summary>
    internal static bool TakesToken(HttpContext context) => context.Request.Path.StartsWithSegments("/f") || IsFeed(context);

    private static async Task<bool> HasMembersTokenAsync(HttpContext context) =>
        TakesToken(context)
        && (await context.AuthenticateAsync(Identity.Bearer)).Principal is { } program
        && Identity.IsMember(program)
        && TokenScopes.WhyLacking(program, TokenScopes.Reading) is null;

    private static bool IsFeed(HttpContext context) =>
        context.GetEndpoint() is RouteEndpoint { RoutePattern.RawText: { } route } && LanguageChoice.IsFeed(route);

    /// <summary>The answer depends on the reader and the kind of request, but not on whether the address names something.</summary>
    private static void Refuse(HttpContext context)
    {
        var (request, response, isGuest) = (context.Request, context.Response, Identity.AccountOf(context.User) is null);
        context.Items[RefusedKey] = true;
        if (ErrorResponses.IsForPrograms(context))
        {
            context.Items[ErrorResponses.ReasonKey] = T["MembersOnly"];
            response.StatusCode = isGuest ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden;
            if (isGuest)
                response.Headers.WWWAuthenticate = Identity.Bearer;
        }
        else if (isGuest && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)))
            response.Redirect($"/signin?returnUrl={Uri.EscapeDataString(request.GetEncodedPathAndQuery())}");
        else
            response.StatusCode = StatusCodes.Status403Forbidden; // the error page shows the text of a form
    }

    private static Task KeepOutOfProxies(object response)
    {
        var headers = ((HttpResponse)response).Headers;
        if (headers.CacheControl.ToString() is var rule && rule.StartsWith("public", StringComparison.Ordinal))
            headers.CacheControl = "private" + rule["public".Length..];
        return Task.CompletedTask;
    }
}
