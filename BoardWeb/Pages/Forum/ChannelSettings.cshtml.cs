using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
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
    DecisionWriter decisionWriter,
    LastWrite lastWrite
) : BoardPage(lastWrite)
{
    public ChannelView Channel { get; private set; } = null!;

    [BindProperty]
    public string? Title { get; set; }

    [BindProperty]
    public string? Description { get; set; }

    [BindProperty]
    public int? Place { get; set; }

    [BindProperty]
    public bool Archived { get; set; }

    /// <summary>One of <see cref="Audiences.NameOf"/>.</summary>
    [BindProperty]
    public string? Audience { get; set; }

    /// <summary>Names, separated by commas.</summary>
    [BindProperty]
    public string? People { get; set; }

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
        Audience = Audiences.NameOf(Channel.Audience);
        if (Channel.Audience > BoardWeb.Forum.Access.Audience.Members)
            People = await channelPeople.NamesAsync(Channel, cancel);
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        if (PostRules.Title(Title) is { } title)
            ModelState.AddModelError(nameof(Title), title);
        if (PostRules.Description(Description) is { } description)
            ModelState.AddModelError(nameof(Description), description);
        if (PostRules.Reason(Reason) is { } reason)
            ModelState.AddModelError(nameof(Reason), reason);
        if (Audiences.Fault(Audience, User, ofChannel: true) is { } audience)
            ModelState.AddModelError(nameof(Audience), audience);
        var readers = Audiences.Named(Audience) ?? Channel.Audience;
        var (people, fault) = await channelPeople.FindAsync(ChannelPeople.Split(People), readers, cancel);
        if (fault is not null)
            ModelState.AddModelError(nameof(People), fault);
        AsksAboutReaders = !AllowMoreReaders && readers < Channel.Audience;
        if (!ModelState.IsValid || AsksAboutReaders)
            return FormWithErrors();
        var changes = DecisionWriter.ChangesOf(
            Channel,
            Title,
            Description ?? "",
            Place,
            Archived,
            readers == Channel.Audience ? null : readers,
            people: people
        );
        return changes.Count == 0
            ? LocalRedirect($"/c/{Channel.Slug}")
            : Written($"/c/{Channel.Slug}", await decisionWriter.DecideAsync(User, Reason, changes));
    }

    /// <summary>Deletes the channel, or restores it.</summary>
    public async Task<IActionResult> OnPostDeleteAsync(string slug, CancellationToken cancel)
    {
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        if (PostRules.Reason(Reason) is { } reason)
            return Refused(reason);
        var changes = DecisionWriter.ChangesOf(Channel, null, null, null, null, deleted: !Channel.IsDeleted);
        return Written(Channel.IsDeleted ? $"/c/{Channel.Slug}" : "/channels", await decisionWriter.DecideAsync(User, Reason, changes));
    }

    private async Task<bool> LoadAsync(string slug, CancellationToken cancel)
    {
        if (await channels.FindAsync(slug, User, cancel) is not { } channel)
            return false;
        Channel = channel;
        return true;
    }
}
