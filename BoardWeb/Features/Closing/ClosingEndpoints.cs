using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.Node.Settings;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Closing;

public sealed record AccountClosed(Guid Id, string Node, int Copies);

internal static class ClosingEndpoints
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapPost("/accounts/{id:guid}/close", CloseAsync)
            .NeedsScope(TokenScopes.Administer)
            .NotDelegated()
            .Changes<AccountClosed>(404, 409, 422)
            .WithSummary("Close your account permanently, or somebody else's (administrators)");

    private static async Task<IResult> CloseAsync(
        Guid id,
        ClosingRequest body,
        HttpContext context,
        AccountReader accounts,
        AccountClosing closing,
        NodeSettings settings
    )
    {
        if (await accounts.FindAsync(id, context.RequestAborted) is not { } account)
            return ModerationEndpoints.NoAccount();
        var (result, refusal) = await closing.CloseAsync(context.User, account, body, context.RequestAborted);
        return result is null
            ? Refused(refusal!, context)
            : Done($"/api/v1/accounts/{id}", new AccountClosed(id, settings.Name, result.Copies), result);
    }
}
