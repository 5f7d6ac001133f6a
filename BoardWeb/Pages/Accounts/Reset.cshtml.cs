using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Mail;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Resets a password with a link from an email, or with a code from an administrator. The link contains such a code.</summary>
public sealed class ResetModel(PasswordResets resets, RemainingWays remaining, RequestedMails mail) : BoardPage
{
    /// <summary>The name or the email address of the account.</summary>
    [BindProperty]
    public string? Name { get; set; }

    /// <summary>A link was requested. The page does not show whether it was sent.</summary>
    public bool Asked { get; private set; }

    public bool MaySendMail => mail.IsSetUp;

    [BindProperty(SupportsGet = true)]
    public string? Code { get; set; }

    /// <summary>The account of a valid code; null without one.</summary>
    public AccountView? Owner { get; private set; }

    public bool IsCodeInvalid { get; private set; }

    [BindProperty]
    public string? Password { get; set; }

    protected override bool AllowsReadOnlyUsers => true;
    protected override bool AllowsGuests => true;

    /// <summary>Opening a link changes nothing, because mail programs open links too.</summary>
    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        Owner = await resets.AccountOfAsync(Code, cancel);
        return Owner is null && Code is not null ? InvalidCode(StatusCodes.Status400BadRequest) : Page();
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await resets.AccountOfAsync(Code, cancel) is not { } owner)
            return InvalidCode();
        AddError(nameof(Password), Passwords.Fault(Password, owner.Name));
        if (!ModelState.IsValid)
        {
            Owner = owner;
            return FormWithErrors();
        }
        var next = AccountSessionsModel.SignInToReview(await remaining.OfAsync(owner.Id, cancel));
        return await resets.RedeemAsync(Code, Password!, cancel) is { } result
            ? Written(next, result, Confirmation.PasswordChanged)
            : InvalidCode();
    }

    public IActionResult OnPostAsk()
    {
        if (!MaySendMail)
            return Refused(RequestedMails.NotSetUp);
        if (Name is null or { Length: > MailRules.MaxAddress })
            ModelState.AddModelError(nameof(Name), T["ResetNameMissing"]);
        if (!ModelState.IsValid)
            return FormWithErrors();
        mail.AskForReset(Name!.Trim());
        Asked = true;
        return Page();
    }

    private PageResult InvalidCode(int status = StatusCodes.Status422UnprocessableEntity)
    {
        IsCodeInvalid = true;
        return FormWithErrors(status);
    }
}
