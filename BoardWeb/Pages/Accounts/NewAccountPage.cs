using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>A page that creates an account with a password and perhaps an email address, and signs in to it.</summary>
[CreatesPasswordAccount]
public abstract class NewAccountPage(Passwords passwords, AccountReader accounts, Sessions sessions) : EntryPage
{
    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? Password { get; set; }

    /// <summary>Without a mail server, an address could not be confirmed.</summary>
    public override bool AsksForAddress => Mails.IsSetUp;

    /// <summary>Checks the fields, and creates the account unless the form has errors.</summary>
    protected async Task<IActionResult> CreateAsync(string next, CancellationToken cancel)
    {
        Name = Name?.Trim();
        AddError(nameof(Name), AccountName.Fault(Name));
        AddError(nameof(Password), Passwords.Fault(Password, Name));
        await CheckEntryAsync(cancel);
        if (!ModelState.IsValid)
            return FormWithErrors();
        var hash = await passwords.HashAsync(Password!, HttpContext);
        var entry = EntryRows();
        var result = await WriteAsync(Name!, (ids, account) => [new NewLoginKey(ids(), account, hash), .. entry(ids, account)]);
        if (result is null)
            return Refused(T["InvitationInvalid"]);
        if (result.Existing is not null)
        {
            ModelState.AddModelError(nameof(Name), T["NameTaken"]);
            return FormWithErrors(StatusCodes.Status409Conflict);
        }
        result = await ConfirmInvitedAsync(result);
        var created = await accounts.FindAsync(result.Ids[0], cancel) ?? new(result.Ids[0], Name!, null, SubjectState.Empty);
        await sessions.BeginAsync(HttpContext, created);
        return Entered(created, next, result);
    }

    /// <inheritdoc cref="Registration.SignUpAsync"/>
    protected abstract Task<WriteResult?> WriteAsync(string name, Func<Func<Guid>, Guid, IReadOnlyList<NewRow>> more);
}
