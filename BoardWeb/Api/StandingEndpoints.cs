using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.Node.Settings;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>API endpoints with which moderators decide on applications and on the right to write.</summary>
internal static class StandingEndpoints
{
    public static void MapStandings(this RouteGroupBuilder api)
    {
        var account = api.MapGroup("/accounts/{id:guid}")
            .WithMetadata(new NeededScope(TokenScopes.Moderate))
            .ProducesProblem(403)
            .ProducesProblem(404)
            .ProducesValidationProblem(422);
        account
            .MapPut("/admission", AdmitAsync)
            .Produces<DecisionsMade>()
            .Produces<DecisionsMade>(202)
            .ProducesProblem(409)
            .WithSummary("Approve or refuse an applicant; a refused one can be approved later (moderators)");
        account
            .MapPut("/read-only", ReadOnlyAsync)
            .Produces<DecisionsMade>()
            .Produces<DecisionsMade>(202)
            .WithSummary("Take away only the right to write for a time, or give it back (moderators)");
    }

    private static async Task<IResult> AdmitAsync(
        Guid id,
        AdmissionBody body,
        ClaimsPrincipal user,
        AccountReader accounts,
        DecisionWriter writer,
        TimeProvider time,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (!Identity.MayModerate(user))
            return OnlyModerators();
        if (
            Invalid(("approved", body.Approved is null ? "Use true or false." : null), ("reason", PostRules.Reason(body.Reason))) is
            { } invalid
        )
            return invalid;
        if (await accounts.FindAsync(id, cancel) is not { } account)
            return ModerationEndpoints.NoAccount();
        var (standing, approved) = (Standings.Of(account, time.GetUtcNow()), body.Approved == true);
        var isSo = approved ? standing.IsMember() : standing == Standing.Refused;
        if (!isSo && standing is not (Standing.Applicant or Standing.Refused))
            return Problem(409, $"This account is no applicant: its standing is '{Standings.NameOf(standing)}'.");
        return await ModerationEndpoints.DecideAsync(
            writer,
            user,
            body.Reason,
            isSo ? [] : [DecisionWriter.Admission(account, approved)],
            settings
        );
    }

    private static async Task<IResult> ReadOnlyAsync(
        Guid id,
        ReadOnlyBody body,
        ClaimsPrincipal user,
        AccountReader accounts,
        DecisionWriter writer,
        TimeProvider time,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        var fault = DecisionWriter.BanFault(body.Until, time.GetUtcNow()) is null ? null : "The end must be within the next ten years.";
        if (Invalid(("until", fault), ("reason", PostRules.Reason(body.Reason))) is { } invalid)
            return invalid;
        if (await accounts.FindAsync(id, cancel) is not { } account)
            return ModerationEndpoints.NoAccount();
        if (!DecisionWriter.MayBan(user, account))
            return Problem(403, "Moderators can do this to members, and administrators to everybody except themselves.");
        Change[] changes = body.Until == account.ReadOnlyUntil ? [] : [DecisionWriter.ReadOnly(account, body.Until)];
        return await ModerationEndpoints.DecideAsync(writer, user, body.Reason, changes, settings);
    }
}
