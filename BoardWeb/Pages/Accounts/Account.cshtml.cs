using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Reading.Presence;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The user's own account: picture, password, visibility in topics, and sign-out everywhere.</summary>
[Authorize]
[TakesFiles]
public sealed class AccountModel(
    AccountReader accounts,
    Registration registration,
    Sessions sessions,
    PresenceVisibility visibility,
    PresenceWatch readers,
    AvatarStorage avatarStorage,
    Avatars avatars
) : BoardPage
{
    public AccountView Account { get; private set; } = null!;

    /// <summary>Whether other users can see which topics the account has open; null if the board does not show readers.</summary>
    public bool? IsShown { get; private set; }

    [BindProperty]
    public string? Old { get; set; }

    [BindProperty]
    public string? New { get; set; }

    [BindProperty]
    public IFormFile? Picture { get; set; }

    [BindProperty]
    public bool RevokeTokens { get; set; }

    public bool HasPicture => avatars.AddressOf(Account.Id) is not null;

    protected override bool AllowsReadOnlyUsers => true;

    public async Task<IActionResult> OnGetAsync([FromServices] ChangeFeed feed, CancellationToken cancel)
    {
        BeginReading();
        await feed.CurrentAsync(cancel); // for a picture that was just chosen
        return await LoadAsync(cancel) ? Page() : NotFound();
    }

    /// <param name="remove">Not null if the user wants no picture any more.</param>
    public async Task<IActionResult> OnPostPictureAsync(string? remove, CancellationToken cancel)
    {
        if (!await LoadAsync(cancel))
            return NotFound();
        if (User.WhyBarred(Right.EditProfile) is { } why)
            return Refused(why);
        if (remove is not null)
            return Written("/account", await avatarStorage.RemoveAsync(User, Account.Id, null));
        var (result, fault) = await avatarStorage.ChooseAsync(User, Picture, cancel);
        return result is null ? Refused(Refusal.Invalid(nameof(Picture), fault!)) : Written("/account", result);
    }

    public async Task<IActionResult> OnPostPasswordAsync(CancellationToken cancel)
    {
        if (!await LoadAsync(cancel))
            return NotFound();
        AddError(nameof(New), Passwords.Fault(New, Account.Name));
        if (!ModelState.IsValid)
            return FormWithErrors();
        var (known, result) = await registration.ChangePasswordAsync(Account, Old ?? "", New!, RevokeTokens, Request, cancel);
        if (!known)
            return Refused(Refusal.Invalid(nameof(Old), T["NotYourPassword"]));
        await LoadAsync(cancel); // read the new sign-out time, so that this browser's session starts after it
        await sessions.BeginAsync(HttpContext, Account);
        return Written($"/u/{Account.Id}", result!);
    }

    public async Task<IActionResult> OnPostShownAsync(bool? shown, CancellationToken cancel) =>
        shown is { } choice ? Written("/account#shown", await visibility.ChooseAsync(Me!.Value, choice, cancel)) : BadRequest();

    public async Task<IActionResult> OnPostBannerAsync(bool shown, [FromServices] ThemeEditing theme, CancellationToken cancel)
    {
        var outcome = await theme.ShowBannerAsync(User, shown, cancel);
        return !shown && outcome.Result is { } result ? Written("/", result, Confirmation.BannerHidden) : WrittenOrErrorPage("/", outcome);
    }

    public async Task<IActionResult> OnPostEverywhereAsync(
        [FromServices] WaysIn ways,
        [FromServices] RemainingWays remaining,
        CancellationToken cancel
    )
    {
        var next = AccountSessionsModel.SignInToReview(await remaining.OfAsync(Me!.Value, cancel));
        var result = await ways.EndAsync(Me.Value, Ending.Everything, "", _ => [], cancel);
        await HttpContext.SignOutAsync();
        return Written(next, result);
    }

    private async Task<bool> LoadAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Me!.Value, cancel) is not { } account)
            return false;
        Account = account;
        IsShown = readers.IsOn ? await visibility.IsShownAsync(account.Id, cancel) : null;
        return true;
    }
}
