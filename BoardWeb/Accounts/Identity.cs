using System.Globalization;
using System.Security.Claims;
using System.Text;
using System.Text.Encodings.Web;
using Connect.BoardWeb.Accounts.Passkeys;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Web;
using Connect.BoardWeb.Web.Overload;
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

    /// <summary>The claim of people who are not members. Stored cookies have it.</summary>
    private const string NoMember = "waits";

    /// <summary>The claim of people who are banned or refused.</summary>
    private const string Excluded = "excluded";

    /// <summary>The claims for <see cref="TokenOwner.IsDelegated"/>, <see cref="TokenOwner.IsUnconfirmed"/> and the giver.</summary>
    private const string Delegated = "delegated",
        Unconfirmed = "unconfirmed",
        Giver = "giver";

    /// <summary>The claim for <see cref="TokenOwner.IsTrusted"/>.</summary>
    private const string Trusted = "trusted";

    /// <summary>The claim for each of <see cref="TokenOwner.Sources"/>.</summary>
    internal const string Source = "source";

    /// <summary>The claim with the id of the token.</summary>
    private const string TokenId = "token";

    /// <summary>The claim with the start of the session, in milliseconds since 1970.</summary>
    private const string Since = "since";

    /// <summary>A user who is not signed in and can see only public content.</summary>
    public static readonly ClaimsPrincipal Guest = new(new ClaimsIdentity());

    /// <summary>The board itself, which can see everything in channels. For content whose readers are checked elsewhere.</summary>
    public static readonly ClaimsPrincipal Staff = new(
        new ClaimsIdentity([new Claim(ClaimTypes.Role, Roles.Administrator)], "board", ClaimTypes.Name, ClaimTypes.Role)
    );

    /// <summary>Moderators and administrators.</summary>
    public static bool MayModerate(ClaimsPrincipal user) =>
        user is Person person
            ? person.Role is Roles.Moderator or Roles.Administrator
            : user.IsInRole(Roles.Moderator) || MayAdminister(user);

    /// <inheritdoc cref="Standings.IsMember"/>
    public static bool IsMember(ClaimsPrincipal user) =>
        user is Person person ? person.Standing.IsMember() : AccountOf(user) is not null && !user.HasClaim(NoMember, "1");

    /// <inheritdoc cref="Standings.IsExcluded"/>
    public static bool IsExcluded(ClaimsPrincipal user) =>
        user is Person person ? person.Standing.IsExcluded() : user.HasClaim(Excluded, "1");

    /// <summary>The request has a token that an administrator created for a person (<see cref="Delegation"/>).</summary>
    public static bool IsDelegated(ClaimsPrincipal user) => user is not Person { IsSession: true } && user.HasClaim(Delegated, "1");

    /// <inheritdoc cref="TokenOwner.IsUnconfirmed"/>
    public static bool IsUnconfirmed(ClaimsPrincipal user) => user is not Person { IsSession: true } && user.HasClaim(Unconfirmed, "1");

    /// <summary>The request has a token that an administrator is known to have created, and that the person has not confirmed.</summary>
    public static bool IsLimited(ClaimsPrincipal user) => IsDelegated(user) && !IsUnconfirmed(user) && !user.HasClaim(Trusted, "1");

    /// <summary>The request has a token of a person that somebody else has or may have created. It opens no conversation until the person
    /// confirms it.</summary>
    public static bool MayBeDelegated(ClaimsPrincipal user) => IsLimited(user) || IsUnconfirmed(user);

    /// <summary>The account whose read marks, levels and blocks the request uses; null for guests and limited tokens. Unconfirmed tokens
    /// keep them, because people's own programs have such tokens.</summary>
    public static Guid? ReaderOf(ClaimsPrincipal user) => IsLimited(user) ? null : AccountOf(user);

    /// <summary>The id of the request's token; null if it has none.</summary>
    public static Guid? TokenIdOf(ClaimsPrincipal user) => Guid.TryParse(user.FindFirstValue(TokenId), out var id) ? id : null;

    /// <inheritdoc cref="TokenOwner.Giver"/>
    public static Guid? GiverOf(ClaimsPrincipal user) => Guid.TryParse(user.FindFirstValue(Giver), out var id) ? id : null;

    /// <summary>The account is one of the <see cref="TokenOwner.Sources"/> of the request's token.</summary>
    public static bool HasSource(ClaimsPrincipal user, Guid account) => user.HasClaim(Source, account.ToString("N"));

    /// <summary>Who is responsible for access that this user hands out to another account. For a delegated token, it is its
    /// giver.</summary>
    public static Guid ActorOf(ClaimsPrincipal user, Guid? other) =>
        IsDelegated(user) && GiverOf(user) is { } giver && giver != other ? giver : AccountOf(user)!.Value;

    public static bool MayAdminister(ClaimsPrincipal user) =>
        user is Person person ? person.Role == Roles.Administrator : user.IsInRole(Roles.Administrator);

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
        var (standing, role) = (Standings.Of(account, now), Standings.RoleOf(account, now));
        role = scopes?.RoleOf(role) ?? role;
        identity.AddClaim(new(ClaimTypes.Role, role));
        foreach (var scope in scopes?.Entries ?? [])
            identity.AddClaim(new(TokenScopes.ClaimType, scope));
        if (!standing.IsMember())
            identity.AddClaim(new(NoMember, "1"));
        if (standing.IsExcluded())
            identity.AddClaim(new(Excluded, "1"));
        if (unlimited)
            identity.AddClaim(new(Unlimited, "1"));
        if (began is { } at)
            identity.AddClaim(new(Since, at.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture)));
        if (Standings.WhyNotWrite(account, now) is { } why)
            identity.AddClaim(new(ReadOnlyClaim, why));
        return new Person(identity, account.Id, standing, role) { IsSession = began is not null, MadeOf = account };
    }

    /// <summary>True if this is a session that was made of this account, and that time has not changed since.</summary>
    internal static bool IsMadeOf(ClaimsPrincipal user, AccountView account, DateTimeOffset now) =>
        user is Person { IsSession: true } person
        && ReferenceEquals(person.MadeOf, account)
        && person.Standing == Standings.Of(account, now)
        && ReadOnlyReason(user) is null
        && Standings.WhyNotWrite(account, now) is null;

    private static ClaimsPrincipal Of(TokenOwner owner, DateTimeOffset now)
    {
        var user = Of(owner.Account, Bearer, now, unlimited: owner.Unlimited, scopes: owner.Scopes);
        var identity = (ClaimsIdentity)user.Identity!;
        identity.AddClaim(new(TokenId, owner.Token.ToString("N")));
        if (owner.IsDelegated)
            identity.AddClaim(new(Delegated, "1"));
        if (owner.IsTrusted)
            identity.AddClaim(new(Trusted, "1"));
        if (owner.IsUnconfirmed)
            identity.AddClaim(new(Unconfirmed, "1"));
        if (owner.Giver is { } giver)
            identity.AddClaim(new(Giver, giver.Id.ToString("N")));
        identity.AddClaims(owner.Sources.Select(source => new Claim(Source, source.Id.ToString("N"))));
        return user;
    }

    /// <summary>The account's id, or null for a guest.</summary>
    public static Guid? AccountOf(ClaimsPrincipal user)
    {
        if (user is Person person)
            return person.Account;
        return Guid.TryParseExact(user.FindFirstValue(ClaimTypes.NameIdentifier), "N", out var id) ? id : null;
    }

    /// <summary>The token of a program's request; null if it has none.</summary>
    public static string? TokenOf(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase))
            return header["Bearer ".Length..].Trim();
        // Most HTTP libraries take a password from ~/.netrc, so these clients need no change.
        var basic = new byte[header.Length];
        return
            ForeignCallAttribute.Of(request.HttpContext) is not null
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
            .AddSingleton<AccountLanguages>()
            .AddSingleton<ApiTokens>()
            .AddSingleton<AccountTokens>()
            .AddSingleton<WaysIn>()
            .AddSingleton<RemainingWays>()
            .AddSingleton<TokenCreation>()
            .AddSingleton<OperatorAccess>()
            .AddSingleton<Registration>()
            .AddSingleton<SignUpRules>()
            .AddSingleton<ClosedBoard>()
            .AddSingleton<Sessions>()
            .AddSingleton<SessionList>()
            .AddSingleton<SecondFactors>()
            .AddSingleton<FormTickets>()
            .AddSingleton<PasswordResets>()
            .AddSingleton<PasskeyService>()
            .AddProjection<Avatars>();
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
            .AddOptions<CookieAuthenticationOptions>(CookieAuthenticationDefaults.AuthenticationScheme)
            .PostConfigure<KeyRingRepository>((o, keys) => o.TicketDataFormat = new DecryptedTickets(o.TicketDataFormat, keys));
        FormTokens.Add(services);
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
                    if (who.Failure is not null && context.RequestServices.GetRequiredService<IWriteState>().Closed is { } closed)
                    {
                        // A node without the ring's data cannot know the token. Report that the node is not ready, instead of an invalid
                        // token.
                        await ErrorResponses.WriteAsync(context, StatusCodes.Status503ServiceUnavailable, closed);
                        return;
                    }
                    context.User = who.Principal ?? new ClaimsPrincipal(new ClaimsIdentity());
                }
                else if (TokenOf(context.Request) is not null && ClosedBoard.TakesToken(context))
                {
                    if ((await context.AuthenticateAsync(Bearer)).Succeeded)
                        Ranking.NoteToken(context);
                }
                await next(context);
            }
        );

    /// <summary>Also has the values of the claims that a page asks for dozens of times. Copies have only the claims.</summary>
    private sealed class Person(ClaimsIdentity identity, Guid account, Standing standing, string role) : ClaimsPrincipal(identity)
    {
        public Guid Account => account;

        public Standing Standing => standing;

        public string Role => role;

        /// <summary>It has none of the claims of a token.</summary>
        public bool IsSession { get; init; }

        public required AccountView MadeOf { get; init; }
    }

    /// <summary>Reads <c>Authorization: Bearer TOKEN</c>.</summary>
    private sealed class BearerHandler(
        IOptionsMonitor<AuthenticationSchemeOptions> options,
        ILoggerFactory log,
        UrlEncoder encoder,
        ApiTokens tokens,
        ClientShares shares,
        RequestAdmission admission,
        IChannelModerators moderators
    ) : AuthenticationHandler<AuthenticationSchemeOptions>(options, log, encoder)
    {
        protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            if (Context.Features.Get<Rehearsal>() is { } rehearsal)
                return AuthenticateResult.Success(new(rehearsal.User, Bearer));
            if (TokenOf(Request) is not { } token || token.StartsWith(CollectionTokenPrefix, StringComparison.Ordinal))
                return AuthenticateResult.NoResult();
            var address = LimitedClient.AddressOf(Context.Connection.RemoteIpAddress);
            var sender = new TokenSender(address, () => shares.EnterAsync(SharedResource.Pages, Context))
            {
                EarlyTurnAsync = () => admission.BeginLookUpAsync(Context),
            };
            var owner = await tokens.FindAsync(token, sender, Context.RequestAborted);
            var now = TimeProvider.GetUtcNow();
            if (owner?.IsValidAt(now) == true)
                return AuthenticateResult.Success(new(await moderators.AddToAsync(Of(owner, now), Context.RequestAborted), Bearer));
            if (owner?.IsCutOffAt(now) == true)
                Context.Items[ErrorResponses.ReasonKey] = "This token came through an administrator who is banned, demoted or has left.";
            else if (owner is { Account.IsSuspended: true })
                Context.Items[ErrorResponses.ReasonKey] = T["Ours.Suspended"];
            return AuthenticateResult.Fail("This token is not valid.");
        }

        protected override Task HandleChallengeAsync(AuthenticationProperties properties)
        {
            Response.StatusCode = StatusCodes.Status401Unauthorized;
            Response.Headers.WWWAuthenticate = "Bearer";
            return Task.CompletedTask;
        }
    }
}
