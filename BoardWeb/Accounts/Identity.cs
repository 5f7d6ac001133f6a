using System.Globalization;
using System.Security.Claims;
using System.Text;
using System.Text.Encodings.Web;
using Connect.BoardWeb.Accounts.Passkeys;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;

namespace Connect.BoardWeb.Accounts;

/// <summary>Authentication: browsers with a cookie, programs with a token.</summary>
public static class Identity
{
    /// <summary>The authentication scheme of programs.</summary>
    public const string Bearer = "Bearer";

    /// <summary>The beginning of tokens that belong to a collection of the data service, and to no account.</summary>
    public const string CollectionTokenPrefix = "connectdata_";

    /// <summary>The claim that exempts a user from the limits for posts.</summary>
    public const string Unlimited = "unlimited";

    /// <summary>The claim with the reason why this account cannot write.</summary>
    private const string ReadOnlyClaim = "reads-only";

    /// <summary>The claim of new people who wait for approval.</summary>
    private const string Waiting = "waits";

    /// <summary>The claim with the start of the session, in milliseconds since 1970.</summary>
    private const string Since = "since";

    /// <summary>A user who is not signed in and can see only public content.</summary>
    public static readonly ClaimsPrincipal Guest = new(new ClaimsIdentity());

    /// <summary>The board itself, which can see everything in channels. For content whose readers are checked elsewhere.</summary>
    public static readonly ClaimsPrincipal Staff = new(
        new ClaimsIdentity([new Claim(ClaimTypes.Role, Roles.Administrator)], "board", ClaimTypes.Name, ClaimTypes.Role)
    );

    /// <summary>Moderators and administrators.</summary>
    public static bool MayModerate(ClaimsPrincipal user) => user.IsInRole(Roles.Moderator) || MayAdminister(user);

    /// <summary>Everybody with an account, except new people who wait for approval.</summary>
    public static bool IsMember(ClaimsPrincipal user) => AccountOf(user) is not null && !user.HasClaim(c => c.Type == Waiting);

    public static bool MayAdminister(ClaimsPrincipal user) => user.IsInRole(Roles.Administrator);

    /// <summary>Why this account cannot write, as a message for the user; null if it can.</summary>
    public static string? ReadOnlyReason(ClaimsPrincipal user) => user.FindFirstValue(ReadOnlyClaim);

    /// <summary>The start of the session; null for programs.</summary>
    public static DateTimeOffset? BeganAt(ClaimsPrincipal user) =>
        long.TryParse(user.FindFirstValue(Since), CultureInfo.InvariantCulture, out var milliseconds)
            ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
            : null;

