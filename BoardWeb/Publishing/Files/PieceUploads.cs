using System.Security.Claims;
using System.Security.Cryptography;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.Node.Files;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>How an upload in pieces goes on.</summary>
public abstract record UploadStep
{
    /// <summary>The client sends so many bytes from this offset with this ticket.</summary>
    public sealed record NextPiece(string Ticket, long Offset, int Length) : UploadStep;

    /// <summary>The store lacks the piece at this offset. It can still be on its way from another node.</summary>
    public sealed record MissingPiece(long Offset) : UploadStep;

    /// <summary>The file is saved, or refused.</summary>
    public sealed record Ended(UploadResult Result) : UploadStep;
}

/// <summary>Takes a file in pieces, which go to the store as they arrive. No node remembers anything: each answer has an encrypted ticket
/// with the state before the next piece. So any node continues an upload, and any piece can be sent again with its ticket.</summary>
public sealed class PieceUploads(
    OpenUploads uploads,
    ContentStores stores,
    FileQuotas quotas,
    NewMembers members,
    ReviewPolicy review,
    ExpiringTokens tokens,
    TimeProvider time
)
{
    /// <summary>From the beginning of an upload. The pieces of an unfinished one stay twice as long.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);

    /// <summary>So many characters from each end of a name get into the ticket, which must fit into a header.</summary>
    private const int KeptOfName = 120;

    private static UploadStep.Ended NoTicket => Refused(StatusCodes.Status410Gone, T["Upload.Ended"]);

    private static UploadStep.Ended OnlyWhole => Refused(StatusCodes.Status409Conflict, T["Upload.OnlyWhole"]);

    /// <summary>Checks what name and size tell about a file. The first piece decides its type.</summary>
    public async Task<UploadStep> BeginAsync(ClaimsPrincipal user, string? name, long size, CancellationToken cancel)
    {
        name = (name ?? "").Split('/', '\\')[^1];
        if (name.Length > 2 * KeptOfName)
            name = name[..KeptOfName] + name[^KeptOfName..];
        var limits = quotas.Limits;
        var kind = limits.Guess(name);
        if (await WhyNotAsync(limits, user, name, kind, size, cancel) is { } refused)
            return new UploadStep.Ended(refused);
        if (kind!.IsPicture)
            return await quotas.WhyNotAsync(limits, user, 1, isBegun: false, cancel) is { } full ? new UploadStep.Ended(full) : OnlyWhole;
        var (upload, refusal) = await uploads.BeginAsync(user, size, cancel);
        return upload is null ? new UploadStep.Ended(refusal!) : Next(new(upload, name, 0, null, [], null), time.GetUtcNow() + Lifetime);
    }

    /// <summary>Saves the piece that a ticket asks for. The last one makes the file.</summary>
    /// <param name="length">The number of bytes in <paramref name="body"/>; null if it is unknown.</param>
    public async Task<UploadStep> WriteAsync(ClaimsPrincipal user, string? ticket, Stream body, long? length, CancellationToken cancel)
    {
        if (Read(user, ticket, out var end) is not { } state)
            return NoTicket;
        var (upload, content, wanted) = (state.Upload, state.Upload.Content, LengthOf(state));
        if (length != wanted)
            return Refused(StatusCodes.Status422UnprocessableEntity, T["Upload.WrongLength", wanted, state.Offset]);
        if (await uploads.FinishedAsync(upload, cancel) is { } finished)
            return new UploadStep.Ended(finished);
        var (store, isLast) = (stores.Of(content.Key), state.Offset + wanted == content.Size);
        // An upload that repeats an earlier file ends with its last piece, which can come again.
        var hasEnded = await uploads.HasEndedAsync(upload, cancel);
        if (hasEnded && !isLast)
            return NoTicket;

        var limits = quotas.LimitsIn(store);
        var beginning = new byte[state.Type is null ? Math.Min(wanted, FileLimits.BeginningBytes) : 0];
        await body.ReadExactlyAsync(beginning, cancel);
        if (state.Type is null)
        {
            var found = beginning.Length == content.Size ? FileKind.Of(beginning) : FileKind.OfBeginning(beginning);
            var stored = limits.KindOf(state.Name, found, beginning);
            var plain = OrdinaryFile.Is(state.Name, found, beginning) ? found ?? stored : stored;
            state = state with { Type = plain?.Type, IsOrdinary = plain != stored };
        }
        var kind = state.Kind();
        if (await WhyNotAsync(limits, user, state.Name, kind, content.Size, cancel) is { } refused)
            return await EndAsync(upload, refused);
        if (kind!.IsPicture)
            return await EndAsync(upload, OnlyWhole.Result);

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(state.Hash);
        var locations = kind.HasBoxes ? new Mp4Locations(state.Locations) : null;
        await using var piece = new UploadStream(beginning, body, hash, locations);
        // A node can have failed after it completed the content. A bucket takes no piece then.
        if (isLast && (hasEnded || await store.CompleteAsync(content, cancel) is null))
            await piece.DrainAsync(cancel);
        else
            await store.WriteAsync(content, state.Offset, piece, cancel);
        state = state with { Offset = state.Offset + wanted, Hash = hash.GetHashAndReset(), Locations = locations?.State };
        return isLast ? await FinishAsync(user, state, kind, hasEnded, cancel) : Next(state, end);
    }

    /// <summary>Gives an upload up. A finished file stays.</summary>
    /// <param name="ticket">Any of its tickets.</param>
    /// <returns>Null if the ticket is not valid.</returns>
    public async Task<WriteResult?> CancelAsync(ClaimsPrincipal user, string? ticket) =>
        Read(user, ticket, out _) is { } state ? await uploads.EndAsync(state.Upload) : null;

    private static UploadStep.Ended Refused(int status, string fault) => new(UploadResult.Refused(status, fault));

    private async Task<UploadStep> FinishAsync(ClaimsPrincipal user, State state, FileKind kind, bool hasEnded, CancellationToken cancel)
    {
        var (upload, content, name) = (state.Upload, state.Upload.Content, await review.FileNameAsync(user, state.Name, kind, cancel));
        var hash = TokenUploads.HashFor(user, state.Hash);
        if (await uploads.SameAsync(upload.Author, name, hash, cancel) is { } same)
            return await EndAsync(upload, same);
        if (hasEnded)
            return NoTicket;
        var store = stores.Of(content.Key);
        if (await store.CompleteAsync(content, cancel) is { } missing)
            return new UploadStep.MissingPiece(missing);
        if (await quotas.WhyNotAsync(quotas.LimitsIn(store), user, content.Size, isBegun: true, cancel) is { } full)
            return await EndAsync(upload, await uploads.FinishedAsync(upload, cancel) ?? full);
        return new UploadStep.Ended(await uploads.FinishAsync(upload, name, kind, hash));
    }

    private async Task<UploadResult?> WhyNotAsync(
        FileLimits limits,
        ClaimsPrincipal user,
        string name,
        FileKind? kind,
        long size,
        CancellationToken cancel
    ) => await members.WhyNoFilesAsync(user, cancel) is { } why ? UploadResult.Refused(403, why) : limits.WhyNot(name, kind, size);

    private async Task<UploadStep> EndAsync(OpenUpload upload, UploadResult result)
    {
        await uploads.EndAsync(upload);
        return new UploadStep.Ended(result);
    }

    private int LengthOf(State state) =>
        (int)Math.Min(stores.Of(state.Upload.Content.Key).PieceBytes, state.Upload.Content.Size - state.Offset);

    private ExpiringTokens TicketsOf(Guid author) => tokens.For($"upload:{author:N}");

    private UploadStep.NextPiece Next(State state, DateTimeOffset end) =>
        new(TicketsOf(state.Upload.Author).Protect(JsonSerializer.Serialize(state), end), state.Offset, LengthOf(state));

    private State? Read(ClaimsPrincipal user, string? ticket, out DateTimeOffset end)
    {
        end = default;
        try
        {
            return string.IsNullOrEmpty(ticket)
                ? null
                : JsonSerializer.Deserialize<State>(TicketsOf(Identity.AccountOf(user)!.Value).Unprotect(ticket, out end));
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>The content of a ticket. Nodes of two releases read it during an upgrade.</summary>
    /// <param name="Name">As it was sent.</param>
    /// <param name="Type">The media type; null before the first piece.</param>
    /// <param name="Hash">SHA-256 of the hash before the last piece, and that piece; empty before the first one.</param>
    /// <param name="Locations">The state of <see cref="Mp4Locations"/>.</param>
    private sealed record State(OpenUpload Upload, string Name, long Offset, string? Type, byte[] Hash, string? Locations)
    {
        /// <summary>It is an <see cref="OrdinaryFile"/>.</summary>
        public bool IsOrdinary { get; init; }

        public FileKind? Kind() =>
            Type switch
            {
                null => null,
                _ when IsOrdinary => FileKind.Other,
                _ => FileKind.Named(Type) ?? FileKind.Other,
            };
    }
}
