using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Security;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>The way in for <c>connect token create</c> when no token is left. It is no part of the API for programs.</summary>
internal static class OperatorTokenEndpoint
{
    public static void MapOperatorToken(this WebApplication app) => app.MapPost(OperatorProof.Route, CreateAsync).ExcludeFromDescription();

    private static async Task<IResult> CreateAsync(
        OperatorProof proof,
        ApiCall call,
        IClusterKeys keys,
        OperatorAccess access,
        TokenCreation creation,
        BlockedIdentities blocked,
        AccountReader accounts,
        AccessMails mails,
        TimeProvider time
    )
    {
        if (!proof.IsSignedWith(keys.Current))
            return Problem(403, "This is not the cluster key of this ring. Name the right key file with --key-file.");
        if (!proof.IsRecent(time.GetUtcNow()))
            return Problem(
                403,
                $"The clocks of the command and of {call.Node} differ by over {OperatorProof.Lifetime.TotalMinutes:0} minutes."
            );
        var name = proof.Account ?? "";
        var named = await accounts.NamedAsync(name, call.Cancel) is [var first, ..] ? first : null;
        if ((AccountTokens.LabelFault(proof.Label) ?? (named is null ? AccountName.Fault(name) : null)) is { } invalid)
            return Problem(422, invalid);
        var (administrator, fault) = await access.EnterAsync(proof, name, call.Cancel);
        if (administrator is null)
            return Problem(409, fault ?? T["AccountNotHere"]);
        call.Http.User = Identity.Of(administrator, Identity.Bearer, time.GetUtcNow());
        using var acting = Actors.Of(call.User).Begin();
        var isOwn = proof.Administrator || named?.Id == administrator.Id;
        var body = new NewTokenBody(Account: isOwn ? null : name, Label: proof.Label, Unlimited: isOwn, Scopes: null, ExpiresAt: null);
        return await AccessEndpoints.CreateToken(body, call, creation, blocked, accounts, mails, time);
    }
}
