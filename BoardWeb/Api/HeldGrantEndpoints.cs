using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Publishing;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <inheritdoc cref="HeldGrantView"/>
public sealed record HeldGrantItem(
    Guid Id,
    string Kind,
    string About,
    string By,
    string Actor,
    DateTimeOffset At,
    Guid? Follows,
    DecisionItem? Decision
)
{
    public static HeldGrantItem Of(HeldGrantView g) =>
        new(g.Id, g.Kind, g.About, g.By, g.Actor, g.At, g.Follows, g.Entry is null ? null : DecisionItem.Of(g.Entry));
}

public sealed record HeldGrantAnswered(Guid Id, bool Confirmed, string Node, int Copies);

/// <summary>API endpoints for what was granted with a revoked right.</summary>
internal static class HeldGrantEndpoints
{
    public static void MapHeldGrants(this RouteGroupBuilder api)
    {
        api.MapGet("/held-grants", ListAsync)
            .Returns<Listing<HeldGrantItem>>(403, 422)
            .WithSummary("List what was granted with a revoked right and does not count, earliest first (administrators)");
        api.MapPost("/held-grants/{id:guid}/confirm", AnswerAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<HeldGrantAnswered>(403, 404, 409, 422)
            .WithSummary("Let a held grant count (administrators)");
        api.MapDelete("/held-grants/{id:guid}", AnswerAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<HeldGrantAnswered>(403, 404, 409)
            .WithSummary("Discard a held grant (administrators)");
    }

    private static async Task<IResult> ListAsync(string? after, int? limit, ApiCall call, GrantConfirmation grants)
    {
        if (!call.User.May(Right.ConfirmGrants))
            return Problem(403, T["Held.NotAllowed"]);
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var (items, next) = await grants.PageAsync(call.User, cursor, count, call.Cancel);
        return Listed(items.Select(HeldGrantItem.Of), next?.ToString());
    }

    private static async Task<IResult> AnswerAsync(Guid id, bool? allowMoreReaders, ApiCall call, GrantConfirmation grants)
    {
        var confirms = HttpMethods.IsPost(call.Http.Request.Method);
        var outcome = await grants.AnswerAsync(call.User, [id], confirms, allowMoreReaders == true, call.Cancel);
        return call.Done(outcome, null, result => new HeldGrantAnswered(id, confirms, call.Node, result.Copies));
    }
}
