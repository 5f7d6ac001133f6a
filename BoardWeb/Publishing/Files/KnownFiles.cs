using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Remembers the details and places of files while there is a <see cref="FileCache"/>, so that a cached file needs no query. A
/// change counts at once if it is from this node, and about a second after its arrival from others.</summary>
/// <remarks>Versions are read first. So a change during a query makes the result outdated, never the other way round.</remarks>
public sealed class KnownFiles(
    FileReader files,
    FilePlaceReader places,
    FileCache cache,
    TopicDirectory directory,
    DecisionCounter decisions,
    TimeProvider time
)
{
    /// <summary>The maximum number of files, about 1 KB each, and of their places.</summary>
    private const int MaxKnown = 20_000;

    private readonly BoundedCache<Guid, KnownFile> _files = new(MaxKnown, time);
    private readonly BoundedCache<Guid, KnownPlaces> _places = new(MaxKnown, time);

    /// <summary>A file whose readers the caller checks.</summary>
    public async Task<StoredFile?> FindAsync(Guid id, CancellationToken cancel)
    {
        if (!cache.IsOn)
            return (await files.FindAsync([id], cancel)).FirstOrDefault();
        var version = ((await directory.DecidedAsync(cancel)).Decisions, decisions.Count);
        if (_files.Find(id) is var (known, _) && known.Version == version)
            return known.File;
        var file = (await files.FindAsync([id], cancel)).FirstOrDefault();
        if (file is not null)
            _files.Put(id, new(file, version));
        return file;
    }

    /// <summary>The places of a file. Further ones can be missing until <see cref="ForgetPlaces"/>.</summary>
    public async Task<FilePlaces> PlacesAsync(StoredFile file, CancellationToken cancel)
    {
        if (!cache.IsOn)
            return await places.ReadAsync(file, cancel);
        var known = _places.Find(file.Id)?.Value;
        var topics = known?.Places.Showing ?? [];
        var (table, _) = await directory.RecentAsync(topics.Count > 0 ? topics[0] : Guid.Empty, cancel);
        var version = (table.Decisions, decisions.Count, topics.Select(table.VersionOf).DefaultIfEmpty().Max());
        if (known is not null && known.Version == version)
            return known.Places;
        var found = await places.ReadAsync(file, cancel);
        // Moderators lose an unused file when it gets into a conversation, which no version shows.
        if (found.IsOfBoard || found.Showing.Count > 0)
            _places.Put(file.Id, new(found, found.Showing.SequenceEqual(topics) ? version : null), size: Math.Max(1, found.Ever.Count));
        return found;
    }

    public void ForgetPlaces(StoredFile file) => _places.Forget(file.Id);

    private sealed record KnownFile(StoredFile File, (long, long) Version);

    /// <param name="Version">Null if the topics were not known before the query.</param>
    private sealed record KnownPlaces(FilePlaces Places, (long, long, long)? Version);
}
