using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ActionConstraints;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>Takes the form for reactions.</summary>
public sealed class ReactModel(PostReader posts, ReactionWriter reactions) : BoardPage
{
    /// <param name="give">The name of a reaction to add.</param>
    /// <param name="take">The name of a reaction to remove.</param>
    /// <param name="toggle">The name of a reaction to add, or to remove if the user has already added it.</param>
    public async Task<IActionResult> OnPostReactAsync(Guid id, string? give, string? take, string? toggle, CancellationToken cancel)
    {
        if (await posts.Uncounted.FindAsync(id, User, cancel) is not { } post)
            return NotFound();
        bool? given = (give ?? take) is null ? null : give is not null;
        var outcome = await reactions.GiveAsync(post, User, give ?? take ?? toggle, given, cancel);
        return WrittenOrErrorPage(post.Address, outcome);
    }

    /// <summary>The page of the post has the same address, and gets all other requests.</summary>
    internal sealed class OnlyItsForm : IActionConstraint
    {
        public int Order => 0;

        public bool Accept(ActionConstraintContext context) =>
            context.RouteContext.HttpContext.Request is { Method: "POST" } request
            && string.Equals(request.Query["handler"], "react", StringComparison.OrdinalIgnoreCase);
    }
}
