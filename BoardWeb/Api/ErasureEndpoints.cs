using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <param name="Reason">The reason. It stays visible, so it should not repeat the erased content.</param>
public sealed record ErasureBody(string? Reason);

/// <summary>The result of an erasure.</summary>
/// <param name="Files">The files that were erased with the post.</param>
/// <param name="FilesKept">Files of the post that stay, because other posts use them.</param>
public sealed record ErasureAnswer(Guid Id, IReadOnlyList<Guid> Files, IReadOnlyList<Guid> FilesKept, string Node, int Copies);

/// <summary>The API endpoint that erases posts.</summary>
internal static class ErasureEndpoints
{
    public static void MapErasure(this RouteGroupBuilder api) =>
        api.MapPost("/posts/{id:guid}/erase", EraseAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<ErasureAnswer>(403, 404, 422)
            .WithSummary(
                "Erase a post permanently, with its versions, its own files and the title of a topic that it began (administrators)"
            );

    private static async Task<IResult> EraseAsync(Guid id, ErasureBody body, ApiCall call, PostReader posts, PostErasure erasure)
    {
        if (Invalid(("reason", PostErasure.ReasonFault(body.Reason))) is { } invalid)
            return invalid;
        if (await posts.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        if (!call.User.May(Right.Erase))
            return Problem(403, "Only administrators can erase a post. Moderators can delete it.");
        if (post.IsErased)
            return Results.Ok(new ErasureAnswer(id, [], [], call.Node, 0));
        // On a very large board, the search for other uses can take longer than a proxy waits.
        var plan = await erasure.PlanAsync(id, CancellationToken.None);
        var result = await erasure.EraseAsync(post, plan, call.User, body.Reason!);
        return Done(
            $"/p/{id}",
            new ErasureAnswer(id, [.. plan.Files.Select(f => f.Id)], [.. plan.Kept.Select(f => f.Id)], call.Node, result.Copies),
            result
        );
    }
}
