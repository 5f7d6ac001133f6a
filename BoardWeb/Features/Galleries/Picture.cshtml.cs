using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>One picture of a gallery. Its forms delete and erase it.</summary>
public sealed class PictureModel(ChannelReader channels, GalleryReader pictures, GalleryOrder order, GalleryWriter writer) : BoardPage
{
    public Picture Picture { get; private set; } = null!;

    public Neighbours Neighbours { get; private set; } = null!;

    /// <summary>The page of the gallery that shows the picture.</summary>
    public string GridAddress =>
        Picture.Gallery.KindAddress + (Neighbours.PageAfter is { } after ? QueryString.Create("after", after) : QueryString.Empty);

    public bool MayDelete =>
        GalleryWriter.MayChange(Picture.File.AuthorId, User) && ContributionRules.WhyFrozen(User, Picture.Gallery) is null;

    public async Task<IActionResult> OnGetAsync(string slug, [FromRoute] string key, CancellationToken cancel)
    {
        if (
            await channels.FindAsync(GalleriesFeature.Kind, slug, User, cancel) is not { } gallery
            || await pictures.FindAsync(gallery, key, cancel) is not { } picture
        )
            return NotFound();
        (Picture, Neighbours) = (picture, await order.NeighboursAsync(picture, cancel));
        return Page();
    }

    /// <param name="file">The file that the page has shown.</param>
    public async Task<IActionResult> OnPostAsync(string slug, [FromRoute] string key, Guid file, CancellationToken cancel)
    {
        if (await channels.FindAsync(GalleriesFeature.Kind, slug, User, cancel) is not { } gallery)
            return NotFound();
        return await writer.DeleteAsync(User, gallery, key, file, cancel) is { } outcome
            ? WrittenOrErrorPage(gallery.KindAddress!, outcome)
            : Outdated();
    }

    /// <param name="file">The file that the page has shown.</param>
    public async Task<IActionResult> OnPostEraseAsync(
        string slug,
        [FromRoute] string key,
        Guid file,
        string? reason,
        CancellationToken cancel
    )
    {
        if (!User.May(Right.Erase))
            return Refused();
        if (await OnGetAsync(slug, key, cancel) is NotFoundResult missing)
            return missing;
        if (PostErasure.ReasonFault(reason) is { } fault)
            return Refused(Refusal.Invalid(nameof(reason), fault));
        return Picture.File.Id == file && await writer.EraseAsync(User, Picture, reason!, cancel) is { } result
            ? Written(Picture.Gallery.KindAddress!, result)
            : Outdated();
    }
}
