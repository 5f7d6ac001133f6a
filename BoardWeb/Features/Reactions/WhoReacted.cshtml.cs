using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>The people who reacted to a post.</summary>
public sealed class WhoReactedModel(PostReader posts, ReactionList reactions) : BoardPage
{
    public const int PageSize = 200;

    /// <summary>The cursor of this page; null for the first one.</summary>
    [FromQuery]
    public Guid? Before { get; set; }

    public PostView Post { get; private set; } = null!;

    public IReadOnlyList<ReactionItem> Items { get; private set; } = [];

    public Guid? Next { get; private set; }

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel)
    {
        if (await posts.Uncounted.FindAsync(id, User, cancel) is not { } post)
            return NotFound();
        Post = post;
        (Items, Next) = await reactions.PageAsync(post, User, Before, PageSize, cancel);
        return Page();
    }
}
