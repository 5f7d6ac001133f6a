using Connect.BoardWeb.Data.KeyRing;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.Extensions.Options;

namespace Connect.BoardWeb.Accounts;

/// <summary>The framework's antiforgery service with <see cref="ReusedTokens{TKey}"/> for the pages of members. Checks are not
/// changed.</summary>
internal sealed class FormTokens(IAntiforgery inner, AntiforgeryOptions options, KeyRingRepository keys, TimeProvider time) : IAntiforgery
{
    /// <summary>Real cookies are shorter. Longer ones are not kept in memory.</summary>
    private const int MaxCookieLength = 300;

    private readonly ReusedTokens<(Guid Account, string Cookie)> _tokens = new(keys, time);

    public static void Add(IServiceCollection services)
    {
        var framework = services.AddAntiforgery().Last(service => service.ServiceType == typeof(IAntiforgery)).ImplementationType!;
        services
            .AddSingleton(framework)
            .AddSingleton<IAntiforgery>(p => new FormTokens(
                (IAntiforgery)p.GetRequiredService(framework),
                p.GetRequiredService<IOptions<AntiforgeryOptions>>().Value,
                p.GetRequiredService<KeyRingRepository>(),
                p.GetRequiredService<TimeProvider>()
            ));
    }

    public AntiforgeryTokenSet GetAndStoreTokens(HttpContext httpContext)
    {
        if (
            !HttpMethods.IsGet(httpContext.Request.Method)
            || Identity.AccountOf(httpContext.User) is not { } account
            || httpContext.Request.Cookies[options.Cookie.Name!] is not { Length: <= MaxCookieLength } cookie
        )
            return inner.GetAndStoreTokens(httpContext);
        // All forms of a page have the same token.
        if (httpContext.Items[this] is not AntiforgeryTokenSet tokens)
            httpContext.Items[this] = tokens = TokensOf(httpContext, account, cookie);
        return tokens;
    }

    public AntiforgeryTokenSet GetTokens(HttpContext httpContext) => inner.GetTokens(httpContext);

    public Task<bool> IsRequestValidAsync(HttpContext httpContext) => inner.IsRequestValidAsync(httpContext);

    public Task ValidateRequestAsync(HttpContext httpContext) => inner.ValidateRequestAsync(httpContext);

    public void SetCookieTokenAndHeader(HttpContext httpContext) => inner.SetCookieTokenAndHeader(httpContext);

    private AntiforgeryTokenSet TokensOf(HttpContext context, Guid account, string cookie)
    {
        if (keys.HasKeyOf(cookie) && _tokens.Take((account, cookie)) is { } known)
        {
            if (!context.Response.HasStarted)
                (context.Response.Headers.CacheControl, context.Response.Headers.Pragma) = ("no-cache, no-store", "no-cache");
            return new(known, null, options.FormFieldName, options.HeaderName);
        }
        var tokens = inner.GetAndStoreTokens(context);
        // Otherwise the cookie was not valid, and the token belongs to a new one.
        if (tokens.CookieToken is null)
            _tokens.Keep((account, cookie), tokens.RequestToken!);
        return tokens;
    }
}
