using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Accounts;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Closing;

/// <summary>The form that closes an account. Banned people can use it too.</summary>
[Authorize]
public sealed class CloseModel(AccountReader accounts, AccountClosing closing, PasswordConfirmation confirmation) : BoardPage
{
    /// <summary>Whose account an administrator closes; null for the own one.</summary>
    [FromQuery]
    public Guid? Person { get; set; }

    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? Posts { get; set; }

    public AccountView Account { get; private set; } = null!;

    public bool IsMe => Account.Id == Me;

    protected override bool AllowsReadOnlyUsers => Person is null || Person == Me;

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel) => await LoadAsync(cancel) ?? Page();

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await LoadAsync(cancel) is { } answer)
            return answer;
        if (AccountClosing.WhyNot(User, Account) is not null)
            return FormWithErrors(StatusCodes.Status409Conflict);
        if (!await confirmation.IsGivenAsync(this))
            return FormWithErrors();
        var (result, refusal) = await closing.CloseAsync(User, Account, new(Name, Posts), cancel);
        if (result is null)
            return Refused(refusal!);
        if (IsMe)
            await HttpContext.SignOutAsync();
        return Written($"/u/{Account.Id}", result);
    }

    /// <summary>Null if the form can be used. Without a password to ask for, the sign-in must be recent.</summary>
    private async Task<IActionResult?> LoadAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Person ?? Me!.Value, cancel) is not { } account)
            return NotFound();
        Account = account;
        if (!IsMe && !User.May(Right.CloseAccount))
            return Refused(T["Closing.NotYours"]);
        return await confirmation.IsNeededAsync(HttpContext) ? null : RequiresRecentSignInAttribute.Redirect(HttpContext);
    }
}
