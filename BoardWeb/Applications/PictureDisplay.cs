using System.Security.Claims;
using Connect.BoardWeb.Applications.Drawings;
using Connect.BoardWeb.Applications.Galleries;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Files;
using Dapper;

namespace Connect.BoardWeb.Applications;

/// <summary>Says whether a picture is on a whiteboard or in a gallery now.</summary>
public sealed class PictureDisplay(
    TopicReader topics,
    DrawingWatch drawings,
    ChannelReader channels,
    GalleryReader galleries,
    BoardDatabase database
) : IFileDisplay
{
    /// <summary>The number of keys of one file in a gallery that are checked. The latest ones count.</summary>
    private const int MaxKeys = 10;

    public async Task<bool> ShowsAsync(StoredFile file, IReadOnlyList<Guid> places, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (!file.IsPicture || places.Count == 0)
            return false;
        foreach (var topic in await topics.FindAsync(places, user, cancel))
            if (DrawingFormat.Of(topic) is { IsCanvas: false } format && IsOn(await drawings.OpenAsync(topic.Id, format, cancel), file))
                return true;
        foreach (var gallery in await channels.OfKindAsync(ChannelKind.Gallery, user, cancel))
            if (places.Contains(gallery.Id) && await IsInAsync(gallery, file, cancel))
                return true;
        return false;
    }

    private static bool IsOn(OpenDrawing whiteboard, StoredFile file) =>
        whiteboard
            .Read(d => ((Whiteboard)d).Shapes())
            .Exists(s => s.Edit.Op == EditOp.Picture && FileAddress.Of(s.Edit.Text)?.Id == file.Id);

    private async Task<bool> IsInAsync(ChannelView gallery, StoredFile file, CancellationToken cancel)
    {
        var keys = await database.ReadAsync(
            c =>
                c.Query<string>(
                    "SELECT doc_key FROM document WHERE collection = @collection AND body LIKE @file "
                        + $"GROUP BY doc_key ORDER BY MAX(id) DESC LIMIT {MaxKeys}",
                    new { collection = PictureEntry.CollectionOf(gallery), file = $"%{file.Id}%" }
                ),
            cancel
        );
        foreach (var key in keys)
            if ((await galleries.FindAsync(gallery, key, cancel))?.File.Id == file.Id)
                return true;
        return false;
    }
}
