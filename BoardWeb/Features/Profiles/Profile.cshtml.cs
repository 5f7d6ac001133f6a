using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Profiles;

/// <summary>The form for the name and the short text of a profile.</summary>
[Authorize]
public sealed class ProfileModel(AccountReader accounts, ProfileWriter writer, LastWrite lastWrite) : BoardPage(lastWrite)
{
    /// <summary>Whose profile a moderator changes; null for the own one.</summary>
    [FromQuery]
    public Guid? Person { get; set; }

    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? About { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    public AccountView Account { get; private set; } = null!;

    public bool IsMe => Account.Id == Me;

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Person ?? Me!.Value, cancel) is not { } account)
            return NotFound();
        (Account, Name, About) = (account, account.Name, account.State.Text(DecisionProperty.About));
        return ProfileWriter.MayChange(User, account) ? Page() : Refused(T["Profile.NotYours"]);
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Person ?? Me!.Value, cancel) is not { } account)
            return NotFound();
        Account = account;
        var (result, refusal) = await writer.ChangeAsync(User, account, new(Name ?? "", About ?? "", Reason), cancel);
        return result is null ? Refused(refusal!) : Written($"/u/{account.Id}", result);
    }
}
