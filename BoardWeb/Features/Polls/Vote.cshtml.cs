using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>A poll: the form to vote, and who voted for what. People pick several choices faster than they may post.</summary>
[RateLimit("vote", burst: PollWording.MaxChoices, everySeconds: 2)]
public sealed class VoteModel(PostReader posts) : BoardPage
{
    public const int PageSize = 200;

    /// <summary>The cursor of this page of votes; null for the first one.</summary>
    [FromQuery]
    public Guid? Before { get; set; }

    public PostView Post { get; private set; } = null!;

    /// <summary>The ids of the choices that the form has checked.</summary>
    public IReadOnlyList<string> Chosen { get; private set; } = [];

    public bool HasVoted { get; private set; }

    /// <summary>Why the user cannot vote; null if they can, or only have to sign in.</summary>
    public string? WhyNot { get; private set; }

    public IReadOnlyList<VoteItem> Votes { get; private set; } = [];

    public Guid? Next { get; private set; }

    public bool MayEdit => Me is not null && User.WhyBarred(Right.EditPost) is null && PostPermissions.WhyNotEdit(Post, User) is null;

    internal Poll Poll { get; private set; } = null!;

    private VoteWriter Writer => HttpContext.RequestServices.GetRequiredService<VoteWriter>();

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel)
    {
        if (await posts.FindAsync(id, User, cancel) is not { } post || Poll.Of(post) is not { } poll)
            return NotFound();
        var polls = HttpContext.RequestServices.GetRequiredService<PollReader>();
        (Post, Poll, Chosen) = (post, poll, await polls.OwnAsync(poll, User, cancel) ?? []);
        (HasVoted, WhyNot) = (Chosen.Count > 0, (await Writer.WhyNotAsync(User, post, poll, cancel))?.Reason);
        (Votes, Next) = await polls.VotesAsync(poll, User, Before, PageSize, cancel);
        return Page();
    }

    public Task<IActionResult> OnPostVoteAsync(Guid id, [FromForm] string[] choice, CancellationToken cancel) =>
        VoteAsync(id, choice.Length == 0 ? null : (_, _) => choice, cancel);

    public Task<IActionResult> OnPostWithdrawAsync(Guid id, CancellationToken cancel) => VoteAsync(id, (_, _) => [], cancel);

    /// <summary>A click on one choice in a topic.</summary>
    public async Task<IActionResult> OnPostPickAsync(Guid id, [FromForm] string? give, [FromForm] string? take, CancellationToken cancel)
    {
        // The click before can have gone to another node.
        await LastWrite.HasArrivedAsync(HttpContext);
        return await VoteAsync(id, (give ?? take) is null ? null : Pick, cancel);

        IEnumerable<string> Pick(Poll poll, IReadOnlyList<string> before) =>
            give is null ? before.Where(choice => choice != take) : [give, .. before.Where(_ => poll.MaxChoices > 1)];
    }

    /// <param name="choose">Null if the form names no choice.</param>
    private async Task<IActionResult> VoteAsync(
        Guid id,
        Func<Poll, IReadOnlyList<string>, IEnumerable<string?>>? choose,
        CancellationToken cancel
    )
    {
        if (await posts.FindToWriteAsync(id, User, cancel) is not { } post || Poll.Of(post) is not { } poll)
            return NotFound();
        var (result, refusal) = choose is null
            ? new Refusal(StatusCodes.Status422UnprocessableEntity, [("choices", T["Polls.NothingChosen"])])
            : await Writer.VoteAsync(User, post, choose, cancel);
        if (result is not null)
            return Written(post.Address, result);
        if (await OnGetAsync(id, cancel) is NotFoundResult gone)
            return gone;
        if (Request.HasFormContentType && Request.Form["choice"] is { Count: > 0 } sent)
            Chosen = [.. sent.OfType<string>()];
        return Refused(refusal!);
    }
}
