using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Features.Duplicates;

/// <param name="Original">The id of the topic that this one repeats.</param>
public sealed record DuplicateBody(Guid? Original);

/// <param name="Original">Null unless the topic is a duplicate, and you can read its original.</param>
/// <param name="Duplicates">The five newest duplicates of the topic that you can read.</param>
public sealed record DuplicateItem(bool IsDuplicate, Guid? Original, IReadOnlyList<Guid> Duplicates);

internal static class DuplicateEndpoints
{
    private const string Route = "/topics/{id:guid}/duplicate";

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet(Route, GetAsync).Returns<DuplicateItem>(404).WithSummary("Get the original and the duplicates of a topic");
        api.MapPut(Route, CloseAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Close a topic as a duplicate of another one: lock it, link both, and tell its author (moderators)");
        api.MapDelete(Route, ReopenAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404)
            .WithSummary("Reopen a duplicate: unlock it, and remove the links (moderators)");
    }

    private static async Task<IResult> GetAsync(Guid id, ApiCall call, TopicReader topics, DuplicateLinks links, ChangeFeed feed)
    {
        await feed.CurrentAsync(call.Cancel);
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return ApiResponses.NoTopic();
        List<Guid> duplicates = [.. links.DuplicatesOf(topic.Id, call.User).Select(each => each.Id)];
        return Results.Ok(new DuplicateItem(DuplicateLinks.IsDuplicate(topic), links.OriginalOf(topic, call.User)?.Id, duplicates));
    }

    private static async Task<IResult> CloseAsync(Guid id, DuplicateBody body, ApiCall call, DuplicateWriter writer) =>
        call.Decided(await writer.CloseAsync(call.User, id, body.Original, call.Cancel));

    private static async Task<IResult> ReopenAsync(Guid id, ApiCall call, DuplicateWriter writer) =>
        call.Decided(await writer.ReopenAsync(call.User, id, call.Cancel));
}
