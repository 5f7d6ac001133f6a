using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The beginning or the end of a topic.</summary>
public readonly record struct TopicEnd(Guid Topic, bool IsBeginning);

/// <summary>All public posts of a topic with ids from <paramref name="From"/> to <paramref name="To"/>, earliest first.</summary>
/// <param name="Since">The time of the versions before they were read.</param>
public sealed record PostRange(Guid From, Guid To, (Guid Id, Guid Author)[] Posts, long Since)
{
    /// <summary>The topic has no later posts.</summary>
    public bool IsOpenEnded => To == Guid.AllBitsSet;
}

/// <summary>The first and the last posts of long topics. Most readers have stopped in one of the two, so they share them to count their
/// unread posts. A new post causes no query.</summary>
public sealed class PostRanges(BoardDatabase database, TopicDirectory directory, Versions versions)
{
    /// <summary>The rows of a range: as many as are counted as unread, and some that the reader has read or written.</summary>
    public const int Rows = 160;

    /// <summary>16 MiB: 3,000 full ranges, and the sizes of a post and of an empty range.</summary>
    private const int MaxBytes = 16 << 20,
        PostBytes = 32,
        RangeBytes = 200;

    private readonly Cache<TopicEnd, PostRange> _known = new(MaxBytes, versions, (end, _) => directory.VersionOf(end.Topic))
    {
        SizeOf = range => RangeBytes + (PostBytes * range.Posts.Length),
        ChecksOnce = true,
    };

    /// <summary>As of the feed's last step.</summary>
    public Task<Dictionary<TopicEnd, PostRange>> OfAsync(IEnumerable<TopicEnd> ends, CancellationToken cancel) =>
        _known.GetAllAsync(ends, ReadAsync, cancel);

    private async Task<Dictionary<TopicEnd, PostRange>> ReadAsync(List<TopicEnd> ends)
    {
        var (since, found) = (versions.Now, new Dictionary<TopicEnd, PostRange>());
        foreach (var end in ends)
            if (_known.Last(end) is { } earlier && directory.AddedSince(end.Topic, earlier.Since) is { } added)
                found[end] = With(earlier with { Since = since }, added, end.IsBeginning);
        if (ends.FindAll(end => !found.ContainsKey(end)) is [_, ..] missing)
            foreach (var (end, range) in await database.ReadAsync(c => Read(c, missing, since)))
                found[end] = range;
        return found;
    }

    private static PostRange With(PostRange range, List<PostEntry> added, bool isBeginning)
    {
        var inside = added.Where(p => p.Id >= range.From && p.Id <= range.To).Select(p => (p.Id, p.Author));
        (Guid Id, Guid Author)[] posts = [.. range.Posts.Union(inside).Order()];
        if (posts.Length <= Rows)
            return range with { Posts = posts };
        return isBeginning
            ? new(range.From, posts[Rows - 1].Id, posts[..Rows], range.Since)
            : new(posts[^Rows].Id, range.To, posts[^Rows..], range.Since);
    }

    /// <summary>The condition for public posts is slow to plan, so it stands once in the statement.</summary>
    private static Dictionary<TopicEnd, PostRange> Read(DbConnection connection, List<TopicEnd> ends, long since)
    {
        var parameters = new Dictionary<string, object?>();
        var each = new List<string>();
        foreach (var (i, end) in ends.Index())
        {
            parameters.Add($"t{i}", Ids.Bytes(end.Topic));
            var order = end.IsBeginning ? "ASC" : "DESC";
            each.Add($"(SELECT {i} AS n, id FROM post FORCE INDEX (by_topic) WHERE topic_id = @t{i} ORDER BY id {order} LIMIT {Rows})");
        }
        var rows = connection
            .QueryOnce<(int Number, byte[] Id, byte[] Author, bool IsPublic)>(
                $"""
                SELECT ends.n, p.id, p.author_id, IF({PostSql.Public.Condition}, 1, 0)
                FROM ({string.Join(" UNION ALL ", each)}) ends STRAIGHT_JOIN {PostSql.Public.From} WHERE p.id = ends.id
                """,
                parameters
            )
            .ToLookup(r => ends[r.Number], r => (Id: Ids.Of(r.Id), Author: Ids.Of(r.Author), r.IsPublic));
        return ends.ToDictionary(end => end, RangeOf);

        PostRange RangeOf(TopicEnd end)
        {
            var ids = rows[end].Select(r => r.Id).ToHashSet();
            return new(
                ids.Count < Rows || end.IsBeginning ? Guid.Empty : ids.Min(),
                ids.Count < Rows || !end.IsBeginning ? Guid.AllBitsSet : ids.Max(),
                [.. rows[end].Where(r => r.IsPublic).Select(r => (r.Id, r.Author)).Distinct().Order()],
                since
            );
        }
    }
}
