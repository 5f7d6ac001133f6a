using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing.Files;
using Dapper;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Says whether a picture is in a gallery now.</summary>
public sealed class GalleryDisplay(ChannelReader channels, GalleryReader pictures, BoardDatabase database) : IFileDisplay
{
    /// <summary>The latest ten keys that a file had.</summary>
    private const string Keys =
        "SELECT doc_key FROM document WHERE collection = @collection AND body LIKE @file GROUP BY doc_key ORDER BY MAX(id) DESC LIMIT 10";

    public async Task<bool> ShowsAsync(StoredFile file, IReadOnlyList<Guid> places, ClaimsPrincipal user, CancellationToken cancel)
    {
        foreach (var gallery in (await channels.OfKindAsync(GalleriesFeature.Kind, user, cancel)).Where(c => places.Contains(c.Id)))
        {
            var parameters = new { collection = PictureEntry.CollectionOf(gallery), file = $"%{file.Id}%" };
            foreach (var key in await database.ReadAsync(c => c.Query<string>(Keys, parameters), cancel))
                if ((await pictures.FindAsync(gallery, key, cancel))?.File.Id == file.Id)
                    return true;
        }
        return false;
    }
}
