using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Reading.Messages;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <param name="To">The names of the recipients, at most 19.</param>
/// <param name="Moderators">All moderators can read the conversation too.</param>
public sealed record NewConversationBody(IReadOnlyList<string>? To, bool? Moderators, string? Title, string? Body);

/// <param name="To">The names of the people to add.</param>
public sealed record PeopleBody(IReadOnlyList<string>? To);

/// <param name="Id">The id of the topic. Its posts are read and written like those of other topics.</param>
/// <param name="People">The names of the participants.</param>
/// <param name="Moderators">Moderators can read the conversation, because somebody wrote to them or reported a post.</param>
/// <param name="Unread">The number of unread posts, at most 100.</param>
public sealed record ConversationItem(
    Guid Id,
    string Title,
    IReadOnlyList<string> People,
    bool Moderators,
    DateTimeOffset LastPostAt,
    int Unread
);

/// <param name="Invited">After people were added: the names of those who had left, and are asked back instead.</param>
public sealed record ParticipantsChanged(Guid Id, string Node, int Copies, IReadOnlyList<string>? Invited = null);

/// <summary>API endpoints for the private conversations of the user.</summary>
internal static class ConversationEndpoints
{
    public static void MapConversations(this RouteGroupBuilder api)
    {
        api.MapGet("/conversations", ListAsync)
            .Produces<Listing<ConversationItem>>()
            .ProducesValidationProblem(422)
            .WithSummary("List your private conversations, latest activity first");
        api.MapPost("/conversations", StartAsync)
            .Produces<TopicCreated>(201)
            .Produces<TopicCreated>(202)
            .ProducesProblem(413)
            .ProducesValidationProblem(422)
            .WithSummary("Start a private conversation with its first post");
        api.MapPost("/conversations/{id:guid}/people", AddAsync)
            .Produces<ParticipantsChanged>()
            .Produces<ParticipantsChanged>(202)
            .ProducesProblem(403)
            .ProducesProblem(404)
            .ProducesValidationProblem(422)
            .WithSummary("Add people to a private conversation; they can read all of it. People who have left are only asked back");
        api.MapPost("/conversations/{id:guid}/rejoin", RejoinAsync)
            .Changes<ParticipantsChanged>(404, 409)
            .WithSummary("Come back to a private conversation that you have left, after somebody has asked you to");
        api.MapDelete("/conversations/{id:guid}/people", LeaveAsync)
            .Produces<ParticipantsChanged>()
            .Produces<ParticipantsChanged>(202)
            .ProducesProblem(404)
            .WithSummary("Leave a private conversation");
    }

    private static async Task<IResult> ListAsync(
        string? after,
        int? limit,
        ClaimsPrincipal user,
        Inbox inbox,
        TopicRows rows,
        Participants participants,
        CancellationToken cancel
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var found = await inbox.PageAsync(user, cursor, count + 1, cancel);
        var items = new List<ConversationItem>();
        foreach (var row in await rows.OfAsync([.. found.Take(count)], user, cancel))
        {
            var id = row.Topic.Id;
            items.Add(
                new(
                    id,
                    row.Topic.Title,
                    [.. (await participants.OfAsync(id, cancel)).Select(p => p.Name)],
                    (await participants.PeopleAsync(id, cancel)).Contains(Conversations.Moderators),
                    row.Topic.LastActivity,
                    row.Unread?.Count ?? 0
                )
            );
        }
        return Results.Ok(new Listing<ConversationItem>(items, found.Count > count ? found[count - 1].LastPost.ToString() : null));
    }

    private static async Task<IResult> StartAsync(
        NewConversationBody body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        ClaimsPrincipal user,
        Participants participants,
        Posting posting,
        HttpContext context,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        var (people, fault) = await participants.NamedAsync(Joined(body.To), user, cancel);
        if (Invalid(("to", fault)) is { } invalid)
            return invalid;
        IEnumerable<Guid> moderators = body.Moderators == true ? [Conversations.Moderators] : [];
        var result = await posting.StartConversationAsync(
            user,
            [.. people.Select(p => p.Id), .. moderators],
            body.Title,
            body.Body,
            key,
            cancel
        );
        if (result.Refusal is { } refusal)
            return Refused(refusal, context);
        var (post, topic, _, write) = result.Posted;
        return Created($"/t/{topic}", new TopicCreated(topic, post, settings.Name, write.Copies), write);
    }

    private static async Task<IResult> AddAsync(
        Guid id,
        PeopleBody body,
        ClaimsPrincipal user,
        TopicReader topics,
        Participants participants,
        HttpContext context,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (await topics.FindAsync(id, user, cancel) is not { IsConversation: true } topic)
            return NoTopic();
        var (result, refusal) = await participants.AddAsync(topic, Joined(body.To), user, cancel);
        if (result is null)
            return Refused(refusal!, context);
        var invited = await participants.InvitedAsync(topic.Id, cancel);
        return Done($"/t/{id}", new ParticipantsChanged(id, settings.Name, result.Copies, [.. invited.Select(p => p.Name)]), result);
    }

    private static async Task<IResult> RejoinAsync(Guid id, Participants participants, HttpContext context, NodeSettings settings)
    {
        var (result, refusal) = await participants.RejoinAsync(id, context.User, context.RequestAborted);
        return result is null
            ? Refused(refusal!, context)
            : Done($"/t/{id}", new ParticipantsChanged(id, settings.Name, result.Copies), result);
    }

    private static async Task<IResult> LeaveAsync(
        Guid id,
        ClaimsPrincipal user,
        TopicReader topics,
        Participants participants,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (await topics.FindAsync(id, user, cancel) is not { IsConversation: true } topic)
            return NoTopic();
        var result = await participants.LeaveAsync(topic, user, cancel);
        return Done("/messages", new ParticipantsChanged(id, settings.Name, result.Copies), result);
    }

    private static string Joined(IReadOnlyList<string>? names) => string.Join(',', names ?? []);
}
