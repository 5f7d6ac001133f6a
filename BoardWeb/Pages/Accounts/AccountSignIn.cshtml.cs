using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.Passkeys;
using Connect.BoardWeb.Data.Writes;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The user's sign-in methods: linked logins and passkeys.</summary>
[Authorize]
[RequiresRecentSignIn]
public sealed class AccountSignInModel(
    AccountReader accounts,
    ExternalLogins logins,
    PasskeyService passkeys,
    SignInProviders providers,
    LinkTokens linkTokens,
    SignInMethods methods,
    Sessions sessions,
    PasswordConfirmation password
) : BoardPage
{
    public AccountView Account { get; private set; } = null!;

    public IReadOnlyList<ExternalLogin> Logins { get; private set; } = [];

    public IReadOnlyList<SignInProvider> Providers => providers.Accepted;

    /// <summary>The token for the links that start linking a login.</summary>
    public string LinkToken { get; private set; } = "";

    /// <summary>Why a method was not removed.</summary>
    public string? Fault { get; private set; }

    public IReadOnlyList<Passkey> Passkeys { get; private set; } = [];

    /// <summary>The challenge for a new passkey.</summary>
    public PasskeyChallenge PasskeyChallenge => field ??= passkeys.ChallengeNewKey(Account, Passkeys, Request);

    /// <summary>Why a passkey was not added.</summary>
    public string PasskeyFault { get; private set; } = "";

    protected override bool AllowsReadOnlyUsers => true;

    public string TitleOf(ExternalLogin login) => providers.Named(login.Provider)?.Title ?? login.Provider;

    public bool IsOffered(ExternalLogin login) => providers.Offers(login);

    public async Task<IActionResult> OnPostUnlinkAsync(Guid link, CancellationToken cancel) =>
        await RemovedAsync(await methods.UnlinkAsync(Account, link, cancel), cancel);

    public async Task<IActionResult> OnPostRemovePasskeyAsync(Guid passkey, CancellationToken cancel) =>
        await RemovedAsync(await methods.RemovePasskeyAsync(Account, passkey, cancel), cancel);

    public async Task<IActionResult> OnPostRemovePasswordAsync(CancellationToken cancel) =>
        await RemovedAsync(await methods.RemovePasswordAsync(Account, cancel), cancel);

    public async Task<IActionResult> OnPostAddPasskeyAsync(string? label, string? state, string? answer, CancellationToken cancel)
    {
        PasskeyFault = AccountTokens.LabelFault(label)
            ?? (Passkeys.Count >= PasskeyService.MaxPasskeys ? T["PasskeyMany", PasskeyService.MaxPasskeys] : "");
        if (PasskeyFault.Length == 0 && await password.IsGivenAsync(this))
        {
            if (await passkeys.AddAsync(Account, label!, state, answer, Request, cancel) is { } result)
                return Written("/account/sign-in", result);
            PasskeyFault = T["PasskeyNotMade"];
        }
        return FormWithErrors();
    }

    private async Task<IActionResult> RemovedAsync((WriteResult? Result, string? Fault) outcome, CancellationToken cancel)
    {
        (var result, Fault) = outcome;
        if (Fault is not null)
            return FormWithErrors(StatusCodes.Status409Conflict);
        if (result is null)
            return LocalRedirect("/account/sign-in"); // the form was sent twice
        await FindAsync(cancel); // read the new sign-out time, so that this browser's session starts after it
        await sessions.BeginAsync(HttpContext, Account);
        return Written("/account/sign-in", result);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Me!.Value, cancel) is not { } account)
            return false;
        (Account, Logins, Passkeys, LinkToken) = (
            account,
            await logins.OfAsync(account.Id, cancel),
            await passkeys.OfAsync(account.Id, cancel),
            linkTokens.Create(User)
        );
        return true;
    }
}
