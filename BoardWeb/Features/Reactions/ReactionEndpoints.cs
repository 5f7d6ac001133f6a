using System.Text.Json.Serialization.Metadata;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Posts;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Reactions;

internal static class ReactionEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        var posts = api.MapGroup("/posts").WithTags(nameof(ApiEndpoints)); // generated clients name their classes after tags
        posts
            .MapGet("/{id:guid}/reactions", ListAsync)
            .Returns<Listing<ReactionItem>>(404, 422)
            .WithSummary("List who reacted to a post, latest first");
        posts
            .MapPut("/{id:guid}/reactions/{kind}", React)
            .Changes<PostChanged>(403, 404, 422)
            .WithSummary("React to a post: like, thanks, laugh, wow or sad");
        posts.MapDelete("/{id:guid}/reactions/{kind}", React).Changes<PostChanged>(403, 404, 422).WithSummary("Remove a reaction");
    }

    /// <summary>Adds the field <c>reactions</c> to each post: the number of people by reaction.</summary>
    public static void AddField(JsonTypeInfo type)
    {
        if (type.Type != typeof(PostItem))
            return;
        var field = type.CreateJsonPropertyInfo(typeof(IReadOnlyDictionary<string, int>), "reactions");
        field.Get = post => ((PostItem)post).Details.OfType<ReactionCount>().ToDictionary(r => r.Kind.Name, r => r.People);
        field.Set = (_, _) => { }; // a required field needs one
        (field.IsRequired, field.IsGetNullable, field.IsSetNullable) = (true, false, false);
        type.Properties.Add(field);
    }

    private static async Task<IResult> ListAsync(Guid id, string? after, int? limit, ApiCall call, PostReader posts, ReactionList reactions)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        var (items, next) = await reactions.PageAsync(post, call.User, cursor, count, call.Cancel);
        return Listed(items, next?.ToString());
    }

    private static async Task<IResult> React(Guid id, string kind, ApiCall call, PostReader posts, ReactionWriter reactions)
    {
        if (await posts.FindToWriteAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        var outcome = await reactions.GiveAsync(post, call.User, kind, call.IsPut, call.Cancel);
        return call.Done(outcome, $"/p/{id}", result => new PostChanged(id, post.Version, call.Node, result.Copies));
    }
}
