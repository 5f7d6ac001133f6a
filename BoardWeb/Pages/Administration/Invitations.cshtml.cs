using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Integrations.Inviting;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages.Frame;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ModelBinding;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>An invitation in the list.</summary>
/// <param name="Link">Only for its creator, so that no other moderator keeps a way in after losing their role.</param>
/// <param name="Users">The first of those who have used it.</param>
public sealed record ListedInvitation(Invitation Invitation, string? Link, Group? Group, IReadOnlyList<Guid> Users);

/// <summary>Invitation links, for moderators: create, list and revoke.</summary>
[Needs(nameof(Right.Invite))]
public sealed class InvitationsModel(
    Invitations invitations,
    InvitationTable table,
    InvitationWriter writer,
    MailedInvitations mailed,
    InvitationGroups allowed,
    GroupDirectory groups,
    BoardSettingsReader settings,
    BoardDatabase database
) : BoardPage
{
    private const string Here = "/admin/invitations";

    private const int PageSize = 30;

    /// <summary>The number of people that the list names for one invitation.</summary>
    private const int MaxNamed = 200;

    /// <summary>For how many days a new link can work; 0 for no end.</summary>
    public static readonly IReadOnlyList<int> Lifetimes = [1, 7, 14, 30, 90, 365, 0];

    private readonly Dictionary<Guid, string> _names = [];

    public List<ListedInvitation> Listed { get; } = [];

    /// <summary>Only those that the user has sent, because the list would tell others which address a member has.</summary>
    public IReadOnlyList<InvitationMail> Mails { get; private set; } = [];

    /// <summary>The groups that a new link can have.</summary>
    public IReadOnlyList<Group> Groups { get; private set; } = [];

    /// <summary>The cursor of the next page; null on the last one.</summary>
    public Guid? Next { get; private set; }

    [FromQuery]
    public Guid? Before { get; set; }

    /// <summary>The invitation that was just created.</summary>
    [FromQuery]
    public Guid? Made { get; set; }

    [BindProperty]
    public string? Label { get; set; }

    [BindProperty]
    public int Days { get; set; } = SignUpRules.Validity.Days;

    [BindProperty]
    public int? MaxUses { get; set; }

    [BindProperty]
    public Guid? Group { get; set; }

    public static string LifetimeOf(int days) => days == 0 ? T["Invitations.NoEnd"] : T.Count("Invitations.For", days);

    public static string StateOf(InvitationMail mail) =>
        mail switch
        {
            { State: InvitationMail.Due } => T["InviteList.Due"],
            { State: InvitationMail.Dropped } => T["InviteList.Dropped"],
            _ => mail.WasSent ? T["InviteList.Sent"] : T["InviteList.Refused"],
        };

    public string NameOf(Guid account) => AccountName.DisplayName(_names.GetValueOrDefault(account), account);

    public async Task OnGetAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        var page = await table.PageAsync(Before, PageSize + 1, cancel);
        foreach (var stored in page.Take(PageSize))
        {
            var invitation = await invitations.ViewAsync(stored, cancel);
            var link = invitation.IsOpen && stored.Creator == Me ? $"{Request.Scheme}://{Request.Host}/invite/{invitation.Code}" : null;
            var users = stored.Uses == 0 ? [] : await table.UsersAsync(stored.Id, MaxNamed, cancel);
            Listed.Add(new(invitation, link, groups.Known.Find(stored.Group ?? Guid.Empty), users));
        }
        List<Guid> people = [.. Listed.SelectMany(each => each.Users.Append(each.Invitation.Stored.Creator)).Distinct()];
        foreach (var some in people.Chunk(MaxNamed))
        foreach (var (account, name) in await database.ReadAsync(c => NameQueries.Of(c, [.. some]), cancel))
            _names[account] = name;
        Mails = await mailed.OfAsync(page.Where(stored => stored.Creator == Me).Select(stored => stored.Id), cancel);
        Next = page.Count > PageSize ? page[PageSize - 1].Id : null;
        Groups = await allowed.OfAsync(User, cancel);
    }

    public async Task<IActionResult> OnPostInviteAsync(CancellationToken cancel)
    {
        // A value that cannot be read gets the error of one that is out of range. It must not count as no limit.
        var wanted = new InvitationRequest(
            Label?.Trim() ?? "",
            IsUnreadable(nameof(Days)) ? -1 : Days,
            IsUnreadable(nameof(MaxUses)) ? -1 : MaxUses,
            IsUnreadable(nameof(Group)) ? Guid.Empty : Group,
            AllowMoreReaders
        );
        ModelState.Clear();
        var (outcome, _) = await writer.CreateAsync(User, wanted, cancel);
        if (outcome.Result is { } result)
            return Written($"{Here}?made={result.Ids[0]}", result);
        if (outcome.Refusal!.Errors is [(MoreReaders.Field, var effect)])
            return Ask(Question.OfMoreReaders(effect) with { Button = T["Invitations.Create"], Hint = null }, outcome.Refusal.Status);
        await OnGetAsync(cancel);
        return Refused(outcome.Refusal);
    }

    public async Task<IActionResult> OnPostRevokeAsync(Guid invitation, CancellationToken cancel)
    {
        var outcome = await writer.RevokeAsync(User, invitation, cancel);
        if (outcome.Refusal is not null)
            await OnGetAsync(cancel);
        return Written(Here, outcome);
    }

    public async Task<IActionResult> OnPostRevokeAllAsync(CancellationToken cancel)
    {
        if (!IsConfirmed)
            return Ask(new(T["Invitations.RevokeAllTitle"], T["Invitations.RevokeAllEffect"], T["RevokeInvitations"]));
        var outcome = await writer.RevokeAllAsync(User, cancel);
        return outcome.Result is { } result ? Written(Here, result, Confirmation.InvitationsRevoked) : Refused(outcome.Refusal!);
    }

    private bool IsUnreadable(string name) => ModelState.GetFieldValidationState(name) == ModelValidationState.Invalid;
}
