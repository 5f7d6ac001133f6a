using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Remembers the details of files while there is a <see cref="FileCache"/>, so that a cached file needs no query. They count until
/// the next decision arrives: at once from this node, and about a second after its arrival from others.</summary>
public sealed class KnownFiles(
    FileReader files,
    FileCache cache,
    TopicDirectory directory,
    DecisionCounter decisions,
    WriteBatcher writes,
    TimeProvider time
)
{
    /// <summary>The maximum number of files, about 1 KB each.</summary>
    private const int MaxKnown = 20_000;

    /// <summary>How long a file counts as unused if no post arrives. Whiteboards and galleries can use it without one. 10 s.</summary>
    private static readonly TimeSpan MaxUnusedAge = TimeSpan.FromSeconds(10);

    private readonly BoundedCache<Guid, Known> _known = new(MaxKnown, time);

    /// <summary>As <see cref="FileReader.FindAsync(Guid, ClaimsPrincipal, CancellationToken)"/>.</summary>
    public async Task<StoredFile?> FindAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel)
    {
        // A further use can only add readers, unless it is the first one. So a refusal is always checked again.
        if (await RememberedAsync(id, cancel) is { } known && await files.VisibleAsync([known], user, cancel) is [var visible])
            return visible;
        return await ReadAsync(id, cancel) is { } file ? (await files.VisibleAsync([file], user, cancel)).FirstOrDefault() : null;
    }

    /// <summary>A file whose readers the caller checks.</summary>
    public async Task<StoredFile?> FindAsync(Guid id, CancellationToken cancel) =>
        await RememberedAsync(id, cancel) ?? await ReadAsync(id, cancel);

    private async Task<StoredFile?> RememberedAsync(Guid id, CancellationToken cancel)
    {
        if (!cache.IsOn || _known.Find(id) is not var (known, age))
            return null;
        var now = await NowAsync(known.File, cancel);
        var isUsed = known.File!.UsedIn is not { Count: 0 };
        return known.Decisions == now.Decisions && (isUsed || (known.Posts == now.Posts && age < MaxUnusedAge)) ? known.File : null;
    }

    private async Task<StoredFile?> ReadAsync(Guid id, CancellationToken cancel)
    {
        // The versions are read first. So a change during the query makes the result outdated, never the other way round.
        var before = cache.IsOn ? await NowAsync(null, cancel) : null;
        var file = (await files.FindAsync([id], cancel)).FirstOrDefault();
        if (before is not null && file is not null)
            _known.Put(id, before with { File = file });
        return file;
    }

    private async Task<Known> NowAsync(StoredFile? file, CancellationToken cancel) =>
        new(file, ((await directory.DecidedAsync(cancel)).Decisions, decisions.Count), (directory.KnownSeen, writes.Visible.Count));

    private sealed record Known(StoredFile? File, (long, long) Decisions, (Watermarks?, long) Posts);
}
