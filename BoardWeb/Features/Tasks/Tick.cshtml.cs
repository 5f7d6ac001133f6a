using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Tasks;

/// <summary>Takes the click on a task. Its page only says why that has failed. People tick faster than they may post.</summary>
[RateLimit("tick", burst: 30, everySeconds: 2)]
public sealed class TickModel(PostReader posts, Posting posting) : BoardPage
{
    public PostView Post { get; private set; } = null!;

    public string Fault { get; private set; } = "";

    public IActionResult OnGet(Guid id) => LocalRedirect($"/p/{id}");

    /// <param name="task">From <see cref="TaskKeys"/>.</param>
    public async Task<IActionResult> OnPostAsync(Guid id, string? task, bool done, CancellationToken cancel)
    {
        if (await posts.FindToWriteAsync(id, User, cancel) is not { } post)
            return NotFound();
        // The click before can have gone to another node.
        await LastWrite.HasArrivedAsync(HttpContext);
        var result = await posting.ChangeAsync(User, id, null, current => Task.FromResult(TaskKeys.Set(current.Body, task, done)), cancel);
        if (result.Refusal is not { } refusal)
            return Written(post.Address, result.Posted.Write);
        Post = post;
        Fault = refusal.Status == StatusCodes.Status409Conflict ? T["Tasks.Changed"] : refusal.Reason;
        return Refused(refusal);
    }
}
