using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AspNet.Security.OAuth.Discord;
using AspNet.Security.OAuth.GitHub;
using Connect.BoardWeb.Data.Settings;
using Connect.Node;
using Connect.Node.Decisions;
using Connect.Node.Moving;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OAuth;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>A site that users can sign in with.</summary>
/// <param name="Name">The name in the settings.</param>
/// <param name="Title">The name on the button.</param>
/// <param name="Kind">The protocol: see <see cref="SignInSettings.Kind"/>.</param>
public sealed record SignInProvider(string Name, string Title, string Kind)
{
    /// <summary>The name of the authentication scheme.</summary>
    public string Scheme => $"signin-{Name}";

    public static SignInProvider Of(SignInSettings entry) => new(entry.Name, entry.ShownAs, entry.Kind);
}

/// <summary>
/// The sites that users can sign in with, from the settings. The framework handles the protocols: authorization code with PKCE, state and
/// nonce. The state is in encrypted cookies and URLs, so a sign-in can start on one node and end on another.
/// </summary>
public sealed class SignInProviders(NodeSettings settings, BoardSettingsReader board)
    : IPostConfigureOptions<OpenIdConnectOptions>,
        IPostConfigureOptions<OAuthOptions>
{
    /// <summary>The cookie scheme for an <see cref="ExternalIdentity"/> until its account is known.</summary>
    public const string Scheme = "External";

    /// <summary>The page that the browser returns to.</summary>
    public const string ReturnPath = "/signin/external";

    /// <summary>The deadline for a response of the other site. 5 s.</summary>
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The time that a user has to sign in at the other site, and to choose a name. 10 minutes each.</summary>
    private static readonly TimeSpan SignInTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The maximum size of a response in bytes: keys, a token or a profile.</summary>
    internal const int MaxAnswer = 1 << 20;

    private const string FacebookIssuer = "https://www.facebook.com";

    /// <summary>Accepted signatures: only asymmetric ones, so that only the issuer can sign.</summary>
    private static readonly string[] Signatures = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    public IReadOnlyList<SignInProvider> All => [.. settings.Web.SignIn.Select(SignInProvider.Of)];

    /// <summary>Those with which people can sign in now.</summary>
    public IReadOnlyList<SignInProvider> Accepted =>
        board.Current.Providers is { IsOn: true } rules ? [.. rules.Required.Select(Of).OfType<SignInProvider>()] : All;

    /// <summary>Null if the settings do not have the rule's provider.</summary>
    public SignInProvider? Of(ClaimRule rule) => Array.Find(settings.Web.SignIn, rule.IsFor) is { } entry ? SignInProvider.Of(entry) : null;

    public SignInProvider? Named(string? name) => All.FirstOrDefault(p => p.Name == name);

    /// <summary>The provider of this link is still in the settings, with the site that it had then.</summary>
    public bool Offers(ExternalLogin login) =>
        Array.Exists(settings.Web.SignIn, entry =>
            login.IsImported
                ? entry.Site() == OldProvider.Named(login.Provider)?.Site
                : entry.Name == login.Provider && entry.KeepsLinkFrom(login.LinkedAt)
        );

    /// <summary>The link signs in through a provider that the board requires, or will when that is set up again.</summary>
    public bool IsRequired(ExternalLogin login) =>
        login.IsActive && board.Current.Providers.RequiredOf(login.Provider) is { } rule && (Of(rule) is null || Offers(login));

    /// <summary>Whether an OpenID Connect provider sends its description now. The framework would answer from its cache.</summary>
    public static async Task<bool> AnswersAsync(SignInSettings entry, CancellationToken cancel)
    {
        using var http = new HttpClient(Sockets()) { Timeout = ResponseTimeout, MaxResponseContentBufferSize = MaxAnswer };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("Connect");
        try
        {
            using var site = JsonDocument.Parse(await http.GetStringAsync($"{entry.Site()}/.well-known/openid-configuration", cancel));
            return Text(site, "authorization_endpoint") is not null;
        }
        catch (Exception e) when (!cancel.IsCancellationRequested && (e is JsonException || SignInErrors.IsUnavailable(e)))
        {
            return false;
        }
    }

    /// <summary>The pipeline also needs <see cref="SignInSchemes"/>.</summary>
    public static void Add(IServiceCollection services)
    {
        services
            .AddAuthentication()
            .AddCookie(Scheme, options =>
            {
                options.Cookie.Name = "connect-external";
                options.Cookie.HttpOnly = true;
                options.Cookie.SameSite = SameSiteMode.Lax;
                options.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
                options.Cookie.Path = "/signin";
                options.ExpireTimeSpan = SignInTimeout;
                options.SlidingExpiration = false;
            });
        // The framework's steps come last, because they complete the options.
        services
            .AddSingleton<SignInProviders>()
            .AddSingleton<IPostConfigureOptions<OpenIdConnectOptions>>(p => p.GetRequiredService<SignInProviders>())
            .AddSingleton<IPostConfigureOptions<OpenIdConnectOptions>, OpenIdConnectPostConfigureOptions>()
            .AddTransient<OpenIdConnectHandler>();
        AddOAuth<OAuthOptions, OAuthHandler<OAuthOptions>>(services);
        AddOAuth<GitHubAuthenticationOptions, GitHubAuthenticationHandler>(services);
        AddOAuth<DiscordAuthenticationOptions, DiscordAuthenticationHandler>(services);
        services.AddSingleton<ExternalLogins>().AddSingleton<SignInMethods>().AddSingleton<LinkTokens>().AddSingleton<TrialProofs>();
    }

    public void PostConfigure(string? name, OpenIdConnectOptions options)
    {
        if (EntryOf(name) is { } entry)
            Configure(options, entry, entry.ClientSecret, SignInProvider.Of(entry));
    }

    public void PostConfigure(string? name, OAuthOptions options)
    {
        if (EntryOf(name) is { } entry)
            Configure(options, entry, entry.ClientSecret, SignInProvider.Of(entry));
    }

    private static void AddOAuth<TOptions, THandler>(IServiceCollection services)
        where TOptions : OAuthOptions, new()
        where THandler : OAuthHandler<TOptions> =>
        services
            .AddSingleton<IPostConfigureOptions<TOptions>>(p => p.GetRequiredService<SignInProviders>())
            .AddSingleton<IPostConfigureOptions<TOptions>, OAuthPostConfigureOptions<TOptions, THandler>>()
            .AddTransient<THandler>();

    /// <summary>Null if the provider was removed during this request.</summary>
    private SignInSettings? EntryOf(string? scheme) => Array.Find(settings.Web.SignIn, entry => SignInProvider.Of(entry).Scheme == scheme);

    private static void Configure(OpenIdConnectOptions options, SignInSettings entry, string secret, SignInProvider provider)
    {
        Configure(options, provider, new ClientAuthentication(options) { InnerHandler = Sockets() });
        options.Authority = entry.Authority;
        options.RequireHttpsMetadata = new Uri(entry.Authority).Scheme == Uri.UriSchemeHttps;
        (options.ClientId, options.ClientSecret) = (entry.ClientId, secret);
        // Return by redirect, not by a form post: cookies with SameSite=Lax are sent, also over plain HTTP.
        (options.ResponseType, options.ResponseMode, options.UsePkce) = ("code", "query", true);
        options.Scope.Clear();
        foreach (var scope in entry.Scopes.Length > 0 ? entry.Scopes : ["openid", "profile"])
            options.Scope.Add(scope);
        options.MapInboundClaims = false;
        options.DisableTelemetry = true;
        // Other sites cannot sign users out of the board.
        options.RemoteSignOutPath = options.SignedOutCallbackPath = default;
        options.TokenHandler = new SignedTokenHandler { MapInboundClaims = false };
        options.TokenValidationParameters.ValidAlgorithms = Signatures;
        options.TokenValidationParameters.IssuerValidatorUsingConfiguration = (issuer, token, _, site) =>
            TokenIssuer.Validate(issuer, token, site);
        options.TokenValidationParameters.ClockSkew = TimeSpan.FromMinutes(2);
        options.NonceCookie.SameSite = SameSiteMode.Lax;
        options.NonceCookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        options.Events.OnAccessDenied = context => SignInErrors.SendAsync(context, SignInErrors.Cancelled, provider);
        options.Events.OnRemoteFailure = context => SignInErrors.SendAsync(context, provider);
        options.Events.OnRedirectToIdentityProvider = context => ProviderClaims.AskAsync(context, entry);
        options.Events.OnTokenValidated = async context =>
        {
            var token = context.Principal!;
            if (token.FindFirstValue("iss") is not { Length: > 0 } issuer || token.FindFirstValue("sub") is not { Length: > 0 } subject)
            {
                context.Fail("The token has no issuer or subject.");
                return;
            }
            var userInfo = new Lazy<Task<JsonElement?>>(() => ProviderClaims.UserInfoAsync(context, subject));
            var links = await LinksAsync(context.HttpContext, entry, issuer, subject);
            var who = ExternalIdentity.Of(provider.Name, links, subject, await ProviderClaims.NamesAsync(token, userInfo));
            context.Principal = (await ProviderClaims.JudgeAsync(who, context, entry, userInfo)).ToPrincipal();
        };
    }

    private static void Configure(OAuthOptions options, SignInSettings entry, string secret, SignInProvider provider)
    {
        Configure(options, provider, Sockets());
        (options.AuthorizationEndpoint, options.TokenEndpoint, options.UserInformationEndpoint) = OAuthEndpoints.Of(entry);
        (options.ClientId, options.ClientSecret, options.UsePkce) = (entry.ClientId, secret, true);
        options.Scope.Clear();
        foreach (var scope in entry.Scopes.Length > 0 ? entry.Scopes : ProfileScopes(entry.Kind))
            options.Scope.Add(scope);
        options.Events.OnAccessDenied = context => SignInErrors.SendAsync(context, SignInErrors.Cancelled, provider);
        options.Events.OnRemoteFailure = context => SignInErrors.SendAsync(context, provider);
        if (options is GitHubAuthenticationOptions github)
            github.UserEmailsEndpoint = ""; // the board needs no address
        options.Events.OnCreatingTicket = async context =>
        {
            if (entry.Kind != SignInSettings.Facebook)
            {
                context.Principal = OfProfile(entry, context.User).ToPrincipal();
                return;
            }
            // The proof shows that the token was issued to this application.
            var proof = Convert.ToHexStringLower(
                HMACSHA256.HashData(Encoding.ASCII.GetBytes(secret), Encoding.ASCII.GetBytes(context.AccessToken ?? ""))
            );
            using var request = new HttpRequestMessage(
                HttpMethod.Get,
                QueryHelpers.AddQueryString(
                    options.UserInformationEndpoint,
                    new Dictionary<string, string?> { ["fields"] = "id,name", ["appsecret_proof"] = proof }
                )
            );
            request.Headers.Authorization = new("Bearer", context.AccessToken);
            using var answer = (await context.Backchannel.SendAsync(request, context.HttpContext.RequestAborted)).EnsureSuccessStatusCode();
            using var person = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(context.HttpContext.RequestAborted));
            if (Text(person, "id") is not { Length: > 0 } id)
                throw new AuthenticationFailureException("The profile has no id.");
            var links = await LinksAsync(context.HttpContext, entry, FacebookIssuer, id);
            context.Principal = ExternalIdentity.Of(provider.Name, links, id, Text(person, "name")).ToPrincipal();
        };
    }

    private static Task<string> LinksAsync(HttpContext http, SignInSettings entry, string issuer, string subject) =>
        http.RequestServices.GetRequiredService<ExternalLogins>().IssuerAsync(entry, issuer, subject, http.RequestAborted);

    /// <summary>GitHub shows the public profile without a scope.</summary>
    private static string[] ProfileScopes(string kind) =>
        kind switch
        {
            SignInSettings.Facebook => ["public_profile"],
            SignInSettings.Discord => ["identify"],
            _ => [],
        };

    /// <summary>The person in a profile of GitHub or Discord. Names can pass to other people there, ids cannot.</summary>
    private static ExternalIdentity OfProfile(SignInSettings entry, JsonElement profile) =>
        profile.GetString("id") is { Length: > 0 } id
            ? ExternalIdentity.Of(entry.Name, entry.Site(), id, profile.GetString("login"), profile.GetString("username"))
            : throw new AuthenticationFailureException("The profile has no id.");

    /// <summary>
    /// Requires a signature on every ID token. The framework accepts unsigned tokens from the token endpoint, because TLS proves their
    /// origin. A signature also protects against a proxy that decrypts TLS.
    /// </summary>
    private sealed class SignedTokenHandler : JsonWebTokenHandler
    {
        public override Task<TokenValidationResult> ValidateTokenAsync(string token, TokenValidationParameters validationParameters)
        {
            validationParameters.RequireSignedTokens = true;
            return base.ValidateTokenAsync(token, validationParameters);
        }
    }

    private static string? Text(JsonDocument document, string name) =>
        document.RootElement.ValueKind == JsonValueKind.Object
        && document.RootElement.TryGetProperty(name, out var value)
        && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;

    private static HttpMessageHandler Sockets() =>
        new SocketsHttpHandler { AllowAutoRedirect = false, PooledConnectionLifetime = TimeSpan.FromMinutes(2) }.WrapSocketErrors();

    private static void Configure(RemoteAuthenticationOptions options, SignInProvider provider, HttpMessageHandler backchannel)
    {
        options.SignInScheme = Scheme;
        options.CallbackPath = $"/signin/callback/{provider.Name}";
        options.Backchannel = new(backchannel) { Timeout = ResponseTimeout, MaxResponseContentBufferSize = MaxAnswer };
        options.Backchannel.DefaultRequestHeaders.UserAgent.ParseAdd("Connect");
        options.RemoteAuthenticationTimeout = SignInTimeout;
        options.CorrelationCookie.Name = "connect-signin.";
        options.CorrelationCookie.SameSite = SameSiteMode.Lax;
        options.CorrelationCookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        options.SaveTokens = false;
    }
}
