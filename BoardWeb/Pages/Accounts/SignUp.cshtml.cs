using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Creates an account and signs in.</summary>
[Uses(SharedResource.Pages)] // hashing a password is work
public sealed class SignUpModel(
    Registration registration,
    SignUpRules rules,
    AccountReader accounts,
    Sessions sessions,
    LastWrite lastWrite
) : BoardPage(lastWrite)
{
    /// <summary>Why this reader cannot sign up; null if they can.</summary>
    public string? Closed { get; private set; }

    private string? Invitation => Request.Cookies[SignUpRules.Cookie];

    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? Password { get; set; }

    [BindProperty(SupportsGet = true)]
    public string? ReturnUrl { get; set; }

    public async Task OnGetAsync(CancellationToken cancel) => Closed = await rules.FaultAsync(Invitation, cancel);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await rules.FaultAsync(Invitation, cancel) is { } closed)
            return Refused(closed);
        Name = Name?.Trim();
        if (AccountName.Fault(Name) is { } name)
            ModelState.AddModelError(nameof(Name), name);
        if (Passwords.Fault(Password, Name) is { } password)
            ModelState.AddModelError(nameof(Password), password);
        if (!ModelState.IsValid)
            return FormWithErrors(StatusCodes.Status422UnprocessableEntity);
        var result = await registration.SignUpAsync(Name!, Password!, Invitation, cancel);
        if (result.Existing is not null)
        {
            ModelState.AddModelError(nameof(Name), T["NameTaken"]);
            return FormWithErrors(StatusCodes.Status409Conflict);
        }
        await sessions.BeginAsync(
            HttpContext,
            await accounts.FindAsync(result.Ids[0], cancel) ?? new(result.Ids[0], Name!, null, SubjectState.Empty)
        );
        return Written(SafeReturn(ReturnUrl), result);
    }
}
