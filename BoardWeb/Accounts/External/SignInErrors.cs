using Connect.BoardWeb.Data;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>Errors of a sign-in at another site: codes for the URL, and their messages.</summary>
public static class SignInErrors
{
    public const string Cancelled = "cancelled",
        Unavailable = "silent",
        Invalid = "void",
        Refused = "refused",
        NotLinked = "not-linked";

    /// <summary>Carries the reason of a refusal to the error page. In the address, any link could put a text on that page.</summary>
    private const string CauseCookie = "connect-signin-cause";

    /// <summary>The maximum length of such a reason in characters. Some sites append a long trace.</summary>
    private const int MaxCause = 300;

    /// <summary>Enough for the redirect, and for a reload.</summary>
    private static readonly TimeSpan CauseLifetime = TimeSpan.FromMinutes(1);

    /// <summary>The message for an error code; null if the code is unknown.</summary>
    public static string? Message(string? fault, string site) =>
        fault switch
        {
            Cancelled => T["SignInCancelled", site],
            Unavailable => T["SignInSilent", site],
            Invalid => T["SignInVoid", site],
            Refused => T["SignInRefused", site],
            NotLinked => T["SignInNotLinked"],
            _ => null,
        };

    /// <summary>Handles an error after the other site has answered.</summary>
    public static Task SendAsync(RemoteFailureContext context, SignInProvider provider)
    {
        if (KeepCause(context.HttpContext, context.Failure, provider))
            return SendAsync(context, Refused, provider, context.Properties);
        var silent = IsUnavailable(context.Failure);
        if (silent)
            context
                .HttpContext.RequestServices.GetRequiredService<ILogger<SignInProviders>>()
                .LogWarning("The sign-in site {Provider} did not answer correctly: {Reason}", provider.Name, context.Failure!.Message);
        return SendAsync(context, silent ? Unavailable : Invalid, provider, context.Properties);
    }

    public static Task SendAsync(AccessDeniedContext context, string fault, SignInProvider provider) =>
        SendAsync(context, fault, provider, context.Properties);

    /// <summary>True if the other site has refused a request of the board. Its reason is then logged and kept for the error page.</summary>
    public static bool KeepCause(HttpContext context, Exception? failure, SignInProvider provider)
    {
        // An invalid grant is a code that is too old or was used before. The user only has to start again.
        if (
            (failure is not OpenIdConnectProtocolException && provider.Kind is not (SignInSettings.GitHub or SignInSettings.Discord))
            || failure?.Data["error"] is not string { Length: > 0 } error
            || error is "invalid_grant" or "bad_verification_code"
        )
            return false;
        // The framework fills in a sentence for a missing description.
        var more = $"{failure.Data["error_description"]}";
        var text = more is "" or "error_description is null" ? error : $"{error}: {more}";
        var cause = UserText.Cut(UserText.OneLine(text), MaxCause);
        context
            .RequestServices.GetRequiredService<ILogger<SignInProviders>>()
            .LogWarning("The sign-in site {Provider} has refused a request: {Reason}", provider.Name, cause);
        context.Response.Cookies.Append(
            CauseCookie,
            cause,
            new()
            {
                HttpOnly = true,
                SameSite = SameSiteMode.Lax,
                Secure = context.Request.IsHttps,
                Path = SignInProviders.ReturnPath,
                MaxAge = CauseLifetime,
            }
        );
        return true;
    }

    /// <summary>The reason from <see cref="KeepCause"/>; null if there is none.</summary>
    public static string? CauseOf(HttpRequest request) => request.Cookies[CauseCookie];

    /// <summary>True if the other site did not answer or its answer was invalid. This is not the user's error.</summary>
    public static bool IsUnavailable(Exception? failure) =>
        failure is HttpRequestException or OperationCanceledException or IOException or TimeoutException
        || (failure is InvalidOperationException { InnerException: not null })
        || (failure?.InnerException is { } inner && IsUnavailable(inner));

    /// <summary>The error page, with the return address from the encrypted state.</summary>
    public static string AddressOf(string fault, SignInProvider provider, string? address = null) =>
        QueryHelpers.AddQueryString(
            address ?? SignInProviders.ReturnPath,
            new Dictionary<string, string?> { ["problem"] = fault, ["site"] = provider.Name }
        );

    private static Task SendAsync<T>(
        HandleRequestContext<T> context,
        string fault,
        SignInProvider provider,
        AuthenticationProperties? properties
    )
        where T : AuthenticationSchemeOptions
    {
        context.Response.Redirect(AddressOf(fault, provider, properties?.RedirectUri));
        context.HandleResponse();
        return Task.CompletedTask;
    }
}
