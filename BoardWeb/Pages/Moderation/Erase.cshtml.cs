using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>Shows what will be deleted with a post, and erases it.</summary>
[Needs(nameof(Right.Erase))]
public sealed class EraseModel(PostReader posts, PostErasure erasure) : BoardPage
{
    public PostView Post { get; private set; } = null!;

    /// <summary>What will be deleted; null if the post was erased already.</summary>
    public ErasurePlan? Plan { get; private set; }

    [BindProperty]
    public string? Reason { get; set; }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (Plan is null)
            return LocalRedirect(Here);
        AddError(nameof(Reason), PostErasure.ReasonFault(Reason));
        if (!ModelState.IsValid)
            return FormWithErrors();
        var outcome = await erasure.EraseAsync(Post, Plan, User, Reason!);
        return Written(await QueueUnlessShownAsync(Post, Here, cancel), outcome);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await posts.FindAsync(RouteId, User, cancel) is not { } post)
            return false;
        Post = post;
        if (PostErasure.MayErase(post, User))
            Plan = await erasure.PlanAsync(RouteId, cancel);
        return true;
    }

    private string Here => $"/p/{Post.Id}/erase";
}
