using System.Data.Common;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files.Stores;

/// <summary>Contents as rows on every node. A piece that was sent again to another node can leave a part twice; the first one counts.
/// </summary>
public sealed class DatabaseStore(BoardDatabase database, ChangeFeed feed, WriteBatcher writes, TimeProvider time) : IContentStore
{
    /// <summary>The number of parts in one query: 512 KiB.</summary>
    public const int PartsAtATime = 8;

    /// <summary>The number of parts in one write. It is small, because posts wait for the write before them.</summary>
    private const int PartsInWrite = 2;

    /// <summary>While people post, a large file pauses so many times as long as each of its writes took.</summary>
    private const int PausePerWrite = 3;

    /// <summary>People count as posting for this time after an upload has noticed a post. It is longer than a piece takes.</summary>
    private static readonly TimeSpan Posting = TimeSpan.FromSeconds(5);

    private long _posts,
        _noticedAt;

    public long MaxBytes => FileRules.MaxDatabaseBytes;

    public int PieceBytes => 2 << 20;

    public Task<OpenContent> BeginAsync(Guid content, long size, CancellationToken cancel) =>
        Task.FromResult(new OpenContent(content, size, "", ""));

    public async Task WriteAsync(OpenContent content, long offset, Stream bytes, CancellationToken cancel)
    {
        var (first, end) = ((int)(offset / FileRules.PartBytes), FileRules.PartsOf(Math.Min(offset + PieceBytes, content.Size)));
        var (present, dropped) = await database.ReadAsync(c => (NumbersOf(c, content.Id, first, end), LastDropped(c, content.Id)), cancel);
        var givesWay = content.Size > FileRules.MaxBytes && HasNewPosts();
        foreach (var numbers in Enumerable.Range(first, end - first).Chunk(PartsInWrite))
        {
            List<(int Number, byte[] Bytes)> parts = [];
            foreach (var number in numbers)
            {
                var part = new byte[Math.Min(FileRules.PartBytes, content.Size - ((long)number * FileRules.PartBytes))];
                await bytes.ReadExactlyAsync(part, cancel);
                if (!present.Contains(number))
                    parts.Add((number, part));
            }
            var began = time.GetTimestamp();
            if (parts.Count > 0)
                await writes.WriteAsync(
                    new(next => [.. parts.Select(part => new NewFilePart(next(), content.Id, part.Number, part.Bytes))]) { After = dropped }
                );
            if (givesWay)
                await Task.Delay(PausePerWrite * time.GetElapsedTime(began), time, cancel);
        }
    }

    public async Task<long?> CompleteAsync(OpenContent content, CancellationToken cancel)
    {
        var end = FileRules.PartsOf(content.Size);
        var present = await database.ReadAsync(c => NumbersOf(c, content.Id, 0, end), cancel);
        return present.Count == end
            ? null
            : (long)Enumerable.Range(0, end).First(number => !present.Contains(number)) * FileRules.PartBytes / PieceBytes * PieceBytes;
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        Guid content,
        string key,
        long from,
        long until,
        QuerySlot? slot,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        for (var at = from; at < until; )
        {
            var first = (int)(at / FileRules.PartBytes);
            var end = Math.Min(first + PartsAtATime, FileRules.PartsOf(until));
            Dictionary<int, byte[]> parts;
            using (slot is null ? null : await slot())
                parts = await database.ReadAsync(c => PartsOf(c, content, first, end), cancel);
            for (var number = first; number < end; number++)
            {
                var start = (long)number * FileRules.PartBytes;
                var length = (int)Math.Min(FileRules.PartBytes, until - start);
                if (!parts.TryGetValue(number, out var part) || part.Length < length)
                    yield break;
                yield return part.AsMemory((int)(at - start)..length);
                at = start + length;
            }
        }
    }

    /// <summary>On any node. All uploads get the same answer.</summary>
    private bool HasNewPosts()
    {
        var version = feed.Versions.Of(CoreTables.Post);
        if (Interlocked.Exchange(ref _posts, version) != version)
            Volatile.Write(ref _noticedAt, time.GetTimestamp());
        return time.GetElapsedTime(Volatile.Read(ref _noticedAt)) < Posting;
    }

    private static Dictionary<int, byte[]> PartsOf(DbConnection connection, Guid content, int first, int end) =>
        connection
            .Query<(int Number, byte[] Bytes)>(
                "SELECT number, bytes FROM file_part WHERE content_id = @content AND number >= @first AND number < @end "
                    + "ORDER BY number, id",
                new
                {
                    content = Ids.Bytes(content),
                    first,
                    end,
                }
            )
            .DistinctBy(part => part.Number)
            .ToDictionary(part => part.Number, part => part.Bytes);

    /// <summary>Without the parts that a daemon is about to drop.</summary>
    private static HashSet<int> NumbersOf(DbConnection connection, Guid content, int first, int end) =>
        [
            .. connection.Query<int>(
                "SELECT number FROM file_part p WHERE content_id = @content AND number >= @first AND number < @end AND "
                    + ContentPlaces.Keeps("p"),
                new
                {
                    content = Ids.Bytes(content),
                    first,
                    end,
                }
            ),
        ];

    private static Guid LastDropped(DbConnection connection, Guid content) =>
        connection.ExecuteScalar<byte[]?>(
            $"SELECT MAX(last_part) FROM content_place WHERE content_id = @content AND {ValidId.Is("last_part")}",
            new { content = Ids.Bytes(content) }
        )
            is { } id
            ? Ids.Of(id)
            : Guid.Empty;
}
