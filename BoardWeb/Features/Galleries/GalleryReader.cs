using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Reads the pictures of galleries. Everybody who can see a gallery can see all of them, except those whose files were
/// deleted.</summary>
public sealed class GalleryReader(DocumentStore store, ChangeFeed feed, FileReader files, KnownFiles known)
{
    /// <summary>Readers have all changes that arrived at least this long ago. So a writer that waits for this time knows that no node still
    /// shows the old picture. 500 ms.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum number of keys in memory.</summary>
    private const int MaxKnown = 20_000;

    /// <remarks>Clearing a gallery names no key, but comes with a decision.</remarks>
    private readonly Cache<(Guid Gallery, string Key), PictureEntry?> _entries = new(MaxKnown, feed.Versions, (of, _) =>
        Math.Max(feed.Versions.Of(of.Key, CoreTables.Document), feed.Versions.Of(of.Gallery, CoreTables.Decision))
    )
    {
        SizeOf = entry => entry is null ? long.MaxValue : 1, // the writer of a new key does not wait
    };

    /// <summary>The picture with this key in any of its <see cref="PictureKeys.Spellings"/>; null if there is none. While there is a cache,
    /// only the first call with the stored spelling needs queries.</summary>
    public async Task<Picture?> FindAsync(ChannelView gallery, string key, CancellationToken cancel)
    {
        await feed.RecentAsync(Lease, cancel);
        foreach (var spelled in PictureKeys.Spellings(key))
            if (await _entries.GetAsync((gallery.Id, spelled), () => ReadAsync(gallery, spelled), cancel) is { } entry)
                return await known.FindAsync(entry.File, cancel) is { IsHidden: false, IsPicture: true } file
                    ? new(gallery, spelled, entry, file)
                    : null;
        return null;
    }

    /// <summary>The current revision of a key in any of its spellings, for a writer; null if the key is free or not valid.</summary>
    public async Task<Document?> DocumentAsync(ChannelView gallery, string key, CancellationToken cancel)
    {
        foreach (var spelled in PictureKeys.Spellings(key))
            if (await store.FindAsync(PictureEntry.CollectionOf(gallery), spelled, cancel) is { } document)
                return document;
        return null;
    }

    /// <summary>Pictures by the bytes of their keys, and the <paramref name="after"/> of the next page. A page can be short.</summary>
    public async Task<(List<Picture> Pictures, string? Next)> ListAsync(
        ChannelView gallery,
        string after,
        int limit,
        CancellationToken cancel
    )
    {
        var page = await store.ListAsync(PictureEntry.CollectionOf(gallery), new(limit, after), cancel);
        return (await ShownAsync(gallery, EntriesOf(page.Items), cancel), page.Next);
    }

    /// <summary>The picture of a revision; null if there is none, or if its file is deleted.</summary>
    public async Task<Picture?> ShownAsync(ChannelView gallery, Document? document, CancellationToken cancel) =>
        document is null ? null : (await ShownAsync(gallery, EntriesOf([document]), cancel)).FirstOrDefault();

    /// <summary>The pictures of those entries whose files are not deleted, in the same order.</summary>
    public async Task<List<Picture>> ShownAsync(
        ChannelView gallery,
        List<(string Key, PictureEntry Entry)> entries,
        CancellationToken cancel
    )
    {
        var found = (await files.FindAsync([.. entries.Select(e => e.Entry.File).Distinct()], cancel)).ToDictionary(file => file.Id);
        var pictures =
            from e in await CompleteAsync(entries, cancel)
            where found.GetValueOrDefault(e.Entry.File) is { IsHidden: false, IsPicture: true }
            select new Picture(gallery, e.Key, e.Entry, found[e.Entry.File]);
        return [.. pictures];
    }

    private static List<(string Key, PictureEntry Entry)> EntriesOf(IReadOnlyList<Document> documents) =>
        [.. documents.Select(d => (d.Key, Entry: d.As<PictureEntry>()!)).Where(e => e.Entry is not null)];

    private async Task<PictureEntry?> ReadAsync(ChannelView gallery, string key) =>
        await store.FindAsync(PictureEntry.CollectionOf(gallery), key, CancellationToken.None) is { } document
            ? (await CompleteAsync(EntriesOf([document]), CancellationToken.None)).FirstOrDefault().Entry
            : null;

    /// <summary>An export can lack thumbnails and originals. The imported gallery does without them.</summary>
    private async Task<List<(string Key, PictureEntry Entry)>> CompleteAsync(
        List<(string Key, PictureEntry Entry)> entries,
        CancellationToken cancel
    )
    {
        var complete = await files.CompleteAsync(
            [.. entries.SelectMany(e => new[] { e.Entry.Thumbnail, e.Entry.Original }).OfType<Content>()],
            cancel
        );
        return entries.ConvertAll(e =>
            (e.Key, e.Entry with { Thumbnail = IfComplete(e.Entry.Thumbnail), Original = IfComplete(e.Entry.Original) })
        );

        Content? IfComplete(Content? content) => content is not null && complete.Contains(content) ? content : null;
    }
}
