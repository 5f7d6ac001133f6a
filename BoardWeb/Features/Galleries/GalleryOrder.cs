using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Channels;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The pictures next to one in its gallery; null at the ends.</summary>
/// <param name="PageAfter">The <c>after</c> of the page that shows it; null for the first page.</param>
public sealed record Neighbours(Picture? Previous, Picture? Next, string? PageAfter);

/// <summary>Reads the pictures of a gallery in the natural order of their keys. The database sorts by bytes, so the sorted keys are kept in
/// memory.</summary>
public sealed class GalleryOrder(GalleryTable table, GalleryReader pictures, ChangeFeed feed)
{
    /// <summary>It fills rows of two, three and four pictures.</summary>
    public const int PageSize = 36;

    /// <summary>The maximum number of keys in memory, about 150 bytes each.</summary>
    private const int MaxKnown = 500_000;

    /// <summary>The numbers of further keys that are read, in turn, while pictures are missing because their files are deleted.</summary>
    private static readonly int[] Reserves = [2, 100, 2000];

    private readonly Cache<Guid, Sorted> _sorted = new(MaxKnown, feed.Versions, (gallery, _) =>
        feed.Versions.Of(PictureEntry.CollectionOf(gallery), CoreTables.Document)
    )
    {
        SizeOf = sorted => 1 + sorted.Keys.Length,
    };

    /// <summary>A page, and the <paramref name="after"/> of the next one. A page can be short.</summary>
    /// <param name="after">Any text; null for the first page.</param>
    public async Task<(List<Picture> Pictures, string? Next)> PageAsync(ChannelView gallery, string? after, CancellationToken cancel)
    {
        var sorted = await SortedAsync(gallery, cancel);
        var first = after is null ? 0 : sorted.Around(after).After;
        var (found, end) = (new List<Picture>(), first);
        foreach (var reserve in Reserves)
        {
            end = Math.Min(first + PageSize + reserve, sorted.Keys.Length);
            found = await FindAsync(gallery, sorted.Keys[first..end], cancel);
            if (found.Count > PageSize)
                return (found[..PageSize], found[PageSize - 1].Key);
            if (end == sorted.Keys.Length)
                return (found, null);
        }
        return (found, sorted.Keys[end - 1].Key);
    }

    public async Task<Neighbours> NeighboursAsync(Picture picture, CancellationToken cancel)
    {
        var sorted = await SortedAsync(picture.Gallery, cancel);
        var (keys, (before, after)) = (sorted.Keys, sorted.Around(picture.Key));
        var found = new Neighbours(null, null, before < PageSize ? null : keys[(before / PageSize * PageSize) - 1].Key);
        foreach (var reserve in Reserves)
        {
            var (first, end) = (Math.Max(0, before - reserve), Math.Min(keys.Length, after + reserve));
            var near = (await FindAsync(picture.Gallery, [.. keys[first..before], .. keys[after..end]], cancel)).ToLookup(other =>
                sorted.Around(other.Key).Before < before
            );
            found = found with { Previous = near[true].LastOrDefault(), Next = near[false].FirstOrDefault() };
            if ((found.Previous is not null || first == 0) && (found.Next is not null || end == keys.Length))
                break;
        }
        return found;
    }

    private async Task<List<Picture>> FindAsync(ChannelView gallery, (string Key, Guid Revision)[] keys, CancellationToken cancel)
    {
        var entries = await table.EntriesAsync([.. keys.Select(key => key.Revision)], cancel);
        return await pictures.ShownAsync(
            gallery,
            [.. keys.Where(key => entries.ContainsKey(key.Revision)).Select(key => (key.Key, entries[key.Revision]))],
            cancel
        );
    }

    private async Task<Sorted> SortedAsync(ChannelView gallery, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return await _sorted.GetAsync(
            gallery.Id,
            async () =>
            {
                var keys = (await table.KeysAsync(gallery.Id, CancellationToken.None)).ToArray();
                var texts = Array.ConvertAll(keys, key => PictureKeys.SortText(key.Key));
                Array.Sort(texts, keys, StringComparer.Ordinal);
                return new(keys, texts);
            },
            cancel
        );
    }

    /// <param name="Texts">The <see cref="PictureKeys.SortText"/> of each key.</param>
    private sealed record Sorted((string Key, Guid Revision)[] Keys, string[] Texts)
    {
        /// <summary>The number of keys before a key, and the index of the first one after it. The key need not exist.</summary>
        public (int Before, int After) Around(string key) =>
            Array.BinarySearch(Texts, PictureKeys.SortText(key), StringComparer.Ordinal) is var at && at >= 0 ? (at, at + 1) : (~at, ~at);
    }
}
