using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Accounts;
using Connect.BoardWeb.Pages.Ops;
using Connect.BoardWeb.Ring;
using Connect.Node.Pools;
using Connect.Node.Ring;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Deletes the pictures of all galleries after two questions, erases their files, and clears the cache.</summary>
[Needs(nameof(Right.Erase))]
[RequiresRecentSignIn]
public sealed class DeletePicturesModel(ChannelReader channels, GalleryWriter writer, ConsoleClient daemon) : BoardPage
{
    public IReadOnlyList<ChannelView> Galleries { get; private set; } = [];

    public bool IsSecondQuestion => HttpMethods.IsPost(Request.Method);

    public async Task OnGetAsync(CancellationToken cancel) => Galleries = await channels.OfKindAsync(GalleriesFeature.Kind, User, cancel);

    public Task OnPostAgainAsync(CancellationToken cancel) => OnGetAsync(cancel);

    public async Task<IActionResult> OnPostDeleteAsync(CancellationToken cancel)
    {
        await writer.ClearAsync(User, cancel);
        try
        {
            await daemon.OrderAsync(new PoolOrder { Clear = true }, OperatorName.OfAccount(User.Identity!.Name!, Me!.Value), cancel);
        }
        catch (RingDaemonException)
        {
            // No gallery asks the cache for a deleted picture, and its items expire.
        }
        return LocalRedirect($"/ops/pools?{PoolsModel.DoneQuery}=1");
    }
}
