using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>Reports a post to the moderators.</summary>
[Authorize]
public sealed class ReportModel(PostReader posts, Reports reports, ReadAccess access) : BoardPage
{
    public PostView Post { get; private set; } = null!;

    /// <summary>Moderators can read the post only after the report.</summary>
    public bool IsPrivate { get; private set; }

    public bool IsReported { get; private set; }

    [BindProperty]
    public string? Reason { get; set; }

    public void OnGet(string? done) => IsReported = done is not null;

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var outcome = await reports.ReportAsync(User, Post, Reason, cancel);
        // The report can have held the post, and then this page is gone.
        return outcome.Result is { } result && await posts.FindAsync(Post.Id, User, cancel) is null
            ? Written("/", result, Confirmation.ReportHeld)
            : Written($"/p/{Post.Id}/report?done=1", outcome);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await posts.FindAsync(RouteId, User, cancel) is not { } post)
            return false;
        Post = post;
        IsPrivate = (await access.PeopleAsync(post.Topic, cancel)).Count > 0;
        return true;
    }
}
