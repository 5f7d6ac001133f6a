using System.ComponentModel;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <param name="State"><c>waiting</c>, <c>rejected</c>, <c>removed</c> with all posts of its author, only for <c>moderators</c>, or
/// <c>disputed</c> after conflicting moves.</param>
/// <param name="Reason">The moderator's reason for a rejection; may be empty.</param>
public sealed record HeldItem(string State, string Reason)
{
    public static HeldItem? Of(Approval? approval) =>
        approval switch
        {
            { IsRejected: true } => new("rejected", approval.Reason),
            { IsRemoved: true } => new("removed", approval.Reason),
            { IsForModerators: true } => new("moderators", ""),
            { IsDisputed: true } => new("disputed", ""),
            { IsHeld: true } => new("waiting", ""),
            _ => null,
        };
}

/// <param name="Id">The id to approve or reject: the post, or the topic if it is the first post.</param>
/// <param name="Kind"><c>post</c> or <c>topic</c>.</param>
/// <param name="Word">The listed word because of which it is held; null if it has another reason, and for moderators of
/// single channels.</param>
public sealed record HeldPostItem(Guid Id, string Kind, string? Word, string Title, PostItem Post)
{
    /// <summary>Why it is held, as a sentence; empty for moderators of single channels.</summary>
    public string Why { get; init; } = "";

    public static HeldPostItem Of(HeldPost w, NodeNames names) =>
        new(w.Subject, w.OpensTopic ? "topic" : "post", w.Word, w.Title, PostItem.Of(w.Post, names)) { Why = w.Why };
}

/// <summary>API endpoints for posts that are held for review.</summary>
internal static class ApprovalEndpoints
{
    public static void MapApprovals(this RouteGroupBuilder api)
    {
        api.MapGet("/waiting", ListAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Returns<Listing<HeldPostItem>>(403)
            .WithSummary("List posts that are held for review, oldest first (moderators)");
        api.MapPost("/waiting/{id:guid}/approve", ApproveAsync)
            .WithProgramTag()
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Approve a post (moderators)");
        api.MapPost("/waiting/{id:guid}/reject", RejectAsync)
            .WithProgramTag()
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Reject a post; only its author and moderators can see it and the reason (moderators)");
    }

    private static async Task<IResult> ListAsync(ApiCall call, PostReview queue)
    {
        if (!call.User.MaySomewhere(Right.ReadQueue))
            return OnlyModerators();
        var held = await queue.ListAsync(call.User, call.Cancel);
        var titled = await call.TitlesAsync(held.Select(w => w.Post));
        return Listed(held.Select(w => HeldPostItem.Of(w with { Post = titled(w.Post) }, call.Names)));
    }

    private static async Task<IResult> ApproveAsync(
        Guid id,
        ReasonBody body,
        bool? overrule,
        [Description("Needed if the post has been rejected, and its topic has got more readers since")] bool? allowMoreReaders,
        ApiCall call,
        PostReview queue
    ) =>
        call.Decided(
            await Outcome.OfAsync(allowMoreReaders == true, () =>
                queue.DecideAsync(id, approve: true, call.User, body.Reason, call.Cancel, overrule == true)
            )
        );

    private static async Task<IResult> RejectAsync(Guid id, ReasonBody body, ApiCall call, PostReview queue) =>
        call.Decided(await queue.DecideAsync(id, approve: false, call.User, body.Reason, call.Cancel));
}
