using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>A topic in a channel for ideas or for support.</summary>
/// <param name="Id">The id of the topic.</param>
/// <param name="Votes">Null in a channel for support.</param>
/// <param name="Voted">The caller is one of the voters.</param>
/// <param name="WaitingSince">Since when its author has waited for a reply; null unless it is a request that needs one.</param>
public sealed record IdeaItem(
    Guid Id,
    string Title,
    string Author,
    Guid Channel,
    int Replies,
    int? Votes,
    bool Voted,
    string Status,
    Assignee? Assignee,
    DateTimeOffset? WaitingSince
)
{
    public static IdeaItem Of(ListedIdea listed)
    {
        var (topic, idea) = (listed.Row.Topic, listed.Idea);
        var voted = idea.Votes is not null && listed.Ballot.HasVoted;
        return new(
            topic.Id,
            topic.Title,
            topic.Author,
            topic.Channel,
            listed.Row.Activity.Replies,
            idea.Votes,
            voted,
            idea.Status,
            idea.Assignee,
            listed.WaitingSince
        );
    }
}

/// <param name="Status">One of open, planned, in-progress, waiting, done and declined.</param>
/// <param name="Assignee">The name or id of a person; empty for nobody.</param>
public sealed record IdeaBody(string? Status = null, string? Assignee = null);

public sealed record IdeaVoted(Guid Topic, bool Voted, string Node, int Copies);

/// <param name="Kind">One of ideas and support; empty for only topics.</param>
public sealed record ChannelKindBody(string? Kind);

/// <param name="Body">Markdown; empty for no template.</param>
public sealed record TopicTemplate(string? Body);

internal static class IdeaEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/channels/{slug}/ideas", ListAsync)
            .Returns<Listing<IdeaItem>>(404, 409, 422)
            .WithSummary("List unfinished ideas by votes, or requests by activity; view is a status, mine, or needs-reply");
        api.MapGet("/assigned", ListAssignedAsync)
            .Returns<Listing<IdeaItem>>(422)
            .WithSummary("List the unfinished topics that are assigned to you");
        api.MapGet("/topics/{id:guid}/idea", GetAsync)
            .Returns<IdeaItem>(404, 409)
            .WithSummary("Get the votes, the status and the assignee of a topic");
        api.MapPatch("/topics/{id:guid}/idea", ChangeAsync)
            .WithMetadata(new NeededScope(TokenScopes.Moderate) { Or = TokenScopes.Writing })
            .Changes<DecisionsMade>(403, 404, 409, 422)
            .WithSummary("Set the status or the assignee of a topic; assigning gives no access (moderators; the assignee sets the status)");
        api.MapPut("/topics/{id:guid}/vote", VoteAsync).Changes<IdeaVoted>(403, 404, 409).WithSummary("Vote for an idea");
        api.MapDelete("/topics/{id:guid}/vote", VoteAsync).Changes<IdeaVoted>(403, 404, 409).WithSummary("Take your vote for an idea back");
        api.MapPut("/channels/{slug}/kind", SetKindAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Use a channel for ideas, for support, or only for topics (administrators)");
        api.MapGet("/channels/{slug}/template", GetTemplateAsync)
            .Returns<TopicTemplate>(404)
            .WithSummary("Get the template for new topics of a channel");
        api.MapPut("/channels/{slug}/template", SetTemplateAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Set the template for new topics of a channel (administrators)");
    }

    private static async Task<IResult> ListAsync(
        string slug,
        string? view,
        string? after,
        int? limit,
        ApiCall call,
        ChannelReader channels,
        IdeaLists lists
    )
    {
        if ((Page(after, limit, out var cursor, out var count) ?? Invalid(("view", IdeaLists.FaultOf(view)))) is { } invalid)
            return invalid;
        if (await channels.FindAsync(slug, call.User, call.Cancel) is not { } channel)
            return NoChannel();
        return IdeaChannels.Is(channel.Kind)
            ? ListingOf(await lists.OfAsync(channel, view, call.User, cursor, count, call.Cancel))
            : call.Refused(IdeaWriter.OtherChannel);
    }

    private static async Task<IResult> ListAssignedAsync(string? after, int? limit, ApiCall call, IdeaLists lists) =>
        Page(after, limit, out var cursor, out var count) ?? ListingOf(await lists.AssignedAsync(call.User, cursor, count, call.Cancel));

    private static IResult ListingOf(IdeaPage page) => Listed(page.Items.Select(IdeaItem.Of), page.Next?.ToString());

    private static async Task<IResult> GetAsync(Guid id, ApiCall call, TopicReader topics, IdeaLists lists)
    {
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        return await lists.DescribeAsync([topic], call.User, call.Cancel) is [var idea]
            ? Results.Ok(IdeaItem.Of(idea))
            : call.Refused(IdeaWriter.OtherChannel);
    }

    private static async Task<IResult> ChangeAsync(Guid id, IdeaBody body, ApiCall call, IdeaWriter writer) =>
        call.Decided(await writer.ChangeAsync(call.User, id, body.Status, body.Assignee, call.Cancel));

    private static async Task<IResult> VoteAsync(Guid id, ApiCall call, IdeaWriter writer)
    {
        var outcome = await writer.VoteAsync(call.User, id, call.IsPut, call.Cancel);
        return call.Done(outcome, $"/t/{id}", result => new IdeaVoted(id, call.IsPut, call.Node, result.Copies));
    }

    private static async Task<IResult> SetKindAsync(
        string slug,
        ChannelKindBody body,
        ApiCall call,
        ChannelReader channels,
        IdeaChannels kinds
    ) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? call.Decided(await kinds.SetKindAsync(call.User, channel, body.Kind))
            : NoChannel();

    private static async Task<IResult> GetTemplateAsync(string slug, ApiCall call, ChannelReader channels, TopicTemplates templates) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? Results.Ok(new TopicTemplate(await templates.OfAsync(channel, call.Cancel) ?? ""))
            : NoChannel();

    private static async Task<IResult> SetTemplateAsync(
        string slug,
        TopicTemplate body,
        ApiCall call,
        ChannelReader channels,
        TopicTemplates templates
    ) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? call.Decided(await templates.SetAsync(call.User, channel, body.Body, call.Cancel))
            : NoChannel();
}
