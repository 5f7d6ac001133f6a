using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Accounts;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Merging;

/// <summary>The forms with which an administrator merges an account into another one, and undoes that.</summary>
[Needs(nameof(Right.MergeAccounts))]
public sealed class MergeModel(AccountReader accounts, AccountMerging merging) : BoardPage
{
    [BindProperty]
    public string? Into { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    public AccountView Person { get; private set; } = null!;

    public IActionResult OnGet() => SignInAgain() ?? Page();

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel) =>
        SignInAgain() ?? Written($"/u/{Person.Id}", await merging.MergeAsync(User, Person, Into, Reason, cancel));

    public async Task<IActionResult> OnPostUndoAsync(CancellationToken cancel) =>
        SignInAgain() ?? Written($"/u/{Person.Id}", await merging.UndoAsync(User, Person, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel) =>
        (Person = (await accounts.FindAsync(RouteId, cancel))!) is not null;

    private IActionResult? SignInAgain() => RequiresRecentSignInAttribute.Redirect(HttpContext);
}
