using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Topics;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Views;

/// <param name="Views">Those in the requested period.</param>
public sealed record TopTopicItem(ListedTopicItem Topic, int Views);

internal static class ViewEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/top", Top).Returns<Listing<TopTopicItem>>(422).WithSummary("List the most viewed topics of a week, month or year");
        api.MapGet("/topics/{id:guid}/views", Get).Returns<TopicViews>(404).WithSummary("Get the saved views of a topic");
        api.MapDelete("/topics/{id:guid}/views", Reset)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404)
            .WithSummary("Count the views of a topic from zero again (moderators)");
    }

    private static async Task<IResult> Reset(Guid id, ApiCall call, ViewReset reset) =>
        call.Decided(await reset.SaveAsync(call.User, id, call.Cancel));

    private static async Task<IResult> Top(string? period, string? after, int? limit, ApiCall call, TopTopics top)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (TopPeriod.Named(period) is not { } named)
            return Invalid(("period", "The period must be week, month or year."))!;
        var found = await top.ReadAsync(named, call.User, cursor, count + 1, call.Cancel);
        return Listed(found, count, t => t.Row.Topic.Id, t => new TopTopicItem(ListedTopicItem.Of(t.Row, call.Names), t.Views));
    }

    private static async Task<IResult> Get(Guid id, ApiCall call, ChangeFeed feed, TopicReader topics, ViewDirectory views)
    {
        await feed.CurrentAsync(call.Cancel);
        return await topics.FindAsync(id, call.User, call.Cancel) is { } topic
            ? Results.Ok(views.Known.GetValueOrDefault(topic.Id))
            : NoTopic();
    }
}
