using System.Security.Cryptography;
using Connect.Importers.Forums;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node.Database;
using Connect.Node.Files;

namespace Connect.Importers.Moving;

/// <summary>A file that a post or an account has.</summary>
/// <param name="Owner">That post or account.</param>
internal sealed record OwnedFile(Guid Owner, OldFile Old, bool IsAvatar)
{
    /// <summary>As in <see cref="DecoderPool.DrawAsync"/>.</summary>
    public string? Readers { get; init; }

    public string Name => IsAvatar ? "avatar" : Old.Name;
}

/// <summary>A file that was read and checked.</summary>
/// <param name="Fault">Why it is left out; null if it is not.</param>
internal sealed record LoadedFile(OwnedFile Of, string? Fault)
{
    /// <summary>Null if it is left out, stored, or only checked.</summary>
    public (Guid Id, OriginalFile Original)? Content { get; init; }

    /// <summary>What an earlier import has made of it; null if that is not known.</summary>
    public ImportedFile? Stored { get; init; }

    /// <summary>Null if it needs no encoding.</summary>
    public Task<PictureResult>? Encoding { get; init; }
}

/// <summary>Reads files before they are needed, so that several pictures are encoded at the same time. For one thread.</summary>
/// <param name="stored">Null for a first import.</param>
internal sealed class FileQueue(MoveOptions options, StoredFiles? stored)
{
    public const string NotFound = "not found";

    /// <summary>The side of an avatar on the board, in pixels.</summary>
    private const int AvatarSide = 160;

    /// <summary>No further file is read ahead beyond this size, in bytes. Large pictures also need much memory in their decoders.</summary>
    private const int MaxBytesAhead = 24 << 20;

    /// <summary>The number of files that are read ahead. With several for each decoder, none waits for a slow picture.</summary>
    private static readonly int MaxAhead = 4 * DecoderPool.AtOnce;

    private readonly DecoderPool _decoders = new();
    private readonly Queue<OwnedFile> _planned = [];
    private readonly Queue<LoadedFile> _ahead = [];

    /// <summary>Call it in the order of <see cref="Take"/>.</summary>
    public void Plan(OwnedFile file) => _planned.Enqueue(file);

    /// <summary>Waits until its picture is encoded.</summary>
    public LoadedFile Take(OwnedFile file)
    {
        while (
            _ahead.Count < MaxAhead
            && _ahead.Sum(other => other.Content?.Original.Bytes?.Length ?? 0) < MaxBytesAhead
            && _planned.TryDequeue(out var next)
        )
            _ahead.Enqueue(Load(next));
        var isPlanned = _ahead.TryPeek(out var first) && (first.Of.Owner, first.Of.Old.Key) == (file.Owner, file.Old.Key);
        var loaded = isPlanned ? _ahead.Dequeue() : Load(file);
        loaded.Encoding?.GetAwaiter().GetResult();
        if (_ahead.Count + _planned.Count == 0)
            _decoders.EndIdle();
        return loaded;
    }

    public (string? Place, Stream? Stream) Open(OldFile file)
    {
        foreach (var place in file.Places)
            if (options.OpenFile(place) is { } stream)
                return (place, stream);
        return default;
    }

    private LoadedFile Load(OwnedFile file)
    {
        var (original, fault) = Read(file);
        if (original is null)
            return new(file, fault);
        // It has the time of its post, because the board looks for the post near that time.
        var name = $"{file.Owner:N}/{file.Old.StoredKey}/{Convert.ToHexString(original.Hash)}";
        var id = DerivedId.Of(Uuid7.TimeOf(file.Owner), "forum file", name);
        var known = file.IsAvatar
            ? stored?.Avatar(id, file.Name, file.Owner)
            : stored?.Attachment(id, file.Name, original.Kind, original.Hash);
        if (known is not null)
            return new(file, null) { Stored = known };
        int? square = file.IsAvatar ? AvatarSide : null;
        return new(file, null)
        {
            Content = (id, original),
            Encoding = original.Kind.IsPicture ? _decoders.DrawAsync(original.Bytes!, original.Kind, square, file.Readers) : null,
        };
    }

    /// <summary>Only pictures and small files are kept in memory.</summary>
    /// <returns>Neither of both in the dry run of a first import.</returns>
    private (OriginalFile? Original, string? Fault) Read(OwnedFile file)
    {
        try
        {
            var (place, found) = Open(file.Old);
            using var stream = found;
            if (stream is null)
                return (null, file.Old.Url is null ? NotFound : "kept on another site");
            var size = stream.Length;
            var bytes = new byte[size > FileRules.MaxBytes ? FileTerms.BeginningBytes : size];
            stream.ReadExactly(bytes);
            var (kind, fault) = options.FileTerms.Check(file.Old.Name, bytes, size);
            if (kind is { IsPicture: false } && file.IsAvatar)
                return (null, "avatars that are not pictures");
            // The dry run of a repeated import needs the addresses of new files, to tell which posts change.
            if (kind is null || (options.IsDryRun && stored is null))
                return (null, fault);
            if (bytes.Length < size)
            {
                stream.Position = 0;
                if (!kind.IsPicture)
                    return (new OriginalFile(kind, size, SHA256.HashData(stream), null, place), null);
                bytes = new byte[size];
                stream.ReadExactly(bytes);
            }
            return (OriginalFile.Of(kind, bytes), null);
        }
        catch (IOException)
        {
            return (null, "cannot be read");
        }
    }
}
