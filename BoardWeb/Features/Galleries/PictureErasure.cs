using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Erases the files of pictures that leave their gallery, unless their owners have used them elsewhere. A post or a whiteboard
/// counts even if it no longer shows the file, because it can be restored. All methods throw
/// <see cref="Node.Database.DatabaseUnavailableException"/> if the server does not answer in time.</summary>
public sealed class PictureErasure(
    GalleryTable table,
    FileReader files,
    FilePlaceReader places,
    FileMentions mentions,
    FileCache cache,
    WriteBatcher writes
)
{
    /// <summary>The number of files in one transaction.</summary>
    private const int ErasedAtOnce = 200;

    /// <summary>The decisions that erase a file.</summary>
    public static NewRow[] Rows(Func<Guid> next, Guid file, Guid by) => PostErasure.OfFile(next, file, by, DecisionReader.UnusedFile);

    /// <summary>True if the file of a picture is to be erased when the picture leaves its gallery.</summary>
    public async Task<bool> IsLastUseAsync(Picture picture, CancellationToken cancel)
    {
        await mentions.UpdateAsync(cancel);
        var (gallery, file) = (picture.Gallery.Id, picture.File.Id);
        return await IsOnlyInAsync([gallery], picture.File, cancel)
            && (
                await table.WasAddedOnceAsync(gallery, file, cancel)
                || (await table.KeysWithAsync(gallery, file, cancel))?.TrueForAll(key => key == picture.Key) == true
            );
    }

    /// <summary>Erases what these galleries had before they were cleared. Another call continues after a failure.</summary>
    public async Task EraseClearedAsync(HashSet<Guid> galleries, Guid by)
    {
        // The files are erased even if the administrator does not wait for it.
        var cancel = CancellationToken.None;
        var entries = new List<PictureEntry>();
        foreach (var gallery in galleries)
            entries.AddRange(await table.ClearedAsync(gallery, cancel));
        var byFile = entries.ToLookup(entry => entry.File);
        foreach (var some in byFile.Select(file => file.Key).Chunk(ErasedAtOnce))
        {
            await mentions.UpdateAsync(cancel);
            var unused = new List<StoredFile>();
            foreach (var file in await files.FindAsync(some, cancel))
                if (!file.IsErased && await IsOnlyInAsync(galleries, file, cancel))
                    unused.Add(file);
            if (unused.Count == 0)
                continue;
            await writes.WriteAsync(new(next => [.. unused.SelectMany(file => Rows(next, file.Id, by))]) { Everywhere = true });
            await UncacheAsync(unused, unused.SelectMany(file => byFile[file.Id]));
        }
    }

    /// <summary>Removes all versions of erased pictures from the cache nodes.</summary>
    public Task UncacheAsync(IEnumerable<StoredFile> erased, IEnumerable<PictureEntry> entries) =>
        cache.RemoveAsync(
            erased
                .SelectMany(file => new[] { file.Whole, file.Shown })
                .Concat(entries.SelectMany(entry => new[] { entry.Thumbnail, entry.Original }))
                .OfType<Content>()
                .Distinct()
                .SelectMany(FileServing.CacheKeysOf)
        );

    /// <summary>True if all other places of a file are galleries that no longer have it.</summary>
    private async Task<bool> IsOnlyInAsync(HashSet<Guid> galleries, StoredFile file, CancellationToken cancel)
    {
        if (await places.ReadAsync(file, cancel) is not { IsOfBoard: false, Showing: [] } used)
            return false;
        foreach (var place in used.Ever.Where(place => !galleries.Contains(place)))
            if (await table.KeysWithAsync(place, file.Id, cancel) is not [])
                return false;
        return true;
    }
}
