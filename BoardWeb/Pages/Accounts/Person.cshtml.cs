using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Pages.Administration;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Reading.Activity;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>
/// The profile of a user with what they wrote. The address contains the id or the name. It also gets the forms of the
/// <see cref="PersonPanel"/>.
/// </summary>
[GuestPage(IsKept = false)]
public sealed class PersonModel(
    AccountReader accounts,
    BoardSearch search,
    Contributions contributions,
    Avatars avatars,
    AccountModeration moderation,
    PersonWarnings warnings,
    NewMembers members,
    TimeProvider time
) : BoardPage
{
    public AccountView Person { get; private set; } = null!;

    [BindProperty]
    public int? Days { get; set; }

    [BindProperty]
    public int? ReadOnlyDays { get; set; }

    [BindProperty]
    public string? Role { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    /// <summary>The list of members from which a form came; null if it came from the profile.</summary>
    [BindProperty]
    public string? Back { get; set; }

    /// <summary>Null except for moderators.</summary>
    public PersonPanel? Panel { get; private set; }

    public IReadOnlyList<Contribution> Contributed { get; private set; } = [];

    /// <summary>Empty except for the person.</summary>
    public IReadOnlyList<Decision> OwnWarnings { get; private set; } = [];

    public bool IsMe => Me == Person.Id;

    /// <summary>The end of the current ban; null if there is none.</summary>
    public DateTimeOffset? BannedUntil => Person.BannedUntil > time.GetUtcNow() ? Person.BannedUntil : null;

    /// <summary>Empty except for the person and moderators.</summary>
    public string BanReason => Standing is null ? "" : Person.Ban?.Reason ?? "";

    /// <summary>Null except for the person and moderators.</summary>
    public Standing? Standing { get; private set; }

    /// <summary>Why the person cannot write; null if they can.</summary>
    public string? StandingReason => Standings.WhyNotWrite(Person, time.GetUtcNow());

    /// <summary>The address of the picture; null if there is none.</summary>
    public string? Picture => avatars.AddressOf(Person.Id);

    /// <summary>The beginning of the latest post, for links to this page on other sites.</summary>
    public string Preview => Posts.Hits.Count > 0 ? T["ExcerptBy", Posts.Hits[0].Title, Posts.Hits[0].Post.SignedExcerpt().Text] : "";

    /// <summary>The latest visible posts of the user, and the cursor of the next page.</summary>
    public SearchResult Posts { get; private set; } = new([], null, null);

    public bool IsLaterPage { get; private set; }

    public async Task<IActionResult> OnGetAsync(Guid? before, [FromServices] ChangeFeed feed, CancellationToken cancel)
    {
        await feed.RecentAsync(cancel); // for a picture that was just removed
        // Moderators need this page, because bans and removals stay with the account.
        if (Person.MergedInto is { } into && !IsMe && !User.May(Right.ReadRecords))
            return LocalRedirect($"/u/{into.Id}");
        IsLaterPage = before is not null;
        return await ProfileAsync(before, cancel);
    }

    /// <summary>A few lines about the user, which pages show when the mouse is over a name.</summary>
    public async Task<IActionResult> OnGetCardAsync(CancellationToken cancel)
    {
        await ReadPostsAsync(null, 2, cancel);
        return Partial("_PersonCard", this);
    }

    /// <summary>Approves an applicant, also one who was refused.</summary>
    /// <param name="refuse">Not null to refuse them instead.</param>
    public async Task<IActionResult> OnPostApproveAsync(string? refuse) =>
        WrittenOrErrorPage(Here, await moderation.AdmitAsync(User, Person, approved: refuse is null, Reason));

    /// <summary>Removes the picture, if a moderator finds it unsuitable.</summary>
    public async Task<IActionResult> OnPostPictureAsync([FromServices] AvatarStorage avatarStorage)
    {
        if (Panel is not { MayBan: true })
            return NotForPerson();
        if (avatars.AddressOf(Person.Id) is { } picture && IsOutdated(picture))
            return Outdated();
        return PostRules.Reason(Reason) is { } fault
            ? await AnswerAsync(Refusal.Invalid(nameof(Reason), fault))
            : Written(Here, await avatarStorage.RemoveAsync(User, Person.Id, Reason));
    }

    public Task<IActionResult> OnPostBanAsync() => RestrictAsync(Days, (nameof(Days), T["BanLength"]), moderation.BanAsync);

    public Task<IActionResult> OnPostReadOnlyAsync() =>
        RestrictAsync(ReadOnlyDays, (nameof(ReadOnlyDays), T["ReadOnlyLength"]), moderation.MakeReadOnlyAsync);

    public async Task<IActionResult> OnPostRoleAsync()
    {
        if (Panel is not { MayGiveRole: true })
            return NotForPerson();
        return RequiresRecentSignInAttribute.Redirect(HttpContext)
            ?? WrittenOrErrorPage(Here, await moderation.GiveRoleAsync(User, Person, Role, Reason));
    }

    public async Task<IActionResult> OnPostResetAsync([FromServices] PasswordResets resets, [FromServices] AccessMails mails)
    {
        if (Panel is not { MayGiveRole: true } panel)
            return NotForPerson();
        if (RequiresRecentSignInAttribute.Redirect(HttpContext) is { } again)
            return again;
        var (code, _) = await resets.MakeAsync(Person, Me!.Value);
        Panel = panel with { Code = code };
        await mails.TellAsync(Person.Id, DecisionProperty.Reset, Me.Value);
        return await ProfileAsync(null, HttpContext.RequestAborted);
    }

    /// <summary>Shows the email address to an administrator, and logs this.</summary>
    public async Task<IActionResult> OnPostAddressAsync([FromServices] MemberAddresses addresses, CancellationToken cancel)
    {
        if (Panel is not { } panel || !User.May(Right.ReadAddresses))
            return Refused();
        Panel = panel with { Address = await addresses.ShowAsync(User, Person, cancel) };
        return await ProfileAsync(null, cancel);
    }

    /// <param name="remove">The note that is removed instead.</param>
    public async Task<IActionResult> OnPostNoteAsync(string? note, Guid? remove, [FromServices] PersonNotes notes, CancellationToken cancel)
    {
        var outcome = remove is { } id ? notes.RemoveAsync(User, Person, id, cancel) : notes.AddAsync(User, Person, note, cancel);
        return await AnswerAsync(await outcome);
    }

    /// <param name="withdraw">The warning that is withdrawn instead.</param>
    public async Task<IActionResult> OnPostWarnAsync(Guid? withdraw, CancellationToken cancel)
    {
        var outcome = withdraw is { } id ? warnings.WithdrawAsync(User, Person, id, cancel) : warnings.WarnAsync(User, Person, Reason);
        return await AnswerAsync(await outcome);
    }

    private string Here => Panel?.Back ?? $"/u/{Person.Id}";

    /// <summary>The panel does not offer the action. That is so for everybody if the account was closed meanwhile.</summary>
    private StatusCodeResult NotForPerson() => Refused(Person.IsClosed ? T["Closing.IsClosed"] : null);

    /// <summary>A redirect, the profile with the errors of the form, or an error page.</summary>
    private async Task<IActionResult> AnswerAsync(Outcome outcome)
    {
        var answer = Written(Here, outcome);
        return answer is PageResult ? await ProfileAsync(null, HttpContext.RequestAborted) : answer;
    }

    private async Task<PageResult> ProfileAsync(Guid? before, CancellationToken cancel)
    {
        await ReadPostsAsync(before, BoardSearch.PageSize, cancel);
        if (!Person.IsClosed)
            Contributed = await contributions.OfAsync(Person.Id, User, cancel);
        if (IsMe)
            OwnWarnings = await warnings.OfAsync(User, Person, cancel);
        return Page();
    }

    /// <summary>The posts of a closed account are anonymous, so only moderators get a list of them.</summary>
    private async Task ReadPostsAsync(Guid? before, int limit, CancellationToken cancel)
    {
        if (!Person.IsClosed || User.May(Right.ReadRecords))
            Posts = await search.WrittenByAsync(Person.Id, before, limit, User, cancel);
    }

    /// <param name="days">0 ends the restriction.</param>
    /// <param name="invalid">The error for a wrong number of days.</param>
    private async Task<IActionResult> RestrictAsync(
        int? days,
        (string Field, string Message) invalid,
        Func<ClaimsPrincipal, AccountView, DateTimeOffset?, string?, Task<Outcome>> restrict
    )
    {
        if (Panel is not { MayBan: true })
            return NotForPerson();
        if (days is not (>= 0 and <= PersonPanel.MaxDays))
            return await AnswerAsync(Refusal.Invalid(invalid.Field, invalid.Message));
        return await AnswerAsync(await restrict(User, Person, days == 0 ? null : time.GetUtcNow().AddDays(days.Value), Reason));
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        var found =
            Guid.TryParse(Route("id"), out var account) ? await accounts.FindAsync(account, cancel)
            : await accounts.NamedAsync(Route("id"), cancel) is [var named, ..] ? named
            : null;
        if (found is not { } person)
            return false;
        Person = person;
        if (IsMe || User.May(Right.ReadRecords))
            Standing = await members.StandingOfAsync(person, cancel);
        if (User.May(Right.ReadRecords) && Standing is { } standing)
            Panel = new(User, person, standing) { Back = Back is null ? null : MemberQuery.In(Back).Address };
        return true;
    }
}
