using Connect.BoardWeb.Integrations.Mail;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The target of confirmation links. The user must press a button, because programs open links too.</summary>
public sealed class MailConfirmModel(MailAddresses addresses, MailTokens tokens) : BoardPage
{
    [BindProperty(SupportsGet = true)]
    public string? Token { get; set; }

    /// <summary>The address to confirm; null if the link is not valid.</summary>
    public string? Address { get; private set; }

    public string Name { get; private set; } = "";

    public bool Done { get; private set; }

    protected override bool AllowsReadOnlyUsers => true;
    protected override bool AllowsGuests => true;

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel) =>
        await LoadAsync(cancel) is null ? FormWithErrors(StatusCodes.Status400BadRequest) : Page();

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await LoadAsync(cancel) is not { } account || await addresses.ConfirmAsync(account, Address!, cancel) is not { } result)
        {
            Address = null;
            return FormWithErrors(StatusCodes.Status400BadRequest);
        }
        Remember(result);
        Done = true;
        return Page();
    }

    private async Task<Guid?> LoadAsync(CancellationToken cancel)
    {
        if (await tokens.OfConfirmingAsync(Token, cancel) is not var (account, address))
            return null;
        var choice = await addresses.OfAsync(account.Id, cancel);
        if (address != choice.Awaited && address != choice.Address)
            return null;
        (Address, Name) = (address, account.Name);
        return account.Id;
    }
}
