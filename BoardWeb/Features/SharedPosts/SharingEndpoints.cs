using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Posts;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <param name="Shared">Everybody who can reply to the post can edit its text.</param>
public sealed record SharingItem(bool Shared);

internal static class SharingEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/posts/{id:guid}/shared", GetAsync)
            .Returns<SharingItem>(404)
            .WithSummary("Find out whether all writers can edit a post");
        api.MapPut("/posts/{id:guid}/shared", SetAsync)
            .Changes<DecisionsMade>(403, 404)
            .WithSummary("Let everybody who can reply to a post edit it (its author and moderators)");
        api.MapDelete("/posts/{id:guid}/shared", SetAsync)
            .Changes<DecisionsMade>(403, 404)
            .WithSummary("End the shared editing of a post (its author and moderators)");
    }

    private static async Task<IResult> GetAsync(Guid id, ApiCall call, PostReader posts, SharingDirectory sharing) =>
        await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is { } post
            ? Results.Ok(new SharingItem(!post.IsDeleted && await sharing.IsSharedNowAsync(post, call.Cancel)))
            : NoPost();

    private static async Task<IResult> SetAsync(Guid id, ApiCall call, PostReader posts, SharingWriter writer) =>
        await posts.FindAsync(id, call.User, call.Cancel) is { } post
            ? call.Decided(await writer.SetAsync(call.User, post, call.IsPut, call.Cancel))
            : NoPost();
}
