using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Mailings;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Writes, previews, sends and stops announcements.</summary>
[Needs(nameof(Right.Announce))]
[TakesFiles]
public sealed class AnnounceModel(
    Announcements announcements,
    AnnouncementFiles attachments,
    MailingRecipients recipients,
    GroupDirectory groups,
    AccountReader accounts,
    MailAddresses addresses,
    NodeSettings settings,
    MailSender sender
) : BoardPage
{
    /// <summary>The value of <see cref="To"/> for the people of an imported forum.</summary>
    public const string Moved = "moved";

    private const string Address = "/admin/announcements";

    [BindProperty]
    public string? Subject { get; set; }

    [BindProperty]
    public string? Body { get; set; }

    /// <summary>The id of a group, or <see cref="Moved"/>; null for all members. It is a text, so that a wrong value cannot mean all
    /// members.</summary>
    [BindProperty]
    public string? To { get; set; }

    /// <summary>Chosen just now. The editor would put those of a field with the usual name into the text.</summary>
    [BindProperty]
    public List<IFormFile>? Chosen { get; set; }

    /// <summary>The ids of files that an earlier preview has saved.</summary>
    [BindProperty]
    public List<Guid> Attached { get; set; } = [];

    public List<StoredFile> Attachments { get; private set; } = [];

    public bool IsSetUp => sender.IsSetUp;

    public bool IsOfMove => To == Moved;

    /// <summary>Why links in emails may not work for others; null if they do.</summary>
    public string? LinkFault =>
        LacksAddress || new Uri(settings.MailLinksBegin()).IsLoopback ? T["Moved.NoPublicAddress", settings.MailLinksBegin()] : null;

    /// <summary>Null unless the form is valid.</summary>
    public Letter? Preview { get; private set; }

    public IEnumerable<Group> Groups => groups.Known.All.Where(group => !group.IsDeleted);

    public List<AnnouncementProgress> Latest { get; private set; } = [];

    public Dictionary<Guid, string> Authors { get; private set; } = [];

    /// <summary>The number of people who would get it; null unless the form is valid.</summary>
    public int? Recipients { get; private set; }

    /// <summary>The address that has got the test email.</summary>
    public string? TestedAt { get; private set; }

    private bool LacksAddress => settings.Web.PublicUrl.Length == 0 && settings.Mail.BoardUrl.Length == 0;

    public string RecipientsOf(AnnouncementText text) =>
        text switch
        {
            { IsOfMove: true } => T["Moved.To"],
            { Group: { } id } => groups.Known.Find(id)?.Name ?? "…",
            _ => T["Announce.All"],
        };

    public async Task OnGetMoveAsync([FromServices] MoveText proposal, CancellationToken cancel)
    {
        var text = await proposal.ProposeAsync(cancel);
        (To, Subject, Body) = (Moved, text.Subject, text.Body);
        await PreviewAsync(text, cancel);
    }

    public async Task<IActionResult> OnPostPreviewAsync(CancellationToken cancel) =>
        await CheckAsync(cancel) is null ? FormWithErrors() : Page();

    public async Task<IActionResult> OnPostTestAsync([FromServices] MailingSender mailings, CancellationToken cancel)
    {
        if (await CheckAsync(cancel) is not { } text)
            return FormWithErrors();
        var me = Me!.Value;
        if ((await addresses.OfAsync(me, cancel)).ConfirmedAddress is not { } address)
            return Refused(Refusal.Conflict(T["Announce.NoAddress"]));
        var letter = announcements.LetterOf(text, await attachments.ReadAsync(Attachments, cancel));
        using var message = await mailings.MakeAsync(announcements.MailingOf(Guid.Empty, text), letter, me, User.Identity!.Name!, address);
        if (await sender.SendAsync(message, MailKind.Announcement, me, cancel) != MailOutcome.Sent)
            return Refused(Refusal.Conflict(T["Announce.TestFailed"]));
        TestedAt = address;
        return Page();
    }

    public async Task<IActionResult> OnPostSendAsync(CancellationToken cancel)
    {
        if (await CheckAsync(cancel) is not { } text)
            return FormWithErrors();
        if (Recipients is not (> 0 and var count))
            return Refused(Refusal.Conflict(IsOfMove ? T["Moved.Nobody"] : T["Announce.Nobody"]));
        // People get it only once, so wrong links could not be corrected.
        if (IsOfMove && LacksAddress)
            return Refused(Refusal.Conflict(T["Moved.NotSent"]));
        // The question sends the form again, but without its files.
        if (Chosen is [_, ..])
            return Refused(Refusal.Conflict(T["Announce.SendAgain"]));
        var effect = T.Count("Announce.AskEffect", count, text.Subject);
        if (!IsConfirmed)
            return Ask(new(T["Announce.Ask"], IsOfMove ? $"{effect} {T["Moved.When"]}" : effect, T["Announce.Send"]));
        var files = Attachments.Select(file => file.Id).ToArray();
        var id = Announcements.IdOf(
            Me!.Value,
            KeyOf([text.Subject, text.Body, To, .. files.Select(file => $"{file}")]) ?? $"{Guid.NewGuid()}"
        );
        return Written(Address, await announcements.BeginAsync(id, Me.Value, text, count, files));
    }

    public async Task<IActionResult> OnPostStopAsync(Guid announcement, CancellationToken cancel) =>
        Written(Address, await announcements.StopAsync(announcement, Me!.Value, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Latest = await announcements.ProgressAsync(cancel);
        if (Latest.Count > 0)
        {
            var authors = await accounts.FindAsync([.. Latest.Select(p => p.Announcement.Author).Distinct()], cancel);
            Authors = authors.ToDictionary(author => author.Id, author => author.Name);
        }
        return true;
    }

    /// <summary>Saves the chosen files, also if the form has other errors.</summary>
    private async Task AttachAsync(CancellationToken cancel)
    {
        var saved = await HttpContext.RequestServices.GetRequiredService<FormFiles>().SaveAsync(Chosen, User, ModelState, cancel);
        Attachments = await attachments.OwnAsync(Me!.Value, [.. Attached, .. saved.Select(file => file.Id)], cancel);
        if (Attached.Except(Attachments.Select(file => file.Id)).Any())
            AddError(FormFiles.Field, T["Announce.FileGone"]);
        else if (Attachments.Count > AnnouncementFiles.MaxFiles || Attachments.Sum(file => file.Whole.Size) > AnnouncementFiles.MaxBytes)
            AddError(FormFiles.Field, T["Announce.FilesTooLarge", AnnouncementFiles.MaxFiles, AnnouncementFiles.MaxBytes / 1_000_000]);
    }

    /// <summary>Counts the recipients. Null if the form has errors.</summary>
    private async Task<AnnouncementText?> CheckAsync(CancellationToken cancel)
    {
        (Subject, Body) = (Subject?.Trim(), TypedNumbers.Keep(Body?.ReplaceLineEndings("\n")));
        var group = Guid.TryParse(To, out var id) ? Groups.FirstOrDefault(known => known.Id == id) : null;
        AddError("", IsSetUp ? null : T["Announce.NotSetUp"]);
        AddError(nameof(Subject), PostRules.Title(Subject));
        AddError(nameof(Body), PostRules.Body(Body).Fault);
        AddError(nameof(To), To is not (null or Moved) && group is null ? T["Announce.NoGroup"] : null);
        await AttachAsync(cancel);
        if (!ModelState.IsValid)
            return null;
        var text = new AnnouncementText(Subject!, Body!, group?.Id) { IsOfMove = IsOfMove };
        await PreviewAsync(text, cancel);
        return text;
    }

    private async Task PreviewAsync(AnnouncementText text, CancellationToken cancel)
    {
        Preview = announcements.LetterOf(text);
        Recipients = (await recipients.AllAsync(announcements.MailingOf(Guid.Empty, text), cancel)).Count;
    }
}
