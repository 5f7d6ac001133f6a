using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The settings of a channel, for administrators.</summary>
[Needs(nameof(Right.ChangeChannel))]
[TakesFiles]
public sealed class ChannelSettingsModel(
    ChannelReader channels,
    ChannelPeople channelPeople,
    ChannelEditing editing,
    AvatarStorage pictures
) : ChannelFormPage(channels)
{
    /// <summary>The <see cref="RowFormPage.Part"/> of the forms in the list of all channels, which lead back to it.</summary>
    public const string OfList = "list";

    public ChannelView Channel { get; private set; } = null!;

    /// <inheritdoc cref="ChannelPeople.ModeratorsAsync"/>
    public string ModeratorNames { get; private set; } = "";

    [BindProperty]
    public string? Description { get; set; }

    /// <summary>The field <c>Slug</c>. It is not bound, because the address has a parameter with that name.</summary>
    public string? NewSlug { get; private set; }

    [BindProperty]
    public string? Emoji { get; set; }

    [BindProperty]
    public int? Place { get; set; }

    [BindProperty]
    public string? TimeZone { get; set; }

    [BindProperty]
    public bool Archived { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    /// <summary>Fills the fields that were not sent.</summary>
    public async Task OnGetAsync(CancellationToken cancel)
    {
        Title = Has(nameof(Title)) ? Title : Channel.Title;
        Description = Has(nameof(Description)) ? Description : Channel.Description;
        NewSlug = Has("Slug") ? $"{Request.Form["Slug"]}" : Channel.Slug;
        Emoji = Has(nameof(Emoji)) ? Emoji : Channel.Emoji;
        Place ??= Channel.Place;
        TimeZone = Has(nameof(TimeZone)) ? TimeZone : Channel.TimeZone;
        ModeratorNames = await channelPeople.ModeratorsAsync(Channel.Rules, cancel);
        await ShowAsync(Channel.Rules, channelPeople, cancel);
    }

    public async Task<IActionResult> OnPostAsync(IFormFile? picture, bool removesPicture, CancellationToken cancel)
    {
        var stored = removesPicture ? "" : null;
        if (picture is not null)
        {
            (stored, var fault) = await pictures.StoreAsync(User, picture, "channel", cancel);
            AddError(nameof(picture), fault);
        }
        var wanted = new ChannelChanges(
            Entered(),
            Has(nameof(Title)) ? Title ?? "" : null,
            Has(nameof(Description)) ? Description ?? "" : null,
            Place,
            Has(nameof(Archived)) ? Archived : null,
            TimeZone: Has(nameof(TimeZone)) ? TimeZone ?? "" : null
        )
        {
            Slug = Has("Slug") ? $"{Request.Form["Slug"]}".Trim().ToLowerInvariant() : null,
            Emoji = Has(nameof(Emoji)) ? Emoji ?? "" : null,
            Picture = stored,
        };
        var next = Part == OfList ? "/admin/channels" : $"/c/{wanted.Slug ?? Channel.Slug}/settings";
        await OnGetAsync(cancel);
        return ModelState.IsValid
            ? Written(next, await editing.ChangeAsync(User, Channel, wanted, Reason, AllowMoreReaders, cancel))
            : FormWithErrors();
    }

    /// <summary>Deletes the channel, or restores it. A confirmed restoration that is sent twice does not delete it again.</summary>
    public async Task<IActionResult> OnPostDeleteAsync(CancellationToken cancel)
    {
        await OnGetAsync(cancel);
        var deletes = !Channel.IsDeleted && !AllowMoreReaders;
        var outcome = await editing.ChangeAsync(User, Channel, new(new(), Deleted: deletes), Reason, AllowMoreReaders, cancel);
        return Written(deletes ? "/channels" : $"/c/{Channel.Slug}", outcome);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await Channels.FindAsync(Route("slug"), User, cancel) is not { } channel)
            return false;
        Channel = channel;
        await LoadParentsAsync(channel, cancel);
        return true;
    }
}
