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

    /// <summary>The picture with this key; null if there is none. While there is a cache, only the first call needs queries.</summary>
    public async Task<Picture?> FindAsync(ChannelView gallery, string key, CancellationToken cancel)
    {
        if (DocumentRules.KeyFault(key) is not null)
            return null;
        await feed.RecentAsync(Lease, cancel);
        var entry = await _entries.GetAsync((gallery.Id, key), () => ReadAsync(gallery, key), cancel);
        return entry is not null && await known.FindAsync(entry.File, cancel) is { IsHidden: false, IsPicture: true } file
            ? new(gallery, key, entry, file)
            : null;
    }

    /// <summary>Pictures in the order of their keys, and the <paramref name="after"/> of the next page. A page can be short.</summary>
    public async Task<(List<Picture> Pictures, string? Next)> ListAsync(
        ChannelView gallery,
        string after,
        int limit,
        CancellationToken cancel
    )
    {
        var page = await store.ListAsync(PictureEntry.CollectionOf(gallery), new(limit, after), cancel);
        var entries = await EntriesAsync(page.Items, cancel);
        var found = (await files.FindAsync([.. entries.Select(e => e.Entry.File).Distinct()], cancel)).ToDictionary(file => file.Id);
        var pictures =
            from e in entries
            where found.GetValueOrDefault(e.Entry.File) is { IsHidden: false, IsPicture: true }
            select new Picture(gallery, e.Key, e.Entry, found[e.Entry.File]);
        return ([.. pictures], page.Next);
    }

    private async Task<PictureEntry?> ReadAsync(ChannelView gallery, string key) =>
        await store.FindAsync(PictureEntry.CollectionOf(gallery), key, CancellationToken.None) is { } document
            ? (await EntriesAsync([document], CancellationToken.None)).FirstOrDefault().Entry
            : null;

    /// <summary>Exports contain neither thumbnails nor originals, so an imported gallery does without them.</summary>
    private async Task<List<(string Key, PictureEntry Entry)>> EntriesAsync(IReadOnlyList<Document> documents, CancellationToken cancel)
    {
        var entries = documents.Select(d => (d.Key, Entry: d.As<PictureEntry>()!)).Where(e => e.Entry is not null).ToList();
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
