using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.Node.Database;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>The result of an upload.</summary>
/// <param name="File">The saved file; null if it was refused.</param>
/// <param name="Result">The result of the write; null if the file was refused.</param>
/// <param name="Fault">Why it was refused and what to do, as a message for the user.</param>
/// <param name="Status">The HTTP status of a refusal.</param>
public sealed record UploadResult(StoredFile? File, WriteResult? Result, string? Fault, int Status = StatusCodes.Status200OK)
{
    public static UploadResult Refused(int status, string fault) => new(null, null, fault, status);
}

/// <summary>What a file is stored for. The same bytes for another purpose are another file, which is erased separately.</summary>
/// <param name="Name">Any text that differs between purposes.</param>
/// <param name="MayReuse">Gets the id of the same file from an earlier upload, and says whether to use it.</param>
public sealed record FilePurpose(string Name, Func<Guid, Task<bool>> MayReuse);

/// <summary>
/// Saves files that have arrived whole. All parts are written first, then the row of the file. So an interrupted upload leaves no
/// visible file. If the same user uploads the same file again, the existing one is used.
/// </summary>
public sealed class FileStorage(
    WriteBatcher writes,
    FileReader files,
    ContentStores stores,
    PictureConverter pictures,
    NewMembers members,
    ReviewPolicy review,
    FileQuotas quotas,
    OpenUploads uploads,
    Uuid7 ids
)
{
    private static readonly FilePurpose FileOfPost = new("", _ => Task.FromResult(true)),
        FileOfAvatar = FileOfPost with { Name = "s" };

    /// <summary>Checks and saves a file.</summary>
    /// <param name="name">The name from the client; can be any text.</param>
    /// <param name="bytes">The complete file.</param>
    /// <param name="user">The owner.</param>
    /// <param name="cancel">Cancels the upload, until the first part is written.</param>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time, or this node is overloaded.</exception>
    public Task<UploadResult> StoreAsync(string? name, byte[] bytes, ClaimsPrincipal user, CancellationToken cancel) =>
        StoreAsync(name, bytes, null, FileOfPost, user, cancel);

    /// <inheritdoc cref="StoreAsync(string?, byte[], ClaimsPrincipal, CancellationToken)"/>
    /// <param name="name">The name from the client; can be any text.</param>
    /// <param name="bytes">The complete file.</param>
    /// <param name="square">Keeps only a square of this many pixels from the middle of a picture; null keeps all of it.</param>
    /// <param name="user">The owner.</param>
    /// <param name="cancel">Cancels the upload, until the first part is written.</param>
    public Task<UploadResult> StoreAsync(string? name, byte[] bytes, int? square, ClaimsPrincipal user, CancellationToken cancel) =>
        StoreAsync(name, bytes, square, square is null ? FileOfPost : FileOfAvatar, user, cancel);

    /// <summary>Checks and saves a file that no other purpose shares.</summary>
    /// <inheritdoc cref="StoreAsync(string?, byte[], ClaimsPrincipal, CancellationToken)" path="/exception"/>
    public Task<UploadResult> StoreAsync(string? name, byte[] bytes, FilePurpose purpose, ClaimsPrincipal user, CancellationToken cancel) =>
        StoreAsync(name, bytes, null, purpose, user, cancel);

    /// <summary>Checks and saves a file for posts. Only pictures and small files are read into memory.</summary>
    /// <param name="file">A stream that can seek, at its beginning.</param>
    /// <inheritdoc cref="StoreAsync(string?, byte[], ClaimsPrincipal, CancellationToken)" path="/exception"/>
    public async Task<UploadResult> StoreStreamAsync(string? name, Stream file, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (file.Length > FileRules.MaxBytes)
        {
            if (await members.WhyNoFilesAsync(user, cancel) is { } why)
                return UploadResult.Refused(403, why);
            var (limits, beginning) = (quotas.Limits, new byte[FileLimits.BeginningBytes]);
            await file.ReadExactlyAsync(beginning, cancel);
            file.Position = 0;
            var kind = limits.KindOf(name, FileKind.OfBeginning(beginning), beginning);
            if (limits.WhyNot(name, kind, file.Length) is { } refusal)
                return refusal;
            if (!kind!.IsPicture)
                return await StoreLargeAsync(name, file, kind, user, cancel);
        }
        var bytes = new byte[file.Length];
        await file.ReadExactlyAsync(bytes, cancel);
        return await StoreAsync(name, bytes, user, cancel);
    }

    /// <summary>Saves a content that belongs to no file, so it has no address. The caller has checked it, and keeps the result.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<Content> StoreContentAsync(byte[] bytes, int width, int height)
    {
        var content = new Content(ids.Next(), bytes.Length, width, height);
        if (await PutAsync(content, bytes) is { } open)
            await writes.WriteAsync(new(next => [open.PlaceRow(next())]));
        return content;
    }

    /// <summary>The middle of a stored picture, which decodes much faster than its upload; null if that fails. A portrait stays whole,
    /// because a square would cut off heads.</summary>
    public async Task<CleanPicture?> ThumbnailOfAsync(StoredFile file, int side, CancellationToken cancel)
    {
        var bytes = await stores.BytesAsync(file.Shown ?? file.Whole, cancel);
        var kind = FileKind.Named(file.Type)!;
        return file.Whole.Height > file.Whole.Width
            ? (await pictures.FitAsync(bytes, kind, new(side, side, PictureFit.Whole), cancel)).Picture
            : (await pictures.DrawAsync(bytes, kind, side, cancel)).Picture;
    }

    /// <summary>The message for a logo or an avatar that is too large.</summary>
    /// <param name="kind">Null if the file was not read.</param>
    public static string TooLarge(FileKind? kind) =>
        kind is { IsPicture: false }
            ? T["FileTooLarge", FileRules.MaxBytes >> 20]
            : T["Upload.PictureTooLarge", FileRules.MaxPictureBytes >> 20];

    private async Task<UploadResult> StoreAsync(
        string? name,
        byte[] bytes,
        int? square,
        FilePurpose purpose,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        if (await members.WhyNoFilesAsync(user, cancel) is { } why)
            return UploadResult.Refused(403, why);
        // Avatars, logos and galleries do not depend on the types and sizes for posts.
        var limits = purpose == FileOfPost ? quotas.Limits : quotas.Limits with { Chosen = FileChoices.Default };
        var kind = limits.KindOf(name, FileKind.Of(bytes), bytes);
        if (kind is null && FileKind.IsTextInOtherEncoding(bytes))
            return UploadResult.Refused(415, T["FileEncoding"]);
        if (limits.WhyNot(name, kind, bytes.Length) is { } refusal)
            return refusal;
        if (!kind!.IsPicture && bytes.Length > FileRules.MaxBytes)
            return await StoreLargeAsync(name, new MemoryStream(bytes), kind, user, cancel);
        var author = Identity.AccountOf(user)!.Value;
        return await quotas.InTurnAsync(author, () => StoreSmallAsync(name, bytes, kind, square, purpose, user, cancel), cancel);
    }

    /// <summary>It does not keep other uploads waiting, because it can take minutes.</summary>
    private async Task<UploadResult> StoreLargeAsync(
        string? name,
        Stream file,
        FileKind kind,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var clean = await review.FileNameAsync(user, name, kind, cancel);
        var hash = TokenUploads.HashFor(user, await SHA256.HashDataAsync(file, cancel));
        if (await uploads.SameAsync(Identity.AccountOf(user)!.Value, clean, hash, cancel) is { } same)
            return same;
        var (upload, refusal) = await uploads.BeginAsync(user, file.Length, cancel);
        if (upload is null)
            return refusal!;
        try
        {
            file.Position = 0;
            await using var bytes = new UploadStream(default, file, null, kind.HasBoxes ? new Mp4Locations() : null);
            await stores.FillAsync(upload.Content, bytes, cancel);
        }
        catch (Exception e) when (e is BucketException or OperationCanceledException or NodeBusyException)
        {
            await uploads.EndAsync(upload);
            throw;
        }
        return await uploads.FinishAsync(upload, clean, kind, hash);
    }

    private async Task<UploadResult> StoreSmallAsync(
        string? name,
        byte[] bytes,
        FileKind kind,
        int? square,
        FilePurpose purpose,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var (author, hash) = (Identity.AccountOf(user)!.Value, TokenUploads.HashFor(user, HashOf(bytes, purpose)));
        // Check the quotas before converting an image. The size after the conversion is not known yet.
        var full = await quotas.WhyNotAsync(quotas.Limits, user, kind.IsPicture ? 1 : bytes.Length, isBegun: false, cancel);
        if (full is not null && kind.IsPicture)
            return full;
        (CleanPicture? picture, string? fault) = kind.IsPicture ? await pictures.DrawAsync(bytes, kind, square, cancel) : (null, null);
        if (fault is not null)
            return UploadResult.Refused(422, fault);
        var kept = picture?.Kind ?? kind;
        var clean = await review.FileNameAsync(user, name, kept, cancel);
        if (await files.SameAsync(author, clean, hash, cancel) is { IsHidden: false } same && await purpose.MayReuse(same.Id))
            return new(same, new([], same.Id, "", 0, true), null);
        if (full is not null)
            return full;
        var whole = new Content(
            ids.Next(),
            picture?.Whole.Bytes.Length ?? bytes.Length,
            picture?.Whole.Width ?? 0,
            picture?.Whole.Height ?? 0
        );
        var shown = picture?.Shown is { } small ? new Content(ids.Next(), small.Bytes.Length, small.Width, small.Height) : null;
        // From here on, the upload is not cancelled any more.
        OpenContent?[] open =
        [
            await PutAsync(whole, picture?.Whole.Bytes ?? Mp4Locations.Without(bytes, kind)),
            shown is null ? null : await PutAsync(shown, picture!.Shown!.Bytes),
        ];
        var result = await writes.WriteAsync(
            new(next =>
            {
                var file = new NewFile(next(), author, clean, kept.Type, hash, whole, shown);
                // Without this row, the file counts as one of a release that showed it to everybody. That is right for avatars.
                NewRow[] use = square is null ? [NewFileUse.OfUpload(next(), file.Id, author)] : [];
                return [file, .. use, .. open.OfType<OpenContent>().Select(content => content.PlaceRow(next()))];
            })
        );
        return new((await files.FindAsync([result.Ids[0]], CancellationToken.None)).FirstOrDefault(), result, null);
    }

    private static byte[] HashOf(byte[] bytes, FilePurpose purpose)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(bytes);
        hash.AppendData(Encoding.UTF8.GetBytes(purpose.Name));
        return hash.GetHashAndReset();
    }

    private Task<OpenContent?> PutAsync(Content content, byte[] bytes) =>
        stores.PutAsync(content.Id, content.Size, new MemoryStream(bytes), CancellationToken.None);
}
