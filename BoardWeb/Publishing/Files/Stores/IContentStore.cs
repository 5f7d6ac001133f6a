using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Files.Stores;

/// <summary>A content that is being written. Any node can continue it.</summary>
/// <param name="Key">That of its object; empty in the database.</param>
/// <param name="Upload">The bucket's id of the upload; empty in the database.</param>
public sealed record OpenContent(Guid Id, long Size, string Key, string Upload)
{
    /// <summary>The row that makes this copy count. Write it when the content is complete, together with the row that needs it.</summary>
    /// <param name="lastPart">Daemons drop the parts of this content up to this id.</param>
    public NewRow PlaceRow(Guid id, Guid? lastPart = null) => new(id, CoreTables.ContentPlace, [Id, Key, Size, lastPart]);
}

/// <summary>Waits until a client may send a query, and counts it until it is disposed.</summary>
public delegate ValueTask<IDisposable> QuerySlot();

/// <summary>A place for the bytes of files. All methods can throw <see cref="Node.Database.DatabaseUnavailableException"/> and
/// <see cref="Node.Files.BucketException"/>.</summary>
public interface IContentStore
{
    /// <summary>The size of the largest content.</summary>
    long MaxBytes { get; }

    /// <summary>The size of all pieces of a content except the last one.</summary>
    int PieceBytes { get; }

    /// <summary>Prepares a content. It writes no row.</summary>
    Task<OpenContent> BeginAsync(Guid content, long size, CancellationToken cancel);

    /// <summary>Reads exactly one piece from a stream, and saves it. It can be repeated.</summary>
    /// <param name="offset">A multiple of <see cref="PieceBytes"/>.</param>
    /// <exception cref="EndOfStreamException">The stream is shorter.</exception>
    Task WriteAsync(OpenContent content, long offset, Stream bytes, CancellationToken cancel);

    /// <summary>Makes the content readable. It can be repeated.</summary>
    /// <returns>The offset of the first piece that is missing; null if none is.</returns>
    Task<long?> CompleteAsync(OpenContent content, CancellationToken cancel);

    /// <summary>The bytes from one offset until before another. Each block is valid until the next one is taken. The blocks end early if
    /// the store lacks the rest.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        Guid content,
        string key,
        long from,
        long until,
        QuerySlot? slot,
        CancellationToken cancel
    );
}
