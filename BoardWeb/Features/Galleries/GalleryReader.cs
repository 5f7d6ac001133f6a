using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing.Files;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Reads the pictures of galleries. Everybody who can see a gallery can see all of them, except those whose files were
/// deleted.</summary>
public sealed class GalleryReader(DocumentStore store, DocumentWatch watch, FileReader files, KnownFiles known, TimeProvider time)
{
    /// <summary>The maximum number of keys in memory.</summary>
    private const int MaxKnown = 20_000;

    /// <summary>How long a key is remembered. Imported and repaired rows are not noticed otherwise. Ten minutes.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly BoundedCache<(Guid Gallery, string Key), PictureEntry> _entries = new(MaxKnown, time);

    /// <summary>The picture with this key; null if there is none. While there is a cache, only the first call needs queries.</summary>
    public async Task<Picture?> FindAsync(ChannelView gallery, string key, CancellationToken cancel)
    {
        if (DocumentRules.KeyFault(key) is not null)
            return null;
        var collection = PictureEntry.CollectionOf(gallery);
        // The version is read first. So a change during the query makes the result outdated, never the other way round.
        var version = watch.VersionOf(collection, key);
        var entry = version is not null && _entries.Find((gallery.Id, key), version.Value) is var (kept, age) && age < MaxAge ? kept : null;
        if (entry is null && await store.FindAsync(collection, key, cancel) is { } document)
        {
            entry = (await EntriesAsync([document], cancel)).Select(found => found.Entry).FirstOrDefault();
            if (entry is not null && version is not null)
                _entries.Put((gallery.Id, key), entry, version.Value);
        }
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
