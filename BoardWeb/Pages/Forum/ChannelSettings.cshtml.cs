using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The settings of a channel, for administrators.</summary>
[Authorize(Roles = Roles.Administrator)]
public sealed class ChannelSettingsModel(
    ChannelReader channels,
    ChannelPeople channelPeople,
    ChannelEditing editing,
    DecisionWriter decisionWriter,
    LastWrite lastWrite
) : ChannelFormPage(channels, lastWrite)
{
    public ChannelView Channel { get; private set; } = null!;

    [BindProperty]
    public string? Description { get; set; }

    [BindProperty]
    public int? Place { get; set; }

    [BindProperty]
    public string? TimeZone { get; set; }

    [BindProperty]
    public bool Archived { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    /// <summary>The user has confirmed that more people will read it.</summary>
    [BindProperty]
    public bool AllowMoreReaders { get; set; }

    public bool AsksAboutReaders { get; private set; }

    public async Task<IActionResult> OnGetAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        (Title, Description, Place, Archived) = (Channel.Title, Channel.Description, Channel.Place, Channel.IsArchived);
        TimeZone = Channel.TimeZone;
        await ShowAsync(Channel.Rules, channelPeople, cancel);
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        var zone = Request.HasFormContentType && Request.Form.ContainsKey(nameof(TimeZone)) ? TimeZone ?? "" : null;
        var wanted = new ChannelChanges(Entered(), Title ?? "", Description ?? "", Place, Archived, TimeZone: zone);
        var plan = await editing.PlanAsync(User, Channel, wanted, Reason, cancel);
        if (plan.Refusal is { } refusal)
            return Refused(refusal);
        AsksAboutReaders = plan.AddsReaders && !AllowMoreReaders;
        if (!ModelState.IsValid || AsksAboutReaders)
            return FormWithErrors();
        return plan.Changes.Count == 0
            ? LocalRedirect($"/c/{Channel.Slug}")
            : Written($"/c/{Channel.Slug}", await decisionWriter.DecideAsync(User, Reason, plan.Changes));
    }

    /// <summary>Deletes the channel, or restores it.</summary>
    public async Task<IActionResult> OnPostDeleteAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        var (changes, _, refusal) = await editing.PlanAsync(User, Channel, new(new(), Deleted: !Channel.IsDeleted), Reason, cancel);
        if (refusal is not null)
            return Refused(refusal.Reason);
        return Written(Channel.IsDeleted ? $"/c/{Channel.Slug}" : "/channels", await decisionWriter.DecideAsync(User, Reason, changes));
    }

    private async Task<bool> LoadAsync(string slug, CancellationToken cancel)
    {
        if (await Channels.FindAsync(slug, User, cancel) is not { } channel)
            return false;
        Channel = channel;
        await LoadParentsAsync(channel, cancel);
        return true;
    }
}
