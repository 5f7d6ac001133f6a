using System.Runtime.CompilerServices;
using System.Text.Json;
using Connect.Node.Files;

namespace Connect.Importers.Transfer;

/// <summary>Sends the contents of files to the board's store before their files. For a bucket it takes their parts out of an import,
/// because parts in batches go into the database.</summary>
/// <param name="send">False for a dry run.</param>
/// <param name="open">As in <see cref="FileContent.Pieces"/>.</param>
internal sealed class ContentSender(BoardClient board, bool send, Func<string, Stream?> open) : IDisposable
{
    /// <summary>A batch ends after contents of this size, or this many, so that an interrupted import loses little.</summary>
    private const int BatchBytes = 64 << 20,
        BatchContents = 64;

    private static readonly (string Id, string Size)[] ContentFields = [("content", "size"), ("shown", "shownSize")];

    private readonly PartSpool _spool = new();
    private FileTerms? _store;
    private long _sentBytes;

    /// <summary>The number of parts that went into the bucket, and that it had already.</summary>
    public long Written { get; private set; }

    /// <inheritdoc cref="Written"/>
    public long Known { get; private set; }

    /// <summary>The objects that remain for batches.</summary>
    public async IAsyncEnumerable<ArchiveItem> FilterAsync(
        IEnumerable<ArchiveItem> items,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        List<ArchiveItem> held = [];
        foreach (var item in items)
        {
            foreach (var own in item.Contents ?? [])
            {
                _store ??= await board.FileStoreAsync(cancel);
                var isSent = send && _store.IsBucket && await UploadAsync(own.Id, own.Size, bytes => own.Pieces(bytes, open), cancel);
                foreach (var line in isSent ? [] : own.Parts(item, open))
                    yield return line;
            }
            var (part, contents) = Parse(item);
            if (part is { } next)
            {
                _store ??= await board.FileStoreAsync(cancel);
                foreach (var earlier in _spool.IsFullFor(next.Content) ? _spool.TakeAll() : [])
                    yield return earlier;
                _spool.Add(item, next.Content, next.Number, next.Bytes);
                continue;
            }
            // No part may come between such an object and the next one.
            held.Add(item);
            if (item.StaysWithNext)
                continue;
            foreach (var (content, size) in contents)
                await DeliverAsync(content, size, cancel);
            foreach (var rest in contents.Count > 0 || IsDocument(item) ? _spool.TakeAll() : [])
                yield return rest;
            if (_sentBytes >= BatchBytes)
                (held[^1], _sentBytes) = (item with { EndsBatch = true }, 0);
            foreach (var other in held)
                yield return other;
            held.Clear();
        }
        foreach (var rest in _spool.TakeAll().Concat(held))
            yield return rest;
    }

    public void Dispose() => _spool.Dispose();

    /// <summary>The thumbnail and the original of a picture must arrive before the document that names them.</summary>
    private static bool IsDocument(ArchiveItem item) => item.Line.Span.IndexOf("\"type\":\"document\""u8) >= 0;

    /// <summary>A valid part, or the contents of a file, or neither. The board says what is wrong with other lines.</summary>
    private static ((Guid Content, int Number, int Bytes)? Part, List<(Guid Id, long Size)> Contents) Parse(ArchiveItem item)
    {
        if (item.Line.Span.IndexOf("\"file"u8) < 0)
            return (null, []);
        try
        {
            using var json = JsonDocument.Parse(item.Line);
            var line = json.RootElement;
            if (line.GetProperty("type").ValueEquals("file-part"))
            {
                var bytes = line.GetProperty("bytes").GetBytesFromBase64().Length;
                return ((line.GetProperty("content").GetGuid(), line.GetProperty("number").GetInt32(), bytes), []);
            }
            List<(Guid Id, long Size)> contents = [];
            foreach (var (id, size) in line.GetProperty("type").ValueEquals("file") ? ContentFields : [])
                if (line.TryGetProperty(id, out var value) && value.ValueKind != JsonValueKind.Null)
                    contents.Add((value.GetGuid(), line.GetProperty(size).GetInt64()));
            return (null, contents);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            return (null, []);
        }
    }

    /// <summary>Removes the parts from the spool, unless they belong into a batch.</summary>
    private async Task DeliverAsync(Guid content, long size, CancellationToken cancel)
    {
        if (_store is not { } store)
            return;
        if (size > store.MaxBytes)
            _spool.Remove(content); // the board refuses the file, and names it
        else if (store.IsBucket && _spool.HasAll(content, size))
        {
            if (send && await UploadAsync(content, size, bytes => _spool.Pieces(content, bytes), cancel))
                _spool.Remove(content);
            else if (!send && size > FileRules.MaxDatabaseBytes)
                Written += _spool.Remove(content); // the board would refuse so many parts
        }
    }

    /// <param name="pieces">Gets the size of a piece.</param>
    /// <returns>False if the board wants parts.</returns>
    private async Task<bool> UploadAsync(
        Guid content,
        long size,
        Func<int, IEnumerable<ReadOnlyMemory<byte>>> pieces,
        CancellationToken cancel
    )
    {
        var path = $"/api/v1/import/content?id={content}";
        var begun = await board.PostBytesAsync(FormattableString.Invariant($"{path}&size={size}"), ReadOnlyMemory<byte>.Empty, cancel);
        if ((string?)begun["state"] == "known")
        {
            Known += FileRules.PartsOf(size);
            return true;
        }
        if ((string?)begun["key"] is not { } key)
            return false;
        var at = 0L;
        foreach (var piece in pieces((int)begun["pieceBytes"]!))
        {
            await board.PostBytesAsync(FormattableString.Invariant($"{path}&key={Uri.EscapeDataString(key)}&offset={at}"), piece, cancel);
            at += piece.Length;
        }
        Written += FileRules.PartsOf(size);
        _sentBytes += Math.Max(size, BatchBytes / BatchContents);
        return true;
    }
}
