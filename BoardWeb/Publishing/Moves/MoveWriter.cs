using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Moves;

/// <summary>Saves the posts of a move in small transactions.</summary>
public sealed class MoveWriter(BoardDatabase database, WriteBatcher writes, ChangeFeed feed, IEnumerable<Table> tables)
{
    /// <summary>The most rows of one table that a transaction copies. A post cannot be moved in parts.</summary>
    public const int MaxRows = 25_000;

    /// <summary>The number of posts in one transaction, and their maximum size in bytes.</summary>
    private const int AtOnce = 50,
        MaxBytes = 1 << 20;

    private IEnumerable<Table> Writable => tables.Where(t => feed.Has(t) && writes.AllHave(t.Step));

    /// <summary>By post, the most rows that go with it in one table.</summary>
    internal async Task<Dictionary<Guid, long>> CountAsync(List<PostView> posts, CancellationToken cancel)
    {
        var counts = new List<(byte[] Post, long Rows)>();
        foreach (var some in posts.Select(post => post.Id).Chunk(AtOnce))
            counts.AddRange(await database.ReadAsync(c => AttachedRows.Count(c, some, Writable), cancel));
        return counts.GroupBy(count => Ids.Of(count.Post), count => count.Rows).ToDictionary(post => post.Key, post => post.Max());
    }

    /// <param name="posts">Without any, it waits for the copies of earlier writes.</param>
    /// <param name="counts">From <see cref="CountAsync"/>.</param>
    internal async Task<WriteResult> WriteAsync(
        MoveRows move,
        List<PostView> posts,
        Dictionary<Guid, long> counts,
        CancellationToken cancel
    )
    {
        if (posts.Count == 0)
            return await writes.WriteAsync(Write.Nothing);
        var last = WriteResult.Unchanged;
        var moved = WriteProgress.Count(posts.Count);
        foreach (var some in Batches(posts, counts))
        {
            var families = await database.ReadAsync(c => PostFamilies.Of(c, some.Select(post => post.Id)), cancel);
            var earlier = families.Values.SelectMany(family => family.Posts).Where(post => post.Topic == move.Target);
            var reportedAt = move.TakesOnlyReturningReports ? earlier.Select(post => post.Id).ToList() : null;
            var attached = await database.ReadAsync(c => new AttachedRows(c, some, Writable, move.TakesAllReports, reportedAt), cancel);
            last = await writes.WriteAsync(move.Of(some, families, attached));
            moved.Add(some.Count);
        }
        return last;
    }

    private static IEnumerable<List<PostView>> Batches(List<PostView> posts, Dictionary<Guid, long> counts)
    {
        var (some, bytes, rows) = (new List<PostView>(), 0, 0L);
        foreach (var post in posts)
        {
            var (ownBytes, ownRows) = (post.Body.Length * 3, counts.GetValueOrDefault(post.Id));
            if (some.Count == AtOnce || (some.Count > 0 && (bytes + ownBytes > MaxBytes || rows + ownRows > MaxRows)))
            {
                yield return some;
                (some, bytes, rows) = ([], 0, 0L);
            }
            some.Add(post);
            (bytes, rows) = (bytes + ownBytes, rows + ownRows);
        }
        yield return some;
    }
}
