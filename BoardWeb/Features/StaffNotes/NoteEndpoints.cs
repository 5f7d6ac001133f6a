using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.StaffNotes;

public sealed record NewNoteBody(string? Body);

internal static class NoteEndpoints
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapPost("/topics/{id:guid}/notes", CreateAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Creates<PostCreated>(403, 404, 413, 422)
            .WithSummary("Add a note for staff: a post that only moderators see (moderators)");

    private static async Task<IResult> CreateAsync(
        Guid id,
        NewNoteBody body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        ApiCall call,
        NoteWriter notes
    ) => call.Replied(await notes.WriteAsync(call.User, id, body.Body, key, marksRead: true, call.Cancel));
}
