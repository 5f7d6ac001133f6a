using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <summary>Takes the form, which is in the menu of a post.</summary>
public sealed class SharingModel(PostReader posts, SharingWriter writer) : BoardPage
{
    public IActionResult OnGet(Guid id) => LocalRedirect($"/p/{id}");

    public async Task<IActionResult> OnPostAsync(Guid id, bool shares, CancellationToken cancel) =>
        await posts.FindAsync(id, User, cancel) is { } post
            ? WrittenOrErrorPage(post.Address, await writer.SetAsync(User, post, shares, cancel))
            : NotFound();
}
