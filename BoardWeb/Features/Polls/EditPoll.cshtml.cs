using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>Adds a poll to a post, or changes, closes or removes it.</summary>
[Authorize]
public sealed class EditPollModel(PostReader posts, TopicLocks locks, TimeProvider time) : BoardPage
{
    private string? _whyNot;

    public PostView Post { get; private set; } = null!;

    public PollForm Form { get; private set; } = PollForm.Empty;

    public bool IsClosed => Poll?.IsClosedAt(time.GetUtcNow()) == true;

    /// <summary>Null if the post has none.</summary>
    internal Poll? Poll => Poll.Of(Post);

    private PollWriter Writer => HttpContext.RequestServices.GetRequiredService<PollWriter>();

    public IActionResult OnGet() => _whyNot is { } why ? Refused(why) : Page();

    public async Task<IActionResult> OnPostAsync(bool discardVotes, CancellationToken cancel)
    {
        Form = Request.HasFormContentType ? PollForm.Of(Request.Form) with { StaysSecret = Form.StaysSecret } : PollForm.Empty;
        if (_whyNot is { } why)
            return Refused(PostPermissions.RefusalOfForm(Post, User, why));
        var (body, invalid) = Form.Read();
        return Written(Post.Address, invalid ?? await Writer.SaveAsync(User, Post, body! with { DiscardVotes = discardVotes }, cancel));
    }

    public async Task<IActionResult> OnPostCloseAsync() =>
        (_whyNot is null && Poll is { IsSecret: true } poll && !IsClosed ? AskUnlessConfirmed(ClosingOf(poll)) : null)
        ?? Written(Post.Address, await Writer.CloseAsync(User, Post, true));

    public async Task<IActionResult> OnPostReopenAsync() => Written(Post.Address, await Writer.CloseAsync(User, Post, false));

    public async Task<IActionResult> OnPostRemoveAsync() =>
        (_whyNot is null && Poll is { } poll ? AskUnlessConfirmed(RemovalOf(poll)) : null)
        ?? Written(Post.Address, await Writer.RemoveAsync(User, Post));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await posts.FindAsync(RouteId, User, cancel) is not { } post)
            return false;
        Post = post;
        _whyNot = PostPermissions.WhyNotEdit(post, User) ?? await locks.WhyLockedAsync(post.Topic, User, cancel);
        var form = Poll is { } poll ? PollForm.Of(poll, time.GetUtcNow()) : PollForm.Empty;
        Form = form with { StaysSecret = Poll.LastOf(post)?.IsSecret == true };
        return true;
    }

    private static Question ClosingOf(Poll poll) =>
        new(T["Polls.Close"], T["Polls.CloseEffect", poll.Question], T["Polls.Close"]) { Version = VersionOf(poll) };

    /// <summary>It does not count the votes, because that number can be secret.</summary>
    private static Question RemovalOf(Poll poll) =>
        new(T["Polls.Remove"], T["Polls.RemoveEffect", poll.Question], T["Polls.Remove"]) { Version = VersionOf(poll) };

    private static string VersionOf(Poll poll) => string.Join(' ', poll.Choices.Select(choice => choice.Id).Prepend($"{poll.Begin}"));
}
