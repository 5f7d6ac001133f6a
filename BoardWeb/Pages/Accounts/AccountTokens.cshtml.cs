using Connect.BoardWeb.Accounts;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The user's API tokens: create, list, confirm and revoke.</summary>
[Authorize]
[RequiresRecentSignIn]
public sealed class AccountTokensModel(
    AccountReader accounts,
    TokenCreation creation,
    AccountTokens tokens,
    Sessions sessions,
    PasswordConfirmation password,
    TimeProvider time
) : BoardPage
{
    /// <summary>For how many days a new token can be valid; 0 for no end.</summary>
    public static readonly IReadOnlyList<int> Lifetimes = [7, 30, 90, 365, 0];

    public IReadOnlyList<TokenView> Tokens { get; private set; } = [];

    /// <summary>The ids of the tokens that an administrator has created, and whether each is confirmed.</summary>
    public Dictionary<Guid, bool> Delegated { get; private set; } = [];

    /// <summary>The new token.</summary>
    public string? NewToken { get; private set; }

    [BindProperty]
    public string? Label { get; set; }

    [BindProperty]
    public List<string> Scopes { get; set; } = [];

    [BindProperty]
    public int Days { get; set; } = 90;

    protected override bool AllowsReadOnlyUsers => true;

    public static string Words(string scope) =>
        scope switch
        {
            TokenScopes.Reading => T["ScopeRead"],
            TokenScopes.Writing => T["ScopeWrite"],
            TokenScopes.Moderate => T["ScopeModerate"],
            _ => T["ScopeAdminister"],
        };

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        Scopes = [TokenScopes.Reading];
        await LoadAsync(cancel);
        return Page();
    }

    public async Task<IActionResult> OnPostMakeAsync(CancellationToken cancel)
    {
        AddError(nameof(Label), AccountTokens.LabelFault(Label));
        if (TokenScopes.Fault(Scopes) is not null)
            ModelState.AddModelError(nameof(Scopes), T["ScopeMissing"]);
        if (!Lifetimes.Contains(Days))
            return BadRequest();
        if (ModelState.IsValid && await password.IsGivenAsync(this))
        {
            var scopes = TokenScopes.Of(Scopes)!.Until(Days == 0 ? null : time.GetUtcNow().AddDays(Days));
            (NewToken, _, var result, _, _) = await creation.CreateAsync(User, Me!.Value, new(Label!, Unlimited: false, scopes), cancel);
            Remember(result);
            ModelState.Clear();
            (Label, Scopes) = (null, [TokenScopes.Reading]);
        }
        await LoadAsync(cancel);
        return NewToken is null ? FormWithErrors() : Page();
    }

    public async Task<IActionResult> OnPostConfirmAsync(Guid token, CancellationToken cancel) =>
        await tokens.ConfirmAsync(Me!.Value, token, cancel) is { } result
            ? Written("/account/tokens", result)
            : LocalRedirect("/account/tokens");

    public async Task<IActionResult> OnPostRevokeAsync(Guid token, CancellationToken cancel)
    {
        if (await tokens.RevokeAsync(Me!.Value, token, cancel) is not { } result)
            return LocalRedirect("/account/tokens"); // the form was sent twice
        // Revoking can end all sessions, so start a new one for this browser.
        if (await accounts.FindAsync(Me!.Value, cancel) is { } account)
            await sessions.BeginAsync(HttpContext, account);
        return Written("/account/tokens", result);
    }

    private async Task LoadAsync(CancellationToken cancel)
    {
        Tokens = await tokens.OfAsync(Me!.Value, cancel);
        Delegated = await tokens.DelegatedAsync(Me!.Value, Tokens.Select(token => token.Id), cancel);
    }
}
