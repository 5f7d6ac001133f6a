using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;

namespace Connect.BoardWeb.Features.SavedReplies;

/// <param name="Body">Markdown.</param>
public sealed record SavedReplyBody(string? Title, string? Body);

public sealed record SavedReplyChanged(Guid Id, string Node, int Copies);

internal static class SavedReplyEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/saved-replies", ListAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Returns<Listing<SavedReply>>(403)
            .WithSummary("List the saved replies by title (moderators)");
        api.MapPost("/saved-replies", AddAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Creates<SavedReplyChanged>(403, 409, 422)
            .WithSummary("Add a saved reply (moderators)");
        api.MapPut("/saved-replies/{id:guid}", ChangeAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<SavedReplyChanged>(403, 404, 422)
            .WithSummary("Change a saved reply (moderators)");
        api.MapDelete("/saved-replies/{id:guid}", DeleteAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<SavedReplyChanged>(403)
            .WithSummary("Delete a saved reply (moderators)");
    }

    private static async Task<IResult> ListAsync(ApiCall call, SavedReplyStore replies) =>
        call.User.May(Right.KeepSavedReplies)
            ? ApiResponses.Listed(await replies.AllAsync(call.User, call.Cancel))
            : call.Refused(SavedReplyStore.OnlyStaff);

    private static async Task<IResult> AddAsync(SavedReplyBody body, ApiCall call, SavedReplyStore replies)
    {
        var (outcome, id) = await replies.SaveAsync(call.User, null, body.Title, body.Body, call.Cancel);
        return call.Created(outcome, SavedRepliesModel.Address, result => new SavedReplyChanged(id, call.Node, result.Copies));
    }

    private static async Task<IResult> ChangeAsync(Guid id, SavedReplyBody body, ApiCall call, SavedReplyStore replies)
    {
        var (outcome, _) = await replies.SaveAsync(call.User, id, body.Title, body.Body, call.Cancel);
        return call.Done(outcome, null, result => new SavedReplyChanged(id, call.Node, result.Copies));
    }

    private static async Task<IResult> DeleteAsync(Guid id, ApiCall call, SavedReplyStore replies) =>
        call.Done(await replies.DeleteAsync(call.User, id, call.Cancel), null, done => new SavedReplyChanged(id, call.Node, done.Copies));
}