    /// <summary>Creates the content of a session cookie. It is complete, so any node can use it without a query.</summary>
    /// <param name="now">Needed to check whether a ban has ended.</param>
    /// <param name="began">The start of the session; null for programs.</param>
    /// <param name="scopes">The scopes of a token; null if it has all permissions of its account.</param>
    public static ClaimsPrincipal Of(
        AccountView account,
        string scheme,
        DateTimeOffset now,
        DateTimeOffset? began = null,
        bool unlimited = false,
        TokenScopes? scopes = null
    )
    {
        var identity = new ClaimsIdentity(scheme, ClaimTypes.Name, ClaimTypes.Role);
        identity.AddClaim(new(ClaimTypes.NameIdentifier, account.Id.ToString("N")));
        identity.AddClaim(new(ClaimTypes.Name, account.Name));
        identity.AddClaim(new(ClaimTypes.Role, scopes?.RoleOf(account.Role) ?? account.Role));
        foreach (var scope in scopes?.Entries ?? [])
            identity.AddClaim(new(TokenScopes.ClaimType, scope));
        if (SignUpRules.IsWaiting(account))
            identity.AddClaim(new(Waiting, "1"));
        if (unlimited)
            identity.AddClaim(new(Unlimited, "1"));
        if (began is { } at)
            identity.AddClaim(new(Since, at.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture)));
        if (account is { BannedUntil: { } until, Ban: { } ban } && until > now)
            identity.AddClaim(
                new(
                    ReadOnlyClaim,
                    ban.Reason.Length > 0 ? T["BannedBecause", Times.Format(until), ban.Reason] : T["Banned", Times.Format(until)]
                )
            );
        else if (account.Role == Roles.Reader)
            identity.AddClaim(new(ReadOnlyClaim, SignUpRules.IsWaiting(account) ? T["WaitsForApproval"] : T["ReadsOnly"]));
        return new(identity);
    }

    /// <summary>The account's id, or null for a guest.</summary>
    public static Guid? AccountOf(ClaimsPrincipal user) =>
        Guid.TryParseExact(user.FindFirstValue(ClaimTypes.NameIdentifier), "N", out var id) ? id : null;

    /// <summary>The token of a program's request; null if it has none.</summary>
    public static string? TokenOf(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase))
            return header["Bearer ".Length..].Trim();
        // Most HTTP libraries take a password from ~/.netrc, so these clients need no change.
        var basic = new byte[header.Length];
        return
            GalleryCallAttribute.Of(request.HttpContext) is not null
            && header.StartsWith("Basic ", StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64String(header["Basic ".Length..], basic, out var length)
            ? Encoding.UTF8.GetString(basic, 0, length).Split(':', 2)[^1]
            : null;
    }

    public static void AddIdentity(this IServiceCollection services)
    {
        services
            .AddSingleton<KnownBrowsers>()
            .AddSingleton<WrongPasswords>()
            .Configure<PasswordHasherOptions>(o => o.IterationCount = Passwords.Rounds)
            .AddSingleton<Passwords>()
            .AddSingleton<AccountReader>()
            .AddSingleton<AccountCache>()
            .AddHostedService(p => p.GetRequiredService<AccountCache>())
            .AddSingleton<ApiTokens>()
            .AddSingleton<AccountTokens>()
            .AddSingleton<Registration>()
            .AddSingleton<SignUpRules>()
            .AddSingleton<Sessions>()
            .AddSingleton<SessionList>()
            .AddSingleton<SecondFactors>()
            .AddSingleton<FormTickets>()
            .AddSingleton<PasswordResets>()
            .AddSingleton<PasskeyService>()
            .AddSingleton<Avatars>()
            .AddHostedService(p => p.GetRequiredService<Avatars>());
        services
            .AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme)
            .AddCookie(options =>
            {
                options.Cookie.Name = "connect";
                options.Cookie.HttpOnly = true;
                options.Cookie.SameSite = SameSiteMode.Lax;
                options.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
                options.ExpireTimeSpan = TimeSpan.FromDays(14);
                options.SlidingExpiration = true;
                options.LoginPath = "/signin";
                options.AccessDeniedPath = "/error/403";
                options.ReturnUrlParameter = "returnUrl";
                options.Events.OnValidatePrincipal = context =>
                    context.HttpContext.RequestServices.GetRequiredService<Sessions>().ValidateAsync(context);
            })
            .AddScheme<AuthenticationSchemeOptions, BearerHandler>(Bearer, null);
        services
            .AddAuthorizationBuilder()
            .AddPolicy(Bearer, policy =>
                policy.AddAuthenticationSchemes(Bearer).RequireAuthenticatedUser().AddRequirements(new ScopeRequirement())
            );
    }

    /// <summary>Authenticates programs before the rate limiter runs. Authorization would do it later.</summary>
    public static void UseBearerBeforeLimits(this WebApplication app) =>
        app.Use(
            async (context, next) =>
            {
                if (context.Request.Path.StartsWithSegments("/api"))
                {
                    var who = await context.AuthenticateAsync(Bearer);
                    if (who.Failure is not null && context.RequestServices.GetRequiredService<IWriteGate>().Closed is { } closed)
                    {
                        // A node without the ring's data cannot know the token. Report that the node is not ready, instead of an invalid
                        // token.
                        await ErrorResponses.WriteAsync(context, StatusCodes.Status503ServiceUnavailable, closed);
                        return;
                    }
                    context.User = who.Principal ?? new ClaimsPrincipal(new ClaimsIdentity());
                }
                await next(context);
            }
        );

    /// <summary>Reads <c>Authorization: Bearer TOKEN</c>.</summary>
    private sealed class BearerHandler(
        IOptionsMonitor<AuthenticationSchemeOptions> options,
        ILoggerFactory log,
        UrlEncoder encoder,
        ApiTokens tokens
    ) : AuthenticationHandler<AuthenticationSchemeOptions>(options, log, encoder)
    {
        protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            if (TokenOf(Request) is not { } token || token.StartsWith(CollectionTokenPrefix, StringComparison.Ordinal))
                return AuthenticateResult.NoResult();
            return await tokens.OwnerAsync(token, Context.RequestAborted) is { } owner
                ? AuthenticateResult.Success(
                    new(Of(owner.Account, Bearer, TimeProvider.GetUtcNow(), unlimited: owner.Unlimited, scopes: owner.Scopes), Bearer)
                )
                : AuthenticateResult.Fail("This token is not valid.");
        }

        protected override Task HandleChallengeAsync(AuthenticationProperties properties)
        {
            Response.StatusCode = StatusCodes.Status401Unauthorized;
            Response.Headers.WWWAuthenticate = "Bearer";
            return Task.CompletedTask;
        }
    }
}
