using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The browsers in which the user is signed in, each with a button that signs it out, and what outlasts them.</summary>
[Authorize]
public sealed class AccountSessionsModel(
    AccountReader accounts,
    SessionList list,
    Sessions sessions,
    RemainingWays remaining,
    SignInProviders providers
) : BoardPage
{
    /// <summary>Where people continue who have ended all other ways into their account.</summary>
    public const string Review = "/account/sessions#remaining";

    public IReadOnlyList<SessionView> Sessions { get; private set; } = [];

    public WaysToReview Remaining { get; private set; } = null!;

    protected override bool AllowsReadOnlyUsers => true;

    /// <summary>The page for signing in. It leads on to <see cref="Review"/> if there is something to review.</summary>
    public static string SignInToReview(WaysToReview ways) =>
        ways.IsEmpty ? "/signin" : $"/signin{QueryString.Create("returnUrl", Review)}";

    public string TitleOf(ExternalLogin login) => providers.Named(login.Provider)?.Title ?? login.Provider;

    public async Task OnGetAsync(CancellationToken cancel)
    {
        Sessions = await SessionsAsync(cancel);
        Remaining = await remaining.OfAsync(Me!.Value, cancel);
    }

    /// <param name="began">The start of the session in milliseconds since 1970.</param>
    public async Task<IActionResult> OnPostAsync(long began, CancellationToken cancel) =>
        (await SessionsAsync(cancel)).FirstOrDefault(s => s.Began.ToUnixTimeMilliseconds() == began) is { } session
            ? Written("/account/sessions", await sessions.EndAsync(Me!.Value, session.Began))
            : LocalRedirect("/account/sessions"); // the form was sent twice

    private async Task<IReadOnlyList<SessionView>> SessionsAsync(CancellationToken cancel) =>
        await accounts.FindAsync(Me!.Value, cancel) is { } account ? await list.OfAsync(account, cancel) : [];
}
