using System.Globalization;
using System.Security.Claims;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Microsoft.AspNetCore.Authorization;

namespace Connect.BoardWeb.Accounts;

/// <summary>The scopes of a token, and until when it is valid. A token never has more permissions than its account.</summary>
public sealed class TokenScopes
{
    /// <summary>Read everything that the account can read; write as a member.</summary>
    public const string Reading = "read",
        Writing = "write";

    /// <summary>
    /// The permissions of moderators; the permissions of administrators, which include those of moderators and the management of tokens.
    /// </summary>
    public const string Moderate = "moderate",
        Administer = "administer";

    /// <summary>The claim type of a scope. A user without such claims has all permissions of the account.</summary>
    public const string ClaimType = "scope";

    /// <summary>Stored for a token without scopes that was held and then confirmed.</summary>
    public const string Unrestricted = "read write moderate administer unrestricted";

    public static readonly IReadOnlyList<string> All = [Reading, Writing, Moderate, Administer];

    /// <summary>The end is stored like a scope: this prefix, and seconds since 1970.</summary>
    private const string End = "until-";

    private TokenScopes(IReadOnlyList<string> names, DateTimeOffset? expiresAt) => (Names, ExpiresAt) = (names, expiresAt);

    /// <summary>In the order of <see cref="All"/>, without duplicates.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The token is invalid from this time on, in whole seconds; null if it has no end.</summary>
    public DateTimeOffset? ExpiresAt { get; }

    /// <summary>The scopes and the end, for a row or for claims. <see cref="Of(IEnumerable{string})"/> reads them.</summary>
    public IEnumerable<string> Entries =>
        ExpiresAt is { } end ? [.. Names, string.Create(CultureInfo.InvariantCulture, $"{End}{end.ToUnixTimeSeconds()}")] : Names;

    /// <summary>The error in a list of scopes, or null. Null scopes are valid and mean full access.</summary>
    public static string? Fault(IReadOnlyList<string>? scopes) =>
        scopes is null ? null
        : scopes.Count == 0 ? "Name at least one scope, or leave out 'scopes' for full access."
        : scopes.Any(s => !All.Contains(s)) ? $"Each scope must be one of {string.Join(", ", All)}."
        : null;

    /// <summary>Null for null. Unknown scopes of later versions are left out.</summary>
    public static TokenScopes? Of(IEnumerable<string>? entries) =>
        entries is null ? null : new([.. All.Where(entries.Contains)], entries.Select(EndOf).FirstOrDefault(end => end is not null));

    /// <summary>Parses <see cref="Entries"/>, separated by spaces.</summary>
    public static TokenScopes? Read(string? row) => row == Unrestricted ? null : Of(row?.Split(' '));

    /// <summary>The same scopes with another end; null for none.</summary>
    public TokenScopes Until(DateTimeOffset? end) =>
        new(Names, end is { } time ? DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds()) : null);

    /// <summary>The scopes of the current user; null for full access.</summary>
    public static TokenScopes? Of(ClaimsPrincipal user) =>
        user.HasClaim(c => c.Type == ClaimType) ? Of(user.FindAll(ClaimType).Select(c => c.Value)) : null;

    /// <summary>Why the user's token is not enough for a request that needs this scope; null if it is.</summary>
    public static string? WhyLacking(ClaimsPrincipal user, string needed) =>
        Of(user) is { } scopes && !scopes.Names.Contains(needed)
            ? $"This token has the scopes '{scopes}', but this request needs '{needed}'. Create a token with that scope."
            : null;

    /// <summary>The role with these scopes. The permissions of a role need the scope of the same name.</summary>
    public string RoleOf(string role) =>
        role switch
        {
            Roles.Administrator when !Names.Contains(Administer) => RoleOf(Roles.Moderator),
            Roles.Moderator when !Names.Contains(Moderate) => Roles.Member,
            _ => role,
        };

    public override string ToString() => string.Join(' ', Names);

    private static DateTimeOffset? EndOf(string entry) =>
        entry.StartsWith(End, StringComparison.Ordinal)
        && long.TryParse(entry.AsSpan(End.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? DateTimeOffset.FromUnixTimeSeconds(Math.Min(seconds, Uuid7.LatestTime.ToUnixTimeSeconds()))
            : null;
}

/// <summary>The scope that an endpoint requires. The default is <c>read</c> for GET and HEAD, and <c>write</c> for other methods.</summary>
internal sealed record NeededScope(string Scope)
{
    /// <summary>Another scope that is enough, because the endpoint also serves people without the role of the first.</summary>
    public string? Or { get; init; }
}

internal static class NeededScopes
{
    public static RouteHandlerBuilder NeedsScope(this RouteHandlerBuilder endpoint, string scope) =>
        endpoint.WithMetadata(new NeededScope(scope));
}

/// <summary>Checks the scope of every API request before its body is read.</summary>
internal sealed class ScopeRequirement : AuthorizationHandler<ScopeRequirement>, IAuthorizationRequirement
{
    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, ScopeRequirement requirement)
    {
        if (context.Resource is not HttpContext http)
            return Task.CompletedTask;
        var declared = http.GetEndpoint()?.Metadata.GetMetadata<NeededScope>();
        var needed = declared?.Scope
            ?? (
                HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method)
                    ? TokenScopes.Reading
                    : TokenScopes.Writing
            );
        var hasOther = declared?.Or is { } other && TokenScopes.WhyLacking(context.User, other) is null;
        if (!hasOther && TokenScopes.WhyLacking(context.User, needed) is { } why)
            http.Items[ErrorResponses.ReasonKey] = why;
        else
            context.Succeed(requirement);
        return Task.CompletedTask;
    }
}
