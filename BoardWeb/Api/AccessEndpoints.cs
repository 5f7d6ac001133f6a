using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.Passkeys;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Settings;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>API endpoints for tokens, linked logins and passkeys of the user's own account.</summary>
internal static class AccessEndpoints
{
    public static void MapOwnAccess(this RouteGroupBuilder api)
    {
        api.MapPost("/tokens", CreateToken)
            .NeedsScope(TokenScopes.Administer)
            .Creates<TokenCreated>(403, 422)
            .WithSummary(
                "Create a token for your account; administrators can create one for any account, which is created if it does not exist"
            );
        api.MapGet("/tokens", ListTokens).Produces<Listing<TokenItem>>().WithSummary("List your tokens that are not revoked, latest first");
        api.MapDelete("/tokens/{id:guid}", RevokeToken)
            .NeedsScope(TokenScopes.Administer)
            .Changes<Removed>(403, 404)
            .WithSummary("Revoke one of your tokens");
        api.MapGet("/logins", ListLogins)
            .Produces<Listing<LoginItem>>()
            .WithSummary("List the logins at other sites that are linked to your account");
        api.MapDelete("/logins/{id:guid}", Unlink)
            .NotDelegated()
            .NeedsScope(TokenScopes.Administer)
            .Changes<Removed>(403, 404, 409)
            .WithSummary("Unlink a login, unless it is your only sign-in method");
        api.MapGet("/passkeys", ListPasskeys)
            .Produces<Listing<PasskeyItem>>()
            .WithSummary("List your passkeys; adding one and signing in with it needs a browser");
        api.MapDelete("/passkeys/{id:guid}", RemovePasskey)
            .NotDelegated()
            .NeedsScope(TokenScopes.Administer)
            .Changes<Removed>(403, 404, 409)
            .WithSummary("Remove a passkey, unless it is your only sign-in method");
    }

    private static async Task<IResult> ListPasskeys(ClaimsPrincipal user, PasskeyService passkeys, CancellationToken cancel) =>
        Listed((await passkeys.OfAsync(Identity.AccountOf(user)!.Value, cancel)).Select(PasskeyItem.Of));

    private static Task<IResult> RemovePasskey(Guid id, ApiCall call, AccountReader accounts, SignInMethods methods) =>
        RemoveAsync(id, call, accounts, account => methods.RemovePasskeyAsync(account, id, call.Cancel), "Passkey not found.");

    internal static async Task<IResult> CreateToken(
        NewTokenBody body,
        ApiCall call,
        TokenCreation creation,
        BlockedIdentities blocked,
        AccountReader accounts,
        AccessMails mails,
        TimeProvider time
    )
    {
        var (user, cancel) = (call.User, call.Cancel);
        var own = user.Identity!.Name!;
        var name = body.Account ?? own;
        var label = body.Label ?? "token";
        if (
            Invalid(
                ("label", AccountTokens.LabelFault(label)),
                ("account", name == own || await accounts.NamedAsync(name, cancel) is [_, ..] ? null : AccountName.Fault(name)),
                ("scopes", TokenScopes.Fault(body.Scopes)),
                ("expiresAt", ExpiryFault(body, time.GetUtcNow()))
            ) is
            { } invalid
        )
            return invalid;
        var unlimited = body.Unlimited ?? false;
        if (!user.May(Right.GiveAccess) && (name != own || unlimited))
            return Problem(403, "Only administrators can create tokens for other accounts, or tokens without limits.");
        if (name != own && await accounts.GroupNamedAsync(name, cancel) is not null && await accounts.NamedAsync(name, cancel) is [])
            return Invalid(("account", T["Groups.NameOfGroup", name]))!;
        if (name != own && await accounts.NamedAsync(name, cancel) is [] && await blocked.HolderOfNameAsync(name, cancel) is not null)
            return Invalid(("account", T["NameTaken"]))!;
        if (TokenScopes.Of(user) is { } has && (body.Scopes is null || body.Scopes.Except(has.Names).Any()))
            return Problem(403, $"A token cannot create a token with more permissions than its own. Name scopes from '{has}'.");
        if (TokenScopes.Of(user)?.ExpiresAt is { } end && !(body.ExpiresAt <= end))
            return Problem(403, $"A token cannot create a token that is valid for longer. Set 'expiresAt' to {end:O} or earlier.");
        var scopes = TokenScopes.Of(body.Scopes)?.Until(body.ExpiresAt);
        var wanted = new TokenRequest(label, unlimited, scopes);
        var (token, id, result, logged, delegated) =
            name == own
                ? await creation.CreateAsync(user, call.Me, wanted, cancel)
                : await creation.CreateAsync(user, name, wanted, cancel);
        if (logged is { Property: DecisionProperty.Token })
            await mails.TellAsync(logged.Subject, logged.Property, logged.Author);
        return Created(
            null,
            new TokenCreated(id, token, name, label, unlimited, scopes?.Names, scopes?.ExpiresAt, call.Node, result.Copies, delegated),
            result
        );
    }

    private static string? ExpiryFault(NewTokenBody body, DateTimeOffset now) =>
        body.ExpiresAt is not { } end ? null
        : body.Scopes is null ? "Only a token with scopes can have an end."
        : end <= now ? "The end of a token must be in the future."
        : null;

    private static async Task<IResult> ListTokens(ClaimsPrincipal user, AccountTokens tokens, CancellationToken cancel) =>
        Listed((await tokens.OfAsync(Identity.AccountOf(user)!.Value, cancel)).Select(TokenItem.Of));

    private static async Task<IResult> RevokeToken(Guid id, ApiCall call, AccountTokens tokens) =>
        await tokens.RevokeAsync(call.Me, id, call.Cancel) is { } result
            ? Done(null, new Removed(id, call.Node, result.Copies), result)
            : Problem(404, "Token not found.");

    private static async Task<IResult> ListLogins(ClaimsPrincipal user, ExternalLogins logins, CancellationToken cancel) =>
        Listed((await logins.OfAsync(Identity.AccountOf(user)!.Value, cancel)).Select(LoginItem.Of));

    private static Task<IResult> Unlink(Guid id, ApiCall call, AccountReader accounts, SignInMethods methods) =>
        RemoveAsync(id, call, accounts, account => methods.UnlinkAsync(account, id, call.Cancel), "Login not found.");

    /// <summary>Removes a sign-in method.</summary>
    /// <param name="notFound">The message if the method does not exist.</param>
    private static async Task<IResult> RemoveAsync(
        Guid id,
        ApiCall call,
        AccountReader accounts,
        Func<AccountView, Task<(WriteResult? Result, string? Fault)>> remove,
        string notFound
    )
    {
        if (await accounts.FindAsync(call.Me, call.Cancel) is not { } account)
            return Problem(404, T["AccountNotHere"]);
        var (result, fault) = await remove(account);
        return result is not null ? Done(null, new Removed(id, call.Node, result.Copies), result)
            : fault is not null ? Problem(409, fault)
            : Problem(404, notFound);
    }
}
