using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>What an import has to do with a content.</summary>
/// <param name="State"><c>known</c>: nothing, the board has it. <c>parts</c>: send it as objects of the type <c>file-part</c>.
/// <c>open</c>: send its pieces in order, with <paramref name="Key"/>. <c>complete</c>: import its file.</param>
/// <param name="PieceBytes">The size of all pieces except the last one.</param>
public sealed record ImportedContent(string State, string? Key = null, int PieceBytes = 0);

/// <summary>Takes the contents of imported files into the bucket. A content counts only together with the row of its file, so that of a
/// refused file expires like any unfinished upload.</summary>
public sealed class ImportedContents(
    BoardDatabase database,
    WriteBatcher writes,
    ContentStores stores,
    BucketStore bucket,
    BoardSettingsReader settings,
    TimeProvider time
)
{
    private const int RequestsAtOnce = 16;

    /// <summary>How long a content waits for its file. It must end well before unfinished uploads expire.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(12);

    public bool GoToBucket => stores.Current == bucket;

    /// <summary>The size of the largest file that can be imported now.</summary>
    public long MaxBytes => stores.Current.MaxBytes;

    /// <summary>Those that are allowed as downloads.</summary>
    public IReadOnlyList<string> Endings => settings.Current.Files.Endings;

    public async Task<ImportedContent> BeginAsync(Guid content, long size, CancellationToken cancel)
    {
        if (!GoToBucket)
            return new("parts");
        // An interrupted import can have left a complete upload. Its file needs time to follow.
        var uploads = await database.ReadAsync(c => IsKnown(c, content, size) ? null : Uploads(c, [content], MaxAge / 2), cancel);
        if (uploads is null || await FirstCompleteAsync(uploads, size, cancel) is not null)
            return new("known");
        return new("open", (await stores.BeginAsync(bucket, content, size, ContentClaims.Importer, cancel)).Key, bucket.PieceBytes);
    }

    /// <summary>Saves a piece. The last one completes the content. It can be repeated.</summary>
    /// <param name="length">That of the stream.</param>
    /// <exception cref="FormatException">The piece does not fit. The message is shown to the user.</exception>
    public async Task<ImportedContent> WriteAsync(
        Guid content,
        string key,
        long offset,
        long? length,
        Stream bytes,
        CancellationToken cancel
    )
    {
        var open = (await database.ReadAsync(c => Uploads(c, [content], MaxAge), cancel)).Find(upload => upload.Key == key)
            ?? throw new NodeBusyException(T["Store.Incomplete"]); // its row has not reached this node yet
        var isInside = offset >= 0 && offset < open.Size && offset % bucket.PieceBytes == 0;
        if (!isInside || length != Math.Min(bucket.PieceBytes, open.Size - offset))
            throw new FormatException($"Each piece except the last one must have {bucket.PieceBytes} bytes, and a Content-Length.");
        var isLast = offset + length == open.Size;
        try
        {
            await bucket.WriteAsync(open, offset, bytes, cancel);
        }
        catch (BucketException e) when (e.IsGone && isLast)
        {
            // An earlier attempt may have completed it.
        }
        if (!isLast)
            return new("open", key, bucket.PieceBytes);
        if (await bucket.CompleteAsync(open, cancel) is { } gap)
            throw new FormatException($"The piece at offset {gap} is missing.");
        await FinishAsync(open, cancel);
        return new("complete");
    }

    /// <summary>The uploads that these new rows need, each with the last part that it replaces.</summary>
    public async Task<List<(OpenContent Content, Guid? LastPart)>> OfAsync(IEnumerable<NewRow> rows, CancellationToken cancel)
    {
        var named = rows.Where(row => row.Table == CoreTables.File).SelectMany(ContentClaims.Named).ToList();
        if (named.Count == 0 || !GoToBucket)
            return [];
        var uploads = (await database.ReadAsync(c => Uploads(c, named.Select(n => n.Id), MaxAge), cancel)).ToLookup(upload => upload.Id);
        List<OpenContent> complete = [];
        foreach (var some in named.Chunk(RequestsAtOnce))
        {
            var found = await Task.WhenAll(some.Select(n => FirstCompleteAsync(uploads[n.Id], n.Size, cancel)));
            complete.AddRange(found.OfType<OpenContent>());
        }
        return await database.ReadAsync(c => complete.ConvertAll(open => (open, LastPart(c, open.Id))), cancel);
    }

    private static Guid? LastPart(DbConnection connection, Guid content) =>
        Ids.OrNull(
            connection.ExecuteScalar<byte[]?>(
                $"SELECT {RowOrder.Latest("id")} FROM file_part WHERE content_id = @content",
                new { content = Ids.Bytes(content) }
            )
        );

    /// <summary>A file that was imported without its content gets it now. Otherwise the file follows, on any node.</summary>
    private async Task FinishAsync(OpenContent open, CancellationToken cancel)
    {
        var (isAwaited, lastPart) = await database.ReadAsync(
            c =>
            {
                var claims = new ContentClaims(c, [open.Id]);
                return (!claims.IsClosed(open.Id) && claims.FilesOf(open.Id).Any(file => file.Size == open.Size), LastPart(c, open.Id));
            },
            cancel
        );
        await writes.WriteAsync(new(next => isAwaited ? [open.PlaceRow(next(), lastPart)] : []) { Everywhere = true });
    }

    private static bool IsKnown(DbConnection connection, Guid content, long size)
    {
        var claims = new ContentClaims(connection, [content]);
        const string Parts = "SELECT COUNT(DISTINCT number) FROM file_part WHERE content_id = @content";
        return claims.IsClosed(content)
            || claims.FilesOf(content).Any(file => file.Size != size)
            || connection.ExecuteScalar<int>(Parts, new { content = Ids.Bytes(content) }) == FileRules.PartsOf(size);
    }

    private List<OpenContent> Uploads(DbConnection connection, IEnumerable<Guid> contents, TimeSpan age) =>
        [
            .. connection
                .Query<(byte[] Content, long Size, string Key, string Upload)>(
                    "SELECT content_id, size, object_key, upload_key FROM upload FORCE INDEX (by_content) "
                        + "WHERE content_id IN @ids AND author_id = @importer AND id >= @since ORDER BY id",
                    new
                    {
                        ids = contents.Select(Ids.Bytes),
                        importer = Ids.Bytes(ContentClaims.Importer),
                        since = Ids.Bytes(Uuid7.LowestAt(time.GetUtcNow() - age)),
                    }
                )
                .Select(row => new OpenContent(Ids.Of(row.Content), row.Size, row.Key, row.Upload)),
        ];

    /// <summary>A restored ring also has the uploads of the original, whose objects are not its own.</summary>
    private async Task<OpenContent?> FirstCompleteAsync(IEnumerable<OpenContent> uploads, long size, CancellationToken cancel)
    {
        foreach (var upload in uploads.Where(upload => upload.Size == size))
            if (Bucket.IsOf(await bucket.RingAsync(cancel), upload.Key) && await bucket.Client.SizeAsync(upload.Key, cancel) == size)
                return upload;
        return null;
    }
}
