using Connect.BoardWeb.Accounts;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>
/// For forms with which somebody can keep access to an account. A recent sign-in is not enough if the account has a password, because
/// each copy of the session's cookie is as recent. <c>_ConfirmPassword</c> shows the field.
/// </summary>
public sealed class PasswordConfirmation(AccountReader accounts, Passwords passwords)
{
    public const string Field = "Password";

    /// <summary>False if the signed-in user has no password.</summary>
    public async Task<bool> IsNeededAsync(HttpContext context) => await HashAsync(context) is not null;

    /// <summary>Checks the field of the sent form. If it is wrong, this adds an error to the page.</summary>
    /// <inheritdoc cref="Passwords.VerifyAsync" path="/exception"/>
    public async Task<bool> IsGivenAsync(PageModel page)
    {
        var (context, password) = (page.HttpContext, page.Request.HasFormContentType ? page.Request.Form[Field].ToString() : "");
        if (await HashAsync(context) is not { } hash || await passwords.VerifyAsync(hash, password, page.Request, context.RequestAborted))
            return true;
        page.ModelState.AddModelError(Field, T["NotYourPassword"]);
        return false;
    }

    private async Task<string?> HashAsync(HttpContext context) =>
        (await accounts.FindAsync(Identity.AccountOf(context.User)!.Value, context.RequestAborted))?.PasswordHash;
}
