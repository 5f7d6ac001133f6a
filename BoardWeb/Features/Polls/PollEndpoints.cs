using System.Text.Json.Serialization.Metadata;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Posts;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>A poll and its result.</summary>
/// <param name="MaxChoices">How many choices one person can pick.</param>
/// <param name="ClosesAt">Null if it has no end.</param>
/// <param name="Voters">The number of people whose vote counts. Like all numbers of votes, it is null until a secret poll has
/// closed.</param>
/// <param name="Outdated">The number of people who voted only for choices that the poll does not have any more.</param>
public sealed record PollItem(
    string Question,
    IReadOnlyList<PollChoice> Choices,
    bool Multiple,
    int MaxChoices,
    bool Secret,
    DateTimeOffset? ClosesAt,
    bool Closed,
    int? Voters,
    int? Outdated
)
{
    internal static PollItem Of(Poll poll, DateTimeOffset now)
    {
        var p = poll.AsShown(poll.IsClosedAt(now));
        return new(p.Question, p.Choices, p.IsMultiple, p.MaxChoices, p.IsSecret, p.ClosesAt, p.IsClosedAt(now), p.Voters, p.Outdated);
    }
}

/// <param name="Choices">The ids of the choices.</param>
public sealed record VoteBody(IReadOnlyList<string?>? Choices);

/// <param name="Poll">The poll afterwards; null if it was removed.</param>
public sealed record PollChanged(Guid PostId, PollItem? Poll, string Node, int Copies);

internal static class PollEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        var poll = api.MapGroup("/posts/{id:guid}");
        poll.MapGet("/poll", ReadAsync).Returns<PollItem>(404).WithSummary("Read the poll of a post, with its result");
        poll.MapPut("/poll", SaveAsync).Changes<PollChanged>(403, 404, 409, 422).WithSummary("Add a poll to a post, or change it");
        poll.MapDelete("/poll", RemoveAsync).Changes<PollChanged>(403, 404).WithSummary("Remove a poll");
        poll.MapPost("/poll/close", CloseAsync).Changes<PollChanged>(403, 404).WithSummary("Close a poll now");
        poll.MapPost("/poll/reopen", ReopenAsync)
            .Changes<PollChanged>(403, 404, 409)
            .WithSummary("Open a closed poll again, unless it is secret");
        poll.MapGet("/poll/vote", ReadVoteAsync).Returns<VoteBody>(403, 404).WithSummary("Read your vote");
        poll.MapPut("/poll/vote", VoteAsync).Changes<PollChanged>(403, 404, 409, 422).WithSummary("Vote, or change your vote");
        poll.MapDelete("/poll/vote", WithdrawAsync).Changes<PollChanged>(403, 404, 409).WithSummary("Withdraw your vote");
        poll.MapGet("/poll/votes", ListAsync)
            .Returns<Listing<VoteItem>>(403, 404, 422)
            .WithSummary("List the votes of an open poll, latest first");
    }

    /// <summary>Adds the field <c>poll</c> to each post. It is the same for all readers.</summary>
    public static void AddField(JsonTypeInfo type, TimeProvider time)
    {
        if (type.Type != typeof(PostItem))
            return;
        var field = type.CreateJsonPropertyInfo(typeof(PollItem), "poll");
        field.Get = item =>
            item is PostItem { Deleted: false } post && post.Details.OfType<Poll>().FirstOrDefault() is { IsRemoved: false } poll
                ? PollItem.Of(poll, time.GetUtcNow())
                : null;
        type.Properties.Add(field);
    }

    private static async Task<IResult> ReadAsync(Guid id, ApiCall call, PostReader posts, TimeProvider time) =>
        await FindAsync(id, call, posts) is { } poll ? Results.Ok(PollItem.Of(poll, time.GetUtcNow())) : call.Refused(PollWriter.NoPoll);

    private static async Task<IResult> ReadVoteAsync(Guid id, ApiCall call, PostReader posts, PollReader polls)
    {
        if (await FindAsync(id, call, posts.Uncounted) is not { } poll)
            return call.Refused(PollWriter.NoPoll);
        return await polls.OwnAsync(poll, call.User, call.Cancel) is { } own
            ? Results.Ok(new VoteBody(own))
            : Problem(403, T["Polls.NeedsOwnToken"]);
    }

    private static async Task<IResult> ListAsync(Guid id, string? after, int? limit, ApiCall call, PostReader posts, PollReader polls)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await FindAsync(id, call, posts.Uncounted) is not { } poll)
            return call.Refused(PollWriter.NoPoll);
        if (poll.IsSecret)
            return Problem(403, T["Polls.SecretHint"]);
        var (items, next) = await polls.VotesAsync(poll, call.User, cursor, count, call.Cancel);
        return Listed(items, next?.ToString());
    }

    /// <summary>The change can discard votes, so it needs their numbers.</summary>
    private static async Task<IResult> SaveAsync(Guid id, PollBody body, ApiCall call, PostReader posts, PollWriter writer) =>
        await posts.FindAsync(id, call.User, call.Cancel) is { } post
            ? await ChangedAsync(id, call, await writer.SaveAsync(call.User, post, body, call.Cancel))
            : NoPost();

    private static Task<IResult> RemoveAsync(Guid id, ApiCall call, PollWriter writer) =>
        ChangeAsync(id, call, post => writer.RemoveAsync(call.User, post));

    private static Task<IResult> CloseAsync(Guid id, ApiCall call, PollWriter writer) =>
        ChangeAsync(id, call, post => writer.CloseAsync(call.User, post, true));

    private static Task<IResult> ReopenAsync(Guid id, ApiCall call, PollWriter writer) =>
        ChangeAsync(id, call, post => writer.CloseAsync(call.User, post, false));

    private static async Task<IResult> VoteAsync(Guid id, VoteBody body, ApiCall call, VoteWriter writer) =>
        body.Choices is [_, ..] choices
            ? await ChangeAsync(id, call, post => writer.VoteAsync(call.User, post, (_, _) => choices, call.Cancel))
            : Invalid(("choices", T["Polls.NothingChosen"]))!;

    private static Task<IResult> WithdrawAsync(Guid id, ApiCall call, VoteWriter writer) =>
        ChangeAsync(id, call, post => writer.VoteAsync(call.User, post, (_, _) => [], call.Cancel));

    private static async Task<IResult> ChangeAsync(Guid id, ApiCall call, Func<PostView, Task<Outcome>> change) =>
        await call.Http.RequestServices.GetRequiredService<PostReader>().FindToWriteAsync(id, call.User, call.Cancel) is { } post
            ? await ChangedAsync(id, call, await change(post))
            : NoPost();

    private static async Task<IResult> ChangedAsync(Guid id, ApiCall call, Outcome outcome)
    {
        var services = call.Http.RequestServices;
        var (result, refusal) = outcome;
        if (result is null)
            return call.Refused(refusal!);
        var poll = await FindAsync(id, call, services.GetRequiredService<PostReader>()) is { } found
            ? PollItem.Of(found, services.GetRequiredService<TimeProvider>().GetUtcNow())
            : null;
        return Done($"/p/{id}/poll", new PollChanged(id, poll, call.Node, result.Copies), result);
    }

    private static async Task<Poll?> FindAsync(Guid id, ApiCall call, PostReader posts) =>
        await posts.FindAsync(id, call.User, call.Cancel) is { } post ? Poll.Of(post) : null;
}
