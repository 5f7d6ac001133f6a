using Connect.BoardWeb.Api;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The pictures of a gallery in a grid, and the form that adds one.</summary>
[TakesFiles]
public sealed class GalleryModel(ChannelReader channels, GalleryReader pictures, GalleryWriter writer, LastWrite lastWrite)
    : BoardPage(lastWrite)
{
    /// <summary>It fills rows of two, three and four pictures.</summary>
    private const int PageSize = 36;

    public ChannelView Channel { get; private set; } = null!;

    public IReadOnlyList<Picture> Pictures { get; private set; } = [];

    public string? Next { get; private set; }

    public bool IsLaterPage { get; private set; }

    /// <summary>Why the picture was not saved.</summary>
    public string? Fault { get; private set; }

    public bool MayAdd => Me is not null && ContributionRules.WhyClosed(User, Channel) is null;

    /// <summary>Empty for the name of the file.</summary>
    [BindProperty]
    public string? Key { get; set; }

    public async Task<IActionResult> OnGetAsync(string slug, string? after, CancellationToken cancel) =>
        await LoadAsync(slug, after, cancel) ? Page() : NotFound();

    public async Task<IActionResult> OnPostAsync(string slug, IFormFile? file, CancellationToken cancel)
    {
        if (Me is null)
            return Challenge();
        if (!await LoadAsync(slug, null, cancel))
            return NotFound();
        await using var stream = file?.OpenReadStream() ?? Stream.Null;
        var key = (string.IsNullOrWhiteSpace(Key) ? Path.GetFileNameWithoutExtension(file?.FileName ?? "") : Key).Trim();
        var (result, refusal) = await writer.SaveAsync(
            User,
            Channel,
            new(key, file?.FileName, await FileEndpoints.ReadAsync(stream, cancel)),
            cancel
        );
        if (refusal is null)
            return Written(Picture.AddressOf(Channel, key), result!);
        Fault = refusal.Reason;
        return MayAdd ? FormWithErrors(refusal.Status) : Refused(refusal);
    }

    private async Task<bool> LoadAsync(string slug, string? after, CancellationToken cancel)
    {
        if (await channels.FindAsync(GalleriesFeature.Kind, slug, User, cancel) is not { } channel)
            return false;
        (Channel, IsLaterPage) = (channel, after is not null);
        (Pictures, Next) = await pictures.ListAsync(channel, after ?? "", PageSize, cancel);
        return true;
    }
}
