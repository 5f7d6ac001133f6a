using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Decisions;
using Connect.Node.Files;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>A picture that somebody sends.</summary>
/// <param name="Name">The name of the file; can be any text.</param>
/// <param name="KeepsOriginal">The sender can read these exact bytes again.</param>
public sealed record PictureUpload(string? Key, string? Name, byte[] Bytes, bool KeepsOriginal = false);

/// <summary>A stored file that gets a key.</summary>
/// <param name="Taken">The revision that the key has now; null if it is free.</param>
public sealed record PicturePlacement(ChannelView Gallery, string Key, Document? Taken, StoredFile File)
{
    /// <summary>The uploaded bytes, if they are kept.</summary>
    public byte[]? Original { get; init; }

    /// <summary>Only <see cref="Taken"/> may be replaced, and no picture that came after it.</summary>
    public bool IsFromForm { get; init; }
}

/// <summary>Adds, replaces and deletes the pictures of galleries. Its public methods check everything themselves. When one returns, all
/// nodes that are alive show the result.</summary>
public sealed class GalleryWriter(
    DocumentStore store,
    GalleryReader pictures,
    FileStorage storage,
    ContributionRules rules,
    ChannelReader channels,
    PictureErasure erasure,
    WriteBatcher writes,
    TimeProvider time
)
{
    /// <summary>The property of the decision to delete all pictures of a gallery. Only for the log.</summary>
    public const string Cleared = ChannelKinds.GalleryCleared;

    /// <summary>The side of a thumbnail in pixels. The grid shows half of it, for screens with a high resolution.</summary>
    private const int ThumbnailSide = 400;

    /// <summary>Only the person who added a picture and moderators can replace or delete it.</summary>
    public static bool MayChange(Guid author, ClaimsPrincipal user) =>
        user.May(Right.RemoveItem, isOwner: Identity.AccountOf(user) == author);

    internal static Refusal Taken => new(StatusCodes.Status409Conflict, [("key", T["Gallery.KeyTaken"])]);

    /// <summary>Adds a picture, or replaces the one with this key without a question.</summary>
    public async Task<Outcome> SaveAsync(ClaimsPrincipal user, ChannelView gallery, PictureUpload upload, CancellationToken cancel)
    {
        var taken = await pictures.DocumentAsync(gallery, upload.Key ?? "", cancel);
        upload = upload with { Key = taken?.Key ?? PictureKeys.Composed(upload.Key ?? "") };
        if (await WhyNotAsync(user, gallery, upload, cancel) is { } refusal)
            return refusal;
        if (taken is not null && !MayChange(taken.Author, user))
            return Taken;
        var (file, fault) = await StoreAsync(
            user,
            gallery,
            upload,
            same => Task.FromResult(same == taken?.As<PictureEntry>()?.File),
            cancel
        );
        if (file is null)
            return fault!;
        var result = await PutAsync(
            user,
            new(gallery, upload.Key!, taken, file) { Original = upload.KeepsOriginal ? upload.Bytes : null },
            cancel
        );
        return result is null ? Taken : result;
    }

    /// <summary>Deletes the picture with this key, if there is one. Null if the key has another picture now.</summary>
    /// <param name="file">The file that the user has seen under the key.</param>
    public async Task<Outcome?> DeleteAsync(ClaimsPrincipal user, ChannelView gallery, string key, Guid file, CancellationToken cancel)
    {
        if (ContributionRules.WhyFrozen(user, gallery) is { } closed)
            return closed;
        if (await pictures.DocumentAsync(gallery, key, cancel) is not { } taken)
            return await writes.WriteAsync(Write.Nothing);
        if (!MayChange(taken.Author, user))
            return Refusal.Forbidden(T["OnlyAuthorAndModerators"]);
        var erased = await pictures.ShownAsync(gallery, taken, cancel) is { } old && await erasure.IsLastUseAsync(old, cancel) ? old : null;
        var change = RemovalOf(user, gallery, taken.Key, file);
        var result = await WriteAsync(
            change,
            gallery,
            erased,
            next => erased is null ? [] : PictureErasure.Rows(next, erased.File.Id, change.Author),
            cancel
        );
        return result is null ? null : (Outcome?)result;
    }

    /// <summary>Deletes a picture, and makes the daemons erase all versions of its file, also if it is used elsewhere. The caller has
    /// checked that the user is an administrator. Null if the key has another picture now.</summary>
    public Task<WriteResult?> EraseAsync(ClaimsPrincipal administrator, Picture picture, string reason, CancellationToken cancel)
    {
        var change = RemovalOf(administrator, picture.Gallery, picture.Key, picture.File.Id);
        return WriteAsync(
            change,
            picture.Gallery,
            picture,
            next => PostErasure.OfFile(next, picture.File.Id, change.Author, reason),
            cancel
        );
    }

    /// <summary>Deletes all pictures of all galleries. The caller has checked that the user is an administrator.</summary>
    public async Task ClearAsync(ClaimsPrincipal administrator, CancellationToken cancel)
    {
        var by = Identity.AccountOf(administrator)!.Value;
        var galleries = (await channels.AllAsync(administrator, cancel)).FindAll(c => c.Kind == GalleriesFeature.Kind);
        foreach (var gallery in galleries)
            await store.ClearAsync(PictureEntry.CollectionOf(gallery), by, next =>
                [new NewDecision(next(), gallery.Id, Cleared, "", by, "")]
            );
        await Task.Delay(GalleryReader.Lease, time, CancellationToken.None);
        await erasure.EraseClearedAsync([.. galleries.Select(gallery => gallery.Id)], by);
    }

    internal Task<Refusal?> WhyNotAsync(ClaimsPrincipal user, ChannelView gallery, PictureUpload upload, CancellationToken cancel) =>
        WhyNotAsync(user, gallery, upload.Key!, FileKind.Of(upload.Bytes) is { IsPicture: true }, cancel);

    internal async Task<Refusal?> WhyNotAsync(
        ClaimsPrincipal user,
        ChannelView gallery,
        string key,
        bool isPicture,
        CancellationToken cancel
    ) =>
        Refusal.OfFields(("key", DocumentRules.KeyFault(key)), ("file", isPicture ? null : T["Gallery.NoPicture"]))
        ?? await rules.WhyNotAsync(user, gallery, key, cancel);

    /// <summary>Stores a file for this gallery and key alone. Otherwise its erasure could hit an upload of the same bytes for a post that
    /// is not sent yet, or that is on the other side of a partition.</summary>
    /// <param name="mayReuse">As in <see cref="FilePurpose"/>.</param>
    internal async Task<(StoredFile? File, Refusal? Refusal)> StoreAsync(
        ClaimsPrincipal user,
        ChannelView gallery,
        PictureUpload upload,
        Func<Guid, Task<bool>> mayReuse,
        CancellationToken cancel
    )
    {
        var purpose = new FilePurpose($"{PictureEntry.CollectionOf(gallery)}/{upload.Key}", mayReuse);
        var name = upload.Name is null ? null : PictureKeys.Composed(upload.Name);
        var stored = await storage.StoreAsync(name, upload.Bytes, purpose, user, cancel);
        return (stored.File, stored.File is null ? new(stored.Status, [("file", stored.Fault ?? T["DatabaseSlow"])]) : null);
    }

    /// <summary>Null if the key has got a picture meanwhile that may not be replaced.</summary>
    internal async Task<WriteResult?> PutAsync(ClaimsPrincipal user, PicturePlacement placement, CancellationToken cancel)
    {
        var (gallery, key, taken, file) = placement;
        var old = await pictures.ShownAsync(gallery, taken, cancel);
        var entry =
            old?.File.Id == file.Id
                ? old.Entry
                : new(file.Id) { Replaces = taken?.As<PictureEntry>()?.File ?? Guid.Empty, FromForm = placement.IsFromForm };
        entry = await WithVersionsAsync(entry, placement, cancel);
        NewRow Use(Func<Guid> next) => new NewFileUse(next(), file.Id, gallery.Id, file.AuthorId);
        // A repeated upload only waits for the copies. A new revision could undo a replacement that has erased the file on another node.
        if (entry == old?.Entry)
            return await writes.WriteAsync(new(next => [Use(next)]) { Everywhere = true });
        var erased = old is not null && old.File.Id != file.Id && await IsLastUseAsync(old, cancel) ? old : null;
        var change = ChangeOf(user, gallery, key, entry);
        return await WriteAsync(
            placement.IsFromForm ? change with { If = current => current?.Revision == taken?.Revision } : change,
            gallery,
            erased,
            next => [Use(next), .. erased is null ? [] : PictureErasure.Rows(next, erased.File.Id, change.Author)],
            cancel
        );
    }

    private static DocumentChange ChangeOf(ClaimsPrincipal user, ChannelView gallery, string key, PictureEntry? entry) =>
        new(PictureEntry.CollectionOf(gallery), key, Identity.AccountOf(user)!.Value, entry)
        {
            If = current => current is null || MayChange(current.Author, user),
        };

    /// <summary>A key can be used again, so a removal holds only for one file.</summary>
    private static DocumentChange RemovalOf(ClaimsPrincipal user, ChannelView gallery, string key, Guid file) =>
        ChangeOf(user, gallery, key, null) with
        {
            If = current => current is null || (current.As<PictureEntry>()?.File == file && MayChange(current.Author, user)),
        };

    /// <summary>An upload does not fail because the first search for other uses is still running. The old file then stays.</summary>
    private async Task<bool> IsLastUseAsync(Picture old, CancellationToken cancel)
    {
        try
        {
            return await erasure.IsLastUseAsync(old, cancel);
        }
        catch (NodeBusyException)
        {
            return false;
        }
    }

    private async Task<PictureEntry> WithVersionsAsync(PictureEntry entry, PicturePlacement placement, CancellationToken cancel)
    {
        if (placement.Original is { } original && entry.Original is null)
            entry = entry with { Original = await storage.StoreContentAsync(original, 0, 0) };
        return
            entry.Thumbnail is null
            && Math.Min(placement.File.Whole.Width, placement.File.Whole.Height) > ThumbnailSide
            && await storage.ThumbnailOfAsync(placement.File, ThumbnailSide, cancel) is { Whole: var small, Kind.Type: var type }
            ? entry with
            {
                Thumbnail = await storage.StoreContentAsync(small.Bytes, small.Width, small.Height),
                ThumbnailType = type,
            }
            : entry;
    }

    /// <summary>Null if the condition of the change refuses it.</summary>
    /// <param name="erased">The picture whose file <paramref name="rows"/> erase; null for none.</param>
    private async Task<WriteResult?> WriteAsync(
        DocumentChange change,
        ChannelView gallery,
        Picture? erased,
        Func<Func<Guid>, NewRow[]> rows,
        CancellationToken cancel
    )
    {
        var logged = change with
        {
            With = (next, current) =>
                current is null || current.Author == change.Author
                    ? rows(next)
                    : [.. rows(next), new NewDecision(next(), gallery.Id, DecisionProperty.Removed, change.Key, change.Author, "")],
        };
        var (result, before) = await store.WriteAsync(logged, cancel);
        if (result is not null && before is not null)
            await Task.Delay(GalleryReader.Lease, time, CancellationToken.None); // boards may remember the old picture
        if (result is not null && erased is not null)
            await erasure.UncacheAsync([erased.File], [erased.Entry]);
        return result;
    }
}
