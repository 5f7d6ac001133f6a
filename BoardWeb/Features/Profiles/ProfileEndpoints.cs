using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.Node.Settings;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Profiles;

public sealed record ProfileChanged(Guid Id, string Name, string About, string Node, int Copies);

internal static class ProfileEndpoints
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapPatch("/accounts/{id:guid}", ChangeAsync)
            .NotDelegated()
            .Changes<ProfileChanged>(404, 409, 422)
            .WithSummary("Change the name or the short text of your profile, or of a member's (moderators)");

    private static async Task<IResult> ChangeAsync(
        Guid id,
        ProfileChange body,
        HttpContext context,
        AccountReader accounts,
        ProfileWriter writer,
        NodeSettings settings,
        TimeProvider time
    )
    {
        if (await accounts.FindAsync(id, context.RequestAborted) is not { } account)
            return ModerationEndpoints.NoAccount();
        var (result, refusal) = await writer.ChangeAsync(context.User, account, body, context.RequestAborted);
        if (result is null)
            return Refused(refusal!, context);
        account = await accounts.FindAsync(id, context.RequestAborted) ?? account;
        var changed = new ProfileChanged(id, account.Name, account.AboutAt(time.GetUtcNow()), settings.Name, result.Copies);
        return Done($"/api/v1/accounts/{id}", changed, result);
    }
}
