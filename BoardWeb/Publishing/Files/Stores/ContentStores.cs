using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files.Stores;

/// <summary>The only way to the bytes of files, wherever they are. It does not ask who reads: see <see cref="VisibleFiles"/>. All methods
/// can throw as those of <see cref="IContentStore"/>.</summary>
public sealed class ContentStores(
    DatabaseStore rows,
    BucketStore bucket,
    BoardDatabase database,
    WriteBatcher writes,
    NodeSettings settings
)
{
    private static readonly string Copies = $"""
        SELECT m.object_key FROM content_place m WHERE m.content_id = @id AND {ValidId.Is("m.id")}
          AND NOT EXISTS (SELECT 1 FROM removed_object r WHERE r.content_id = m.content_id AND r.object_key = m.object_key)
        ORDER BY {RowOrder.LatestFirst("m.id")}
        """;

    /// <summary>The store for new contents.</summary>
    public IContentStore Current => settings.Files is { IsSetUp: true, Store: FileStoreName.S3 } ? bucket : rows;

    /// <param name="key">That of an object; empty for the database.</param>
    public IContentStore Of(string key) => key.Length == 0 ? rows : bucket;

    /// <summary>Begins a content that expires unless its <see cref="OpenContent.PlaceRow"/> follows.</summary>
    /// <param name="author">Whose quota it uses; null for nobody's.</param>
    public async Task<OpenContent> BeginAsync(IContentStore store, Guid content, long size, Guid? author, CancellationToken cancel)
    {
        if (writes.Closed is { } why)
            throw new NodeBusyException(why);
        var open = await store.BeginAsync(content, size, cancel);
        await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.Upload, [content, author, size, open.Key, open.Upload])]));
        return open;
    }

    /// <summary>Saves a whole content from a stream in the <see cref="Current"/> store.</summary>
    /// <returns>What needs a <see cref="OpenContent.PlaceRow"/>; null if nothing does.</returns>
    public async Task<OpenContent?> PutAsync(Guid content, long size, Stream bytes, CancellationToken cancel)
    {
        var store = Current;
        var isPlain = store == rows && size <= FileRules.MaxBytes;
        var open = isPlain ? await store.BeginAsync(content, size, cancel) : await BeginAsync(store, content, size, null, cancel);
        await FillAsync(open, bytes, cancel);
        return isPlain ? null : open;
    }

    /// <summary>Writes all pieces, and completes the content.</summary>
    public async Task FillAsync(OpenContent content, Stream bytes, CancellationToken cancel)
    {
        var store = Of(content.Key);
        for (var at = 0L; at < content.Size; at += store.PieceBytes)
            await store.WriteAsync(content, at, bytes, cancel);
        if (await store.CompleteAsync(content, cancel) is not null)
            throw new NodeBusyException(T["Store.Incomplete"]);
    }

    /// <summary>The bytes from one offset until before another, also while the content moves to the other store. Each block is valid
    /// until the next one is taken.</summary>
    /// <exception cref="ContentMissingException">No store has it.</exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        Guid content,
        long from,
        long until,
        QuerySlot? slot,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        HashSet<string> tried = [];
        for (var at = from; at < until; )
        {
            // Most boards have no bucket, and need no query for the place.
            var (key, begun) = (tried.Count == 0 && !settings.Files.IsSetUp ? "" : await NextAsync(), at);
            await foreach (var block in Of(key).ReadAsync(content, key, at, until, slot, cancel))
            {
                at += block.Length;
                yield return block;
            }
            if (at > begun)
                tried.Clear();
            tried.Add(key);
        }

        async Task<string> NextAsync()
        {
            using (slot is null ? null : await slot())
                return (await KeysOfAsync(content, cancel)).Find(key => !tried.Contains(key)) ?? throw new ContentMissingException();
        }
    }

    /// <summary>A small content, such as a picture.</summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public async Task<byte[]> BytesAsync(Content content, CancellationToken cancel) =>
        await BytesAsync(content.Id, 0, (int)content.Size, null, cancel);

    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public Task<byte[]> BytesAsync(Guid content, long from, int length, QuerySlot? slot, CancellationToken cancel) =>
        JoinAsync(ReadAsync(content, from, from + length, slot, cancel), length);

    /// <param name="length">The number of bytes in all blocks.</param>
    public static async Task<byte[]> JoinAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> blocks, int length)
    {
        var (bytes, at) = (new byte[length], 0);
        await foreach (var block in blocks)
        {
            block.CopyTo(bytes.AsMemory(at));
            at += block.Length;
        }
        return bytes;
    }

    /// <summary>Where a content can be, the latest place first. After two moves have crossed, only an earlier place has it.</summary>
    private Task<List<string>> KeysOfAsync(Guid content, CancellationToken cancel) =>
        database.ReadAsync(c => c.Query<string>(Copies, new { id = Ids.Bytes(content) }).Append("").ToList(), cancel);
}
