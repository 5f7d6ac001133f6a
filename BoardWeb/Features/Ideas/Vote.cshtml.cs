using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Takes the votes. It shows nothing itself.</summary>
[Authorize]
public sealed class VoteModel(TopicReader topics, IdeaWriter writer) : BoardPage
{
    private string Address => $"/t/{RouteId}";

    public IActionResult OnGet() => LocalRedirect(Address);

    public async Task<IActionResult> OnPostVoteAsync(bool gives, string? back, CancellationToken cancel) =>
        WrittenOrErrorPage(SafeReturn(back ?? Address), await writer.VoteAsync(User, RouteId, gives, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel) => await topics.FindAsync(RouteId, User, cancel) is not null;
}
