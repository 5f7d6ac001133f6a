using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation.Providers;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Signs in with name and password, and then with a code if the account has a second factor.</summary>
public sealed class SignInModel(
    Registration registration,
    SecondFactors factors,
    FormTickets tickets,
    Sessions sessions,
    FirstLink firstLink,
    ProviderPeople people,
    BoardSettings board,
    TimeProvider time
) : BoardPage
{
    private const string Address = "/signin";

    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? Password { get; set; }

    [BindProperty(SupportsGet = true)]
    public string? ReturnUrl
    {
        get;
        set => field = ReturnAddress.BehindWaysIn(value);
    }

    /// <summary>The session ended while the user was writing. The text is saved (<see cref="Forum.ExpiredFormFilter"/>).</summary>
    [BindProperty(SupportsGet = true)]
    public string? Kept { get; set; }

    /// <summary>The user is signed in, but must prove it again (<see cref="RequiresRecentSignInAttribute"/>).</summary>
    [BindProperty(SupportsGet = true)]
    public string? Again { get; set; }

    /// <summary>Proves that the password was right; null while the page asks for the password.</summary>
    [BindProperty]
    public string? Ticket { get; set; }

    [BindProperty]
    public string? Code { get; set; }

    /// <summary>The login that gets linked to the account (<see cref="FirstLink"/>); null for an ordinary sign-in.</summary>
    public ExternalIdentity? ToLink { get; private set; }

    /// <summary>When the signed-in user will be suspended; null unless they were warned.</summary>
    public DateTimeOffset? End { get; private set; }

    protected override bool AllowsReadOnlyUsers => true;
    protected override bool AllowsGuests => true;

    public void OnGet() => Name = User.Identity?.Name;

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        try
        {
            return Ticket is null ? await CheckPasswordAsync(cancel) : await CheckCodeAsync(cancel);
        }
        catch (TooManyRequestsException e)
        {
            ModelState.AddModelError("", e.Message);
            Response.Headers.RetryAfter = $"{e.Seconds}";
            return FormWithErrors(StatusCodes.Status429TooManyRequests);
        }
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (board.Providers is not { IsOn: true } rules)
            return true;
        ToLink = Request.Query.ContainsKey("link") ? await firstLink.WaitingAsync(HttpContext) : null;
        if (Me is { } me && await people.FindAsync(me, rules.Required, cancel) is { Check: var check })
            End = check.StepAt(time.GetUtcNow(), rules) == CheckStep.Wait ? check.End : null;
        return true;
    }

    private async Task<IActionResult> CheckPasswordAsync(CancellationToken cancel)
    {
        // Do not show whether the name or the password was wrong.
        if (await registration.SignInAsync(Name ?? "", Password ?? "", Request, cancel) is not { } account)
            return Wrong(T["SignInWrong"]);
        if (await factors.OfAsync(account.Id, cancel) is null)
            return await BeginAsync(account);
        Ticket = tickets.Create(Address, account);
        return Page();
    }

    private async Task<IActionResult> CheckCodeAsync(CancellationToken cancel)
    {
        if (await tickets.ReadAsync(Address, Ticket, cancel) is var (account, _) && await factors.OfAsync(account.Id, cancel) is { } factor)
            return await factors.UseAsync(factor, Code, cancel) ? await BeginAsync(account) : Wrong(T["TwoFactorWrong"]);
        Ticket = null;
        return Wrong(T["TwoFactorSignInExpired"]);
    }

    private async Task<IActionResult> BeginAsync(AccountView account)
    {
        if (account.Link != ProviderLink.NotNeeded)
        {
            if (ToLink is null || await firstLink.LinkAsync(HttpContext, account, ToLink) is not { } linked)
            {
                Ticket = null;
                AddError("", ToLink is null ? T["Ours.OnlyProvider"] : T["Ours.LinkedAlready"]);
                return FormWithErrors(StatusCodes.Status403Forbidden);
            }
            account = linked;
        }
        await sessions.BeginAsync(HttpContext, account);
        return LocalRedirect(SafeReturn(ReturnUrl));
    }

    private IActionResult Wrong(string fault) => Refused(Refusal.Invalid("", fault));
}
