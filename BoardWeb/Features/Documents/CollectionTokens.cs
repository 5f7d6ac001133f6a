using System.Buffers.Text;
using System.Security.Claims;
using System.Security.Cryptography;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Web.Overload;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>What a token of a collection can do.</summary>
/// <param name="Label">What it is for.</param>
/// <param name="Write">It can also put, delete and clear.</param>
/// <param name="Unlimited">The limits of a client do not apply.</param>
public sealed record CollectionGrant(string Label, bool Write = false, bool Unlimited = false);

/// <summary>Tokens that belong to one collection and to no account. They work nowhere else. Only their SHA-256 hashes are stored, as the
/// keys of documents. They are not cached, so a revocation counts at once.</summary>
public sealed class CollectionTokens(DocumentStore store, AccountCache accounts, DocumentFiles files)
{
    /// <summary>The tokens of a collection are in the collection with this prefix and its name.</summary>
    public const string Prefix = "tokens:";

    /// <summary>The route parameter of the endpoints that accept such tokens.</summary>
    public const string RouteValue = "collection";

    private const string ScopeClaim = "collection-scope";

    private const int MaxRemembered = 10_000;

    /// <summary>The queries for these tokens wait for no turn. It gives no rights.</summary>
    private readonly Cache<string, bool> _wereRight = new(MaxRemembered);

    /// <summary><c>read</c> or <c>write</c>; null if the request has no valid token of the collection in its address, or of one
    /// that shows the requested file.</summary>
    public static string? ScopeOf(ClaimsPrincipal user) => user.FindFirstValue(ScopeClaim);

    /// <summary>Authenticates such tokens. Must run after routing and before the rate limiter.</summary>
    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<CollectionTokens>().AuthenticateAsync);

    /// <returns>The token, which is shown only once, and its id.</returns>
    public async Task<(string Token, string Id, WriteResult Result)> CreateAsync(
        string collection,
        CollectionGrant grant,
        Guid by,
        CancellationToken cancel
    )
    {
        var token = Identity.CollectionTokenPrefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));
        return (token, IdOf(token), (await store.WriteAsync(new(Prefix + collection, IdOf(token), by, grant), cancel)).Result!);
    }

    public Task<DocumentPage> ListAsync(string collection, DocumentQuery query, CancellationToken cancel) =>
        store.ListAsync(Prefix + collection, query, cancel);

    /// <summary>Null if there is no such token.</summary>
    public async Task<WriteResult?> RevokeAsync(string collection, string id, Guid by, CancellationToken cancel) =>
        (await store.WriteAsync(new(Prefix + collection, id, by, null) { If = token => token is not null }, cancel)).Result;

    private static string IdOf(string token) => Convert.ToHexStringLower(ApiTokens.HashOf(token));

    private Task AuthenticateAsync(HttpContext context, RequestDelegate next) =>
        Identity.TokenOf(context.Request) is { } token && token.StartsWith(Identity.CollectionTokenPrefix, StringComparison.Ordinal)
            ? WithTokenAsync(token, context, next)
            : next(context);

    private async Task WithTokenAsync(string token, HttpContext context, RequestDelegate next)
    {
        var (id, admission) = (IdOf(token), context.RequestServices.GetRequiredService<RequestAdmission>());
        var wasRight = _wereRight.TryGet(id, out _);
        using (wasRight ? null : await admission.BeginLookUpAsync(context))
            foreach (var collection in await CollectionsOfAsync(context))
                context.User = await UserAsync(collection, token, context.RequestAborted) ?? context.User;
        if (!wasRight && ScopeOf(context.User) is not null)
            _wereRight.Put(id, true);
        await next(context);
    }

    private async Task<List<string>> CollectionsOfAsync(HttpContext context)
    {
        if (context.GetRouteValue(RouteValue) is string collection)
            return [collection];
        return
            context.Request.Path.StartsWithSegments("/f")
            && context.Request.RouteValues.ContainsKey("name")
            && Guid.TryParse(context.GetRouteValue("id") as string, out var file)
            ? await files.CollectionsAsync(file, context.RequestAborted)
            : [];
    }

    private async Task<ClaimsPrincipal?> UserAsync(string collection, string token, CancellationToken cancel)
    {
        if (
            await store.FindAsync(Prefix + collection, IdOf(token), cancel) is not { } stored
            || stored.As<CollectionGrant>() is not { } grant
            || !await accounts.BacksAsync(stored.Author, stored.Revision, Roles.Reader, cancel)
        )
            return null;
        // The token counts as an account for limits, and as the author of its revisions.
        var identity = new ClaimsIdentity(Identity.Bearer);
        identity.AddClaim(new(ClaimTypes.NameIdentifier, stored.Revision.ToString("N")));
        identity.AddClaim(new(ScopeClaim, grant.Write ? TokenScopes.Writing : TokenScopes.Reading));
        if (grant.Unlimited)
            identity.AddClaim(new(Identity.Unlimited, "1"));
        return new(identity);
    }
}
