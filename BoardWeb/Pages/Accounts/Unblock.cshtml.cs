using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Lifts the ban of a closed account, which frees its names and addresses. The button is on its profile.</summary>
[Needs(nameof(Right.Ban))]
public sealed class UnblockModel(AccountReader accounts, AccountModeration moderation) : BoardPage
{
    private string Profile => $"/u/{RouteId}";

    public IActionResult OnGet() => LocalRedirect(Profile);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel) =>
        await accounts.FindAsync(RouteId, cancel) is { IsClosed: true } account
            ? WrittenOrErrorPage(Profile, await moderation.BanAsync(User, account, null, null))
            : BadRequest();
}
