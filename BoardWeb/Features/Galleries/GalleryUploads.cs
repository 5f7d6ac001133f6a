using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing.Files;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The question whether a stored file replaces a picture.</summary>
public sealed record Replacement(Picture Old, StoredFile New);

/// <summary>What became of a file from the form: the result with its key, a refusal, or a question.</summary>
public sealed record FormUpload(string Key, WriteResult? Result, Refusal? Refusal = null, Replacement? Question = null);

/// <summary>Adds the pictures of the form, which replace none without a question. It checks everything itself.</summary>
public sealed class GalleryUploads(
    GalleryWriter writer,
    GalleryReader pictures,
    GalleryTable table,
    FileReader files,
    DisplacedPictures displaced
)
{
    /// <summary>How often a free key is searched while others take it first.</summary>
    private const int MaxAttempts = 20;

    /// <summary>Adds a picture. If its key is in use, it gets a number. A repeated upload adds nothing.</summary>
    public async Task<FormUpload> AddAsync(ClaimsPrincipal user, ChannelView gallery, PictureUpload upload, CancellationToken cancel)
    {
        var key = PictureKeys.Composed(upload.Key ?? "");
        if (await writer.WhyNotAsync(user, gallery, upload with { Key = key }, cancel) is { } refusal)
            return new(key, null, refusal);
        var holder = (string?)null;
        var (file, fault) = await writer.StoreAsync(user, gallery, upload with { Key = key }, MayReuseAsync, cancel);
        return file is null ? new(key, null, fault) : await AddAsync(user, gallery, holder ?? key, file, cancel);

        // A file that the gallery never had is from the same request, sent twice.
        async Task<bool> MayReuseAsync(Guid same) =>
            await table.KeysWithAsync(gallery.Id, same, cancel) is not { } keys || (holder = keys.FirstOrDefault()) is not null;
    }

    /// <summary>Adds a picture with exactly this key. If the key is in use, it only stores the file, and asks.</summary>
    public async Task<FormUpload> AddOrAskAsync(ClaimsPrincipal user, ChannelView gallery, PictureUpload upload, CancellationToken cancel)
    {
        var taken = await pictures.DocumentAsync(gallery, upload.Key ?? "", cancel);
        var key = taken?.Key ?? PictureKeys.Composed(upload.Key ?? "");
        if (taken is not null && !GalleryWriter.MayChange(taken.Author, user))
            return new(key, null, ContributionRules.WhyClosed(user, gallery) ?? GalleryWriter.Taken);
        if (await writer.WhyNotAsync(user, gallery, upload with { Key = key }, cancel) is { } refusal)
            return new(key, null, refusal);
        var (file, fault) = await writer.StoreAsync(user, gallery, upload with { Key = key }, MayReuseAsync, cancel);
        return file is null ? new(key, null, fault) : await PutOrAskAsync(user, gallery, key, file, null, cancel);

        async Task<bool> MayReuseAsync(Guid same) =>
            same == taken?.As<PictureEntry>()?.File || await table.KeysWithAsync(gallery.Id, same, cancel) is null;
    }

    /// <summary>Acts on the answer to a <see cref="Replacement"/>. It asks again if the key has another picture by now.</summary>
    /// <param name="stored">The id of <see cref="Replacement.New"/>.</param>
    /// <param name="replaced">The id of the file of <see cref="Replacement.Old"/>; null keeps both.</param>
    public async Task<FormUpload> AnswerAsync(
        ClaimsPrincipal user,
        ChannelView gallery,
        string key,
        Guid stored,
        Guid? replaced,
        CancellationToken cancel
    )
    {
        key = (await pictures.DocumentAsync(gallery, key, cancel))?.Key ?? PictureKeys.Composed(key);
        if (await writer.WhyNotAsync(user, gallery, key, isPicture: true, cancel) is { } refusal)
            return new(key, null, refusal);
        if (
            await files.FindAsync([stored], cancel) is not [{ IsPicture: true, IsHidden: false } file]
            || file.AuthorId != Identity.AccountOf(user)
        )
            return new(key, null, new(StatusCodes.Status422UnprocessableEntity, T["Gallery.FileGone"]));
        return replaced is null
            ? await AddAsync(user, gallery, (await table.KeysWithAsync(gallery.Id, stored, cancel))?.FirstOrDefault() ?? key, file, cancel)
            : await PutOrAskAsync(user, gallery, key, file, replaced, cancel);
    }

    private async Task<FormUpload> PutOrAskAsync(
        ClaimsPrincipal user,
        ChannelView gallery,
        string key,
        StoredFile file,
        Guid? replaced,
        CancellationToken cancel
    )
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var taken = await pictures.DocumentAsync(gallery, key, cancel);
            if (taken is not null && !GalleryWriter.MayChange(taken.Author, user))
                break;
            if (await pictures.ShownAsync(gallery, taken, cancel) is { } old && old.File.Id != file.Id && old.File.Id != replaced)
                return new(key, null, Question: new(old, file));
            if (await PutAsync(user, new(gallery, key, taken, file) { IsFromForm = true }, cancel) is { } done)
                return done;
        }
        return new(key, null, GalleryWriter.Taken);
    }

    private async Task<FormUpload> AddAsync(
        ClaimsPrincipal user,
        ChannelView gallery,
        string key,
        StoredFile file,
        CancellationToken cancel
    )
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var (free, same) = await FreeKeyAsync(gallery, key, file.Id, cancel);
            if (await PutAsync(user, new(gallery, free, same, file) { IsFromForm = true }, cancel) is { } done)
                return done;
        }
        return new(key, null, new(StatusCodes.Status503ServiceUnavailable, T["BusyKey"]));
    }

    /// <summary>A numbered key that is free, or the document of one that has the file. It doubles the number and then halves the range, so
    /// a thousand pictures with one name need twenty queries.</summary>
    private async Task<(string Key, Document? Same)> FreeKeyAsync(ChannelView gallery, string key, Guid file, CancellationToken cancel)
    {
        var (used, free) = (0, (int?)null);
        while (free != used + 1)
        {
            var number = free is { } known ? used + ((known - used) / 2) : (int)Math.Clamp(2L * used, 1, int.MaxValue);
            var taken = await pictures.DocumentAsync(gallery, PictureKeys.Numbered(key, number), cancel);
            if (taken?.As<PictureEntry>()?.File == file)
                return (taken.Key, taken);
            // The last number counts as free, so that the search ends. The write refuses it.
            (used, free) = taken is null || number == int.MaxValue ? (used, number) : (number, free);
        }
        return (PictureKeys.Numbered(key, used + 1), null);
    }

    /// <summary>Null if the key has changed meanwhile.</summary>
    private async Task<FormUpload?> PutAsync(ClaimsPrincipal user, PicturePlacement placement, CancellationToken cancel)
    {
        if (await writer.PutAsync(user, placement, cancel) is not { } result)
            return null;
        // A write waits for all nodes. So of two nodes that take a key at the same moment, at least one has both rows now.
        var (key, file) = (placement.Key, placement.File.Id);
        var restored = await displaced.RestoreAsync(PictureEntry.CollectionOf(placement.Gallery), key, cancel);
        return new(restored.Contains(file) ? PictureKeys.OfDisplaced(key, file) : key, result);
    }
}
