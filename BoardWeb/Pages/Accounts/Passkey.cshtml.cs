using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.Passkeys;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Signs in with a passkey.</summary>
public sealed class PasskeyModel(PasskeyService passkeys, Sessions sessions) : BoardPage
{
    [BindProperty(SupportsGet = true)]
    public string? ReturnUrl { get; set; }

    [BindProperty]
    public string? State { get; set; }

    [BindProperty]
    public string? Answer { get; set; }

    public PasskeyChallenge PasskeyChallenge { get; private set; } = null!;

    public string Fault { get; private set; } = "";

    protected override bool AllowsReadOnlyUsers => true;
    protected override bool AllowsGuests => true;

    public void OnGet() => PasskeyChallenge = passkeys.ChallengeSignIn(Request);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await passkeys.VerifyAsync(State, Answer, Request, cancel) is { } account)
        {
            if (account.Link != ProviderLink.NotNeeded)
                return Refused(T["Ours.OnlyProvider"]);
            await sessions.BeginAsync(HttpContext, account);
            return LocalRedirect(SafeReturn(ReturnUrl));
        }
        OnGet();
        ModelState.Clear();
        Fault = T["PasskeyUnknown"];
        return FormWithErrors();
    }
}
