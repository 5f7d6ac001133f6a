using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>
/// The owner of a new board creates an administrator's account of their own. The first account stays as it is, because scripts use its
/// token, and that token must not open the owner's private conversations.
/// </summary>
[Needs(nameof(Right.GiveRole))]
[RequiresRecentSignIn]
public sealed class OwnerModel(Registration registration, Passwords passwords, AccountReader accounts, Sessions sessions)
    : NewAccountPage(passwords, accounts, sessions)
{
    protected override bool IsSignUp => false;

    public Task<IActionResult> OnPostAsync(CancellationToken cancel) => CreateAsync("/", cancel);

    protected override async Task<WriteResult?> WriteAsync(string name, Func<Func<Guid>, Guid, IReadOnlyList<NewRow>> more) =>
        await registration.CreateOwnerAsync(name, Me!.Value, more);
}
