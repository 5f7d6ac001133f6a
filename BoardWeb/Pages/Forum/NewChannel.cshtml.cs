using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>Creates a channel.</summary>
[Authorize]
public sealed class NewChannelModel(ChannelCreation creation, ChannelReader channels) : ChannelFormPage(channels)
{
    [BindProperty]
    public string? Slug { get; set; }

    [BindProperty]
    public string? Description { get; set; }

    /// <summary>The name of a <c>ChannelKind</c>; empty for only topics.</summary>
    [BindProperty]
    public string? Kind { get; set; }

    [BindProperty]
    public string? TimeZone { get; set; }

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        await LoadParentsAsync(null, cancel);
        return creation.MayCreate(User) ? Page() : Refused(T["ChannelsByModerators"]);
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        await LoadParentsAsync(null, cancel);
        var slug = string.IsNullOrWhiteSpace(Slug) ? await SlugOfAsync(Title ?? "", cancel) : Slug;
        return Written($"/c/{slug}", await creation.CreateAsync(User, slug, Title, Entered(), Kind, cancel, TimeZone, Description?.Trim()));
    }

    private async Task<string> SlugOfAsync(string title, CancellationToken cancel) =>
        await Channels.FindAsync(TitleSlug.Of(title), User, cancel) is { } other && other.Title != title
            ? TitleSlug.Marked(title)
            : TitleSlug.Of(title);
}
