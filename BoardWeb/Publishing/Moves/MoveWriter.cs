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
    /// <summary>The number of posts in one transaction, and their maximum size in bytes.</summary>
    private const int AtOnce = 50,
        MaxBytes = 1 << 20;

    /// <param name="posts">At least one.</param>
    internal async Task<WriteResult> WriteAsync(MoveRows move, List<PostView> posts, CancellationToken cancel)
    {
        var (last, writable) = (WriteResult.Unchanged, tables.Where(t => feed.Has(t) && writes.AllHave(t.Step)));
        foreach (var some in Batches(posts))
        {
            var families = await database.ReadAsync(c => PostFamilies.Of(c, some.Select(post => post.Id)), cancel);
            var earlier = families.Values.SelectMany(family => family.Posts).Where(post => post.Topic == move.Target);
            var reportedAt = move.TakesOnlyReturningReports ? earlier.Select(post => post.Id).ToList() : null;
            var attached = await database.ReadAsync(
                c => new AttachedRows(c, some, writable, writes.HidesPrivatePlaces, move.TakesAllReports, reportedAt),
                cancel
            );
            last = await writes.WriteAsync(move.Of(some, families, attached));
        }
        return last;
    }

    private static IEnumerable<List<PostView>> Batches(List<PostView> posts)
    {
        var (some, bytes) = (new List<PostView>(), 0);
        foreach (var post in posts)
        {
            if (some.Count == AtOnce || (some.Count > 0 && bytes + post.Body.Length * 3 > MaxBytes))
            {
                yield return some;
                (some, bytes) = ([], 0);
            }
            some.Add(post);
            bytes += post.Body.Length * 3;
        }
        yield return some;
    }
}
